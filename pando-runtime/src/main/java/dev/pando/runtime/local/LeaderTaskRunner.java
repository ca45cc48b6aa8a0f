package dev.pando.runtime.local;

import dev.pando.Member;
import dev.pando.internal.Failures;
import dev.pando.internal.call.TaskRun;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.NodeMonitor;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Gives one task of {@link Member#whileLeader} a {@link TaskRun} for each leadership. A run starts only when the previous
 * one has ended. Thread-safe.
 *
 * <p>A task that outlasts its interrupt does not move the leadership, because it may only be slow.
 */
final class LeaderTaskRunner {
    private static final long START_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final BooleanSupplier isMemberStopping;
    private final ThreadFactory threads;
    private final String name;
    private final Member.LeaderTask task;

    // Guarded by this.
    private @Nullable Run current;
    private boolean isClosed;

    /** The term that this member leads; 0 if there is none. */
    private long term;

    /** Whether the current leadership has yet to get its run. */
    private boolean isDue;

    /** @param isMemberStopping called on the node's loop */
    LeaderTaskRunner(
            NodeContext node,
            NodeMonitor monitor,
            BooleanSupplier isMemberStopping,
            ThreadFactory threads,
            String name,
            Member.LeaderTask task) {
        this.node = node;
        this.monitor = monitor;
        this.isMemberStopping = isMemberStopping;
        this.threads = threads;
        this.name = name;
        this.task = task;
    }

    /** @param newTerm the term that this member leads; 0 if there is none */
    synchronized void lead(long newTerm) {
        if (isClosed || newTerm == term) {
            return;
        }
        term = newTerm;
        isDue = newTerm != 0;
        if (current != null) {
            current.thread.stop();
        }
        startIfDue();
    }

    /** Stops the task permanently, without waiting for it. */
    synchronized void close() {
        lead(0);
        isClosed = true;
    }

    /** See {@link TaskRun#awaitStop}. */
    void awaitStop() {
        Run last;
        synchronized (this) {
            last = current;
        }
        if (last != null) {
            last.thread.awaitStop();
        }
    }

    private synchronized void startIfDue() {
        if (!isDue || current != null) {
            return;
        }
        try {
            Run run = new Run(term);
            run.thread.start();
            current = run;
            isDue = false;
        } catch (RuntimeException | OutOfMemoryError e) {
            node.log().log(Level.ERROR, Failures.contained(e), "Leader task '{}' got no thread. Retrying.", name);
            node.loop().schedule(START_RETRY_NANOS, this::startIfDue);
        }
    }

    private synchronized void runEnded() {
        current = null;
        startIfDue();
    }

    private Thread newThread(Runnable body) {
        Thread thread = threads.newThread(body);
        thread.setName("pando-task-" + name);
        return thread;
    }

    /** The task during one leadership. */
    private final class Run implements TaskRun.Task {
        private final long runTerm;
        private final TaskRun thread;

        Run(long runTerm) {
            this.runTerm = runTerm;
            this.thread = new TaskRun(this, LeaderTaskRunner.this::newThread);
        }

        @Override
        public void run() throws Exception {
            task.run(runTerm);
        }

        /** The node's loop decides, because a stopping member may fail the task's call before it stops the task. */
        @Override
        public void onFailure(Throwable failure, boolean isFirst, long backoffMs) {
            node.executeUnlessStopped(() -> report(failure, isFirst, backoffMs));
        }

        private void report(Throwable failure, boolean isFirst, long backoffMs) {
            if (thread.isStopped() || isMemberStopping.getAsBoolean()) {
                node.log().log(Level.DEBUG, failure, "Leader task '{}' has stopped.", name);
                return;
            }
            String detail = "Leader task '" + name + "' threw "
                    + failure.getClass().getName() + ". It restarts in " + backoffMs + " ms.";
            if (isFirst) {
                monitor.failed(detail, failure);
            } else { // a series of failures would displace the member's other events
                node.log().log(Level.WARN, failure, "{}", detail);
            }
        }

        @Override
        public void onOverdue(List<StackTraceElement> stack) {
            String detail = "Leader task '" + name + "' of term " + runTerm + " still runs "
                    + TaskRun.STOP_TIMEOUT_MS / 1000 + " s after its interrupt, and cannot start again on this member"
                    + " until it ends. Make the task end when it is interrupted.";
            Throwable location = new IllegalStateException("The task's thread is here.");
            location.setStackTrace(stack.toArray(StackTraceElement[]::new));
            node.log().log(Level.WARN, location, "Leader task '{}' has not ended after its interrupt.", name);
            node.executeUnlessStopped(() -> monitor.failed(detail, null));
        }

        @Override
        public void onEnd() {
            runEnded();
        }
    }
}
