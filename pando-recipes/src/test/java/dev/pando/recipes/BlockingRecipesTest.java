package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.time.Deadlines;
import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The waiting lock and queue with real threads and sockets. */
@Tag("real-clock")
@Tag("slow")
final class BlockingRecipesTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final Member member = start(Raft.options());
    private final PandoClient client = PandoClient.connect(List.of(member.self().address()));
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private static Member start(RaftOptions options) {
        return ReplicatedQueue.register(
                        ReplicatedLock.register(
                                options.electionTimeout(RealClock.ELECTION_TIMEOUT)
                                        .ephemeral(),
                                "locks"),
                        "queue")
                .start("127.0.0.1:0");
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        client.close();
        member.close();
    }

    private ReplicatedLock locks(Route route) {
        return route == Route.MEMBER ? ReplicatedLock.of(member, "locks") : ReplicatedLock.of(client, "locks");
    }

    private ReplicatedQueue queue(Route route) {
        return route == Route.MEMBER ? ReplicatedQueue.of(member, "queue") : ReplicatedQueue.of(client, "queue");
    }

    @ParameterizedTest
    @EnumSource
    void threadsOfOneProcessExcludeEachOther(Route route) throws Exception {
        ReplicatedLock locks = locks(route);
        AtomicInteger inside = new AtomicInteger();
        List<Long> tokens = new ArrayList<>();
        Callable<Void> worker = () -> {
            for (int i = 0; i < 10; i++) {
                try (LockHandle handle = locks.acquire("l", "me", LONG, LONG).orElseThrow()) {
                    assertThat(inside.incrementAndGet()).isOne();
                    tokens.add(locks.holder("l").orElseThrow().token());
                    assertThat(tokens).endsWith(handle.token());
                    inside.decrementAndGet();
                }
            }
            return null;
        };
        for (Future<Void> done : threads.invokeAll(List.of(worker, worker, worker))) {
            done.get();
        }
        assertThat(tokens).hasSize(30).isSorted().doesNotHaveDuplicates();
        assertThat(locks.holder("l")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptOrATimeoutEndsAWaitAndLeavesNothingBehind(Route route) {
        ReplicatedLock locks = locks(route);
        ReplicatedQueue queue = queue(route);
        long token = locks.tryLock("l", "ann", LONG).holder().token();
        assertThat(locks.acquire("l", "bob", LONG, Duration.ZERO)).isEmpty();
        assertThat(queue.take(LONG, Duration.ofMillis(20))).isEmpty();

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> locks.acquire("l", "bob", LONG, LONG))
                .isInstanceOf(InterruptedOperationException.class);
        assertThatThrownBy(() -> queue.take(LONG, LONG)).isInstanceOf(InterruptedOperationException.class);
        assertThat(Thread.interrupted()).isTrue();

        assertThat(locks.renew("l", token, LONG)).isTrue();
        locks.unlock("l", token);
        assertThat(locks.holder("l")).isEmpty();
        queue.offer(new byte[1]);
        assertThat(queue.take(LONG).map(QueueItem::takes)).contains(1L);
    }

    @ParameterizedTest
    @EnumSource
    void anItemIsAwaitedDelayedAndDeadLettered(Route route) throws Exception {
        ReplicatedQueue queue = queue(route);
        queue.limitDeliveries(2);
        Future<Optional<QueueItem>> waiting = threads.submit(() -> queue.take(LONG, LONG));
        long id = queue.offer(new byte[] {7});
        long token = waiting.get().orElseThrow().token();
        assertThat(queue.renew(token, LONG)).isTrue();
        assertThat(queue.giveBack(token, Duration.ofMillis(20))).isTrue();
        queue.giveBack(queue.take(LONG, LONG).orElseThrow().token());

        assertThat(queue.deadLetters(0, 10)).extracting(QueueItem::bytes).containsExactly(new byte[] {7});
        assertThat(queue.size()).isZero();
        assertThat(List.of(queue.discard(id), queue.requeue(id))).containsExactly(true, false);
    }

    @ParameterizedTest
    @EnumSource
    void closingEndsWaitsAndLosesLocks(Route route) {
        ReplicatedLock locks = locks(route);
        LockHandle handle =
                locks.acquire("l", "ann", Duration.ofSeconds(3), LONG).orElseThrow();
        locks.tryLock("other", "ann", LONG);
        List<CompletableFuture<?>> waits = List.of(
                locks.acquireAsync("other", "bob", LONG, LONG), queue(route).takeAsync(LONG, LONG));
        locks.tryLock("other", "ann", LONG); // takes effect after bob has joined
        client.close();
        member.close();

        handle.lost().join();
        assertThat(handle).hasToString("lock 'l', token " + handle.token() + ", no longer held");
        handle.close();
        waits.forEach(wait -> assertThatThrownBy(wait::join).hasCauseInstanceOf(RaftException.class));
    }

    @Test
    void waitersForALockHaveNoThreads() {
        ReplicatedLock locks = locks(Route.CLIENT);
        long token = locks.tryLock("crowded", "ann", LONG).holder().token();
        List<CompletableFuture<Optional<LockHandle>>> queued = Stream.generate(
                        () -> locks.acquireAsync("crowded", "bob", LONG, LONG))
                .limit(1_000)
                .toList();
        locks.tryLock("crowded", "ann", LONG); // takes effect after all have joined
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .filteredOn(name -> name.startsWith("pando-recipe"))
                .hasSizeLessThan(100);

        queued.subList(1, queued.size()).forEach(waiter -> waiter.cancel(false));
        locks.unlock("crowded", token);
        try (LockHandle handle = queued.get(0).join().orElseThrow()) {
            assertThat(handle.token()).isGreaterThan(token);
        }
    }

    @Test
    void pandosOwnThreadsCannotWait() {
        ReplicatedLock locks = locks(Route.MEMBER);
        ReplicatedQueue queue = queue(Route.MEMBER);
        locks.tryLock("l", "ann", LONG);
        List<CompletableFuture<?>> continuations = List.of(
                queue.takeAsync(LONG, LONG).thenApply(item -> locks.acquire("l", "bob", LONG, LONG)),
                queue.takeAsync(LONG, LONG).thenApply(item -> queue.take(LONG, LONG)));
        queue.offer(new byte[1]);
        queue.offer(new byte[1]);
        continuations.forEach(continuation -> assertThatThrownBy(continuation::join)
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasMessageContaining("could deadlock"));
    }

    @Test
    void argumentsOutOfRangeAreRefused() {
        ReplicatedLock locks = locks(Route.MEMBER);
        ReplicatedQueue queue = queue(Route.MEMBER);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> locks.acquire("l", "ann", Duration.ofMillis(99), LONG))
                .withMessage("The argument 'lease' must be at least 100 ms, but was PT0.099S.");
        List<Runnable> calls = List.of(
                () -> locks.acquire("l", "ann", LONG, Duration.ofNanos(-1)),
                () -> locks.tryLock("l", "ann", Duration.ZERO),
                () -> queue.take(LONG, Duration.ofNanos(-1)),
                () -> queue.giveBack(1, Duration.ofNanos(-1)),
                () -> queue.limitDeliveries(-1),
                () -> queue.deadLetters(0, 0),
                () -> queue.deadLetters(0, 10_001));
        calls.forEach(call -> assertThatIllegalArgumentException().isThrownBy(call::run));
        assertThat(Durations.leaseMs(Duration.ofNanos(1_000_001))).isEqualTo(2);
        assertThat(Durations.leaseMs(Duration.ofSeconds(Long.MAX_VALUE, 1))).isEqualTo(Deadlines.NEVER);
    }
}
