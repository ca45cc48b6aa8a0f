package dev.pando;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Supplier;

/**
 * The replicated log, accessed through one member. Any member accepts appends: a follower forwards them to the leader
 * and retries across leader changes. Each payload takes effect once, however often it is retried. All methods are
 * thread-safe.
 *
 * <p>Payloads that one thread appends appear in the log in call order. This also holds for {@code appendAsync} calls
 * that do not wait for each other.
 *
 * @apiNote Application API.
 */
public interface Log {

    /** Returns the last index in this member's log. Entries after {@link #committed} may still be replaced. */
    long head();

    /**
     * Returns the first index that this member has not compacted, which is {@link #head} + 1 if it holds no entries.
     * Listen from it to read all that is retained.
     */
    long firstIndex();

    /** Returns the highest index known to be committed. It never decreases while the member runs. */
    long committed();

    /**
     * Returns how many times this member has fsynced its log since it started. Concurrent appends share an fsync, so
     * under load this count grows more slowly than the log.
     */
    long syncs();

    /**
     * Returns the maximum payload size in bytes: this member's {@link RaftOptions#maxEntryBytes}.
     */
    int maxEntryBytes();

    /**
     * Appends a payload and waits until it is committed.
     *
     * @param payload 0 to {@link RaftOptions#maxEntryBytes} bytes, which this method copies
     * @throws EntryTooLargeException if the payload is too large; it was not appended
     * @throws OutcomeUnknownException if, after the payload was sent, no response arrives within
     *     {@link RaftOptions#appendTimeout}, the member is closed, or the thread is interrupted (its interrupt status
     *     stays set). The payload may still be committed, at most once
     * @throws NotDoneException if one of those happens before the payload was sent; it will not be appended
     * @throws ClosedException if the member is already closed; the payload was not appended
     */
    Appended append(byte[] payload);

    /** Like {@link #append(byte[])}, with the given timeout. */
    Appended append(byte[] payload, Duration timeout);

    /**
     * Appends several payloads in order and waits until all are committed. Other entries may be interleaved with them.
     * If this method throws, any number of the payloads may have been committed.
     *
     * @return the position of each payload, in the same order
     */
    List<Appended> appendAll(List<byte[]> payloads);

    /**
     * Appends a payload asynchronously. The future completes on one of the member's threads, so dependent actions must
     * not block. Cancelling the future withdraws the payload if it has not been sent yet; otherwise it only stops the
     * wait.
     *
     * <p>If more than {@link RaftOptions#maxPendingBytes} are pending, the future fails immediately with
     * {@link OverloadedException}. The blocking methods wait for capacity instead.
     *
     * @param payload copied before this method returns
     */
    CompletableFuture<Appended> appendAsync(byte[] payload);

    /**
     * Builds state from this raw log in the background, and keeps it up to date. The projection restores the snapshot,
     * applies the entries after it, and reports them to {@link Sync}. If entries are compacted before it has applied
     * them, it starts over from the new snapshot. It compacts the log from the state, as {@link
     * RaftOptions#compaction(CompactionPolicy)} decides. It stops when the member does.
     *
     * <p>If entries were deleted without a snapshot of the state, the projection fails with {@link CompactedException}.
     *
     * <p>A member has one snapshot, so it can have only one projection.
     *
     * @param factory creates a new, empty state each time that the projection starts or starts over
     * @throws IllegalStateException if this member has state machines, retention limits or an open projection
     * @throws ClosedException if the member is closed
     */
    <S extends Projection.State> Projection<S> project(Supplier<? extends S> factory);

    /**
     * Takes a snapshot and deletes the whole log segments that it covers from this member's log, and waits until both
     * are done. A leader may keep entries that a follower still needs. Appends and reads continue. Each member compacts
     * its own log (§5.1). The snapshot is durable before anything is deleted.
     *
     * <p>Several threads may call this method. An older snapshot never replaces a newer one: the newer one is kept, as
     * if the older one had been taken first.
     *
     * @param until the index of the last entry whose effects the events include; this member must have applied it
     * @param events the records from which a consumer can rebuild its state as of {@code until}, without the entries up
     *     to that index. They are iterated once, on one of this member's threads, while the consumer keeps running.
     *     Each may be at most 64 MiB
     * @throws IllegalArgumentException if this member has not applied {@code until} yet; nothing has changed
     * @throws NotDoneException if there is no disk space for the snapshot; nothing has changed
     * @throws OutcomeUnknownException if the thread is interrupted while waiting; compaction continues in the
     *     background
     * @throws ClosedException if the member is closed or stops during the call; either the previous snapshot or the new
     *     one is current
     * @throws RuntimeException if iterating the events throws it; nothing has changed
     */
    void compact(long until, Iterable<byte[]> events);

    /**
     * Asynchronous form of {@link #compact}. The future completes on one of the member's threads, so dependent actions
     * must not block.
     *
     * @param events as for {@link #compact}. A collection is copied, with its arrays, before this method returns. To
     *     avoid that copy for a large state, pass an iterable that is not a collection
     */
    CompletableFuture<Void> compactAsync(long until, Iterable<byte[]> events);

    /**
     * Opens this member's current snapshot: the one that it took last, or one that it received from a member that had
     * compacted entries it needed. The caller must close the snapshot.
     *
     * @return the snapshot, or empty if the log was never compacted
     * @throws StorageFailedException if the snapshot cannot be read. A corrupt snapshot is replaced automatically:
     *     retry after the next {@link MemberEvent.Kind#MENDED MENDED} or {@link MemberEvent.Kind#SNAPSHOT_RECEIVED
     *     SNAPSHOT_RECEIVED} {@link Member#onEvent event}. If no other member has a usable snapshot, this member
     *     fetches the missing data at its next start
     */
    Optional<Snapshot> snapshot();

    /**
     * Returns the current snapshot and a listener, with a 1 MiB buffer, for the entries after it. The caller must close
     * the result. Throws like {@link #snapshot()}.
     */
    Replay listenFromSnapshot();

    /** Like {@link #listen(long, int)}, with a 1 MiB buffer. */
    Listener listen(long fromIndex);

    /**
     * Returns a listener that delivers each committed entry once, in order, and continues across leader changes. It
     * delivers entries of every kind, so indexes have no gaps. To resume after a restart, pass the index after the last
     * entry that was processed. If an entry is compacted before the listener reaches it, the listener ends with a
     * {@link CompactedException} that identifies the snapshot.
     *
     * @param fromIndex the first index to deliver; may be beyond the end of the log. 0 means the beginning, like 1, and
     *     never skips compacted entries: it fails once a compaction has deleted the first segment, which a small log
     *     may never show. Use {@link #project} or {@link #listenFromSnapshot} for a log that may be compacted
     * @param bufferBytes how many bytes of entries to buffer for a slow consumer, 1 or more. A full buffer delays only
     *     this listener
     */
    Listener listen(long fromIndex, int bufferBytes);

    /**
     * Returns a publisher of the entries that {@link #listen(long)} would deliver. Each subscriber starts at
     * {@code fromIndex} and receives as many entries as it requests. The stream never completes; it fails when the
     * member stops. A subscriber that throws is cancelled.
     *
     * @param executor runs the subscriber's methods, one signal at a time. If it rejects the first task, is shut down
     *     or keeps rejecting, {@code onError} receives the rejection on the thread that submitted the task
     */
    Flow.Publisher<Entry> publisher(long fromIndex, Executor executor);
}
