package dev.pando.internal.loop;

/**
 * Unwinds a task that its loop has continued without: see {@link EventLoop#replaceThread}. The task's thread no longer
 * owns the loop's state, so no frame that this error passes may change that state.
 */
public final class TaskAbandoned extends Error {
    private static final long serialVersionUID = 1L;

    public TaskAbandoned() {
        super("Pando has abandoned this run, because it exceeded its timeout.", null, false, false);
    }
}
