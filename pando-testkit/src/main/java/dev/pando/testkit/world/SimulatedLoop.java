package dev.pando.testkit.world;

import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.TaskAbandoned;
import dev.pando.internal.loop.ThreadProbe;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An event loop on virtual time. After a random delay, it runs all queued tasks as one batch. */
final class SimulatedLoop implements EventLoop {
    private final Threads threads;
    private final MachineClock clock;
    private final LatencyModel pace;
    private final Consumer<Throwable> onFailure;

    /** Called after each task, because the task may have ended the process. */
    private final Runnable afterEach;

    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private Runnable hook = () -> {};
    private boolean scheduled;
    private boolean closed;

    /** Whether a batch is running. Other tasks see this only during a {@linkplain World#block blocking call}. */
    private boolean isInBatch;

    private boolean isNextBatchWaiting;
    private SimulatedThread thread = new SimulatedThread();

    /** The threads that run a loop's batches. */
    @FunctionalInterface
    interface Threads {
        /** Runs the batch after a delay from {@code pace}, which begins once a thread is free. */
        void run(LatencyModel pace, Runnable batch);

        /** Adds a thread in the place of one whose task is abandoned. */
        default void addThread() {}

        /** Removes the thread of an abandoned task that has ended. */
        default void removeThread() {}

        /** See {@link EventLoop#batchingDelayNanos}. */
        default long batchingDelayNanos(long usualNanos) {
            return usualNanos;
        }
    }

    SimulatedLoop(
            Threads threads, MachineClock clock, LatencyModel pace, Consumer<Throwable> onFailure, Runnable afterEach) {
        this.threads = threads;
        this.clock = clock;
        this.pace = pace;
        this.onFailure = onFailure;
        this.afterEach = afterEach;
    }

    @Override
    public void execute(Runnable task) {
        if (closed) {
            return;
        }
        queue.add(task);
        if (!scheduled) {
            scheduled = true;
            threads.run(pace, this::run);
        }
    }

    @Override
    public void admit(long bytes, Runnable task) {
        execute(task);
    }

    @Override
    public void executeHere(Runnable task) {
        execute(task);
    }

    /** Returns the number of queued tasks. */
    int length() {
        return queue.size();
    }

    private void run() {
        if (closed) {
            return;
        }
        if (isInBatch) {
            isNextBatchWaiting = true;
            return;
        }
        if (pace.isStalled()) {
            threads.run(pace, this::run);
            return;
        }
        scheduled = false;
        isInBatch = true;
        try {
            thread.run(this::runBatch);
        } catch (TaskAbandoned abandoned) {
            threads.removeThread();
            return;
        }
        endBatch();
    }

    private void endBatch() {
        isInBatch = false;
        if (isNextBatchWaiting) {
            isNextBatchWaiting = false;
            threads.run(pace, this::run);
        }
    }

    private void runBatch() {
        for (int left = queue.size(); left > 0 && !closed; left--) {
            Runnable task = queue.poll();
            if (task != null) {
                runOne(task);
            }
        }
        if (!closed) {
            runOne(hook);
        }
    }

    private void runOne(Runnable task) {
        try {
            task.run();
        } catch (TaskAbandoned abandoned) {
            throw abandoned;
        } catch (RuntimeException | Error failure) {
            onFailure.accept(failure);
        }
        afterEach.run();
    }

    @Override
    public @Nullable ThreadProbe probeThread() {
        return isInBatch ? thread : null;
    }

    @Override
    public boolean replaceThread(BooleanSupplier claim, Runnable first) {
        if (closed || !isInBatch) {
            return false;
        }
        boolean isClaimed = claim.getAsBoolean();
        if (isClaimed) {
            thread.abandon();
            thread = new SimulatedThread();
            threads.addThread();
            queue.addFirst(first);
            isNextBatchWaiting |= !scheduled;
            scheduled = true;
            endBatch();
        }
        return isClaimed;
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        return clock.after(delayNanos, () -> execute(task))::cancel;
    }

    @Override
    public long batchingDelayNanos(long usualNanos) {
        return threads.batchingDelayNanos(usualNanos);
    }

    @Override
    public void afterTasks(Runnable afterwards) {
        hook = afterwards;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public void close() {
        closed = true;
        queue.clear();
    }
}
