package dev.pando.bench.timing;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Keeps 16 appends of 256 bytes in flight, and measures the longest gap between acknowledgements. */
final class SteadyLoad {
    private static final int IN_FLIGHT = 16;

    private final Appender appender;
    private final Runnable atEnd;

    // Guarded by this.
    private int inFlight = IN_FLIGHT;
    private @Nullable Throwable firstFailure;
    private boolean isStopped;
    private long acknowledged;
    private long lastNanos = System.nanoTime();
    private long longestNanos;

    SteadyLoad(Appender appender, Runnable atEnd) {
        this.appender = appender;
        this.atEnd = atEnd;
        for (int i = 0; i < IN_FLIGHT; i++) {
            append();
        }
    }

    private void append() {
        try {
            CompletableFuture<?> unused = appender.append(new byte[256]).whenComplete((where, failure) -> {
                if (failure != null) {
                    onFailed(failure);
                } else if (onAcknowledged()) {
                    append();
                }
            });
        } catch (RuntimeException e) {
            onFailed(e);
        }
    }

    private synchronized void onFailed(Throwable failure) {
        if (firstFailure == null) {
            firstFailure = failure;
        }
        isStopped = true;
        inFlight--;
        notifyAll();
    }

    /** Records an acknowledgement, and returns whether to start another append, which already counts as in flight. */
    private synchronized boolean onAcknowledged() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        acknowledged++;
        if (isStopped) {
            inFlight--;
        }
        notifyAll();
        return !isStopped;
    }

    /** Waits for this many further acknowledgements. Throws if an append has failed. */
    synchronized void awaitAcknowledged(int more) throws InterruptedException {
        long until = acknowledged + more;
        while (acknowledged < until && firstFailure == null) {
            wait();
        }
        throwIfFailed();
    }

    synchronized long longestGapSinceLastCall() {
        long longest = longestNanos;
        longestNanos = 0;
        return longest;
    }

    synchronized void end() throws InterruptedException {
        isStopped = true;
        while (inFlight > 0) {
            wait();
        }
        atEnd.run();
        throwIfFailed();
    }

    private synchronized void throwIfFailed() {
        if (firstFailure != null) {
            throw new IllegalStateException("An append failed, so the measurement is invalid.", firstFailure);
        }
    }

    /** Appends through a member or a client. */
    interface Appender {
        CompletableFuture<?> append(byte[] payload);
    }
}
