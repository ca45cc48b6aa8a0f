package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The recipes' per-call timeouts and descriptions. */
@Tag("real-clock")
@Tag("extended")
final class RecipeHandlesTest {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final CountDownLatch stalled = new CountDownLatch(1);
    private final Semaphore resumed = new Semaphore(0);

    /** Starts a member whose state machine thread stalls at the first change of the key "stall". */
    private Member start() {
        MapWatch stalling = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                if (key.equals("stall")) {
                    stalled.countDown();
                    resumed.acquireUninterruptibly();
                }
            }

            @Override
            public void replaced() {}
        };
        RaftOptions options = Raft.options()
                .ephemeral()
                .appendTimeout(Duration.ofHours(1))
                .electionTimeout(LONG); // a client's default timeout is ten times this
        options = ReplicatedMap.register(options, "map", stalling, Runnable::run);
        options = ReplicatedLock.register(options, "locks");
        options = ReplicatedQueue.register(options, "queue");
        return ReplicatedCounter.register(options, "counter").start("127.0.0.1:0");
    }

    /** With the default timeouts, a command would exceed the test's timeout. */
    @ParameterizedTest
    @EnumSource
    void blockingCallsUseTheHandlesTimeout(Route route) throws Exception {
        try (Member member = start();
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            boolean isLocal = route == Route.MEMBER;
            ReplicatedMap original = isLocal ? ReplicatedMap.of(member, "map") : ReplicatedMap.of(client, "map");
            ReplicatedMap map = original.withTimeout(LONG).withTimeout(SHORT);
            TypedMap<Long> typed = original.typed(Codec.longs()).withTimeout(SHORT);
            ReplicatedLock locks = (isLocal ? ReplicatedLock.of(member, "locks") : ReplicatedLock.of(client, "locks"))
                    .withTimeout(SHORT);
            ReplicatedQueue queue = (isLocal
                            ? ReplicatedQueue.of(member, "queue")
                            : ReplicatedQueue.of(client, "queue"))
                    .withTimeout(SHORT);
            ReplicatedCounter counter = (isLocal
                            ? ReplicatedCounter.of(member, "counter")
                            : ReplicatedCounter.of(client, "counter"))
                    .withTimeout(SHORT);
            List<Runnable> reads = List.of(
                    () -> map.get("a"),
                    () -> map.size(Consistency.LOCAL),
                    () -> map.list("", 1),
                    () -> typed.get("a"),
                    () -> locks.holder("a"),
                    () -> queue.deadLetters(0, 1),
                    counter::get);
            List<Runnable> commands = List.of(
                    () -> map.put("a", new byte[1]),
                    () -> map.remove("a"),
                    () -> typed.transaction().put("a", 1L).commit(),
                    () -> locks.tryLock("a", "ann", LONG),
                    () -> queue.offer(new byte[1]),
                    counter::incrementAndGet);

            CompletableFuture<Long> put = map.putAsync("stall", new byte[1]);
            try {
                stalled.await();
                reads.forEach(read -> assertThatThrownBy(read::run)
                        .isInstanceOf(NoLeaderException.class)
                        .hasMessageContaining(" 20 ms"));
                commands.forEach(command -> assertThatThrownBy(command::run)
                        .isInstanceOfAny(OutcomeUnknownException.class, NotDoneException.class));
            } finally {
                resumed.release();
            }

            assertThat(map.withTimeout(LONG).get("stall").map(MapValue::version))
                    .contains(put.get());
        }
    }

    @Test
    void aTimeoutMustBePositive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DirectMap().map.withTimeout(Duration.ZERO))
                .withMessage("The argument 'timeout' must be at least 1 ms, but was PT0S.");
    }

    @Test
    void handlesDescribeThemselves() throws Exception {
        CountDownLatch elected = new CountDownLatch(1);
        ElectionListener listener = new ElectionListener() {
            @Override
            public void elected(long token) {
                elected.countDown();
            }

            @Override
            public void deposed() {}
        };
        try (Member member = start();
                Candidacy candidacy =
                        LeaderElection.of(member, "locks").run("e", "ann", LONG, listener, Runnable::run)) {
            elected.await();
            ReplicatedMap map = ReplicatedMap.of(member, "map");

            assertThat(List.of(
                            map,
                            map.withTimeout(SHORT).typed(Codec.longs()),
                            ReplicatedLock.of(member, "locks"),
                            ReplicatedQueue.of(member, "queue"),
                            ReplicatedCounter.of(member, "counter").withTimeout(LONG),
                            LeaderElection.of(member, "locks"),
                            candidacy,
                            MapWrite.put("a", new byte[3], LONG).ifVersionIn(List.of(4L)),
                            MapWrite.remove("a")))
                    .map(Object::toString)
                    .containsExactly(
                            "ReplicatedMap[map]",
                            "TypedMap[map, timeout=PT0.02S]",
                            "ReplicatedLock[locks]",
                            "ReplicatedQueue[queue]",
                            "ReplicatedCounter[counter, timeout=PT1M]",
                            "LeaderElection[locks]",
                            "Candidacy[e, candidate=ann, elected]",
                            "MapWrite[put 'a', 3 bytes, ttl=PT1M, if version in [4]]",
                            "MapWrite[remove 'a']");
        }
    }
}
