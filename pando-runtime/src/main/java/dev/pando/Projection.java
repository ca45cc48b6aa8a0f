package dev.pando;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * State that a member builds from its raw log and keeps up to date; see {@link Log#project}. The state's methods and
 * all queries run one at a time, so the state needs no locks. They may block, which delays only this projection. All
 * methods are thread-safe.
 *
 * <p>The state's methods may append, and may close the projection or the member. If they call {@link #read} or {@link
 * #compact}, the call throws {@link IllegalStateException}. A failed automatic compaction is reported as an ongoing
 * failure, and retried after 30 s. If the snapshot is corrupt, the projection waits for its repair.
 *
 * @param <S> the application's state
 * @apiNote Application API.
 */
public interface Projection<S extends Projection.State> extends AutoCloseable {

    /** The application's state. Members exchange snapshots, so all must build the same state from the same entries. */
    interface State {
        /** Applies the next {@link Entry.Kind#DATA DATA} entry. An exception stops the projection. */
        void apply(Entry entry);

        /**
         * Encodes the whole state as events of at most 64 MiB each, which the projection copies. An exception
         * fails only this compaction.
         */
        List<byte[]> snapshot();

        /** Adds the next event of a snapshot to a new state, before any entry. An exception stops the projection. */
        void restore(byte[] event);
    }

    /**
     * Runs a query once the state includes every entry that was committed before this call.
     *
     * @param query must not change the state, or return a part of it that may change
     * @throws NoLeaderException if no leader confirms the read within {@link RaftOptions#appendTimeout}
     * @throws NotDoneException if the state does not catch up within that time
     * @throws ClosedException if the projection has stopped; if it failed, that failure is the cause
     * @throws RuntimeException if the query throws it; the projection continues
     */
    default <R extends @Nullable Object> R read(Function<? super S, ? extends R> query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    /** Like {@link #read(Function)}, with the given consistency. */
    <R extends @Nullable Object> R read(Function<? super S, ? extends R> query, Consistency consistency);

    /**
     * Asynchronous form of {@link #read(Function, Consistency)}. The future completes on one of the member's threads,
     * so dependent actions must not block.
     */
    <R extends @Nullable Object> CompletableFuture<R> readAsync(
            Function<? super S, ? extends R> query, Consistency consistency);

    /**
     * Compacts this member's log now, without waiting for {@link RaftOptions#compaction(CompactionPolicy)}. The
     * snapshot covers at least {@link Log#committed}. Needs no leader. Throws like {@link #read(Function)} and
     * {@link Log#compact}.
     */
    void compact();

    /** Asynchronous form of {@link #compact}. Dependent actions must not block. */
    CompletableFuture<Void> compactAsync();

    /**
     * Returns a future that completes when the projection has stopped and its last call of the state has returned. It
     * completes normally if the projection or its member was closed, and otherwise fails with the cause. Callers cannot
     * complete or cancel it.
     */
    CompletableFuture<Void> closed();

    /**
     * Stops the projection and fails its pending reads. The member keeps running. Does not wait for a running call of
     * the state, so the state may call it too.
     */
    @Override
    void close();
}
