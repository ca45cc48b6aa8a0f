package dev.pando.runtime.statemachine.evaluation;

import dev.pando.internal.service.SideTask;
import java.util.ArrayList;
import java.util.List;

/** Tracks the leader's {@link SideTask}s, to end them before a transfer or after the leadership ends. Thread-safe. */
final class SideTasks {
    private final List<SideTask> tasks = new ArrayList<>();
    private boolean isWindingDown;
    private boolean hasHadAny;

    /** Returns false if the leader is about to transfer its leadership, so that the task must not start. */
    synchronized boolean add(SideTask task) {
        if (isWindingDown) {
            return false;
        }
        tasks.removeIf(SideTask::isSettled);
        tasks.add(task);
        hasHadAny = true;
        return true;
    }

    synchronized boolean hasHadAny() {
        return hasHadAny;
    }

    /** Admits no task until {@link #resume} or {@link #cancel}, and returns whether all tasks are settled. */
    synchronized boolean windDown() {
        isWindingDown = true;
        tasks.removeIf(SideTask::isSettled);
        tasks.forEach(SideTask::windDown);
        return tasks.isEmpty();
    }

    synchronized void resume() {
        isWindingDown = false;
    }

    /** Called when the leadership has ended. */
    synchronized void cancel() {
        tasks.forEach(SideTask::cancel);
        tasks.clear();
        hasHadAny = false;
        isWindingDown = false;
    }
}
