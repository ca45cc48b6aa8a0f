package dev.pando.runtime.statemachine.query;

import dev.pando.ConcurrentQueryable;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.call.QueryCancellation;
import dev.pando.internal.limit.LeavingCallers;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.Evaluator;
import dev.pando.internal.service.QueryThreads;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.MachineUse;
import dev.pando.runtime.statemachine.lifecycle.MachineLifecycle;
import dev.pando.runtime.statemachine.overdue.AbandonedRuns;
import dev.pando.runtime.statemachine.overdue.TimedRun;
import dev.pando.runtime.statemachine.query.ReadQueue.Arrival;
import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads of {@link ConcurrentQueryable} state machines beside their commands, so that a long read does not
 * delay them.
 *
 * <p>{@link ReadRunner} begins a read on the state machine loop, which pins the current version of the state, and
 * passes it to {@link #run}. The read then waits in a queue for a <em>worker</em>: one of a few event loops, which are
 * created as they are needed. The worker runs and closes the read. Called on the state machine loop, except where a
 * method says otherwise.
 */
final class ConcurrentReads {

    /** Each open read keeps an old version of the state. Further reads wait before they begin. */
    private static final int MAX_OPEN = 256;

    /**
     * How long a read may continue after its caller has gone. An interrupt closes any channel that the read is using,
     * so it is better to let a short read finish.
     */
    private static final long INTERRUPT_DELAY_NANOS = 100_000_000;

    /** The same for a state machine that is being closed, and that otherwise allows no interrupts. */
    private static final long CLOSING_INTERRUPT_DELAY_NANOS = 1_000_000_000;

    /** How long an idle state machine loop may keep the reads that have ended, and with them their results. */
    private static final long CLEANUP_DELAY_NANOS = 100_000_000;

    private final AtomicBoolean isCleanupScheduled = new AtomicBoolean();
    private final MemberLoops loops;
    private final RunningQueries running;
    private final MachineLifecycle lifecycle;
    private final AbandonedRuns abandoned;

    /** Whether a read may be postponed. Read by the workers. */
    private volatile boolean hasPostponed;

    private int openCount;
    private long arrivals;

    // Guarded by this.
    private final LeavingCallers leaving = new LeavingCallers();
    private final ReadQueue<OpenRead> queued = new ReadQueue<>(leaving);

    /** The retries of the reads that could not begin, because too many were open. */
    private final ReadQueue<Runnable> postponed = new ReadQueue<>(leaving);

    private final ArrayDeque<Worker> idleWorkers = new ArrayDeque<>();

    private int workerCount;

    /** Whether a worker has been woken, and has yet to look at the queue. */
    private boolean isWorkerWaking;

    private record Worker(EventLoop loop, CallTracker calls) {}

    /** Runs a read on a worker, and reports its outcome unless the use is cancelled. */
    interface Reporter {
        /** @param read may be called once */
        void report(Callable<?> read, MachineUse use, CallTracker calls);
    }

    ConcurrentReads(MemberLoops loops, MachineLifecycle lifecycle, RunningQueries running, AbandonedRuns abandoned) {
        this.abandoned = abandoned;
        this.loops = loops;
        this.running = running;
        this.lifecycle = lifecycle;
    }

    Arrival newArrival() {
        arrivals++;
        return new Arrival(arrivals, loops.machines.nanoTime());
    }

    boolean isFull() {
        return openCount >= MAX_OPEN;
    }

    /** Runs a task once a read has ended, unless the caller gives up first. */
    void postpone(Arrival arrival, Runnable retry, CompletableFuture<?> result) {
        synchronized (this) {
            postponed.add(arrival, retry);
            hasPostponed = true;
        }
        result.whenComplete((value, failure) -> withdrawPostponed(arrival));
    }

    /** Called by any thread. */
    private synchronized void withdrawPostponed(Arrival arrival) {
        boolean wasPostponed = postponed.remove(arrival);
        if (wasPostponed) {
            noteLeaving(arrival);
        }
    }

    /** Called by any thread. */
    private synchronized void noteLeaving(Arrival arrival) {
        long nowNanos = loops.machines.nanoTime();
        leaving.noteLeaving(nowNanos - arrival.nanos(), nowNanos);
    }

    /**
     * Runs a read that has begun, and closes it.
     *
     * @param result completes early if the caller has gone, which cancels the read
     * @param onCancel runs on the state machine loop if the state machine must be closed first
     */
    void run(
            Arrival arrival,
            HostedMachine<?, ?> machine,
            ConcurrentQueryable.Read<?> read,
            CompletableFuture<?> result,
            Reporter reporter,
            Runnable onCancel) {
        MachineUse use = lifecycle.begin(machine);
        OpenRead task = new OpenRead(arrival, use, read, result, reporter);
        openCount++;
        use.cancelled.thenRun(() -> {
            task.stopForClosing();
            onCancel.run();
            task.endIfQueued();
        });
        submit(task);
        result.whenComplete((value, failure) -> task.giveUp());
    }

    /**
     * A read that has pinned its version. The thread that removes it from the queue must end it: a worker, or the state
     * machine loop if the read is given up first.
     */
    private final class OpenRead {
        private final Arrival arrival;
        private final MachineUse use;
        private final ConcurrentQueryable.Read<?> read;
        private final CompletableFuture<?> result;
        private final Reporter reporter;
        private final QueryCancellation cancellation = running.newCancellation();
        private volatile boolean isClosed;

        /** Null unless the read is a transactional service's, and has begun to run. */
        private volatile @Nullable TimedRun timed;

        OpenRead(
                Arrival arrival,
                MachineUse use,
                ConcurrentQueryable.Read<?> read,
                CompletableFuture<?> result,
                Reporter reporter) {
            this.arrival = arrival;
            this.use = use;
            this.result = result;
            this.read = read;
            this.reporter = reporter;
        }

        void run(Worker worker) {
            AbandonableRun run = abandoned.newRun(use.machine.type().name());
            AbandonableRun.swapCurrent(run);
            run.withCleanup(
                    () -> {
                        reporter.report(() -> runAndClose(worker, run), use, worker.calls);
                        return true;
                    },
                    () -> end(worker.calls));
            AbandonableRun.swapCurrent(null);
        }

        private @Nullable Object runAndClose(Worker worker, AbandonableRun run) throws Exception {
            Callable<@Nullable Object> query = () -> {
                allowAbandoning(worker, run);
                return running.runConcurrently(cancellation, result, read);
            };
            return run.<@Nullable Object, Exception>withCleanup(
                    () -> use.call(worker.calls, MachineCall.RUN_READ, query), () -> {
                        run.end();
                        close(worker.calls);
                    });
        }

        /** Other state machines may have a store that cannot be closed under a running read. */
        private void allowAbandoning(Worker worker, AbandonableRun run) {
            if (use.machine.machine() instanceof Evaluator<?> service) {
                timed = new TimedRun(
                        run,
                        use.machine.type().name(),
                        TimedRun.Kind.QUERY,
                        worker.loop,
                        worker.calls,
                        worker.calls.number(),
                        worker.loop.nanoTime(),
                        service.timeoutNanos(),
                        () -> {});
            }
        }

        /** Frees the worker of a transactional service's read, even if its handler never returns. */
        private void stopHandler() {
            TimedRun handler = timed;
            if (isClosed) {
                return;
            }
            if (handler != null) {
                abandoned.stop(handler);
            } else { // a worker has just taken the read
                loops.cancellations().schedule(INTERRUPT_DELAY_NANOS, this::stopHandler);
            }
        }

        /** Gives up the read, unless it has finished, because its caller no longer waits. Called by any thread. */
        void giveUp() {
            if (isClosed) {
                return;
            }
            noteLeaving(arrival);
            cancellation.cancel();
            loops.machines.execute(this::endIfQueued);
            if (use.machine.machine() instanceof Evaluator) {
                loops.node.schedule(INTERRUPT_DELAY_NANOS, this::stopHandler);
            } else if (use.machine.mayInterruptQueries()) {
                loops.node.schedule(INTERRUPT_DELAY_NANOS, use::interrupt);
            }
        }

        /** Stops the read, because its state machine must be closed. Its files are then deleted, so no harm remains. */
        void stopForClosing() {
            cancellation.cancel();
            if (use.machine.machine() instanceof Evaluator) {
                loops.machines.schedule(INTERRUPT_DELAY_NANOS, this::stopHandler);
            } else if (use.machine.mayInterruptQueries()) {
                use.interrupt();
            } else {
                loops.machines.schedule(CLOSING_INTERRUPT_DELAY_NANOS, use::interrupt);
            }
        }

        /** Unpins the version at once, because the workers may be busy with other reads for long. */
        void endIfQueued() {
            boolean wasQueued = withdraw(this);
            if (wasQueued) {
                end(loops.machineCalls);
            }
        }

        /**
         * Closes this read, and queues its cleanup on the state machine loop. That loop is woken at once only if it may
         * be waiting for the read to end, and otherwise after a delay.
         *
         * <p>The cleanup is queued before that check. If the loop begins to wait after the check, it is awake, and
         * finds the cleanup.
         */
        private void end(CallTracker calls) {
            close(calls);
            loops.machines.gather(0, () -> ended(use));
            if (hasPostponed || use.isCancelled()) {
                loops.machines.execute(() -> {});
                return;
            }
            boolean wasScheduled = isCleanupScheduled.getAndSet(true);
            if (!wasScheduled) {
                loops.machines.schedule(CLEANUP_DELAY_NANOS, () -> isCleanupScheduled.set(false));
            }
        }

        private void close(CallTracker calls) {
            if (!isClosed) {
                isClosed = true;
                String name = use.machine.type().name();
                lifecycle.closeQuietly("A read", () -> calls.run(name, MachineCall.CLOSE_READ, read::close));
            }
        }
    }

    private synchronized boolean withdraw(OpenRead task) {
        return queued.remove(task.arrival);
    }

    private void submit(OpenRead task) {
        synchronized (this) {
            queued.add(task.arrival, task);
            if (idleWorkers.size() < queued.size() && workerCount < QueryThreads.MAX_WORKERS) {
                idleWorkers.add(new Worker(loops.newQueryLoop(), loops.newQueryTracker()));
                workerCount++;
            }
        }
        wakeWorker();
    }

    /**
     * Wakes one worker at a time, because a worker finishes several short reads while another wakes up. Each wakes the
     * next before it runs a read, so no read waits behind a long one while a worker is idle. Called by any thread.
     */
    private void wakeWorker() {
        Worker worker;
        synchronized (this) {
            if (isWorkerWaking || queued.isEmpty() || idleWorkers.isEmpty()) {
                return;
            }
            isWorkerWaking = true;
            worker = idleWorkers.pop();
        }
        worker.loop.execute(() -> work(worker, /* wasIdle= */ true));
    }

    /**
     * Runs the next read on a worker's loop. Each read is a task of its own, so that the groups of a host take turns on
     * the threads that they share.
     */
    private void work(Worker worker, boolean wasIdle) {
        OpenRead task;
        synchronized (this) {
            if (wasIdle) {
                isWorkerWaking = false;
            }
            task = queued.poll(worker.loop.nanoTime());
            if (task == null) {
                idleWorkers.push(worker);
                return;
            }
        }
        wakeWorker();
        worker.loop.execute(() -> work(worker, /* wasIdle= */ false));
        task.run(worker);
    }

    private void ended(MachineUse use) {
        openCount--;
        while (hasPostponed && !isFull()) {
            Runnable next = pollPostponed();
            if (next != null) {
                next.run();
            }
        }
        lifecycle.finish(use);
    }

    private synchronized @Nullable Runnable pollPostponed() {
        Runnable next = postponed.poll(loops.machines.nanoTime());
        hasPostponed = !postponed.isEmpty();
        return next;
    }
}
