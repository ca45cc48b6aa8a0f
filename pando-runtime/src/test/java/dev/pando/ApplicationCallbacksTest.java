package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.ApplicationCallsTest.Fault;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application's callback may throw, which must affect only the subscription, call or group that it belongs to.
 * Covers the callbacks of logs, futures, hosts and fleets. {@link ApplicationCallsTest} covers state machines and
 * codecs.
 */
@Tag("real-clock")
@Tag("slow")
final class ApplicationCallbacksTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final byte[] ENTRY = {1};

    @TempDir
    Path dir;

    /** Returns the faults that throw. */
    static Stream<Fault> faults() {
        return Arrays.stream(Fault.values()).filter(fault -> fault != Fault.INTERRUPT_STATUS);
    }

    private RaftOptions options() {
        return TestOptions.realClock().segmentBytes(64 << 10).dataDir(dir);
    }

    /** Records its signals, and throws from one of them. */
    private static final class Subscriber implements Flow.Subscriber<Entry> {
        final List<String> signals = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> failed = new CompletableFuture<>();
        private final String failingSignal;
        private final Fault fault;

        Subscriber(String failingSignal, Fault fault) {
            this.failingSignal = failingSignal;
            this.fault = fault;
        }

        private void receive(String signal) {
            signals.add(signal);
            if (signal.equals(failingSignal)) {
                failed.complete(null);
                fault.inject();
            }
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
            receive("subscribe");
        }

        @Override
        public void onNext(Entry entry) {
            receive("next");
        }

        @Override
        public void onError(Throwable failure) {
            receive("end");
        }

        @Override
        public void onComplete() {
            receive("end");
        }
    }

    /** The executor runs inline, so the failures reach the member's own threads. */
    @ParameterizedTest
    @MethodSource("faults")
    void subscriberThatThrowsLosesOnlyItsSubscription(Fault fault) {
        Subscriber atStart = new Subscriber("subscribe", fault);
        Subscriber atEntry = new Subscriber("next", fault);
        List<Subscriber> atEnd = List.of(new Subscriber("end", fault), new Subscriber("end", fault));
        try (Member member = options().start(LISTEN)) {
            Flow.Publisher<Entry> publisher = member.log().publisher(1, Runnable::run);
            assertThat(catchThrowable(() -> publisher.subscribe(atStart))).isNotNull();
            publisher.subscribe(atEntry);
            atEnd.forEach(publisher::subscribe);

            member.log().append(ENTRY);
            assertThat(atEntry.failed).succeedsWithin(RealClock.TIMEOUT);
            long index = member.log().append(ENTRY).index();
            Subscriber later = new Subscriber("next", fault);
            member.log().publisher(index, Runnable::run).subscribe(later);
            assertThat(later.failed).succeedsWithin(RealClock.TIMEOUT);
        }

        assertThat(atStart.signals).containsExactly("subscribe");
        assertThat(atEntry.signals).containsExactly("subscribe", "next");
        assertThat(atEnd).allSatisfy(subscriber -> assertThat(subscriber.failed).succeedsWithin(RealClock.TIMEOUT));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void continuationThatThrowsAffectsNoLaterCall(Fault fault) {
        HookedApplication application = new HookedApplication();
        try (Member member = application.options().dataDir(dir).start(LISTEN);
                PandoClient client = PandoClient.connect(member.self().address())) {
            for (Machine<Long, Long> machine :
                    List.of(member.machine(application.type), client.machine(application.type))) {
                // Holds back the result until the failing continuation is attached.
                CompletableFuture<Void> attached = new CompletableFuture<>();
                application.arm("StateMachine.apply", attached::join);
                CompletableFuture<Long> result = machine.submitAsync(1L);
                CompletableFuture<Long> sibling = result.copy();
                CompletableFuture<Void> dependent = result.thenRun(fault::inject);
                attached.complete(null);

                assertThat(sibling).succeedsWithin(RealClock.TIMEOUT).isEqualTo(1L);
                assertThat(machine.submit(2L)).isEqualTo(2);
                if (fault != Fault.UNPRINTABLE) { // the JDK cannot wrap it in a CompletionException
                    assertThatThrownBy(dependent::join).hasRootCauseMessage("a bug");
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("faults")
    void compactionEventsThatThrowFailOnlyThatSnapshot(Fault fault) {
        Iterable<byte[]> events = () -> Stream.generate(() -> {
                    fault.inject();
                    return ENTRY;
                })
                .iterator();
        try (Member member = options().start(LISTEN)) {
            long index = member.log().append(ENTRY).index();

            assertFails(member.log().compactAsync(index, events));

            assertThat(member.log().snapshot()).isEmpty();
            member.log().compact(index, List.of(ENTRY));
        }
    }

    private static void assertFails(CompletableFuture<?> future) {
        assertThat(future.handle((result, failure) -> failure != null))
                .succeedsWithin(RealClock.TIMEOUT)
                .isEqualTo(true);
    }

    @ParameterizedTest
    @MethodSource("faults")
    void hostCallbackThatThrowsFailsOnlyItsGroup(Fault fault) {
        try (Host host = openHost(fault::inject)) {
            assertFails(host.startAsync("options"));
            assertFails(host.startAsync("predicate"));

            host.start("sound").log().append(ENTRY);
        }
    }

    @ParameterizedTest
    @MethodSource("faults")
    void hostCallbackThatThrowsAtARestartFailsOnlyItsGroup(Fault fault) {
        try (Host host = openHost(() -> {})) {
            List.of("options", "predicate").forEach(host::start);
        }

        try (Host host = openHost(fault::inject)) {
            assertFails(host.resumeAsync("options"));
            assertFails(host.resumeAsync("predicate"));

            host.start("sound").log().append(ENTRY);
        }
    }

    /**
     * Opens a host with two callbacks that run the given code: the options function does so for the group named
     * "options", and the blocking predicate for the group named "predicate".
     */
    private Host openHost(Runnable code) {
        Predicate<String> isBlocking = group -> {
            if (group.equals("predicate")) {
                code.run();
            }
            return false;
        };
        Function<String, RaftOptions> groups = group -> {
            if (group.equals("options")) {
                code.run();
            }
            return Raft.options();
        };
        return options().host(LISTEN, groups, HostOptions.defaults().blockingGroups(isBlocking, 1));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void memberSubscriberThatThrowsReceivesLaterMembers(Fault fault) {
        List<CompletableFuture<Member>> calls = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        Iterator<CompletableFuture<Member>> nextCall = calls.iterator();
        try (Host host = openHost(() -> {})) {
            host.onMember(member -> {
                nextCall.next().complete(member);
                fault.inject();
            });

            host.start("first").log().append(ENTRY);
            host.start("second").log().append(ENTRY);

            assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(RealClock.TIMEOUT));
        }
    }

    @Test
    void progressListenerThatThrowsFailsOnlyItsCall() {
        try (LoopbackHosts hosts = new LoopbackHosts(dir)) {
            List<Host> all = hosts.add(2);
            Groups groups = hosts.groups(all);
            List<String> names = List.of("a", "b");
            groups.create(names, 2);

            for (Fault fault : faults().toList()) {
                // Puts both leaders on one host, so that the rebalance has progress to report.
                for (String name : names) {
                    Member member = all.get(0).member(name).orElseThrow();
                    member.transferLeadership(member.self().id());
                }
                RebalanceOptions failing = RebalanceOptions.defaults().onProgress((step, left) -> fault.inject());

                assertThat(catchThrowable(() -> groups.rebalance(failing)))
                        .hasSameClassAs(catchThrowable(fault::inject));
                assertThat(groups.rebalance().warnings()).isEmpty();
            }
        }
    }
}
