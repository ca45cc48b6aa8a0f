package dev.pando.cli.support;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Polls a blocking operation's progress on a background thread, while the caller waits for the operation. */
public final class Poller implements AutoCloseable {
    private static final int INTERVAL_MS = 300;

    private final ScheduledExecutorService executor;

    private Poller(Runnable poll) {
        executor = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("pando-progress").factory());
        executor.scheduleWithFixedDelay(poll, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** @param poll must not throw, or it is never called again */
    public static Poller every(Runnable poll) {
        return new Poller(poll);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
