package dev.pando.bench.timing;

import dev.pando.Appended;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Keeps 16 appends of 256 bytes in flight, and measures the longest gap between acknowledgements. */
final class SteadyLoad {
    private static final int IN_FLIGHT = 16;

    private final Appender appender;
    private final Runnable atEnd;

    // Guarded by this.
    private int inFlight;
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
        onStarted();
        CompletableFuture<?> unused = appender.append(new byte[256]).whenComplete((where, failure) -> {
            if (onCompleted(failure)) {
                append();
            }
        });
    }

    private synchronized void onStarted() {
        inFlight++;
    }

    /** Records a completed append, and returns whether to start another. */
    private synchronized boolean onCompleted(@Nullable Throwable failure) {
        inFlight--;
        notifyAll();
        if (failure != null) {
            throw new AssertionError(failure);
        }
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        acknowledged++;
        return !isStopped;
    }

    /** Waits for this many further acknowledgements. */
    synchronized void awaitAcknowledged(int more) throws InterruptedException {
        long until = acknowledged + more;
        while (acknowledged < until) {
            wait();
        }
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
    }

    /** Appends through a member or a client. */
    interface Appender {
        CompletableFuture<Appended> append(byte[] payload);
    }
}
