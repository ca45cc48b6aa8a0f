package dev.pando;

import java.util.Optional;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A handle for submitting commands to a replicated state machine, and reading from it, through one member. Each command
 * takes effect once on every member, however often it is retried. All methods are thread-safe.
 *
 * <p>Commands that one thread submits take effect in call order. This also holds for {@code submitAsync} calls that do
 * not wait for each other.
 */
public interface Machine<C, R> {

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
     * Performs a linearizable read and waits for the result, which is null if {@link StateMachine#query} returned null.
     * An unchecked exception from the query, such as {@link CommandRejectedException}, is rethrown.
     *
     * @throws QueryFailedException if the query threw an {@link Error} or a checked exception
     * @throws NullPointerException if an argument is null
     * @throws NoLeaderException if, within {@link RaftOptions#appendTimeout}, no leader confirmed the latest commit
     *     index or this member did not apply the log up to it
     * @throws MachineHaltedException if the state machine halted on this member before the index that the read must see
     * @throws InterruptedOperationException if the thread is interrupted
     * @throws ClosedException if the member is closed
     */
    R read(C query);

    /** Reads at the given consistency level and waits for the result. Throws like {@link #read(Object)}. */
    R read(C query, Consistency consistency);

    /**
     * Reads asynchronously, with no timeout. The future completes on one of this member's threads, and fails like
     * {@link #read(Object)}. Only a null argument makes this method throw.
     */
    CompletableFuture<R> readAsync(C query, Consistency consistency);

    /**
     * Waits until a query returns a result other than null, without writing to the log. The query runs once as a
     * linearizable read, and again whenever the state has changed, so it must be cheap. It may not see every
     * intermediate state. Waiting continues through elections and client failover. Throws like {@link #read(Object)},
     * except that having no leader is a reason to keep waiting.
     *
     * @return the result, or empty if there was none within the timeout
     */
    default Optional<R> await(C query, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement await().");
    }

    /**
     * Asynchronous form of {@link #await}. The future completes on one of the member's threads, so dependent actions
     * must not block. Cancelling the future ends the wait.
     */
    default CompletableFuture<Optional<R>> awaitAsync(C query, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement awaitAsync().");
    }
}
