package dev.pando;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A handle for submitting commands to a replicated state machine, and reading from it, through one member. Each command
 * takes effect once on every member, however often it is retried. All methods are thread-safe.
 *
 * <p>Commands that one thread submits take effect in call order. This also holds for {@code submitAsync} calls that do
 * not wait for each other.
 *
 * @apiNote Application API.
 */
public interface Machine<C, R> extends Queries<C, R> {

    MachineType<C, R> type();

    /**
     * Submits a command and waits for its result. When this method returns, this member has applied the command.
     *
     * @throws CommandRejectedException if the state machine rejected the command; nothing has changed
     * @throws EntryTooLargeException if the command exceeds {@link RaftOptions#maxEntryBytes}; it was not submitted
     * @throws OutcomeUnknownException if, after the command was sent, no response arrives within
     *     {@link RaftOptions#appendTimeout}, the member is closed, or the thread is interrupted (its interrupt status
     *     stays set). The command may still take effect, at most once. Also thrown if the command took effect but its
     *     result was lost because a snapshot replaced the entry
     * @throws NotDoneException if the leader cannot decode the command, the cluster has no usable state machine of this
     *     name and kind, or the timeout, close or interrupt happens before the command was sent. It will not take
     *     effect, and other commands are unaffected
     * @throws MachineHaltedException if the state machine has halted on this member; the command is in the log and takes
     *     effect when the halt ends
     * @throws ClosedException if the member is already closed; the command was not submitted
     */
    R submit(C command);

    /** Like {@link #submit(Object)}, with the given timeout. */
    R submit(C command, Duration timeout);

    /**
     * Submits a command asynchronously. The future completes on one of the member's threads, so dependent actions must
     * not block. Cancelling the future withdraws the command if it has not been sent yet; otherwise it only stops the
     * wait. If more than {@link RaftOptions#maxPendingBytes} are pending, the future fails immediately with
     * {@link OverloadedException}.
     */
    CompletableFuture<R> submitAsync(C command);

    /**
     * Returns a handle whose {@link #submitAsync} queues a command when the limit on pending commands is reached. Use it
     * for the steps of a waiting call, which can neither block nor fail because of other traffic. All such handles of a
     * client or member share a reserve for thousands of small commands, beyond which they too fail with
     * {@link OverloadedException}.
     */
    default Machine<C, R> withReserve() {
        return this;
    }

    @Override
    R read(C query);

    @Override
    R read(C query, Consistency consistency);

    @Override
    CompletableFuture<R> readAsync(C query, Consistency consistency);

    /**
     * Returns a handle for the queries of a {@link Queryable} state machine. Its reads fail with
     * {@link NotDoneException} if the state machine is not queryable.
     */
    default <Q, A> Queries<Q, A> queries(QueryType<Q, A> type) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement queries().");
    }
}
