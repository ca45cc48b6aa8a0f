package dev.pando.internal.call;

import dev.pando.StartException;
import dev.pando.internal.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;

/**
 * The caller that starts a member, host or client waits while other threads do the work. An error on one of those
 * threads, such as a {@link NoSuchMethodError} from a library of the wrong version, would leave the caller waiting until
 * its timeout. This class passes the first such error to the caller. A report after the start has no effect.
 * Thread-safe.
 */
public final class StartWatch {
    private final String subject;
    private final CompletableFuture<Throwable> firstError = new CompletableFuture<>();

    /** @param subject what is starting, such as "member" */
    public StartWatch(String subject) {
        this.subject = subject;
    }

    public void report(Throwable error) {
        firstError.complete(Failures.contained(error));
    }

    /** Returns a future that completes like {@code ready}, unless an error is reported first. */
    public <T> CompletableFuture<T> guard(CompletableFuture<T> ready) {
        CompletableFuture<T> guarded = new CompletableFuture<>();
        CompletableFuture<?> unusedError = firstError.thenAccept(error -> guarded.completeExceptionally(
                new StartException(Failures.withStopCause("The " + subject + " could not start.", error), error)));
        CompletableFuture<?> unusedReady =
                ready.whenComplete((value, failure) -> Futures.complete(guarded, value, failure));
        return guarded;
    }

    /** Returns a factory that reports a failure to create a thread, and any error that ends one of its threads. */
    public ThreadFactory watching(ThreadFactory threads) {
        return new WatchedThreads(threads);
    }

    /** As a handler, it also receives the errors that the TCP transport catches on its threads. */
    private final class WatchedThreads implements ThreadFactory, Thread.UncaughtExceptionHandler {
        private final ThreadFactory threads;

        WatchedThreads(ThreadFactory threads) {
            this.threads = threads;
        }

        @Override
        public Thread newThread(Runnable task) {
            try {
                return threads.newThread(() -> run(task));
            } catch (Throwable error) {
                report(error);
                throw error;
            }
        }

        private void run(Runnable task) {
            try {
                task.run();
            } catch (Throwable error) {
                report(error);
                throw error;
            }
        }

        @Override
        public void uncaughtException(Thread thread, Throwable error) {
            report(error);
        }
    }
}
