package dev.pando.recipes;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.recipes.call.Calls;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a map's queries for pages and changes. Thread-safe.
 *
 * <p>A member that has restored a snapshot of format 1 does not know the map's version until it applies a command. If
 * the map is idle, this class submits one that changes nothing, and repeats the query.
 */
final class MapReader {
    /** How often a query is repeated. More than once is needed only if a member restores another snapshot meanwhile. */
    private static final int MAX_RETRIES = 3;

    private static final MapCommand NO_CHANGE = new MapCommand.Size();

    private final Machine<MapCommand, MapCommand.Result> machine;
    private final boolean maySubmit;

    /** The latest request to persist the history, which all watches of the handle share. Guarded by this. */
    private @Nullable CompletableFuture<?> persistence;

    /** @param maySubmit false if the caller assigns the sequence numbers, which an extra command would shift */
    MapReader(Machine<MapCommand, MapCommand.Result> machine, boolean maySubmit) {
        this.machine = machine;
        this.maySubmit = maySubmit;
    }

    /** Returns a reader that uses another handle of the same member, client or session. */
    MapReader through(Machine<MapCommand, MapCommand.Result> handle) {
        return new MapReader(handle, maySubmit);
    }

    MapPage<MapValue> page(MapCommand.Page query) {
        try {
            for (int retries = 0; ; retries++) {
                MapBatch batch = machine.read(query).batch();
                if (batch != null) {
                    return page(batch);
                }
                checkRetry(retries);
                machine.submit(NO_CHANGE);
            }
        } catch (RuntimeException e) {
            throw explained(e);
        }
    }

    CompletableFuture<MapPage<MapValue>> pageAsync(MapCommand.Page query, Consistency consistency) {
        return Calls.map(read(query, consistency), MapReader::page);
    }

    private static MapPage<MapValue> page(MapBatch batch) {
        SortedMap<String, MapValue> entries = new TreeMap<>();
        batch.items().forEach(item -> entries.put(item.key(), Objects.requireNonNull(item.value())));
        return new MapPage<>(
                entries,
                batch.version(),
                batch.more() == 0
                        ? Optional.empty()
                        : Optional.of(MapCursor.after(batch.version(), entries.lastKey())));
    }

    /** Runs a query as a linearizable read. Cancelling the future cancels the read. */
    CompletableFuture<MapBatch> read(MapCommand query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    private CompletableFuture<MapBatch> read(MapCommand query, Consistency consistency) {
        CompletableFuture<MapCommand.Result> call = machine.readAsync(query, consistency);
        CompletableFuture<MapBatch> result = call.newIncompleteFuture();
        follow(call, query, 0, result);
        return result;
    }

    private void follow(
            CompletableFuture<MapCommand.Result> call,
            MapCommand query,
            int retries,
            CompletableFuture<MapBatch> result) {
        forward(call, result, response -> {
            MapBatch batch = response.batch();
            if (batch != null) {
                result.complete(batch);
                return;
            }
            checkRetry(retries);
            forward(
                    machine.withReserve().submitAsync(NO_CHANGE),
                    result,
                    applied -> follow(machine.readAsync(query, Consistency.LINEARIZABLE), query, retries + 1, result));
        });
    }

    /** Waits for a query's result. The future is empty if the wait timed out or the query must be {@link #read}. */
    CompletableFuture<Optional<MapBatch>> await(MapCommand query, Duration timeout) {
        CompletableFuture<Optional<MapCommand.Result>> call = machine.awaitAsync(query, timeout);
        CompletableFuture<Optional<MapBatch>> result = call.newIncompleteFuture();
        forward(call, result, response -> result.complete(response.map(MapCommand.Result::batch)));
        return result;
    }

    /** Makes a local read whose result is always empty, in order to continue on the member's or client's thread. */
    CompletableFuture<Optional<MapBatch>> readNothing() {
        return Calls.start(() -> Calls.map(machine.readAsync(NO_CHANGE, Consistency.LOCAL), size -> Optional.empty()));
    }

    /** Runs the next step after a call. A failure of either fails the result, and the result's end cancels the call. */
    private static <T> void forward(CompletableFuture<T> call, CompletableFuture<?> result, Consumer<T> next) {
        CompletableFuture<?> unused = call.thenAccept(next).whenComplete((done, failure) -> {
            if (failure != null) {
                Throwable cause = Calls.cause(failure);
                result.completeExceptionally(cause instanceof RuntimeException e ? explained(e) : cause);
            }
        });
        unused = result.whenComplete((value, failure) -> call.cancel(false));
    }

    /** Asks the map to include its history in snapshots. A watch tolerates a failure. */
    synchronized CompletableFuture<?> persistHistory() {
        if (persistence == null || persistence.isCompletedExceptionally()) {
            persistence = maySubmit
                    ? Calls.start(() -> machine.withReserve().submitAsync(new MapCommand.PersistHistory()))
                    : CompletableFuture.completedFuture(null);
        }
        return persistence;
    }

    private void checkRetry(int retries) {
        if (!maySubmit || retries == MAX_RETRIES) {
            throw new NotDoneException(
                    "The member has restored the map '" + machine.type().name()
                            + "' from a snapshot, and does not know its version yet. Retry after the next write to the map.");
        }
    }

    /** Rewords a failure that would mislead the caller of a read. */
    private static RuntimeException explained(RuntimeException failure) {
        if (failure instanceof OutcomeUnknownException) {
            return new NotDoneException("The read of the map did not complete in time. Retrying is safe.", failure);
        }
        return failure;
    }
}
