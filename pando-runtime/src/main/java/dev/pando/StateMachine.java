package dev.pando;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The application's replicated state and the deterministic logic that updates it. Each member has its own instance, and
 * all instances have the same state after applying the same commands. Register a state machine with
 * {@link RaftOptions#machine} and use it through {@link Member#machine}.
 *
 * <p>One member thread calls all methods, one at a time, so no locking is needed. Only a {@link View}, a checkpoint's
 * task and a {@link ConcurrentQueryable.Read} run on other threads. Slow methods delay the member's other state
 * machines, but not elections or replication. A blocking call on the member throws {@link IllegalStateException} in
 * these methods.
 *
 * <p>An instance that is {@link AutoCloseable} is closed once, when it is replaced or retired or its member stops, and
 * after its views and reads have ended. An instance that the factory holds, as in {@code () -> instance}, or has
 * returned twice is never closed.
 *
 * @param <C> the type of commands and queries
 * @param <R> the type of their results
 * @apiNote Application API.
 */
public interface StateMachine<C, R> {
    /** The value of {@link #nextDeadlineMs} when no timer is set. */
    long NO_DEADLINE = Long.MAX_VALUE;

    /**
     * Applies a command. Each command is applied once, in log order. The effect and the result must depend only on the
     * earlier commands, this command and its context. Do not use clocks, random numbers other than
     * {@link CommandContext#random}, hash table iteration order or external input; otherwise members diverge.
     * Members compare {@linkplain Codec#resultChecksum checksums} of their results and report a mismatch as
     * {@link MemberEvent.Kind#DIVERGED}. A difference in state is noticed only once it changes a result.
     *
     * <p>Any exception other than a rejection halts this state machine before this command until the operator fixes
     * the cause (see {@link MachineHaltedException}). Its state is then rebuilt, so no partial effect remains.
     *
     * @return the result for the caller that submitted the command; must not be null or be modified by later commands
     * @throws CommandRejectedException to reject the command. A rejection is a regular result on all members, not a
     *     failure. Throw it before modifying any state
     */
    R apply(CommandContext context, C command);

    /**
     * Ends a batch of commands, before their results are released, a query runs or a snapshot begins. {@link #apply}
     * may buffer its writes until this call, provided that later commands see them. Batches differ between members, so
     * they must not affect the state. An exception halts this state machine on this member until it restarts.
     */
    default void endBatch() {}

    /**
     * Answers a query. Must not modify the state. Whatever this method throws fails only that query, and reaches its
     * caller (see {@link Queries#read(Object)}). A state machine whose queries have their own type implements
     * {@link Queryable} instead of this method. A slow query should heed its {@link Cancellation}.
     *
     * @return the result, which may be null; must not be modified by later commands
     */
    default R query(C query) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement query()."
                + (this instanceof Queryable ? " Read through Machine.queries(queryType) instead." : ""));
    }

    /**
     * Returns whether Pando may interrupt a query whose caller has gone, besides signalling its {@link Cancellation}.
     * An interrupt closes any {@code FileChannel} that the thread is using, which breaks a store such as H2. Pando
     * calls this method once, after the factory. It interrupts a concurrent read 100 ms after its caller has gone, and
     * a query on the state machine thread once it has run for a second.
     *
     * <p>When an instance is being closed, Pando interrupts any query that ignores its cancellation for a second. That
     * loses nothing, because the next instance starts from the last snapshot.
     *
     * @return empty (the default) to allow interrupts unless the state machine is registered with
     *     {@link RaftOptions#machineInDirectory}
     */
    default Optional<Boolean> mayInterruptQueries() {
        return Optional.empty();
    }

    /**
     * Returns the key for which a query waits after it has returned null to {@link Queries#await}. The query then runs
     * again only if a command passes that key to {@link CommandContext#wake}, or a snapshot replaces the state.
     *
     * @return the key, or empty (the default) to run the query again after every change
     */
    default Optional<String> waitKey(C query) {
        return Optional.empty();
    }

    /**
     * Returns a command for the member to submit if a query is waiting when its client disconnects or its member closes.
     * Equal commands are submitted once. The client may still be alive, and a member that crashes submits nothing, so the
     * command must only speed up a cleanup. Must not modify the state.
     *
     * <p>Such a query can change the state, so make it {@linkplain Codec#requiredRole require} the role {@code write}.
     */
    default Optional<C> commandIfAbandoned(C query) {
        return Optional.empty();
    }

    /**
     * Returns, for each {@linkplain CommandContext#session session} that has left something in the state, a command that
     * removes it. A member submits a session's command when that session's client closes, or when the member itself closes.
     * The leader submits that of a member that has left or was removed. A member that has restarted submits the commands
     * of the sessions that have ended, which include those of its earlier runs. A command may be submitted several times
     * or never, so it must only speed up a cleanup. Must not modify the state.
     */
    default Map<Long, C> commandsIfSessionsEnded() {
        return Map.of();
    }

    /**
     * Returns the size and quota of the state for {@link Member#usage}, or empty (the default). It is called after each
     * batch of commands, so it must be fast. To enforce the quota, throw {@link QuotaExceededException} in {@link #apply}.
     */
    default Optional<Usage> usage() {
        return Optional.empty();
    }

    /**
     * Returns why the state machine's store is stopping or heavily throttling its writes, or empty (the default). If a
     * stall lasts, the member becomes unhealthy and gives up leadership. It is called after each batch of commands, and
     * periodically during a stall, so it must be fast. Unlike the state, the result may differ between members.
     */
    default Optional<String> writeStall() {
        return Optional.empty();
    }

    /**
     * Returns the earliest {@linkplain CommandContext#timeMs replicated time} at which {@link #onDeadline} must be
     * called, or {@link #NO_DEADLINE} (the default). This is how a state machine sets a timer: it keeps its deadlines
     * in its state, and thus in its snapshots. The method is called before each command, so it must be fast. It must
     * depend only on the state and must not modify it.
     */
    default long nextDeadlineMs() {
        return NO_DEADLINE;
    }

    /**
     * Returns the {@linkplain MachineType#withVersion version} at which the state must be converted next, or empty (the
     * default). Once that version is active, {@link #onDeadline} is due at once, so the conversion need not wait for a
     * command. This method is called like {@link #nextDeadlineMs}.
     */
    default OptionalInt nextMigration() {
        return OptionalInt.empty();
    }

    /**
     * Returns a checksum of the {@linkplain #nextMigration migrations} that have run, or always empty (the default). It
     * must change only when a migration runs, and must survive a snapshot.
     *
     * <p>The leader records the checksum in the log before the first command of each version. A member with another
     * checksum halts there, so an edited migration cannot change what those commands did.
     */
    default OptionalLong migrationChecksum() {
        return OptionalLong.empty();
    }

    /**
     * Handles the deadlines up to {@code context.timeMs()}. It is called once replicated time has reached
     * {@link #nextDeadlineMs}, at the same point of the log on every member: before this state machine's next command,
     * or without one if the cluster is idle. It is called at most once per log entry. If a deadline stays due, the next
     * command is still applied, and the leader appends further timer entries.
     *
     * <p>This method must be deterministic, like {@link #apply}. Any exception halts this state machine.
     */
    default void onDeadline(CommandContext context) {}

    /**
     * Called once when a {@linkplain RaftOptions#restore(String, java.nio.file.Path) restore} or recovery skips
     * indexes, after the last command. The resulting state becomes the new cluster's first snapshot. A state machine
     * that lets callers resume from an index should reject indexes below this one from now on: such a caller may have
     * seen changes that the backup lacks. Not called for a backup of a cluster at protocol level 1.
     *
     * @param index the last skipped index
     */
    default void onIndexAdvanced(long index) {}

    /**
     * Writes the whole state. This member applies no commands during the call, so a state machine with large state
     * should implement {@link #view}. There is no need to buffer or close the stream.
     */
    void snapshot(OutputStream out) throws IOException;

    /**
     * Replaces the whole state with one that {@link #snapshot} or a view wrote, possibly on another member.
     *
     * @param in a stream that ends where the state ends. All data is verified before the stream reports its end, so
     *     corruption surfaces as an exception from the stream. There is no need to close it
     * @throws IOException if the data is invalid; this state machine then halts
     */
    void restore(InputStream in) throws IOException;

    /**
     * Returns a point-in-time view of the state, which is written to a snapshot while commands continue to be applied.
     * Implement this method if the view is cheap to create, for example by copying references to immutable data or by
     * copy-on-write.
     *
     * @return the view, or empty (the default) to use {@link #snapshot}, which blocks commands until it returns
     */
    default Optional<View> view() {
        return Optional.empty();
    }

    /** A point-in-time view of the state. */
    @FunctionalInterface
    interface View {
        /**
         * Writes the whole state, as {@link #snapshot} would have when the view was created. Called once, on a thread
         * other than the state machine thread.
         */
        void writeTo(OutputStream out) throws IOException;

        /** Frees what the view holds. Called once, on the state machine thread, even if the view was never written. */
        default void release() {}
    }
}
