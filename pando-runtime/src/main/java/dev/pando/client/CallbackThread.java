package dev.pando.client;

import dev.pando.internal.loop.StallWatchdog;
import dev.pando.internal.loop.TaskTracker;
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
    private final TaskTracker tasks = new TaskTracker();
    private final ThreadPoolExecutor executor;

    /** @param stalls receives the tasks that hold the thread for seconds */
    CallbackThread(String name, StallWatchdog.Reporter stalls) {
        executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        task -> newThread(task, name, stalls),
                        (task, closed) -> task.run()) {
                    @Override
                    protected void beforeExecute(Thread thread, Runnable task) {
                        tasks.begin();
                    }

                    @Override
                    protected void afterExecute(Runnable task, @Nullable Throwable failure) {
                        tasks.end();
                    }

                    @Override
                    protected void terminated() {
                        StallWatchdog.SHARED.unwatch(tasks);
                    }
                };
    }

    private Thread newThread(Runnable worker, String name, StallWatchdog.Reporter stalls) {
        Runnable watched = () -> {
            StallWatchdog.SHARED.watch(tasks, stalls);
            worker.run();
        };
        Thread created = new Thread(watched, name);
        created.setDaemon(true);
        return created;
    }

    boolean isCurrentThread() {
        return tasks.isRunningHere();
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
