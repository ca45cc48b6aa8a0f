package dev.pando;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A deduplication session for an external caller that reaches a member through the application's own server, for
 * example over HTTP. The caller gives its requests sequence numbers, starting at 1 without gaps. It may retry a
 * sequence number through any member: the request takes effect once and returns the same result.
 * {@link Member#openClientSession} opens a session, and {@link Member#clientSession} continues it on another member.
 *
 * <p>A request whose sequence number is already used gets the result of the first request with that number, whatever
 * it contains. To detect a caller that reuses a number for a different request, call {@link #isReused} afterwards.
 *
 * <p>A request waits until all requests with lower sequence numbers have arrived, through any member. Results are kept
 * for the latest {@link #REMEMBERED} sequence numbers. Futures complete on one of the member's threads, so dependent
 * actions must not block. All methods are thread-safe.
 *
 * <p>Java applications that can connect to a member directly should use {@link PandoClient} instead.
 *
 * @apiNote Application API.
 */
public interface ClientSession {
    /** The number of most recent sequence numbers whose results a session keeps. */
    int REMEMBERED = 1_024;

    /** Returns the id to pass to {@link Member#clientSession}. It consists of letters, digits and a dash. */
    String id();

    /**
     * Renews the session so that it does not expire.
     *
     * @return a future that fails with {@link OutcomeUnknownException} if the session no longer exists or no leader
     *     responds in time
     */
    CompletableFuture<Void> renew();

    /**
     * Ends the session, which frees its place among the cluster's 4,096 client sessions. Later requests in it fail, and
     * so may those in flight. Ending a session that no longer exists succeeds.
     *
     * @return a future that fails with {@link OutcomeUnknownException} if no leader responds in time; retrying is safe
     */
    CompletableFuture<Void> end();

    /**
     * Appends payloads in order, with consecutive sequence numbers starting at {@code firstNumber}.
     *
     * <p>A rejected append does not use up its number.
     *
     * @param payloads 1 to {@link #REMEMBERED} payloads of at most {@link RaftOptions#maxEntryBytes} each, which this method
     *     copies
     * @return a future of each payload's position in the log. It fails with:
     *     <ul>
     *       <li>{@link EntryTooLargeException} if any payload is too large; none is appended
     *       <li>{@link NotDoneException} if the request is invalid, for example because state machines own the log
     *       <li>{@link OutcomeUnknownException} if no response arrived within {@link RaftOptions#appendTimeout}; the
     *           message includes the last error. Retry with the same sequence numbers, unless the session no longer
     *           exists
     *       <li>{@link ClosedException} if the member is closed, even if the request was already sent; retry on another
     *           member
     *     </ul>
     */
    CompletableFuture<List<Appended>> append(long firstNumber, List<byte[]> payloads);

    /**
     * Returns a state machine handle whose commands use this session's sequence numbers: the first command submitted
     * gets {@code firstNumber}, the next {@code firstNumber + 1}, and so on. {@link Machine#submitAsync} fails like
     * {@link #append}, with {@link CommandRejectedException}, or with {@link MachineHaltedException} if the state
     * machine has halted on this member. Reads use no sequence number and are served by the member as usual.
     *
     * <p>A command that is too large uses no sequence number. One that the codec cannot decode fails with
     * {@link NotDoneException}, and uses its number, because the log records the rejection. In each case the handle
     * numbers its next command accordingly.
     *
     * @throws IllegalArgumentException if the state machine was not registered
     */
    <C, R> Machine<C, R> machine(MachineType<C, R> type, long firstNumber);

    /**
     * Checks whether any of the sequence numbers starting at {@code firstNumber} was used for something other than its
     * payload, by comparing with the log. The check covers all requests that completed earlier, through any member.
     *
     * @param payloads as for {@link #append}
     * @return a future of false if each number is unused or holds its payload. It fails with
     *     {@link OutcomeUnknownException} if this member cannot tell, because it has compacted the entries, the numbers
     *     are too old, or the session no longer exists
     */
    CompletableFuture<Boolean> isReused(long firstNumber, List<byte[]> payloads);

    /** Like {@link #isReused(long, List)}, for a command. The codec must always encode it to the same bytes. */
    <C> CompletableFuture<Boolean> isReused(long number, MachineType<C, ?> type, C command);
}
