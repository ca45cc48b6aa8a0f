package dev.pando.testkit.world;

import dev.pando.internal.loop.TaskAbandoned;
import dev.pando.internal.loop.ThreadProbe;
import dev.pando.internal.service.AbandonableRun;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a {@link SimulatedLoop}. All loops share one real thread, so a blocked task stays on its stack while
 * other tasks run. A task that never returns is simulated with {@link #keepRunning}, which unwinds that stack.
 */
public final class SimulatedThread implements ThreadProbe {
    private static final ThreadLocal<@Nullable SimulatedThread> CURRENT = new ThreadLocal<>();

    private boolean isAbandoned;
    private boolean hasReturned;
    private boolean usesCpu;
    private boolean isEndless;

    /** Returns the thread of the task that is running. */
    public static SimulatedThread current() {
        return Objects.requireNonNull(CURRENT.get(), "No task of a simulated loop is running.");
    }

    /** Runs a task with this thread's own thread-local state. */
    void run(Runnable task) {
        SimulatedThread outer = CURRENT.get();
        AbandonableRun outerRun = AbandonableRun.swapCurrent(null);
        CURRENT.set(this);
        try {
            task.run();
        } finally {
            hasReturned = isAbandoned;
            CURRENT.set(outer);
            AbandonableRun.swapCurrent(outerRun);
        }
    }

    void abandon() {
        isAbandoned = true;
    }

    /** Returns whether the thread's loop has continued without it. */
    public boolean isAbandoned() {
        return isAbandoned;
    }

    public void setUsesCpu(boolean isBusy) {
        usesCpu = isBusy;
    }

    /** Ends an abandoned task, whose thread then counts as running until {@link #end}. */
    public void keepRunning() {
        isEndless = true;
        throw new TaskAbandoned();
    }

    public void end() {
        isEndless = false;
    }

    @Override
    public boolean isAlive() {
        return isEndless || !hasReturned;
    }

    @Override
    public boolean sampleCpu(long elapsedNanos) {
        return usesCpu;
    }

    @Override
    public List<StackTraceElement> stack() {
        return List.of();
    }
}
