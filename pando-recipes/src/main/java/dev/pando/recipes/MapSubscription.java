package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.InterruptedOperationException;
import dev.pando.recipes.call.Calls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A watch of a key or prefix of a {@link ReplicatedMap}. It returns every change once and in order, through elections,
 * reconnects and client failover, or fails with {@link CompactedException} if the member's history no longer has the
 * next change. In that case, list the keys and watch from the listing's version. After any other failure, the next call
 * continues from the same position.
 *
 * <p>Events are fetched only on demand, at most 1 MiB at a time, so a slow consumer does not burden the cluster. The
 * first watch of a map writes one log entry, which makes the map's snapshots include the latest 2 MiB of history, so
 * that watches survive restarts of the members. Waiting writes nothing.
 *
 * <p>This class is thread-safe, but only one call may wait at a time.
 *
 * @param <V> {@link MapValue}, or {@link TypedMap.Value} in a typed view
 * @apiNote Application API.
 */
public final class MapSubscription<V> implements AutoCloseable {
    /** How long one query waits. A read follows, which advances the position past the changes of other keys. */
    private static final Duration WAIT = Duration.ofSeconds(30);

    /**
     * A fetched event completes its future immediately, so a dependent action that calls {@link #nextAsync} recurses.
     * One in this many calls waits for a trivial read instead, which unwinds the stack.
     */
    private static final int MAX_RECURSION = 128;

    private final MapReader reader;
    private final String key;
    private final boolean isPrefix;
    private final BiFunction<String, MapValue, V> decoder;

    // Guarded by this. Futures are completed outside the lock, because that runs application code.

    /** The fetched changes that the caller has not received. Those after {@link #fetchedVersion} are incomplete. */
    private final Deque<MapBatch.Item> fetched = new ArrayDeque<>();

    private Predicate<String> isWanted = changed -> true;

    /** The position of the next query; see {@link MapCommand.Changes}. */
    private long fetchedVersion;

    private long skip;

    /** The query in flight. */
    private @Nullable CompletableFuture<?> fetch;

    /** Whether the next query waits. A plain read comes first, to learn whether the history is persistent. */
    private boolean isWaiting;

    /** The caller's latest request, until {@link #settle} has seen its outcome. */
    private @Nullable CompletableFuture<MapEvent<V>> request;

    /** The event with which the request is being completed. It stays in {@link #fetched} in case that fails. */
    private @Nullable MapEvent<V> offered;

    /** The failure of a query that no call waited for. The next call throws it, so that a polling caller sees it. */
    private @Nullable Throwable unreported;

    /** Whether a request to persist the history is in flight or has succeeded. */
    private boolean hasRequestedPersistence;

    /** How many calls of {@link #nextAsync} have found their event already fetched. */
    private long readyCalls;

    private boolean isClosed;

    MapSubscription(
            MapReader reader,
            String key,
            boolean isPrefix,
            long afterVersion,
            BiFunction<String, MapValue, V> decoder) {
        this.reader = reader;
        this.key = key;
        this.isPrefix = isPrefix;
        this.fetchedVersion = afterVersion;
        this.decoder = decoder;
    }

    /** Limits this watch to some of its keys, and returns it. Call this before requesting an event. */
    synchronized MapSubscription<V> only(Predicate<String> keys) {
        isWanted = keys;
        return this;
    }

    /**
     * Waits for the next event. Throws like {@link dev.pando.Machine#await}.
     *
     * @return the event, or empty if none arrived within the timeout
     * @throws CompactedException if the next change is no longer in the member's history
     * @throws ClosedException if this watch, or its member or client, is closed
     * @throws IllegalStateException if another call is waiting
     */
    public Optional<MapEvent<V>> next(Duration timeout) {
        if (required(timeout, "timeout").isNegative()) {
            throw new IllegalArgumentException("The timeout must not be negative, but was " + timeout + ".");
        }
        CompletableFuture<MapEvent<V>> event = newRequest(false);
        try {
            event.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Calls.restoreInterrupt();
            if (event.cancel(false)) {
                throw new InterruptedOperationException(
                        "The thread was interrupted while waiting for a change of the map. Retrying is safe.", e);
            }
        } catch (ExecutionException | TimeoutException e) {
            // The outcome is read below, because an event may still arrive before the cancellation.
        } finally {
            event.cancel(false);
        }
        return event.isCancelled() ? Optional.empty() : Optional.of(Calls.result(event));
    }

    /**
     * Asynchronous form of {@link #next}, with no timeout. The future completes on one of the member's or client's
     * threads, so dependent actions must not block. Cancelling it, or completing it as {@code orTimeout} does, loses no
     * event.
     */
    public CompletableFuture<MapEvent<V>> nextAsync() {
        return newRequest(true);
    }

    private CompletableFuture<MapEvent<V>> newRequest(boolean isAsync) {
        CompletableFuture<MapEvent<V>> next;
        CompletableFuture<Optional<MapBatch>> started;
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.failedFuture(closed());
            }
            settle();
            if (request != null) {
                throw new IllegalStateException("Another call is waiting for the next event of " + this
                        + ". Wait for that call, or cancel its future.");
            }
            Throwable failure = unreported;
            if (failure != null) {
                unreported = null;
                return CompletableFuture.failedFuture(failure);
            }
            if (isAsync && fetch == null && hasEvent() && ++readyCalls % MAX_RECURSION == 0) {
                started = reader.readNothing();
                fetch = started;
            } else {
                started = startFetchIfNeeded();
            }
            next = fetch == null ? new CompletableFuture<>() : fetch.newIncompleteFuture(); // inherits the guard
            request = next;
        }
        if (started == null) {
            deliver();
        } else {
            follow(started);
        }
        return next;
    }

    /**
     * Returns the version up to which all events have been returned. A new watch from that version continues this one.
     * It also advances while only other keys change.
     */
    public synchronized long version() {
        settle();
        return fetched.isEmpty() ? fetchedVersion : fetched.getFirst().version() - 1;
    }

    /** Ends the watch. A waiting call fails with {@link ClosedException}. */
    @Override
    public void close() {
        CompletableFuture<?> waiting;
        CompletableFuture<?> inFlight;
        synchronized (this) {
            isClosed = true;
            waiting = request;
            inFlight = fetch;
        }
        if (waiting != null) {
            waiting.completeExceptionally(closed());
        }
        if (inFlight != null) {
            inFlight.cancel(false);
        }
    }

    private ClosedException closed() {
        return new ClosedException("The " + this + " is closed.");
    }

    /** Forgets a completed request, and drops the changes that it has returned. */
    @SuppressWarnings("ReferenceEquality") // the caller may have completed the future with something else
    private void settle() {
        if (request == null || !request.isDone()) {
            return;
        }
        if (offered != null && !request.isCompletedExceptionally() && request.join() == offered) {
            offered.changes().forEach(change -> fetched.removeFirst());
        }
        request = null;
        offered = null;
    }

    private boolean hasEvent() {
        return !fetched.isEmpty() && fetched.getFirst().version() <= fetchedVersion;
    }

    private @Nullable CompletableFuture<Optional<MapBatch>> startFetchIfNeeded() {
        if (isClosed || fetch != null || hasEvent()) {
            return null;
        }
        MapCommand query = new MapCommand.Changes(key, isPrefix, fetchedVersion, skip, isWaiting);
        CompletableFuture<Optional<MapBatch>> started =
                Calls.start(() -> isWaiting ? reader.await(query, WAIT) : Calls.map(reader.read(query), Optional::of));
        fetch = started;
        return started;
    }

    private void follow(@Nullable CompletableFuture<Optional<MapBatch>> started) {
        if (started != null) {
            CompletableFuture<?> unused = started.whenComplete((batch, failure) -> {
                if (failure == null) {
                    onFetched(batch.orElse(null));
                } else {
                    onFailed(Calls.cause(failure));
                }
            });
        }
    }

    private void onFetched(@Nullable MapBatch batch) {
        CompletableFuture<Optional<MapBatch>> started;
        boolean shouldPersist;
        synchronized (this) {
            shouldPersist = batch != null && !batch.isPersistent() && !hasRequestedPersistence && !isClosed;
            hasRequestedPersistence |= shouldPersist;
            fetch = null;
            isWaiting = batch != null;
            if (batch != null) {
                batch.items().stream().filter(item -> isWanted.test(item.key())).forEach(fetched::add);
                fetchedVersion = batch.version();
                skip = batch.more();
            }
            started = startFetchIfNeeded();
        }
        if (shouldPersist) {
            CompletableFuture<?> unused = reader.persistHistory().whenComplete((result, failure) -> {
                synchronized (this) {
                    hasRequestedPersistence = failure == null;
                }
            });
        }
        follow(started);
        deliver();
    }

    private void onFailed(Throwable failure) {
        CompletableFuture<?> waiting;
        synchronized (this) {
            fetch = null;
            settle();
            waiting = request;
            unreported = waiting == null ? failure : null;
        }
        if (waiting != null) {
            waiting.completeExceptionally(failure);
        }
    }

    /** Completes the request if an event is ready. */
    @SuppressWarnings("ReferenceEquality") // a request is identified by its future
    private void deliver() {
        CompletableFuture<MapEvent<V>> waiting;
        List<MapBatch.Item> items = new ArrayList<>();
        synchronized (this) {
            settle();
            waiting = request;
            if (waiting == null || !hasEvent()) {
                return;
            }
            long version = fetched.getFirst().version();
            fetched.stream().takeWhile(item -> item.version() == version).forEach(items::add);
        }
        MapEvent<V> event;
        try {
            event = new MapEvent<>(
                    items.get(0).version(), items.stream().map(this::change).toList());
        } catch (IllegalArgumentException e) { // from the application's codec
            waiting.completeExceptionally(new IllegalArgumentException(
                    e.getMessage() + " To skip this event, watch from version "
                            + items.get(0).version() + ".",
                    e.getCause()));
            return;
        } catch (Throwable e) {
            waiting.completeExceptionally(e);
            return;
        }
        synchronized (this) {
            if (waiting != request || offered != null) {
                return; // the request has ended, or another thread is completing it
            }
            offered = event;
        }
        waiting.complete(event);
    }

    private MapEvent.Change<V> change(MapBatch.Item item) {
        return new MapEvent.Change<>(
                item.key(),
                Optional.ofNullable(item.value()).map(value -> decoder.apply(item.key(), value)),
                item.isExpiry());
    }

    @Override
    public String toString() {
        return "watch of " + (isPrefix ? "prefix '" : "key '") + key + "'";
    }
}
