package dev.pando.recipes;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.Machine;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link Lock} contract, with real threads and a real member. */
@SuppressWarnings("LockNotBeforeTry") // closing the member ends all locks
@Tag("real-clock")
@Tag("extended")
final class FencedLockTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final Member member =
            ReplicatedLock.register(Raft.options().ephemeral(), "locks").start("127.0.0.1:0");
    private final ReplicatedLock table = ReplicatedLock.of(member, "locks");

    /** Gains a permit whenever a caller has joined a queue. */
    private final Semaphore waiters = new Semaphore(0);

    /** While incomplete, withholds the responses to new commands. */
    private volatile CompletableFuture<?> responses = completedFuture(null);

    /** Runs once, on the thread that makes the next request. */
    private final AtomicReference<Runnable> duringRequest = new AtomicReference<>(() -> {});

    private final FencedLocks locks = locks(LONG);
    private final FencedLock lock = locks.get("l");

    private record Caller<T>(Thread thread, Future<T> result) {}

    /** Returns locks whose calls drive {@link #waiters} and {@link #duringRequest}, and obey {@link #responses}. */
    @SuppressWarnings("unchecked")
    private FencedLocks locks(Duration lease) {
        Machine<?, ?> real = member.machine(ReplicatedLock.type("locks")).withReserve();
        InvocationHandler handler = (proxy, method, arguments) -> {
            Object result = method.invoke(real, arguments);
            return switch (method.getName()) {
                case "withReserve" -> proxy;
                case "submitAsync" -> onSubmitted((CompletableFuture<?>) result);
                case "awaitAsync" -> {
                    waiters.release();
                    yield result;
                }
                default -> result;
            };
        };
        Object observed = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Machine.class}, handler);
        return FencedLocks.of(new ReplicatedLock((Machine<LockCommand, LockCommand.Result>) observed), "me", lease);
    }

    private CompletableFuture<?> onSubmitted(CompletableFuture<?> call) {
        Runnable action = duringRequest.getAndSet(() -> {});
        action.run();
        return call.thenCombine(responses, (response, open) -> response);
    }

    private static <T> Caller<T> start(Callable<T> call) {
        FutureTask<T> result = new FutureTask<>(call);
        Thread thread = new Thread(result);
        thread.start();
        return new Caller<>(thread, result);
    }

    /** Starts a call on a new thread, and returns once it has joined a lock's queue. */
    private <T> Caller<T> startWaiter(Callable<T> call) throws InterruptedException {
        Caller<T> caller = start(call);
        waiters.acquire();
        return caller;
    }

    /**
     * Asserts that an attempt acquires the free lock. On a stalled host, the attempt may instead reach its timeout of
     * three seconds. This method then acquires the lock, so that the test can continue.
     */
    private void assertAcquires(Callable<Boolean> attempt) throws Exception {
        long startNanos = System.nanoTime();
        boolean isAcquired = attempt.call();
        if (!isAcquired) {
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(3));
            lock.lock();
        }
    }

    @AfterEach
    void close() {
        responses.complete(null);
        locks.close();
        member.close();
    }

    @Test
    void reentryKeepsTheTokenAndTheLastUnlockReleases() throws Exception {
        lock.lock();
        long token = table.holder("l").orElseThrow().token();
        locks.get("l").lockInterruptibly();
        assertThat(lock.tryLock()).isTrue();
        for (int owedUnlocks = 3; owedUnlocks > 0; owedUnlocks--) {
            assertThat(lock.token()).isEqualTo(token);
            lock.unlock();
        }
        assertThat(table.holder("l")).isEmpty();
        assertThat(locks).extracting("holds").isEqualTo(Map.of());
        assertAcquires(() -> lock.tryLock(-1, TimeUnit.DAYS));
        assertThat(lock.token()).isGreaterThan(token);
    }

    @Test
    void anotherThreadCanNeitherLockNorUnlock() throws Exception {
        lock.lock();
        Caller<List<Boolean>> other = start(() -> {
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
            assertThatThrownBy(lock::token).isInstanceOf(IllegalMonitorStateException.class);
            return List.of(lock.tryLock(), lock.tryLock(20, TimeUnit.MILLISECONDS), lock.isHeldByCurrentThread());
        });
        assertThat(other.result.get()).containsOnly(false);
        lock.unlock();
        assertThat(locks).extracting("holds").isEqualTo(Map.of());
    }

    @Test
    void onlyInterruptibleMethodsConsumeAPendingInterrupt() throws Exception {
        Thread.currentThread().interrupt();
        lock.lock();
        lock.unlock();
        assertAcquires(lock::tryLock);
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void interruptedWaiterLeavesTheLineOnlyIfItIsInterruptible() throws Exception {
        lock.lock();
        Caller<Boolean> leaves = startWaiter(() -> {
            assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
            return Thread.interrupted();
        });
        Caller<Boolean> stays = startWaiter(() -> {
            lock.lock();
            boolean wasInterrupted = Thread.interrupted();
            return wasInterrupted && lock.isHeldByCurrentThread();
        });
        Caller<Boolean> last = startWaiter(() -> lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS));
        stays.thread.interrupt();
        leaves.thread.interrupt();
        assertThat(leaves.result.get()).isFalse();
        lock.unlock();
        assertThat(stays.result.get()).isTrue();
        assertThat(last.result).isNotDone();
    }

    @Test
    void holdersOnAMemberAndAClientSeeEachOthersWrites() throws Exception {
        int threads = 4;
        int locksPerThread = 10;
        List<Long> tokens = new ArrayList<>(); // guarded only by the lock under test
        try (PandoClient client = PandoClient.connect(List.of(member.self().address()));
                FencedLocks remote = FencedLocks.of(ReplicatedLock.of(client, "locks"), "client", LONG)) {
            List<Caller<?>> callers = new ArrayList<>();
            for (FencedLock view : List.of(lock, lock, remote.get("l"), remote.get("l"))) {
                callers.add(start(() -> {
                    for (int i = 0; i < locksPerThread; i++) {
                        view.lock();
                        tokens.add(view.token());
                        view.unlock();
                    }
                    return null;
                }));
            }
            for (Caller<?> caller : callers) {
                caller.result.get();
            }
        }
        assertThat(tokens).hasSize(threads * locksPerThread).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void closeWaitsForARequestThatIsBeingSent() throws Exception {
        FutureTask<Optional<LockHolder>> holderAfterClose = new FutureTask<>(() -> {
            locks.close();
            return table.holder("l");
        });
        Thread closer = new Thread(holderAfterClose);
        duringRequest.set(() -> {
            table.tryLock("other", "me", LONG); // takes effect after the request
            closer.start();
            while (closer.isAlive() && closer.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
        });

        start(() -> lock.tryLock(1, TimeUnit.DAYS));

        assertThat(holderAfterClose.get()).isEmpty();
    }

    @Test
    void threadThatSkippedTheUnlockOfALostLockLocksAgain() {
        lock.lock();
        lock.lock();
        long token = lock.token();
        locks.find("l").handle().revoke();
        assertThat(lock.isHeldByCurrentThread()).isFalse();

        lock.lock();

        assertThat(lock.token()).isGreaterThan(token);
        lock.unlock();
        assertThat(table.holder("l")).isEmpty();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void reentryReportsAnUnnoticedLossOnce() {
        lock.lock();
        locks.find("l").handle().revoke();

        assertThatThrownBy(lock::lock).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();

        assertThat(lock.isHeldByCurrentThread()).isTrue();
    }

    @Test
    void closeRevokesHoldersAndFailsWaiters() throws Exception {
        lock.lock();
        Future<Optional<LockHolder>> holderAtLoss = lock.lost().thenApply(lost -> table.holder("l"));
        Caller<Boolean> waiter = startWaiter(() -> lock.tryLock(1, TimeUnit.DAYS));
        locks.close();
        assertThat(holderAtLoss.get()).isPresent();
        assertThat(table.holder("l")).isEmpty();
        assertThatThrownBy(waiter.result::get).hasCauseInstanceOf(ClosedException.class);
        assertThatThrownBy(lock::unlock).hasMessageContaining("has lost the lock 'l'");
        assertThatThrownBy(lock::lock).isInstanceOf(ClosedException.class);
    }

    @Test
    @Tag("slow")
    void unresponsiveClusterFailsTryLockAndReportsTheLossUntilTheLastUnlock() throws Exception {
        try (FencedLocks brief = locks(Duration.ofSeconds(8))) {
            FencedLock held = brief.get("held");
            held.lock();
            held.lock();
            responses = new CompletableFuture<Void>();
            assertThat(lock.tryLock()).isFalse();
            held.lost().get();
            assertThat(held.isHeldByCurrentThread()).isFalse();
            for (Runnable call : List.<Runnable>of(held::token, held::unlock, held::unlock)) {
                assertThatThrownBy(call::run)
                        .isInstanceOf(IllegalMonitorStateException.class)
                        .hasMessageContaining("has lost the lock 'held'");
            }
            responses.complete(null);
            assertThat(held.tryLock(1, TimeUnit.MINUTES)).isTrue();
            assertThat(table.holder("l")).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void tryLockFailsWhileThereIsNoQuorum(@TempDir Path dir) throws Exception {
        RaftOptions options = ReplicatedLock.register(Raft.options().segmentBytes(64 << 10), "locks");
        try (Member alone = options.dataDir(dir.resolve("1")).start("127.0.0.1:0")) {
            // The second voter joins and stops, which leaves the first without a quorum.
            options.dataDir(dir.resolve("2"))
                    .join("127.0.0.1:0", alone.self().address())
                    .close();
            FencedLock unavailable = FencedLocks.of(ReplicatedLock.of(alone, "locks"), "test", LONG)
                    .get("no quorum");

            assertThat(unavailable.tryLock()).as("acquired").isFalse();
        }
    }
}
