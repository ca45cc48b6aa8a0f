package dev.pando.internal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Those who wait for an answer of a member: if it stops first, they are told so. Nobody is kept who has been answered. Thread-safe. */
public final class PendingCalls {
    // Guarded by this; in order, so that simulated members end alike.
    private final Map<Long, Runnable> waiting = new LinkedHashMap<>();

    private long lastNumber;
    private boolean hasStopped;

    /** @param ifStopped completes the future */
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

    /** The member has stopped. */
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
