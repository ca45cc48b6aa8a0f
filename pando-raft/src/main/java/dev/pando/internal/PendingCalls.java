package dev.pando.internal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks calls that wait for a member's response, and fails them if the member stops first. Completed calls are
 * forgotten. Thread-safe.
 */
public final class PendingCalls {
    // Guarded by this. Insertion-ordered, so that simulated runs are deterministic.
    private final Map<Long, Runnable> waiting = new LinkedHashMap<>();

    private long lastNumber;
    private boolean hasStopped;

    /** @param ifStopped completes the future when the member stops */
    public void add(CompletableFuture<?> future, Runnable ifStopped) {
        boolean isLate;
        long number;
        synchronized (this) {
            isLate = hasStopped;
            number = ++lastNumber;
            if (!isLate) {
                waiting.put(number, ifStopped);
            }
        }
        if (isLate) {
            ifStopped.run();
            return;
        }
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> remove(number));
    }

    private synchronized void remove(long number) {
        waiting.remove(number);
    }

    /** Fails all pending and later calls because the member has stopped. */
    public void stopped() {
        List<Runnable> left;
        synchronized (this) {
            hasStopped = true;
            left = List.copyOf(waiting.values());
            waiting.clear();
        }
        left.forEach(Runnable::run);
    }
}
