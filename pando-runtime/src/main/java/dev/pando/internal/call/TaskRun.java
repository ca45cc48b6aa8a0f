package dev.pando.internal.call;

import dev.pando.internal.Failures;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Runs an application's blocking task on a thread of its own, until the task returns or is stopped. A task that throws
 * is retried with back-off. Thread-safe.
 */
public final class TaskRun {
    /** How long a task may take to end after its interrupt. */
    public static final long STOP_TIMEOUT_MS = 10_000;

    private static final long MIN_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 30_000;

    private final Task task;
    private final ThreadFactory threads;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** Opens when the task has ended, or has been reported as overdue. */
    private final CountDownLatch settled = new CountDownLatch(1);

    /** The work, and the receiver of its events. No lock is held during these calls. */
    public interface Task {
        void run() throws Exception;

        /** @param isFirst false if the previous attempt has recently failed too */
        void onFailure(Throwable failure, boolean isFirst, long backoffMs);

        /** Called once if the task has not ended in time after its interrupt. */
        void onOverdue(List<StackTraceElement> stack);

        void onEnd();
    }

    public TaskRun(Task task, ThreadFactory threads) {
        this.task = task;
        this.threads = threads;
        this.thread = threads.newThread(this::run);
    }

    public void start() {
        thread.start();
    }

    /** Interrupts the task, without waiting for it. Idempotent. */
    public synchronized void stop() {
        if (isStopped()) {
            return;
        }
        stopped.countDown();
        boolean isOwnThread = thread.equals(Thread.currentThread());
        if (isOwnThread) {
            thread.interrupt();
        }
        try {
            // An interrupt closes the channel that the task is using, which can block, so it needs a thread too.
            threads.newThread(() -> watchStop(!isOwnThread)).start();
        } catch (RuntimeException | OutOfMemoryError noThread) {
            thread.interrupt();
        }
    }

    /** Waits until a stopped task has ended or is overdue. Returns at once if the task itself calls. */
    public void awaitStop() {
        if (!thread.equals(Thread.currentThread())) {
            Interrupts.runUninterruptibly(() -> {
                boolean unused = settled.await(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            });
        }
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    private void run() {
        try {
            runUntilDone();
        } finally {
            settled.countDown();
            task.onEnd();
        }
    }

    private void runUntilDone() {
        long backoffMs = 0;
        while (!isStopped()) {
            long startNanos = System.nanoTime();
            try {
                task.run();
                return;
            } catch (Throwable failure) { // the task shares no state with the member, so even an Error is retried
                backoffMs = nextBackoffMs(backoffMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
                task.onFailure(Failures.contained(failure), backoffMs == MIN_BACKOFF_MS, backoffMs);
            }
            backOff(backoffMs);
        }
    }

    /** @param previousMs 0 after the first attempt */
    static long nextBackoffMs(long previousMs, long attemptMs) {
        boolean isNewSeries = previousMs == 0 || attemptMs >= MAX_BACKOFF_MS;
        return isNewSeries ? MIN_BACKOFF_MS : Math.min(2 * previousMs, MAX_BACKOFF_MS);
    }

    private void backOff(long delayMs) {
        Interrupts.runUninterruptibly(() -> {
            boolean unused = stopped.await(delayMs, TimeUnit.MILLISECONDS);
        });
        Thread.interrupted(); // an interrupt that the failed attempt has left must not fail the next one
    }

    private void watchStop(boolean needsInterrupt) {
        if (needsInterrupt) {
            thread.interrupt();
        }
        awaitStop();
        if (settled.getCount() == 0) {
            return;
        }
        task.onOverdue(List.of(thread.getStackTrace()));
        settled.countDown();
        while (thread.isAlive()) {
            thread.interrupt(); // a library may have swallowed the earlier one
            Interrupts.runUninterruptibly(() -> thread.join(STOP_TIMEOUT_MS));
        }
    }
}
