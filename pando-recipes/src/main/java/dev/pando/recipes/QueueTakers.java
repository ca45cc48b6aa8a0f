package dev.pando.recipes;

import dev.pando.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocking takes of one {@link ReplicatedQueue} handle. Each waits with a query until items are available, and only
 * then sends a command. An offer wakes all takers, so they send no more commands than the query counted items; the
 * others wait for one of those commands to finish and then query again. Thread-safe.
 */
final class QueueTakers {
    private static final Logger LOG = LoggerFactory.getLogger(QueueTakers.class);

    private final Machine<QueueCommand, QueueCommand.Result> machine;
    private final LongSupplier nanoTime;

    // Guarded by this.

    /** How many take commands were sent. */
    private long sent;

    /** How many take commands have finished. A query that starts later sees their effect. */
    private long finished;

    /** The takers that query again when the next command finishes. */
    private final List<Taker> deferred = new ArrayList<>();

    QueueTakers(Machine<QueueCommand, QueueCommand.Result> machine, LongSupplier nanoTime) {
        this.machine = machine;
        this.nanoTime = nanoTime;
    }

    CompletableFuture<Optional<QueueItem>> take(long leaseMs, long timeoutMs) {
        return new Taker(leaseMs, timeoutMs).result;
    }

    private synchronized long finished() {
        return finished;
    }

    private void onFinished() {
        List<Taker> resumed;
        synchronized (this) {
            finished++;
            resumed = List.copyOf(deferred);
            deferred.clear();
        }
        resumed.forEach(Taker::retry);
    }

    /** Returns an item that was taken for a caller who no longer waits. */
    private void undo(QueueItem item) {
        CompletableFuture<?> unused = Calls.start(() -> machine.submitAsync(new QueueCommand.UndoTake(item.token())))
                .whenComplete((undone, failure) -> {
                    if (failure != null) {
                        LOG.debug("Could not return {}; it returns when its lease ends.", item, failure);
                    }
                });
    }

    /** One call. Each step runs on the thread that completes the previous one. */
    private final class Taker {
        private final long leaseMs;
        private final long deadlineNanos;
        private final CompletableFuture<Optional<QueueItem>> result;

        /** The latest query, which is cancelled when the call ends. */
        private volatile CompletableFuture<?> query;

        Taker(long leaseMs, long timeoutMs) {
            this.leaseMs = leaseMs;
            long timeoutNanos = Durations.toNanos(timeoutMs);
            deadlineNanos = nanoTime.getAsLong() + timeoutNanos;
            long finishedBefore = finished();
            CompletableFuture<Optional<QueueCommand.Result>> first = awaitItems(timeoutNanos);
            query = first;
            result = first.newIncompleteFuture();
            CompletableFuture<?> unused = result.whenComplete((item, failure) -> query.cancel(false));
            follow(first, finishedBefore);
        }

        private CompletableFuture<Optional<QueueCommand.Result>> awaitItems(long timeoutNanos) {
            return Calls.start(() -> machine.awaitAsync(new QueueCommand.Available(), Duration.ofNanos(timeoutNanos)));
        }

        private void retry() {
            long remainingNanos = deadlineNanos - nanoTime.getAsLong();
            if (remainingNanos <= 0 || result.isDone()) {
                result.complete(Optional.empty());
                return;
            }
            long finishedBefore = finished();
            CompletableFuture<Optional<QueueCommand.Result>> next = awaitItems(remainingNanos);
            query = next;
            if (result.isDone()) {
                next.cancel(false);
            }
            follow(next, finishedBefore);
        }

        private void follow(CompletableFuture<Optional<QueueCommand.Result>> wait, long finishedBefore) {
            Calls.then(wait, result, available -> {
                if (available.isPresent()) {
                    onAvailable(available.get().number(), finishedBefore);
                } else {
                    result.complete(Optional.empty());
                }
            });
        }

        private void onAvailable(long items, long finishedBefore) {
            boolean isUnclaimed;
            synchronized (QueueTakers.this) {
                isUnclaimed = items > sent - finishedBefore; // the count may predate any of those commands
                if (isUnclaimed) {
                    sent++;
                } else if (sent > finished) {
                    deferred.add(this);
                    return;
                }
            }
            if (isUnclaimed) {
                send();
            } else {
                retry();
            }
        }

        /** The command is never cancelled: if it was already sent, cancelling would lose the item's token. */
        private void send() {
            CompletableFuture<?> unused = Calls.start(() -> machine.submitAsync(new QueueCommand.Take(leaseMs)))
                    .whenComplete((taken, failure) -> {
                        QueueItem item = failure == null ? taken.item() : null;
                        if (failure != null) {
                            result.completeExceptionally(Calls.cause(failure));
                        } else if (item != null && !result.complete(Optional.of(item))) {
                            undo(item);
                        }
                        onFinished();
                        if (!result.isDone()) {
                            retry(); // a taker elsewhere was faster
                        }
                    });
        }
    }
}
