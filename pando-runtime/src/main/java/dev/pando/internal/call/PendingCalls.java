package dev.pando.internal.call;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Tracks the pending calls of a member or client, and fails them if it stops first. Completed calls are
 * forgotten. Thread-safe.
 */
public final class PendingCalls {
    // Guarded by this. Insertion-ordered, so that simulated runs are deterministic.
    private final Map<Long, Runnable> pending = new LinkedHashMap<>();

    private long lastId;
    private boolean hasStopped;

    private final BooleanSupplier isStopped;

    public PendingCalls() {
        this(() -> false);
    }

    private PendingCalls(BooleanSupplier isStopped) {
        this.isStopped = isStopped;
    }

    /**
     * Returns an instance that fails its calls when a future completes. A thread that has seen the future complete gets
     * its later calls failed at once, even if the completing thread has not run the future's dependent actions yet.
     */
    public static PendingCalls until(CompletableFuture<?> stopped) {
        PendingCalls calls = new PendingCalls(stopped::isDone);
        CompletableFuture<?> unused = stopped.whenComplete((value, failure) -> calls.failAll());
        return calls;
    }

    /** @param ifStopped completes the future when the member or client stops */
    public void add(CompletableFuture<?> future, Runnable ifStopped) {
        boolean isLate;
        long id;
        synchronized (this) {
            isLate = hasStopped || isStopped.getAsBoolean();
            id = ++lastId;
            if (!isLate) {
                pending.put(id, ifStopped);
            }
        }
        if (isLate) {
            ifStopped.run();
            return;
        }
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> remove(id));
    }

    private synchronized void remove(long id) {
        pending.remove(id);
    }

    /** Fails all pending and later calls because the member or client has stopped. */
    public void failAll() {
        List<Runnable> remaining;
        synchronized (this) {
            hasStopped = true;
            remaining = List.copyOf(pending.values());
            pending.clear();
        }
        remaining.forEach(Runnable::run);
    }
}
