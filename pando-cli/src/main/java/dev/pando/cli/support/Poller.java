package dev.pando.cli.support;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Looks again and again how far something is that can't say so itself, while the caller waits for it. */
public final class Poller implements AutoCloseable {
    private static final int EVERY_MS = 300;

    private final ScheduledExecutorService executor;

    private Poller(Runnable look) {
        executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "pando-progress");
            thread.setDaemon(true);
            return thread;
        });
        executor.scheduleWithFixedDelay(look, EVERY_MS, EVERY_MS, TimeUnit.MILLISECONDS);
    }

    /** @param look must not throw: it would not be called again */
    public static Poller every(Runnable look) {
        return new Poller(look);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
