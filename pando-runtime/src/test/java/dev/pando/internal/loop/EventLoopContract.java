package dev.pando.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.loop.ApplicationLoop.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract of every event loop that runs on real threads. */
@Tag("real-clock")
abstract class EventLoopContract {
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    final CompletableFuture<Thread> thread = new CompletableFuture<>();
    final List<String> done = new CopyOnWriteArrayList<>();
    EventLoop loop;

    /** Returns a loop that one thread from the factory runs. */
    abstract EventLoop newLoop(ThreadFactory threads, Consumer<Throwable> onFailure);

    /** Ends the loop's thread, after the loop was closed. */
    void endThread() {}

    /** Returns whether the loop's thread waits for work. */
    abstract boolean isAsleep(Thread thread);

    /** Returns whether {@code executeHere} uses any caller's thread, even if the loop runs application code. */
    abstract boolean runsApplicationCodeOnCallers();

    @BeforeEach
    void begin() {
        loop = newLoop(this::newThread, failures::add);
        awaitTasks();
    }

    private Thread newThread(Runnable task) {
        Thread made = new Thread(task);
        thread.complete(made);
        return made;
    }

    @AfterEach
    void end() throws InterruptedException {
        loop.close();
        endThread();
        thread.join().join();
        assertThat(failures).isEmpty();
    }

    @Test
    void dueTimersRunBeforeTasksAndBothKeepTheirOrder() throws InterruptedException {
        CountDownLatch isBusy = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        loop.execute(() -> {
            isBusy.countDown();
            await(proceed);
        });
        isBusy.await();
        loop.execute(() -> done.add("task 1"));
        loop.execute(() -> done.add("task 2"));
        loop.schedule(0, () -> done.add("timer 1"));
        loop.schedule(0, () -> done.add("timer 2"));
        loop.schedule(0, () -> done.add("cancelled")).cancel();
        loop.schedule(TimeUnit.HOURS.toNanos(1), () -> done.add("later"));
        proceed.countDown();

        awaitTasks();
        assertThat(done).containsExactly("timer 1", "timer 2", "task 1", "task 2");
    }

    @Test
    void theLongestDelayDoesNotHoldUpAnOverdueTimer() throws InterruptedException {
        CountDownLatch overdue = new CountDownLatch(1);
        loop.execute(() -> {
            loop.schedule(0, overdue::countDown);
            long scheduledNanos = loop.nanoTime();
            while (loop.nanoTime() == scheduledNanos) {
                Thread.onSpinWait();
            }
            loop.schedule(Long.MAX_VALUE, () -> done.add("never"));
        });

        overdue.await();
        assertThat(done).isEmpty();
    }

    @Test
    void nestedTaskRunsAfterTheTaskThatSubmittedIt() {
        loop.execute(() -> {
            loop.execute(() -> {
                done.add("second");
                loop.execute(() -> done.add("third"));
            });
            done.add("first");
        });

        awaitTasks();
        awaitTasks();
        awaitTasks();
        assertThat(done).containsExactly("first", "second", "third");
    }

    @Test
    void interruptDoesNotStopTheLoop() {
        awaitTasks();
        thread.join().interrupt();

        loop.execute(() -> done.add("task"));

        awaitTasks();
        assertThat(done).containsExactly("task");
    }

    @Test
    void callerRunsItsTaskInlineWhileTheLoopIsIdle() {
        awaitIdle();

        loop.executeHere(() -> done.add(Thread.currentThread() == thread.join() ? "loop" : "here"));
        loop.admit(100, () -> done.add("admitted"));

        assertThat(done).containsExactly("here", "admitted"); // both ran before their calls returned
    }

    @Test
    void tasksFromManyThreadsRunOneAtATime() throws InterruptedException {
        int[] counted = {0};
        int[] runs = {0};
        int[] hooks = {0};
        loop.afterTasks(() -> hooks[0]++);
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 4; t++) {
            Thread producer = new Thread(() -> {
                for (int i = 0; i < 20_000; i++) {
                    int now = i;
                    Runnable task = () -> {
                        counted[0]++;
                        if (now % 10 == 0) {
                            loop.execute(() -> runs[0]++);
                            loop.schedule(now % 3, () -> runs[0]++);
                        }
                    };
                    switch (i % 3) {
                        case 0 -> loop.execute(task);
                        case 1 -> loop.executeHere(task);
                        default -> loop.admit(1 << 20, task);
                    }
                }
            });
            threads.add(producer);
            producer.start();
        }
        for (Thread producer : threads) {
            producer.join();
        }
        CountDownLatch timersFired = new CountDownLatch(1);
        loop.execute(() -> loop.schedule(4, timersFired::countDown));
        timersFired.await();

        int[] seen = new int[3];
        awaitTasks();
        CountDownLatch read = new CountDownLatch(1);
        loop.execute(() -> {
            seen[0] = counted[0];
            seen[1] = runs[0];
            seen[2] = hooks[0];
            read.countDown();
        });
        read.await();
        assertThat(seen[0]).isEqualTo(80_000);
        assertThat(seen[1]).isEqualTo(16_000);
        assertThat(seen[2]).isPositive();
    }

    @Test
    void longChainOfTasksMovesFromTheCallerToTheLoopThread() {
        awaitIdle();
        int[] left = {1_000};
        CompletableFuture<Thread> last = new CompletableFuture<>();
        Runnable[] again = new Runnable[1];
        again[0] = () -> {
            if (--left[0] > 0) {
                loop.execute(again[0]);
            } else {
                last.complete(Thread.currentThread());
            }
        };

        loop.executeHere(again[0]);

        assertThat(last.join()).isSameAs(thread.join());
    }

    @Test
    void timerScheduledByAnInlineTaskFires() throws InterruptedException {
        awaitIdle();
        CountDownLatch timer = new CountDownLatch(1);
        loop.executeHere(() -> {
            loop.schedule(0, timer::countDown);
            loop.schedule(TimeUnit.HOURS.toNanos(1), () -> done.add("later"));
        });
        timer.await();
        CountDownLatch second = new CountDownLatch(1);
        loop.executeHere(() -> loop.schedule(TimeUnit.MILLISECONDS.toNanos(5), second::countDown));
        second.await(); // the loop's thread was waiting for the one-hour timer
        assertThat(done).isEmpty();
    }

    @Test
    void inlineTaskFailureGoesToTheHandlerAndNotToTheCaller() {
        awaitIdle();
        IllegalStateException failure = new IllegalStateException("as wanted");
        loop.executeHere(() -> {
            throw failure;
        });
        assertThat(failures).containsExactly(failure);
        failures.clear();
    }

    @Test
    void theHookFollowsEachBatchAndMayQueueTasks() {
        awaitIdle();
        loop.afterTasks(() -> {
            done.add("hook");
            if (done.size() == 3) {
                loop.execute(() -> done.add("of the hook"));
            }
        });
        loop.gather(1, () -> done.add("first"));
        loop.gather(1, () -> done.add("second"));
        assertThat(done).isEmpty();

        loop.flush();

        assertThat(done).containsExactly("first", "second", "hook", "of the hook", "hook");
    }

    @Test
    void aFullLoopResumesItsReadersOnceWhenItHasDrained() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        awaitIdle();
        loop.gather(HeapLimit.RECEIVED_PACKETS.bytes() / 2 - 1, () -> {});
        assertThat(loop.hasCapacity(() -> done.add("never"))).isTrue();
        loop.gather(1, () -> {});
        assertThat(loop.hasCapacity(() -> done.add("resumed"))).isFalse();
        assertThat(loop.hasCapacity(() -> resumed.complete(null))).isFalse();

        loop.flush();

        resumed.join();
        loop.admit(64 << 20, () -> {});
        assertThat(done).containsExactly("resumed");
        assertThat(loop.hasCapacity(() -> {})).isTrue();
    }

    @Test
    void closingResumesReadersAndDropsTasksAndTimers() {
        awaitIdle();
        loop.gather(64 << 20, () -> done.add("queued"));
        assertThat(loop.hasCapacity(() -> done.add("resumed"))).isFalse();

        loop.close();
        loop.schedule(0, () -> done.add("timer"));
        loop.executeHere(() -> done.add("task"));
        loop.flush();

        assertThat(done).containsExactly("resumed");
        assertThat(loop.hasCapacity(() -> {})).isTrue();
    }

    @Test
    void onlyItsTasksAreRunningHereAndCountAsItsApplicationCode() {
        MemberId member = new MemberId(1, 1);
        loop.runsApplicationCode(new ApplicationLoop(member, Work.MACHINES, (message, stack) -> {}));
        Supplier<List<Boolean>> facts = () -> List.of(
                loop.isRunningHere(),
                loop.needsCurrentThread(),
                ApplicationLoop.isCurrentThread(member, Work.MACHINES),
                ApplicationLoop.isCurrentThread(member, Work.DELIVERY),
                ApplicationLoop.isCurrentThread(new MemberId(2, 2), Work.MACHINES));

        assertThat(CompletableFuture.supplyAsync(facts, loop).join()).containsExactly(true, true, true, false, false);
        awaitIdle();
        boolean isOnItsThread = !runsApplicationCodeOnCallers();
        assertThat(CompletableFuture.supplyAsync(facts, loop::executeHere).join())
                .containsExactly(true, true, isOnItsThread, false, false);
        assertThat(facts.get()).containsOnly(false);
    }

    @Test
    void aFailureHandlerThatThrowsDoesNotStopTheLoop() {
        EventLoop other = newLoop(Thread::new, failure -> {
            throw (IllegalStateException) failure;
        });
        other.execute(() -> {
            throw new IllegalStateException("as wanted");
        });
        CompletableFuture.runAsync(other::close, other).join();
    }

    /** Waits until all tasks submitted so far have run. */
    void awaitTasks() {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        loop.execute(() -> reached.complete(null));
        reached.join();
    }

    /** Waits until the loop's thread is idle. */
    void awaitIdle() {
        while (!isAsleep(thread.join())) {
            Thread.onSpinWait();
        }
    }

    static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
