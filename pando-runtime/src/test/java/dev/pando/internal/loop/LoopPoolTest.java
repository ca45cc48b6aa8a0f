package dev.pando.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.loop.ApplicationLoop.Work;
import dev.pando.internal.loop.LoopPool.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the loops of a pool share its threads. {@link PooledLoopTest} covers a single loop. */
@Tag("real-clock")
@Tag("extended")
final class LoopPoolTest {
    private static final MemberId MEMBER = new MemberId(1, 1);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<LoopPool> pools = new ArrayList<>();
    private final LoopTimer timer = new LoopTimer("timer", Thread::new);
    private final CompletableFuture<Void> unblock = new CompletableFuture<>();

    @AfterEach
    void end() throws InterruptedException {
        unblock.complete(null);
        pools.forEach(LoopPool::close);
        timer.close();
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void threadsStartWhenNeededAndAreNumbered() {
        LoopPool pool = pool(3, Mode.BLOCKING);
        EventLoop loop = loop(pool);
        assertThat(threads).isEmpty();
        for (int i = 0; i < 10; i++) {
            threadOf(loop);
            awaitSleep();
        }
        assertThat(threads).extracting(Thread::getName).containsExactly("pool-1");

        block(loop);
        assertThat(threadOf(loop(pool)).getName()).isEqualTo("pool-2");
    }

    @Test
    void busyGroupsDoNotStarveLiveness() {
        LoopPool pool = poolWithOneThread(Mode.NON_BLOCKING);
        block(loop(pool));
        EventLoop backlogged = loop(pool);
        for (int i = 0; i < 3; i++) {
            backlogged.execute(() -> {
                done.add("backlog");
                spin(backlogged, Duration.ofMillis(3));
            });
        }
        backlogged.afterTasks(() -> done.add("hook"));
        EventLoop restless = loop(pool);
        restless.execute(() -> {
            done.add("restless");
            restless.execute(() -> done.add("restless again"));
        });
        loop(pool).execute(() -> done.add("heartbeat"));

        unblock.complete(null);

        threadOf(backlogged);
        assertThat(done)
                .startsWith("backlog", "hook", "restless", "heartbeat", "backlog", "hook", "restless again", "backlog");
    }

    @Test
    void aPoolIsBusyWhenItsLoopsQueueForLong() {
        LoopPool pool = poolWithOneThread(Mode.NON_BLOCKING);
        EventLoop first = loop(pool);
        assertThat(first.batchingDelayNanos(7)).isEqualTo(7);
        block(first);
        for (int i = 0; i < 100; i++) {
            loop(pool).execute(() -> {});
        }
        EventLoop last = loop(pool);
        CompletableFuture<Boolean> isBusy = new CompletableFuture<>();
        last.execute(() -> isBusy.complete(last.isPoolBusy()));
        spin(first, Duration.ofMillis(10));

        unblock.complete(null);

        assertThat(isBusy.join()).isTrue();
    }

    @Test
    void manyLoopsKeepTheirOrderUnderEveryKindOfSubmission() throws InterruptedException {
        LoopPool pool = pool(3, Mode.NON_BLOCKING);
        List<EventLoop> loops = IntStream.range(0, 16).mapToObj(i -> loop(pool)).toList();
        int producers = 3;
        int rounds = 2_000;
        int[][] next = new int[loops.size()][producers];
        CountDownLatch finished = new CountDownLatch(2 * loops.size() * producers * rounds);
        for (int p = 0; p < producers; p++) {
            int producer = p;
            newThread(() -> {
                        for (int i = 0; i < rounds * loops.size(); i++) {
                            int index = i % loops.size();
                            int round = i / loops.size();
                            submit(loops.get(index), i % 5, () -> {
                                if (next[index][producer]++ != round) {
                                    failures.add(new AssertionError("out of order in round " + round));
                                }
                                finished.countDown();
                                submit(loops.get((index + 1) % loops.size()), round % 6, finished::countDown);
                            });
                        }
                    })
                    .start();
        }
        finished.await();
    }

    private static void submit(EventLoop loop, int way, Runnable task) {
        switch (way) {
            case 0 -> loop.executeHere(task);
            case 1 -> loop.admit(1 << 20, task);
            case 2 -> {
                loop.gather(1, task);
                loop.flush();
            }
            case 5 -> loop.schedule(1_000, task);
            default -> loop.execute(task);
        }
    }

    @Test
    void aCallerRunsALoopOnlyWhileThePoolIsIdle() {
        LoopPool pool = pool(2, Mode.NON_BLOCKING);
        EventLoop loop = loop(pool);
        assertThat(threadOfExecuteHere(loop)).isSameAs(Thread.currentThread());
        assertThat(threads).isEmpty();

        block(loop(pool));

        assertThat(threadOfExecuteHere(loop)).isIn(threads);
    }

    @Test
    void aCallerNeverRunsALoopThatCallsTheApplicationsCodecs() {
        LoopPool pool = pool(1, Mode.NON_BLOCKING);
        EventLoop decoding = application(loop(pool), MEMBER, Work.CONSENSUS);
        CompletableFuture<Thread> activated = new CompletableFuture<>();

        loop(pool).executeHere(() -> decoding.execute(() -> activated.complete(Thread.currentThread())));

        assertThat(activated.join()).isIn(threads);
        awaitSleep();
        assertThat(threadOfExecuteHere(decoding)).isIn(threads);
    }

    @Test
    void aLoopThatAnotherOneActivatesWakesNoThread() {
        LoopPool pool = pool(2, Mode.NON_BLOCKING);
        EventLoop second = loop(pool);

        loop(pool).executeHere(() -> second.execute(() -> done.add("second")));

        assertThat(done).containsExactly("second");
    }

    @Test
    void aLoopThatAHungTurnActivatedStillRuns() {
        LoopPool pool = pool(2, Mode.NON_BLOCKING);
        EventLoop second = loop(pool);

        threadOf(loop(pool), () -> threadOf(second));
    }

    @Test
    void applicationCodeRunsOnNoCallerButItsOwnMembersStateMachine() {
        LoopPool deliveryPool = pool(1, Mode.BLOCKING);
        EventLoop delivery = application(loop(deliveryPool), MEMBER, Work.DELIVERY);
        EventLoop machines = application(loop(pool(1, Mode.BLOCKING)), MEMBER, Work.MACHINES);
        EventLoop foreign = application(loop(pool(1, Mode.BLOCKING)), new MemberId(2, 2), Work.MACHINES);
        Thread own = threadOf(delivery);

        for (EventLoop from : List.of(loop(pool(1, Mode.NON_BLOCKING)), loop(pool(1, Mode.BLOCKING)), foreign)) {
            awaitSleep();
            threadOf(from, () -> assertThat(threadOfExecuteHere(delivery)).isSameAs(own));
        }
        awaitSleep();
        EventLoop otherDelivery = loop(deliveryPool);
        CompletableFuture<Thread> ofOtherGroup = new CompletableFuture<>();
        threadOf(machines, () -> {
            delivery.executeHere(() -> {
                done.add(machines.isRunningHere() + " " + otherDelivery.needsCurrentThread());
                otherDelivery.execute(() -> ofOtherGroup.complete(Thread.currentThread()));
            });
        });
        assertThat(done).containsExactly("true true");
        assertThat(ofOtherGroup.join()).isSameAs(own);
    }

    @Test
    void everyLoopOfAPoolNeedsItsThreads() {
        LoopPool pool = pool(1, Mode.BLOCKING);
        EventLoop sibling = loop(pool);
        EventLoop unrelated = loop(pool(1, Mode.BLOCKING));

        threadOf(
                loop(pool),
                () -> assertThat(List.of(
                                sibling.needsCurrentThread(), sibling.isRunningHere(), unrelated.needsCurrentThread()))
                        .containsExactly(true, false, false));
    }

    @Test
    void aHungLoopIsReportedAndGetsATemporaryThreadInItsPlace() throws InterruptedException {
        LoopPool pool = pool(1, Mode.BLOCKING);
        EventLoop healthy = loop(pool);
        healthy.runsApplicationCode(
                new ApplicationLoop(MEMBER, Work.MACHINES, (message, stack) -> failures.add(stack)));
        EventLoop hung = loop(pool);
        CompletableFuture<String> stall = new CompletableFuture<>();
        hung.runsApplicationCode(
                new ApplicationLoop(MEMBER, Work.MACHINES, (message, stack) -> stall.complete(message)));
        threadOf(healthy);
        long startNanos = hung.nanoTime();
        block(hung);

        assertThat(threadOf(healthy).getName()).isEqualTo("pool-2");
        assertThat(hung.nanoTime() - startNanos).isGreaterThanOrEqualTo(TimeUnit.SECONDS.toNanos(1));
        assertThat(stall.join()).startsWith("Application code has held thread pool-1 for");
        assertThat(timer.size()).as("alarms while no loop waits").isZero();

        unblock.complete(null);
        threads.get(0).join();
        assertThat(threadOf(hung).getName()).isEqualTo("pool-2");
    }

    @Test
    void temporaryThreadsAreBounded() {
        int size = LoopPool.MAX_EXTRA_THREADS + 4;
        LoopPool pool = pool(size, Mode.BLOCKING);
        for (int i = 0; i < size; i++) {
            block(loop(pool));
        }
        EventLoop clock = loop(pool(1, Mode.NON_BLOCKING));
        CompletableFuture<Void> allOverdue = new CompletableFuture<>();
        clock.schedule(TimeUnit.SECONDS.toNanos(1), () -> allOverdue.complete(null));
        allOverdue.join();
        for (int i = 0; i < LoopPool.MAX_EXTRA_THREADS; i++) {
            block(loop(pool));
        }

        loop(pool).execute(() -> done.add("beyond the bound"));

        CompletableFuture<Void> checked = new CompletableFuture<>();
        clock.schedule(TimeUnit.MILLISECONDS.toNanos(250), () -> checked.complete(null));
        checked.join();
        assertThat(done).isEmpty();
    }

    @Test
    void anElasticPoolGrowsWithBlockedLoopsAndShrinksAgain() {
        LoopPool pool = pool(1, Mode.ELASTIC);
        for (int i = 0; i < LoopPool.MAX_EXTRA_THREADS + 4; i++) {
            block(loop(pool));
        }

        unblock.complete(null);

        while (threads.stream().filter(Thread::isAlive).count() > 1) {
            Thread.onSpinWait();
        }
        threadOf(loop(pool));
    }

    @Test
    void aThreadThatFailsToStartIsTriedAgain() {
        AtomicInteger attempts = new AtomicInteger();
        LoopPool pool = new LoopPool(
                "pool", 1, task -> attempts.incrementAndGet() < 3 ? null : newThread(task), timer, Mode.ELASTIC);
        pools.add(pool);

        assertThat(threadOf(loop(pool)).getName()).isEqualTo("pool-1");
    }

    @Test
    void anInterruptDoesNotReachTheNextLoop() {
        LoopPool pool = pool(1, Mode.BLOCKING);
        threadOf(loop(pool), () -> Thread.currentThread().interrupt());
        threadOf(loop(pool), () -> assertThat(Thread.interrupted()).isFalse());
    }

    @Test
    void overloadedLoopsNeitherBlockTheirReaderNorTakeAllCapacity() {
        LoopPool pool = poolWithOneThread(Mode.BLOCKING);
        block(loop(pool));
        List<EventLoop> overloaded = List.of(loop(pool), loop(pool), loop(pool));

        assertThat(overloaded.stream().map(LoopPoolTest::fill)).containsExactly(64, 32, 16);
        overloaded.get(0).admit(1, () -> {});
        overloaded.forEach(EventLoop::close);

        assertThat(fill(loop(pool))).isEqualTo(64);
    }

    /** Returns how many 128ths of the pool's limit the loop admits. */
    private static int fill(EventLoop loop) {
        int count = 0;
        for (; loop.hasCapacity(() -> {}); count++) {
            loop.admit(HeapLimit.RECEIVED_PACKETS.bytes() / 128, () -> {});
        }
        return count;
    }

    @Test
    void aLoopHasOneAlarmUntilItIsClosed() {
        LoopPool pool = pool(1, Mode.BLOCKING);
        List<EventLoop> loops = List.of(loop(pool), loop(pool));
        for (int hours = 10; hours > 0; hours--) {
            for (EventLoop loop : loops) {
                loop.schedule(TimeUnit.HOURS.toNanos(hours), () -> {});
            }
        }
        assertThat(timer.size()).isEqualTo(2);

        loops.forEach(EventLoop::close);

        assertThat(timer.size()).isZero();
    }

    @Test
    void cancellingTheEarliestTimerLeavesTheNextOne() {
        EventLoop loop = loop(pool(1, Mode.BLOCKING));
        CompletableFuture<Void> next = new CompletableFuture<>();
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(40), () -> next.complete(null));
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(20), () -> {}).cancel();
        next.join();
    }

    @Test
    void aPoolThatItsOwnThreadClosesFinishesWhatIsQueued() throws InterruptedException {
        LoopPool pool = pool(1, Mode.BLOCKING);
        EventLoop other = loop(pool);

        threadOf(loop(pool), () -> {
                    other.execute(() -> other.execute(() -> done.add("its own")));
                    pool.close();
                    other.execute(() -> done.add("too late"));
                })
                .join();

        assertThat(done).containsExactly("its own");
    }

    private LoopPool pool(int size, Mode mode) {
        LoopPool pool = new LoopPool("pool", size, this::newThread, timer, mode);
        pools.add(pool);
        return pool;
    }

    /** Returns a pool that gets no temporary thread, even if a stall makes its blocked loop count as hung. */
    private LoopPool poolWithOneThread(Mode mode) {
        LoopPool pool = new LoopPool("pool", 1, task -> threads.isEmpty() ? newThread(task) : null, timer, mode);
        pools.add(pool);
        return pool;
    }

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task);
        threads.add(thread);
        return thread;
    }

    private EventLoop loop(LoopPool pool) {
        return pool.loop(failures::add);
    }

    private static EventLoop application(EventLoop loop, MemberId member, Work work) {
        loop.runsApplicationCode(new ApplicationLoop(member, work, (message, stack) -> {}));
        return loop;
    }

    /** Returns once the loop holds a thread, which it does until {@link #unblock} completes. */
    private void block(EventLoop loop) {
        CompletableFuture<Void> started = new CompletableFuture<>();
        loop.execute(() -> {
            started.complete(null);
            unblock.join();
        });
        started.join();
    }

    private static Thread threadOf(EventLoop loop) {
        return threadOf(loop, () -> {});
    }

    private static Thread threadOf(EventLoop loop, Runnable task) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            task.run();
                            return Thread.currentThread();
                        },
                        loop)
                .join();
    }

    private static Thread threadOfExecuteHere(EventLoop loop) {
        return CompletableFuture.supplyAsync(Thread::currentThread, loop::executeHere)
                .join();
    }

    private void awaitSleep() {
        while (!threads.stream().allMatch(thread -> LockSupport.getBlocker(thread) instanceof Condition)) {
            Thread.onSpinWait();
        }
    }

    private static void spin(EventLoop clock, Duration duration) {
        for (long start = clock.nanoTime(); clock.nanoTime() - start < duration.toNanos(); ) {
            Thread.onSpinWait();
        }
    }
}
