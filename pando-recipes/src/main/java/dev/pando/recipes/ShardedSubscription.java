package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.InterruptedOperationException;
import dev.pando.recipes.call.Calls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A watch of a prefix of a {@link ShardedMap}, which merges one {@link MapSubscription} per shard. It returns every
 * change once. The changes of one shard, and thus of one key, arrive in order; those of different shards interleave in
 * any way. An event's version belongs to its shard. An unavailable shard delays only its own changes.
 *
 * <p>Shards that have events take turns, and each fetches at most 1 MiB ahead. This class is thread-safe, but only one
 * call may wait at a time.
 *
 * @apiNote Application API.
 */
public final class ShardedSubscription implements AutoCloseable {
    private final String prefix;
    private final List<Shard> shards;

    // Guarded by this, as are the shards' requests.

    /** The shards for which the next call sends a request. */
    private final Deque<Shard> idle;

    /** The shards whose request is complete, oldest first. */
    private final Deque<Shard> ready = new ArrayDeque<>();

    /** What the current call waits for; null if there is no such call. */
    private @Nullable CompletableFuture<Boolean> wakeUp;

    private boolean isClosed;

    private static final class Shard {
        final MapSubscription<MapValue> changes;

        /** The request whose outcome the caller has not received; null while the shard is idle. */
        @Nullable CompletableFuture<MapEvent<MapValue>> request;

        Shard(MapSubscription<MapValue> changes) {
            this.changes = changes;
        }

        /** The position is read first, because the request may complete at any time and then advances it. */
        long version() {
            long position = changes.version();
            boolean holdsEvent = request != null && request.isDone() && !request.isCompletedExceptionally();
            return holdsEvent ? Objects.requireNonNull(request).join().version() - 1 : position;
        }
    }

    ShardedSubscription(String prefix, List<MapSubscription<MapValue>> subscriptions) {
        this.prefix = prefix;
        this.shards = subscriptions.stream().map(Shard::new).toList();
        this.idle = new ArrayDeque<>(shards);
    }

    /**
     * Waits for the next event of any shard. Throws a shard's failure as {@link MapSubscription#next} does; the next call
     * continues from the same positions.
     *
     * @return the event, or empty if none arrived within the timeout
     * @throws CompactedException if a shard's next change is no longer in its history. Start a new watch, then list the
     *     keys
     * @throws ClosedException if this watch or its map is closed
     * @throws IllegalStateException if another call is waiting
     */
    public Optional<MapEvent<MapValue>> next(Duration timeout) {
        if (required(timeout, "timeout").isNegative()) {
            throw new IllegalArgumentException("The timeout must not be negative, but was " + timeout + ".");
        }
        CompletableFuture<Boolean> signal = startWaiting();
        try {
            if (!signal.isDone()) {
                signal.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            }
            return take();
        } catch (InterruptedException e) {
            Calls.restoreInterrupt();
            throw new InterruptedOperationException(
                    "The thread was interrupted while waiting for a change of the map. Retrying is safe.", e);
        } catch (ExecutionException | TimeoutException e) {
            return take();
        } finally {
            synchronized (this) {
                wakeUp = null;
            }
        }
    }

    private synchronized CompletableFuture<Boolean> startWaiting() {
        checkOpen();
        if (wakeUp != null) {
            throw new IllegalStateException(
                    "Another call is waiting for the next event of the " + this + ". Wait for that call.");
        }
        while (!idle.isEmpty()) {
            Shard shard = idle.remove();
            CompletableFuture<MapEvent<MapValue>> request = shard.changes.nextAsync();
            shard.request = request;
            CompletableFuture<?> unused = request.whenComplete((event, failure) -> onReady(shard));
        }
        CompletableFuture<Boolean> signal = ready.isEmpty()
                ? Objects.requireNonNull(shards.get(0).request).newIncompleteFuture() // inherits the blocking guard
                : CompletableFuture.completedFuture(true);
        wakeUp = signal;
        return signal;
    }

    private synchronized void onReady(Shard shard) {
        ready.add(shard);
        if (wakeUp != null) {
            wakeUp.complete(true); // runs no application code, because only next() has the future
        }
    }

    private synchronized Optional<MapEvent<MapValue>> take() {
        checkOpen();
        Shard shard = ready.poll();
        if (shard == null) {
            return Optional.empty();
        }
        CompletableFuture<MapEvent<MapValue>> request = Objects.requireNonNull(shard.request);
        shard.request = null;
        idle.add(shard);
        return Optional.of(Calls.result(request));
    }

    private void checkOpen() {
        if (isClosed) {
            throw new ClosedException("The " + this + " is closed.");
        }
    }

    /**
     * Returns, for each shard, the version up to which all its events have been returned. A new watch from these
     * versions continues this one.
     */
    public synchronized List<Long> versions() {
        return shards.stream().map(Shard::version).toList();
    }

    /** Ends the watch. A waiting call fails with {@link ClosedException}. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        shards.forEach(shard -> shard.changes.close());
    }

    @Override
    public String toString() {
        return "watch of prefix '" + prefix + "' in " + shards.size() + " shards";
    }
}
