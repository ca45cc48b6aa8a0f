package dev.pando.http.connection;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates executors for the work that blocks, and so must not run on the {@link ServerThreads}. */
public final class BlockingExecutors {
    private static final int MIN_THREADS = 0;
    private static final int MAX_THREADS = 1;
    private static final long IDLE_SECONDS = 1;

    private BlockingExecutors() {}

    /** Returns an executor with one thread. The thread ends when it is idle, so the executor needs no shutdown. */
    public static Executor named(String name) {
        return new ThreadPoolExecutor(
                MIN_THREADS,
                MAX_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> daemon(task, name));
    }

    private static Thread daemon(Runnable task, String name) {
        return Thread.ofPlatform().daemon().name("pando-http-" + name).unstarted(task);
    }
}
