package dev.pando.internal.loop;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time, in submission order. State that only one loop's tasks touch needs no locks. Any thread may
 * call every method.
 */
public interface EventLoop extends Executor {

    /** Queues the task. A closed loop drops it. */
    @Override
    void execute(Runnable task);

    /**
     * Like {@link #execute}, with back-pressure, for a task that holds {@code bytes} of data received from outside.
     * Blocks the caller while the queued tasks hold too many bytes. A pooled loop never blocks it, because its
     * callers serve other loops too; they apply back-pressure with {@link #hasCapacity}.
     */
    void admit(long bytes, Runnable task);

    /**
     * Like {@link #admit}, but never blocks, and may hold the task until {@link #flush} or the next other task. The
     * caller applies back-pressure itself, with {@link #hasCapacity}.
     */
    default void gather(long bytes, Runnable task) {
        admit(bytes, task);
    }

    /** Starts the tasks that {@link #gather} holds, like {@link #executeHere}. */
    default void flush() {}

    /**
     * Returns whether the queued tasks hold few enough bytes to receive more.
     *
     * @param onCapacity if the result is false, run once when that changes or the loop closes; must not block
     */
    default boolean hasCapacity(Runnable onCapacity) {
        return true;
    }

    /**
     * Like {@link #execute}, but if the loop is idle, the calling thread may run this and other queued tasks before it
     * returns. The caller must hold no lock and have no urgent work.
     */
    void executeHere(Runnable task);

    /** Returns whether the loop has a thread of its own that has nothing to do now. */
    default boolean hasIdleThread() {
        return false;
    }

    Timer schedule(long delayNanos, Runnable task);

    /**
     * Returns how long to wait for more work to batch with. While loops queue for their pool's threads, that exceeds
     * {@code usualNanos}: the work would wait anyway, and fewer, larger batches shorten the queue.
     */
    default long batchingDelayNanos(long usualNanos) {
        return usualNanos;
    }

    /** Returns whether loops have recently queued so long for their pool's threads that optional work should wait. */
    default boolean isPoolBusy() {
        return batchingDelayNanos(0) >= QueueDelay.BUSY_BATCHING_DELAY_NANOS;
    }

    /** Sets a hook that runs after each batch of tasks. Call it once, before the first task. */
    void afterTasks(Runnable hook);

    /** Returns whether the current thread is inside one of this loop's tasks. False for a loop without threads. */
    default boolean isRunningHere() {
        return false;
    }

    /** Returns whether blocking the current thread could keep this loop from running, as on a thread of its pool. */
    default boolean needsCurrentThread() {
        return isRunningHere();
    }

    /** Declares that the loop runs application code. A loop with a thread then reports stalls. Call it at most once. */
    default void runsApplicationCode(ApplicationLoop description) {}

    /** Returns a probe of the thread that is running a task now; null if there is none, or if it cannot be replaced. */
    default @Nullable ThreadProbe probeThread() {
        return null;
    }

    /**
     * Continues on another thread, without the task that is running. The old thread ends when that task does.
     *
     * @param claim called once the loop is able to continue. If it returns true, the running task must from then on
     *     leave the loop's state alone, and end by throwing {@link TaskAbandoned}
     * @param first runs before all other tasks, in the place of the abandoned one
     * @return false if the thread was not replaced
     */
    default boolean replaceThread(BooleanSupplier claim, Runnable first) {
        return false;
    }

    /** Returns monotonic time; only differences are meaningful. */
    long nanoTime();

    /** Stops running tasks. A running task finishes; this method does not wait for it. */
    void close();

    interface Timer {
        /** Prevents the task from running, unless it has already started. */
        void cancel();
    }
}
