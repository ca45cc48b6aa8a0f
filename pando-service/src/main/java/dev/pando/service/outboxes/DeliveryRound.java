package dev.pando.service.outboxes;

import dev.pando.internal.service.SideTask;
import dev.pando.service.agenda.StoredOutboxes.Waiting;
import dev.pando.service.handlers.OutboxRoute;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers some committed messages of an outbox in order, on a thread of its own. It is cancelled when the leadership
 * ends, and stops when the {@link DeliveryLease} expires. Thread-safe.
 */
final class DeliveryRound implements SideTask {
    /** A round ends once its failed retries have taken this long, so that new messages need not wait for them all. */
    private static final long MAX_FAILED_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final OutboxRoute<?> route;
    private final List<Waiting> messages;
    private final DeliveryLease lease;
    private final LongSupplier clock;
    private final Queue<Attempted> attempted = new ConcurrentLinkedQueue<>();

    /** The numbers of the messages that an operator has dropped. Guarded by this. */
    private final Set<Long> dropped = new HashSet<>();

    private volatile boolean isDone;
    private volatile boolean isSettled;

    /** Guarded by this. */
    private Order order = Order.CONTINUE;

    /** Null between attempts. Guarded by this. */
    private @Nullable Running running;

    /** What the leader wants of the round. */
    private enum Order {
        CONTINUE,
        WIND_DOWN,
        CANCEL
    }

    /** @param failure null if the message was delivered */
    record Attempted(Waiting message, @Nullable Throwable failure) {}

    /** An attempt that has not ended. */
    record Running(Waiting message, Thread thread, long startNanos) {}

    DeliveryRound(OutboxRoute<?> route, List<Waiting> messages, DeliveryLease lease, LongSupplier clock) {
        this.route = route;
        this.messages = messages;
        this.lease = lease;
        this.clock = clock;
    }

    @Override
    public void run() {
        try {
            deliverAll();
        } finally {
            isDone = true;
        }
    }

    private void deliverAll() {
        long failedRetryNanos = 0;
        for (Waiting message : messages) {
            Running attempt = begin(message);
            if (attempt == null) {
                return;
            }
            Throwable failure = failureOf(message);
            end(message, failure);
            if (failure != null && message.failures() > 0) {
                failedRetryNanos += clock.getAsLong() - attempt.startNanos;
            }
            boolean holdsUpLaterOnes = failure != null && route.isStrictlyOrdered();
            if (holdsUpLaterOnes || failedRetryNanos >= MAX_FAILED_RETRY_NANOS) {
                return;
            }
        }
    }

    /** Returns null if the round must end. The next round has the remaining messages. */
    private synchronized @Nullable Running begin(Waiting message) {
        long nowNanos = clock.getAsLong();
        boolean isAllowed = lease.isValid(nowNanos) || message.equals(messages.getFirst());
        if (order == Order.CONTINUE && isAllowed && !dropped.contains(message.number())) {
            running = new Running(message, Thread.currentThread(), nowNanos);
        }
        return running;
    }

    private @Nullable Throwable failureOf(Waiting message) {
        try {
            route.deliver(message);
            return null;
        } catch (Throwable thrown) {
            return thrown;
        }
    }

    private synchronized void end(Waiting message, @Nullable Throwable failure) {
        running = null;
        boolean _ = Thread.interrupted(); // a delivery that restores its interrupt must not fail the next one
        boolean mayBeDueToInterrupt = failure != null && order == Order.CANCEL;
        if (!mayBeDueToInterrupt) {
            attempted.add(new Attempted(message, failure));
        }
    }

    /** Returns the next attempt that has ended; null if there is none yet. */
    @Nullable Attempted poll() {
        return attempted.poll();
    }

    synchronized @Nullable Running running() {
        return running;
    }

    boolean isDone() {
        return isDone;
    }

    /** Keeps the round from starting a message, or abandons that message's attempt. */
    synchronized void drop(long number) {
        dropped.add(number);
        if (running != null && running.message.number() == number) {
            abandon();
        }
    }

    @Override
    public synchronized void windDown() {
        if (order == Order.CONTINUE) {
            order = Order.WIND_DOWN;
        }
    }

    @Override
    public synchronized void cancel() {
        order = Order.CANCEL;
        if (running != null) {
            running.thread.interrupt();
        }
    }

    /**
     * Ends the round without waiting for its attempt, which may ignore its interrupt. That attempt counts as failed. If
     * it succeeds later, the receiver gets a duplicate with the same id.
     */
    synchronized void abandon() {
        cancel();
        if (running != null && !dropped.contains(running.message.number())) {
            attempted.add(new Attempted(running.message, new InterruptedException("An operator has given it up.")));
        }
        running = null;
        isDone = true;
    }

    void settle() {
        isSettled = true;
    }

    @Override
    public boolean isSettled() {
        return isSettled;
    }
}
