package dev.pando.client;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A single thread that runs the actions that callers attach to futures, so that they block neither the event loop nor
 * the network. Tasks submitted after it is closed run on the submitting thread.
 */
final class CallbackThread implements Executor {
    private final ThreadPoolExecutor executor;

    /** Null before the first task. */
    private volatile @Nullable Thread thread;

    CallbackThread(String name) {
        executor = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> newThread(task, name),
                (task, closed) -> task.run());
    }

    private Thread newThread(Runnable task, String name) {
        Thread created = new Thread(task, name);
        created.setDaemon(true);
        thread = created;
        return created;
    }

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    /** Lets the thread end once it has run the queued tasks. */
    void close() {
        executor.shutdown();
    }
}
