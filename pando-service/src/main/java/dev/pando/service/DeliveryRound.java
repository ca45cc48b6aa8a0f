package dev.pando.service;

import dev.pando.service.agenda.StoredAgenda;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers some committed messages of an outbox in order, on a thread of its own. It stops once the leader's batches no
 * longer confirm it, because another member may then lead, and deliver the same messages. Thread-safe.
 */
final class DeliveryRound implements Runnable {
    private static final long CONFIRMED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final OutboxRoute<?> route;
    private final List<StoredAgenda.Waiting> messages;
    private final Queue<Attempted> attempted = new ConcurrentLinkedQueue<>();

    private volatile long confirmedNanos;
    private volatile boolean isDone;

    /** Null unless a delivery is running. Guarded by this. */
    private @Nullable Thread thread;

    /** Guarded by this. */
    private boolean isCancelled;

    private final LongSupplier clock;

    /** @param failure null if the message was delivered */
    record Attempted(StoredAgenda.Waiting message, @Nullable Throwable failure) {}

    DeliveryRound(OutboxRoute<?> route, List<StoredAgenda.Waiting> messages, LongSupplier clock) {
        this.route = route;
        this.messages = messages;
        this.clock = clock;
        confirm();
    }

    void confirm() {
        confirmedNanos = clock.getAsLong();
    }

    @Override
    public void run() {
        try {
            for (StoredAgenda.Waiting message : messages) {
                boolean mayDeliver = begin();
                if (!mayDeliver) {
                    return;
                }
                attempted.add(new Attempted(message, failureOf(message)));
            }
        } finally {
            isDone = true;
        }
    }

    private synchronized boolean begin() {
        boolean mayDeliver = !isCancelled && clock.getAsLong() - confirmedNanos < CONFIRMED_NANOS;
        thread = mayDeliver ? Thread.currentThread() : null;
        return mayDeliver;
    }

    private @Nullable Throwable failureOf(StoredAgenda.Waiting message) {
        try {
            route.deliver(message);
            return null;
        } catch (Exception | Error e) {
            return e;
        } finally {
            synchronized (this) {
                thread = null;
            }
            boolean unused = Thread.interrupted(); // a delivery that restores its interrupt must not fail the next one
        }
    }

    /** Returns the next attempt that has ended; null if there is none yet. */
    @Nullable Attempted poll() {
        return attempted.poll();
    }

    boolean isDone() {
        return isDone;
    }

    synchronized boolean isCancelled() {
        return isCancelled;
    }

    /** Interrupts the running delivery, and starts no further one. */
    synchronized void cancel() {
        isCancelled = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
