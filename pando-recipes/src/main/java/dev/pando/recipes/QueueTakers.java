package dev.pando.recipes;

import dev.pando.Machine;
import dev.pando.OutcomeUnknownException;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.LeaseTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocking takes of one {@link ReplicatedQueue} handle. Each waits with a query until items are available, and only
 * then sends a command. An offer wakes all takers, so they send no more commands than the query counted items; the
 * others wait for one of those commands to finish and then query again. A taker whose timeout has passed
 * does not defer to others, because their commands may already be reflected in the count. Thread-safe.
 */
final class QueueTakers {
    private static final Logger LOG = LoggerFactory.getLogger(QueueTakers.class);

    private final Machine<QueueCommand, QueueCommand.Result> machine;
    private final Supplier<LeaseTimer> timers;

    // Guarded by this.

    /** How many take commands were sent. */
    private long sent;

    /** How many take commands have finished. A query that starts later sees their effect. */
    private long finished;

    /** The takers that query again when the next command finishes. */
    private final List<Taker> deferred = new ArrayList<>();

    QueueTakers(Machine<QueueCommand, QueueCommand.Result> machine, Supplier<LeaseTimer> timers) {
        this.machine = machine.withReserve();
        this.timers = timers;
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
    CompletableFuture<QueueCommand.Result> undo(QueueItem item) {
        return Calls.start(() -> machine.submitAsync(new QueueCommand.UndoTake(item.token())))
                .whenComplete((undone, failure) -> {
                    if (failure != null) {
                        LOG.debug("Could not return {}; it returns when its lease ends.", item, failure);
                    }
                });
    }

    /** One call. Each step runs on the thread that completes the previous one. */
    private final class Taker {
        private final LeaseTimer timer = timers.get();
        private final long leaseMs;
        private final long deadlineNanos;
        private final CompletableFuture<Optional<QueueItem>> result;

        /** The latest query, which is cancelled when the call ends. */
        private volatile CompletableFuture<?> query;

        private volatile boolean isCommandInFlight;

        Taker(long leaseMs, long timeoutMs) {
            this.leaseMs = leaseMs;
            timer.begin();
            long timeoutNanos = Durations.toNanos(timeoutMs);
            deadlineNanos = timer.nanoTime() + timeoutNanos;
            long finishedBefore = finished();
            CompletableFuture<Optional<QueueCommand.Result>> first = awaitItems(timeoutNanos);
            query = first;
            result = first.newIncompleteFuture();
            CompletableFuture<?> unused = result.whenComplete((item, failure) -> {
                timer.end();
                query.cancel(false);
            });
            timer.after(timeoutNanos + TimeUnit.SECONDS.toNanos(Calls.GRACE_SECONDS), this::onNoResponse);
            follow(first, finishedBefore);
        }

        private CompletableFuture<Optional<QueueCommand.Result>> awaitItems(long timeoutNanos) {
            return Calls.start(() -> machine.awaitAsync(new QueueCommand.Available(), Duration.ofNanos(timeoutNanos)));
        }

        private long remainingNanos() {
            return Math.max(0, deadlineNanos - timer.nanoTime());
        }

        private void onNoResponse() {
            if (isCommandInFlight) {
                result.completeExceptionally(new OutcomeUnknownException("The cluster did not respond to a take within "
                        + Calls.GRACE_SECONDS + " s after the timeout. If the take succeeds, its item is returned to"
                        + " the queue. Check that a majority of the voters is reachable."));
            } else {
                result.complete(Optional.empty());
            }
        }

        private void retry() {
            if (result.isDone()) {
                return;
            }
            long finishedBefore = finished();
            CompletableFuture<Optional<QueueCommand.Result>> next = awaitItems(remainingNanos());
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
                // The count may predate any of the commands that had not finished.
                isUnclaimed = items > sent - finishedBefore || remainingNanos() == 0;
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
            isCommandInFlight = true;
            CompletableFuture<?> unused = Calls.start(() -> machine.submitAsync(new QueueCommand.Take(leaseMs)))
                    .whenComplete((taken, failure) -> {
                        QueueItem item = failure == null ? taken.item() : null;
                        if (failure != null) {
                            result.completeExceptionally(Calls.cause(failure));
                        } else if (item != null && !result.complete(Optional.of(item))) {
                            CompletableFuture<?> unusedUndo = undo(item);
                        }
                        isCommandInFlight = false;
                        onFinished();
                        if (remainingNanos() == 0) {
                            result.complete(Optional.empty());
                        } else {
                            retry(); // a taker elsewhere was faster
                        }
                    });
        }
    }
}
