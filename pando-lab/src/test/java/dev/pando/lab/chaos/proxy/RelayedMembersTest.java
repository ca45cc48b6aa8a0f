package dev.pando.lab.chaos.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Term;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real members that call each other through relays. */
@Tag("real-clock")
@Tag("extended")
final class RelayedMembersTest {
    /** The test waits for this timeout. Its result does not depend on how many elections there are. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    @TempDir
    private Path folder;

    @RegisterExtension
    private final ReservedPorts ports = new ReservedPorts();

    /** The relay must know a member's port before the member starts. */
    private String freeAddressBehind(FaultProxy proxy) {
        String address = ports.address();
        proxy.forwardTo(address);
        return address;
    }

    private RaftOptions options(String name, FaultProxy proxy) {
        return Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(folder.resolve(name))
                .electionTimeout(ELECTION_TIMEOUT)
                .advertise(proxy.address());
    }

    private static void awaitTerm(Member member, Predicate<Term> condition) {
        CompletableFuture<Term> seen = new CompletableFuture<>();
        Member.Subscription watch = member.onTerm(term -> {
            if (condition.test(term)) {
                seen.complete(term);
            }
        });
        seen.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
        watch.close();
    }

    private static void awaitRead(Member member, String payload) {
        try (Listener entries = member.log().listen(1)) {
            Entry entry = entries.next();
            while (entry.kind() != Entry.Kind.DATA || !new String(entry.payload(), UTF_8).equals(payload)) {
                entry = entries.next();
            }
        }
    }

    private static void holdBothWays(FaultProxy proxy, Caller caller) {
        proxy.hold(caller, Direction.TO_MEMBER);
        proxy.hold(caller, Direction.FROM_MEMBER);
    }

    private static void releaseBothWays(FaultProxy proxy, Caller caller) {
        proxy.release(caller, Direction.TO_MEMBER);
        proxy.release(caller, Direction.FROM_MEMBER);
    }

    @Test
    void partitionedPairCommitsAPendingAppendAfterHealing() throws Exception {
        try (FaultProxy seedProxy = new FaultProxy(new Random(1));
                FaultProxy secondProxy = new FaultProxy(new Random(2))) {

            try (Member seed = options("1", seedProxy).start(freeAddressBehind(seedProxy));
                    Member second = options("2", secondProxy)
                            .join(freeAddressBehind(secondProxy), List.of(seedProxy.address()))) {
                assertThat(second.self().address()).isEqualTo(secondProxy.address());
                seed.log().append("together".getBytes(UTF_8));
                awaitRead(second, "together");

                Caller ofSeed = new Caller(seed.self().id());
                Caller ofSecond = new Caller(second.self().id());
                holdBothWays(seedProxy, ofSecond);
                holdBothWays(secondProxy, ofSeed);
                awaitTerm(seed, term -> term.leader().isEmpty());
                CompletableFuture<Appended> pending = seed.log().appendAsync("parted".getBytes(UTF_8));
                awaitTerm(second, term -> term.leader().isEmpty());
                assertThat(pending).isNotDone();

                releaseBothWays(seedProxy, ofSecond);
                releaseBothWays(secondProxy, ofSeed);
                pending.orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
                awaitRead(second, "parted");
            }
        }
    }
}
