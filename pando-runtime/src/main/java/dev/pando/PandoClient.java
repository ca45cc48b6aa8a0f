package dev.pando;

import dev.pando.backup.NewFile;
import dev.pando.client.hosts.ClientConnector;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.internal.argument.GroupNames;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A client that connects to a cluster through any member, without being a member itself. It fails over to another
 * member when its connection is lost, and uses a session so that each payload takes effect once, however often it is
 * retried. All methods are thread-safe.
 *
 * <p>The client leaves a member that is unresponsive or cut off from the leader within two election timeouts. It stays
 * connected while idle and follows membership changes, so it outlives the members that it was given.
 *
 * <p>The client never continues with another cluster. If one has replaced its own, as after a restore, pending and later
 * calls fail with {@link ClusterReplacedException}, and listeners end with that as the cause. A write that was already
 * sent fails with {@link OutcomeUnknownException}.
 *
 * <p>The timeouts that the methods state are minimums. Once the client has connected, those of 10 s last at least five
 * of the cluster's election timeouts, and longer ones at least ten. A timeout that the caller passes is never extended.
 *
 * <p>One thread runs the continuations of the client's futures. They may call blocking methods, which delays the other
 * continuations, but {@code join} and {@code get} on an incomplete future of the client throw
 * {@link IllegalStateException} there. So does a call that blocks the thread that the connected member, if it is in
 * this process, needs to respond.
 *
 * <p>The session expires after 15 minutes of inactivity, measured in replicated time, which does not advance while
 * nothing is appended. An open client that can reach the cluster keeps its session alive by appending a small entry
 * after every five idle minutes. A client whose session has expired continues in a new one.
 *
 * <p>A client that was given the addresses of {@linkplain Host hosts} serves no group itself: select one with
 * {@link #group}. Its methods for a single cluster fail with {@link NotDoneException}. If the addresses mix hosts and
 * members of a single cluster, the first that responds decides, and those of the other kind are ignored.
 *
 * @apiNote Application API.
 */
public interface PandoClient extends AutoCloseable {

    /**
     * Connects with the default options.
     *
     * @param via member addresses, each as {@code host:port} or a comma-separated list of them. One reachable address
     *     is enough; the others are for failover
     * @throws NoLeaderException if no member responds within 10 seconds; the message lists the error for each address
     */
    static PandoClient connect(List<String> via) {
        return connect(via, Duration.ofSeconds(10));
    }

    /** Like {@link #connect(List)}. */
    static PandoClient connect(String... via) {
        return connect(Arrays.asList(via));
    }

    /**
     * Like {@link #connect(List)}, with the given timeout. The client asks all addresses which cluster runs there, and
     * afterwards ignores members of other clusters. A member that is still starting or joining is retried.
     *
     * @throws IllegalArgumentException if an address is malformed
     * @throws NoLeaderException also before the timeout, if every address rejects the client permanently
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    static PandoClient connect(List<String> via, Duration timeout) {
        return ClientConnector.overTcp(via, timeout, null);
    }

    /**
     * Like {@link #connect(List, Duration)}, for members that use {@linkplain RaftOptions#tls TLS}.
     *
     * @param tls the client's certificate and key, and the certificate authorities that it trusts
     * @throws IllegalArgumentException also if a TLS file is unusable; the message gives the file, the reason and the
     *     remedy
     */
    static PandoClient connect(List<String> via, Duration timeout, TlsOptions tls) {
        return ClientConnector.overTcp(via, timeout, Objects.requireNonNull(tls, "tls"));
    }

    /**
     * Like {@link #connect(List, Duration)}, for members that use a {@linkplain RaftOptions#transport custom
     * transport}.
     *
     * @param transport returns a new transport; called at most once. The client owns the transport, and closes it when
     *     the client is closed or fails to connect
     */
    static PandoClient connect(Supplier<? extends Transport> transport, List<String> via, Duration timeout) {
        return ClientConnector.over(Objects.requireNonNull(transport, "transport"), via, timeout);
    }

    /**
     * Connects to one group on the {@linkplain Host hosts} that this client is connected to. Each call returns a new
     * client with its own session, so keep the result. The group need not be on the hosts that were given, and may move
     * to others.
     *
     * <p><b>Lifetime.</b> The clients of all groups share one connection per host and a few threads. Closing this
     * client closes them all. Closing the last open one frees the connections and threads, so after
     * {@code connect(hosts).group(name)} it is enough to close the result. Only a custom transport stays open until
     * this client is closed.
     *
     * <p>A group's client differs from that of a single cluster in these ways:
     *
     * <ul>
     *   <li>No continuation of any group's future may wait for an incomplete future of this or another group.
     *   <li>It starts on the first given host that has the group. If it writes steadily, it fails over to the leader's.
     *   <li>{@link #leave} fails unless the replica that it last used is on a given host.
     *   <li>While idle, it sends the group nothing. After five idle minutes it closes its session; the next write
     *       opens another.
     *   <li>Once the group is deleted, calls fail with {@link UnknownGroupException}, and listeners end. It never
     *       continues with a new group of the same name.
     * </ul>
     *
     * @throws IllegalArgumentException if the name is not a valid group name
     * @throws UnknownGroupException if no known host has the group, and all but retired ones respond
     * @throws GroupExistsException if the name was started twice, so that the hosts have two clusters with that name
     * @throws NoLeaderException if no replica responds within the timeout that was given to {@code connect}
     * @throws NotDoneException if this client is connected to a single cluster or group
     * @throws ClosedException if this client is closed
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    default PandoClient group(String name) {
        throw cannotSelect(name);
    }

    /**
     * Like {@link #group}, but returns at once, and connects on first use. It is the calls of the result that wait for
     * an unavailable group, and that fail if the group is unknown or exists twice. Until the result has connected, its
     * {@link #maxEntryBytes} is the highest possible setting.
     */
    default PandoClient lazyGroup(String name) {
        throw cannotSelect(name);
    }

    /**
     * Returns the operations that list, create, delete and move the hosts' groups. This call sends no request. Once they
     * have been used, this client keeps its threads and connections until it is closed itself.
     *
     * @throws NotDoneException if this client is connected to a single cluster or group
     */
    default Groups groups() {
        throw new NotDoneException("This client is connected to a single cluster or group, which has no groups to"
                + " manage. Connect to the addresses of hosts, and call groups() on that client.");
    }

    private static NotDoneException cannotSelect(String group) {
        return new NotDoneException("Group '" + GroupNames.check(group) + "' cannot be selected, because this client is"
                + " connected to a single cluster or group, not to hosts. Connect to the addresses of hosts, or leave"
                + " out group(name) or --group.");
    }

    /**
     * Appends a payload asynchronously to a log that has no state machines. One client's payloads appear in the log in
     * call order. The future completes on one of the client's threads, so dependent actions must not block. Cancelling
     * the future withdraws the payload if it has not been sent yet; otherwise it only stops the wait. There is no
     * timeout: the client retries until it is {@linkplain #close closed}.
     *
     * <p>This method blocks while more than 1,024 payloads or 16 MiB are pending, except when it is called from a
     * dependent action of such a future.
     *
     * <p>The future fails with the exceptions that {@link #append} throws.
     *
     * @param payload copied before this method returns
     */
    CompletableFuture<Appended> appendAsync(byte[] payload);

    /**
     * Appends a payload and waits up to 30 s until it is committed.
     *
     * @param payload copied before it is sent
     * @throws EntryTooLargeException if the payload exceeds the member's maximum entry size; it was not appended
     * @throws OutcomeUnknownException if, after the payload was sent, no response arrives in time, the client is
     *     closed, or the thread is interrupted (its interrupt status stays set). The payload may still be committed, at
     *     most once. Also thrown if the client's session expired or was evicted while an attempt had no response
     * @throws NotDoneException if the cluster rejects the payload, or the timeout or interrupt happens before it was
     *     sent; it will not be appended
     * @throws ClosedException if the client is already closed; the payload was not appended
     */
    Appended append(byte[] payload);

    /** Like {@link #append(byte[])}, with the given timeout. */
    Appended append(byte[] payload, Duration timeout);

    /**
     * Returns the maximum payload size in bytes: the {@link RaftOptions#maxEntryBytes} of the member that this client
     * is, or was last, connected to.
     */
    int maxEntryBytes();

    /**
     * Returns a handle to one of the cluster's state machines, accessed through the member that this client is
     * connected to. Each command takes effect once and returns its result, however often and through whichever member
     * it is retried. The contract of {@link Machine} applies to that member and this client, with these differences:
     *
     * <ul>
     *   <li>Timeouts are 30 s. Up to 1,024 commands and payloads, or 16 MiB, may be pending.
     *   <li>If a command's state machine has halted on the member, the client tries each other member once before it
     *       throws {@link MachineHaltedException}.
     *   <li>{@link Consistency#LOCAL} reads may return older state after a failover to another member.
     *   <li>A command whose result exceeds {@link RaftOptions#maxEntryBytes} plus 4 MiB fails with
     *       {@link OutcomeUnknownException}.
     * </ul>
     *
     * <p>A read returns what the query returned, including null, and throws what it threw, with these differences:
     *
     * <ul>
     *   <li>An exception keeps its class and the first 20,000 characters of its message, but not its cause or stack
     *       trace. This applies to Pando's exceptions and to common unchecked ones of the JDK, such as
     *       {@link IllegalArgumentException}. Any other class, even a subclass, becomes {@link QueryFailedException}.
     *   <li>A name or kind that the member has not registered fails with {@link NotDoneException}.
     *   <li>A query and its result may each have {@link RaftOptions#maxEntryBytes} plus 4 MiB. A larger query fails
     *       with {@link EntryTooLargeException}, and a larger result with {@link NotDoneException}.
     *   <li>If the state machine has halted, the client tries each other member once before it throws
     *       {@link MachineHaltedException}.
     * </ul>
     *
     * @param type the type that the members registered with {@link RaftOptions#machine}
     */
    <C, R> Machine<C, R> machine(MachineType<C, R> type);

    /**
     * Streams committed entries from one member, starting at an index. If that member is lost, unresponsive or cut off
     * from the leader, the stream fails over to another one, with no timeout.
     *
     * @param fromIndex the first index to deliver. 0 means the beginning, like 1, and never skips compacted entries: the
     *     listener ends with {@link CompactedException}
     * @param follow whether to wait for more entries at the end of the log. If false, at the end of the log
     *     {@link Listener#iterator} ends, {@link Listener#poll} returns empty and {@link Listener#next} throws
     *     {@link ClosedException}
     */
    Listener tail(long fromIndex, boolean follow);

    /**
     * Returns a member's current snapshot and a listener for the entries after it, like {@link Log#listenFromSnapshot}.
     * The snapshot is downloaded as its events are read. If its member is lost meanwhile, its iterator throws
     * {@link NotDoneException}; start a new replay then. The caller must close the result.
     *
     * <p>A client has no projections, but it can read a projection's snapshot with this method.
     *
     * @throws NoLeaderException if no member responds within 30 s
     * @throws ClosedException if the client is closed
     */
    Replay listenFromSnapshot();

    /**
     * Streams a member's snapshot and the log after it, in bounded memory, while the cluster keeps running. The backup
     * includes every entry acknowledged before this call. The member postpones compacting the entries that the backup
     * still needs. {@link Backup#verify} checks a backup, and {@link RaftOptions#restore} creates a cluster from it.
     *
     * @param out the destination, which is flushed but not closed. Its content is a valid backup only once this method
     *     has returned
     * @throws IOException if writing to the stream fails
     * @throws NoLeaderException if the commit index cannot be obtained within 10 s, or no member responds for 30 s
     * @throws NotDoneException if the member was lost, and the next one lacks the same snapshot or the remaining
     *     entries. Retry with an empty destination
     * @throws ClosedException if the client is closed
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    Backup backup(OutputStream out) throws IOException;

    /**
     * Like {@link #backup(OutputStream)}, into a new file that only its owner can read. The backup is written to
     * {@code FILE.part}, and gets its name once it is complete and on disk. A failed call deletes that partial file.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    default Backup backup(Path file) throws IOException {
        return NewFile.write(Objects.requireNonNull(file, "file"), this::backup);
    }

    /**
     * Returns the cluster's status, as seen by the member that this client is connected to.
     *
     * @throws NoLeaderException if no member responds within 10 s
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    Status status();

    /**
     * Like {@link Member#leaderAttributes}. Under an access policy, the call needs the same role as {@link #status}.
     *
     * @throws NoLeaderException if no leader responds within 30 s
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    Map<String, String> leaderAttributes();

    /**
     * Asks the member that this client last used, or else first connected to, to leave its cluster, and waits until it
     * has left. The request never fails over to another member.
     *
     * @throws NotDoneException if the member cannot leave, or the request could not be sent
     * @throws OutcomeUnknownException if the request was sent but is not confirmed within 90 s, or the thread is
     *     interrupted (its interrupt status stays set); retry the call, which then asks the same member
     */
    void leave();

    /**
     * Returns the result of {@link #status} together with the members grouped into voters, learners and read replicas.
     *
     * @throws NoLeaderException if no member responds within 10 s
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    Members members();

    /**
     * Removes a member from the cluster and waits until the removal is committed. Use this for a member that is
     * permanently lost, which would otherwise keep counting towards the quorum size. Succeeds if the target is already
     * absent. A target that is still running is removed too, and stops; prefer {@link #leave} for a member that is
     * reachable. A removed member's data cannot be reused.
     *
     * @param member the id of the member to remove, from {@link #members}
     * @throws NotDoneException if the target is the last voter; it was not removed
     * @throws NoLeaderException if no member is reached within 30 s; the target was not removed
     * @throws OutcomeUnknownException if the request was sent but the removal is not confirmed within 30 s, the thread
     *     is interrupted (its interrupt status stays set), or the client is closed. The removal may have taken effect
     *     or still may; retry the call
     * @throws ClosedException if the client is already closed; no request was sent
     */
    void remove(MemberId member);

    /**
     * Asynchronous form of {@link #remove}. The future completes on one of the client's threads, so dependent actions
     * must not block. Cancelling the future stops the wait, not the operation.
     */
    CompletableFuture<Void> removeAsync(MemberId member);

    /**
     * Applies several additions, removals, promotions and demotions as one atomic membership change, and waits until it
     * is complete and committed. Changes that are already in effect count as done. If more than one voter changes, the
     * cluster uses joint consensus (§4.3): decisions need a majority of the old voters <em>and</em> a majority of the
     * new ones. Appends continue. Concurrent requests run one at a time.
     *
     * <p>New voters must be healthy: join them as read replicas, then promote them. Removed members stop with
     * {@link RemovedException}.
     *
     * @param wanted the changes. With {@link Reconfiguration#ifCurrentIs}, they apply only if
     *     {@link Status#rosterIndex} still has the given value. With {@link Reconfiguration#forced}, they apply even if
     *     too few responsive voters would remain
     * @throws StaleRosterException if the roster index no longer matches; nothing has changed
     * @throws NotDoneException if the request is invalid for the current roster (a member is unknown or was removed, an
     *     address is in use, no voter would remain), or too few responsive voters would remain. The message names the
     *     members; nothing has changed
     * @throws NoLeaderException if no member is reached within 30 s; nothing has changed
     * @throws OutcomeUnknownException if the request was sent but the change is not confirmed in time (new voters may
     *     still be catching up; the message includes the last response), the thread is interrupted (its interrupt
     *     status stays set), or this client stops. The change may have taken effect or still may. Check the roster
     *     before retrying: without {@link Reconfiguration#ifCurrentIs}, a retry may undo another caller's later change
     * @throws ClosedException if this client is already closed; no request was sent
     */
    void reconfigure(Reconfiguration wanted);

    /**
     * Asynchronous form of {@link #reconfigure}. The future completes on one of the client's threads, so dependent
     * actions must not block. Cancelling the future stops the wait, not the operation.
     */
    CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted);

    /**
     * Transfers leadership to the voter with the longest log among those that have responded to the leader within an
     * election timeout. Returns once the member that this client is connected to sees any other member as the leader.
     * Appends continue under the next leader, and each takes effect once.
     *
     * @throws NotDoneException if there is no such voter, or it does not take over within an election timeout. The
     *     leader is unchanged, although a slow target may still win an election later
     * @throws NoLeaderException if no member that knows a leader is reached within 30 s; no transfer was started
     * @throws OutcomeUnknownException if the request was sent but the response is lost, the thread is interrupted (its
     *     interrupt status stays set), or the client is closed. The transfer may have taken effect or still may
     * @throws ClosedException if the client is already closed; no request was sent
     */
    void transferLeadership();

    /**
     * Like {@link #transferLeadership()}, to the given voter. Returns immediately if that voter is already the leader.
     *
     * @param target the id of the new leader, from {@link #members}
     * @throws NotDoneException also if the target is not a voter or has not responded to the leader within an election
     *     timeout
     */
    void transferLeadership(MemberId target);

    /**
     * Asynchronous form of {@link #transferLeadership()}. The future completes on one of the client's threads, so
     * dependent actions must not block. Cancelling the future stops the wait, not the operation.
     */
    CompletableFuture<Void> transferLeadershipAsync();

    /** Asynchronous form of {@link #transferLeadership(MemberId)}. See {@link #transferLeadershipAsync()}. */
    CompletableFuture<Void> transferLeadershipAsync(MemberId target);

    /**
     * Like {@link Member#postponeDeadline} on the member that this client is connected to, with the exceptions of
     * {@link #skip}. If the deadline at that index is already postponed, the call fails, unless it repeats the same
     * delay within about a minute. Such a retry succeeds and changes nothing.
     */
    void postponeDeadline(long index, Duration delay);

    /** Asynchronous form of {@link #postponeDeadline}. */
    CompletableFuture<Void> postponeDeadlineAsync(long index, Duration delay);

    /**
     * Makes all members skip the command that halted a state machine, like {@link Member#skip} on the member that this
     * client is connected to. Succeeds if the command is already skipped.
     *
     * @param index the index of the command, from {@link Status#machines}
     * @throws NotDoneException if that member or the leader is not halted at that index; nothing has changed
     * @throws NoLeaderException if no leader is reached within 30 s; nothing has changed
     * @throws OutcomeUnknownException if the request was sent but is not confirmed within 30 s, the thread is
     *     interrupted (its interrupt status stays set), or the client is closed; retry the call
     */
    void skip(long index);

    /** Asynchronous form of {@link #skip}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> skipAsync(long index);

    /**
     * Like {@link #skip}, but also if a member is unresponsive, or has restarted and cannot tell whether it has applied
     * the command. This may undo a command whose result a caller has. A command that a responsive member is known to
     * have applied is never skipped.
     */
    void forceSkip(long index);

    /** Asynchronous form of {@link #forceSkip}. */
    CompletableFuture<Void> forceSkipAsync(long index);

    /** Like {@link Member#replaceState}, with a timeout of 30 s. */
    void replaceState(MemberId member);

    /** Asynchronous form of {@link #replaceState}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> replaceStateAsync(MemberId member);

    /** Like {@link Member#dismissAlarm}, with the conditions of {@link #replaceState}. */
    void dismissAlarm();

    /** Asynchronous form of {@link #dismissAlarm}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> dismissAlarmAsync();

    /** Like {@link Member#giveUpOldCluster}. */
    void giveUpOldCluster();

    /** Asynchronous form of {@link #giveUpOldCluster}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> giveUpOldClusterAsync();

    /**
     * Retires a state machine permanently, and waits until the change is committed. All members discard its state and
     * reject its commands and queries, and they no longer have to register it. Its name cannot be used again. Succeeds
     * if the state machine is already retired.
     *
     * @throws NotDoneException if the cluster has no such state machine; nothing has changed
     * @throws NoLeaderException if no leader is reached in time; nothing has changed
     * @throws OutcomeUnknownException if the request was sent but is not confirmed in time, the thread is interrupted
     *     (its interrupt status stays set), or this client is closed; retry the call
     */
    void retire(String machine);

    /** Asynchronous form of {@link #retire}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> retireAsync(String machine);

    /**
     * Makes one member run {@link Member#compactAsync()}, and waits for the result. Each member compacts its own log.
     *
     * @param member from {@link #members}
     * @throws NotDoneException if the member rejects the request
     * @throws NoLeaderException if the member is unreachable; the request was not sent
     * @throws OutcomeUnknownException if the request was sent but is not confirmed within 10 minutes, the connection is
     *     lost, the thread is interrupted (its interrupt status stays set), or this client is closed; retry the call
     */
    Compaction compact(Peer member);

    /** Like {@link #compact(Peer)}, for a raw log: runs {@link Member#compactAsync(long)}. */
    Compaction compact(Peer member, long upTo);

    /**
     * Closes the client. Appends and commands that were not sent yet fail with {@link NotDoneException}. This method
     * waits for the responses to those that were sent, for up to 30 s. If no response arrives for 2 s, the remaining ones
     * fail with {@link OutcomeUnknownException}. It then waits up to 500 ms for the cluster to end the client's session,
     * which otherwise expires. Callers that wait for a lock fail, and leave its queue. This method is idempotent.
     *
     * <p>Reads fail with {@link ClosedException}. Locks and queue items that the client holds stay held until their
     * leases expire, so release them first.
     */
    @Override
    void close();
}
