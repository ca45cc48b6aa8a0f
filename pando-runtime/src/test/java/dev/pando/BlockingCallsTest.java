package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocking calls on Pando's own threads either work or fail at once. */
@Tag("real-clock")
@Tag("extended")
final class BlockingCallsTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final String FROM_MEMBER_CONTINUATION = "a continuation of one of this member's futures";
    private static final String FROM_MACHINE = "one of this member's state machines";
    private static final byte[] PAYLOAD = {1};
    private static final MemberId UNKNOWN = new MemberId(7, 7);

    @TempDir
    Path dir;

    /** What the state machine does when it gets the word "hook". */
    private volatile Runnable hook = () -> {};

    private Member raw(String name) {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(name))
                .start(ANY_PORT);
    }

    private Member withMachine() {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("machine"))
                .machine(WordCount.TYPE, Hooked::new)
                .start(ANY_PORT);
    }

    private static PandoClient clientOf(Member member) {
        return PandoClient.connect(List.of(member.self().address()));
    }

    private final class Hooked extends WordCount {
        @Override
        public Long apply(CommandContext context, String word) {
            if (word.equals("hook")) {
                hook.run();
            }
            return super.apply(context, word);
        }

        @Override
        public Long query(String word) {
            if (word.equals("hook")) {
                hook.run();
            }
            return super.query(word);
        }
    }

    /** Runs the action on a member's delivery thread. */
    private static void onDeliveryThread(Member member, Runnable action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long index = member.log().append(PAYLOAD).index();
        member.log().publisher(index, Runnable::run).subscribe(new OnFirstDelivered(action, done));
        done.join();
    }

    /** Runs the action when the first entry arrives. */
    private record OnFirstDelivered(Runnable action, CompletableFuture<Void> done) implements Flow.Subscriber<Entry> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
        }

        @Override
        public void onNext(Entry entry) {
            CompletableFuture<?> unused = done.completeAsync(
                    () -> {
                        action.run();
                        return null;
                    },
                    Runnable::run);
        }

        @Override
        public void onError(Throwable failure) {
            done.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {}
    }

    /** Runs the action as a continuation of a command, which the state machine holds until the action is attached. */
    private void inContinuation(Machine<String, Long> words, Runnable action) {
        CompletableFuture<Void> attached = new CompletableFuture<>();
        hook = attached::join;
        CompletableFuture<Void> done = words.submitAsync("hook").thenRun(action);
        attached.complete(null);
        done.join(); // only the completing thread runs the action, since no thread waits for the command itself
    }

    /** Runs the action in the state machine, and rethrows what it throws without halting the state machine. */
    private void inMachine(Runnable trigger, Runnable action) {
        CompletableFuture<Void> start = new CompletableFuture<>();
        CompletableFuture<Void> done = start.thenRun(action);
        hook = () -> start.complete(null);
        trigger.run();
        assertThat(done).isDone();
        done.join();
    }

    private static void assertRejected(String cause, Map<String, ThrowingCallable> calls) {
        calls.forEach((name, call) -> assertThat(catchThrowable(call))
                .as(name)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("A blocking call from " + cause)
                .hasMessageContaining(Thread.currentThread().getName()));
    }

    /** Returns the ways to wait for a future that cannot complete while the current thread is held. */
    private static Map<String, ThrowingCallable> waitsFor(Map<String, Supplier<CompletableFuture<?>>> futures) {
        Map<String, ThrowingCallable> calls = new TreeMap<>();
        futures.forEach((name, future) -> {
            calls.put(name + " join", () -> future.get().join());
            calls.put(name + " get", () -> future.get().get());
            calls.put(name + " timed get", () -> future.get().get(1, TimeUnit.HOURS));
            calls.put(
                    name + " derived",
                    () -> future.get().thenApply(String::valueOf).copy().join());
        });
        return calls;
    }

    private static Map<String, ThrowingCallable> blockingCallsOf(Member member) {
        Map<String, ThrowingCallable> calls = new TreeMap<>();
        calls.put("append", () -> member.log().append(PAYLOAD));
        calls.put("appendAll", () -> member.log().appendAll(List.of(PAYLOAD)));
        calls.put("compact", () -> member.log().compact(1, List.of()));
        calls.put("barrier", () -> member.sync().barrier());
        calls.put("await", () -> member.sync().await(1_000));
        calls.put("next", () -> member.log().listen(1_000).next());
        calls.put("poll", () -> member.log().listen(1_000).poll(Duration.ofHours(1)));
        calls.put("hasNext", () -> member.log().listen(1_000).iterator().hasNext());
        calls.put("skip", () -> member.skip(1));
        calls.put("postponeDeadline", () -> member.postponeDeadline(1, Duration.ofHours(1)));
        calls.put("retire", () -> member.retire("words"));
        calls.put("remove", () -> member.remove(UNKNOWN));
        calls.put("reconfigure", () -> member.reconfigure(Reconfiguration.of(new Change.Promote(UNKNOWN))));
        calls.put("transfer", member::transferLeadership);
        calls.put("transfer to", () -> member.transferLeadership(UNKNOWN));
        calls.put("leave", member::leave);
        calls.put("close", member::close);
        calls.put("closed", () -> member.closed().join());
        return calls;
    }

    private static Map<String, ThrowingCallable> blockingCallsOf(Machine<String, Long> words) {
        return Map.of(
                "submit", () -> words.submit("tree"),
                "timed submit", () -> words.submit("tree", Duration.ofHours(1)),
                "read", () -> words.read("tree"),
                "local read", () -> words.read("tree", Consistency.LOCAL));
    }

    @Test
    void aMembersBlockingCallsFailWithoutEffectInAContinuation() {
        try (Member member = withMachine()) {
            Machine<String, Long> words = member.machine(WordCount.TYPE);
            Machine<String, Long> numbered =
                    member.openClientSession(Duration.ofMinutes(1)).join().machine(WordCount.TYPE, 1);
            inContinuation(words, () -> {
                assertRejected(FROM_MEMBER_CONTINUATION, blockingCallsOf(member));
                assertRejected(FROM_MEMBER_CONTINUATION, blockingCallsOf(words));
                assertRejected(FROM_MEMBER_CONTINUATION, blockingCallsOf(numbered));
                assertRejected(
                        FROM_MEMBER_CONTINUATION,
                        waitsFor(Map.of(
                                "submit", () -> words.submitAsync("root"),
                                "read", () -> words.readAsync("root", Consistency.LOCAL),
                                "in session", () -> numbered.submitAsync("root"))));
            });
            assertThat(numbered.submit("tree")).isEqualTo(1);
        }
    }

    @Test
    void aMembersBlockingCallsFailWithoutEffectInItsStateMachine() {
        try (Member member = withMachine()) {
            Machine<String, Long> words = member.machine(WordCount.TYPE);
            for (Runnable trigger : List.<Runnable>of(() -> words.submit("hook"), () -> words.read("hook"))) {
                inMachine(trigger, () -> {
                    assertRejected(FROM_MACHINE, blockingCallsOf(member));
                    assertRejected(FROM_MACHINE, blockingCallsOf(words));
                    assertRejected(FROM_MACHINE, waitsFor(Map.of("submit", () -> words.submitAsync("root"))));
                });
            }
            assertThat(words.submit("tree")).isEqualTo(1);
        }
    }

    @Test
    void aMembersFuturesCannotBeAwaitedOnItsDeliveryThread() {
        try (Member member = raw("a")) {
            ClientSession session =
                    member.openClientSession(Duration.ofMinutes(1)).join();
            Map<String, ThrowingCallable> calls = waitsFor(Map.of(
                    "append", () -> member.log().appendAsync(PAYLOAD),
                    "compact", () -> member.log().compactAsync(1, List.of()),
                    "barrier", () -> member.sync().barrierAsync(),
                    "await", () -> member.sync().awaitAsync(1_000),
                    "composed", () -> member.sync().awaitAsync(0).thenCompose(done -> member.clusterStatus()),
                    "status", member::clusterStatus,
                    "open", () -> member.openClientSession(Duration.ofMinutes(1)),
                    "renew", session::renew,
                    "remove", () -> member.removeAsync(UNKNOWN),
                    "leave", member::leaveAsync));
            onDeliveryThread(member, () -> assertRejected(FROM_MEMBER_CONTINUATION, calls));
        }
    }

    @Test
    void callsThatNeedNotWaitAndCallsOnOtherMembersWorkInAContinuation() {
        try (Member member = withMachine();
                Member other = raw("other");
                PandoClient client = clientOf(other)) {
            Machine<String, Long> words = member.machine(WordCount.TYPE);
            CompletableFuture<Long> done = words.submitAsync("tree");
            done.join();
            inContinuation(words, () -> {
                assertThat(done.thenApply(count -> count + 1).join()).isEqualTo(2);
                assertThat(member.log().listen(1_000).poll(Duration.ZERO)).isEmpty();
                member.sync().await(0);
                long index = other.log().append(PAYLOAD).index();
                assertThat(other.log().appendAsync(PAYLOAD).join().index()).isEqualTo(index + 1);
                assertThat(client.appendAsync(PAYLOAD).join().index()).isGreaterThan(index + 1);
                assertThat(client.tail(index, true).next().index()).isEqualTo(index);
            });
        }
    }

    @Test
    void closingAgainWorksInAContinuationOfClosed() {
        Member member = raw("a");
        CompletableFuture<Void> closedAgain = member.closed().thenRun(member::close);
        member.close();
        closedAgain.join();
    }

    @Test
    void theEventsOfACompactionMayReadTheLogButNotWaitForTheSnapshotThread() {
        try (Member member = raw("a")) {
            long index = member.log().append(PAYLOAD).index();
            member.log().compact(index, () -> {
                assertRejected(
                        "a snapshot view or the events of a compaction",
                        Map.of(
                                "compact",
                                () -> member.log().compact(index, List.of()),
                                "compactAsync",
                                () -> member.log()
                                        .compactAsync(index, List.of())
                                        .join(),
                                "leave",
                                member::leave,
                                "close",
                                member::close));
                try (Listener entries = member.log().listen(index)) {
                    return List.of(entries.next().payload()).iterator();
                }
            });
            try (Snapshot snapshot = member.log().snapshot().orElseThrow()) {
                assertThat(snapshot.index()).isEqualTo(index);
            }
        }
    }

    @Test
    @SuppressWarnings("try") // closed in the continuation
    void aClientsBlockingCallsWorkInAContinuationButItsFuturesCannotBeAwaited() {
        try (Member member = withMachine();
                PandoClient client = clientOf(member)) {
            Machine<String, Long> words = client.machine(WordCount.TYPE);
            List<Long> results = new ArrayList<>();
            inContinuation(words, () -> {
                results.add(words.submit("tree"));
                results.add(words.read("tree"));
                assertThat(catchThrowable(() -> client.transferLeadership(UNKNOWN)))
                        .isInstanceOf(RaftException.class);
                assertRejected(
                        "a continuation of one of this client's futures",
                        waitsFor(Map.of(
                                "submit", () -> words.submitAsync("root"),
                                "read", () -> words.readAsync("root", Consistency.LOCAL),
                                "remove", () -> client.removeAsync(UNKNOWN),
                                "append", () -> client.appendAsync(PAYLOAD))));
                client.close();
            });
            assertThat(results).containsExactly(1L, 1L);
        }
    }

    @Test
    void aClientCannotBeAwaitedOnTheThreadThatItsMemberNeedsToRespond() {
        String cause = "a state machine or a future's continuation on the member that this client is connected to";
        try (Member member = withMachine();
                PandoClient client = clientOf(member)) {
            Machine<String, Long> words = client.machine(WordCount.TYPE);
            inMachine(() -> words.submit("hook"), () -> {
                assertRejected(cause, blockingCallsOf(words));
                assertRejected(cause, waitsFor(Map.of("submit", () -> words.submitAsync("root"))));
            });
            assertThat(words.submit("tree")).isEqualTo(1);
        }
        try (Member member = raw("a");
                PandoClient client = clientOf(member)) {
            onDeliveryThread(member, () -> {
                long index = client.append(PAYLOAD).index();
                assertRejected(
                        cause, Map.of("tail", () -> client.tail(index, true).next()));
            });
        }
    }
}
