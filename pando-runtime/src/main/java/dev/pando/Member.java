package dev.pando;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A cluster member running in this process. All methods are thread-safe.
 *
 * <p>Continuations of the member's futures and its state machines run on threads that the member needs. There, a
 * blocking method of this member or its handles, including {@link #close}, throws {@link IllegalStateException} before
 * it has any effect. So do {@code join} and {@code get} on an incomplete future of the member, or on one derived from
 * it; the operation itself continues. Subscribers may block: see {@link #onTerm}.
 *
 * @apiNote Application API.
 */
public interface Member extends AutoCloseable {

    /** Returns this member's id and address. */
    Peer self();

    /** Returns the current term and its leader, as known to this member. A stopped member knows no leader. */
    Term term();

    /**
     * Returns whether this member considers itself the leader. A partitioned leader does so for up to an election
     * timeout after it was replaced, so use a lock or election recipe for work that must run only once.
     */
    default boolean isLeader() {
        return term().leader().filter(leader -> leader.id().equals(self().id())).isPresent();
    }

    /** Returns the latest cluster membership known to this member, which may not be committed yet. */
    Roster roster();

    Log log();

    Sync sync();

    /**
     * Returns a handle to one of this member's state machines.
     *
     * @param type the type registered with {@link RaftOptions#machine}
     * @throws IllegalArgumentException if the type was not registered
     */
    <C, R> Machine<C, R> machine(MachineType<C, R> type);

    /**
     * Opens a session for an external caller that reaches this member through the application's own server.
     *
     * @param timeToLive how long the session may be idle before it expires, in replicated time; clamped to between 1 s
     *     and 24 h
     * @return a future that fails with {@link NoLeaderException} if no leader opened the session within
     *     {@link RaftOptions#appendTimeout}. If the session is opened after all, it expires unused. It fails with
     *     {@link NotDoneException} if the cluster has 4,096 client sessions and all are in use
     */
    CompletableFuture<ClientSession> openClientSession(Duration timeToLive);

    /**
     * Returns a handle to a session that was opened on any member. This call is local: whether the session still exists
     * is checked when it is used.
     *
     * @param id the value of {@link ClientSession#id}
     * @throws IllegalArgumentException if the id is malformed
     */
    ClientSession clientSession(String id);

    /**
     * Ends a halt that a failing deadline has caused, without dropping a command or the deadline. From that entry on, no
     * member calls {@link StateMachine#onDeadline} until the delay has passed, or a command has moved
     * {@link StateMachine#nextDeadlineMs} past the deadline that failed. Deploy a fix meanwhile, or the state machine
     * halts again. Neither the fix nor a second call changes the delay.
     *
     * <p>The call has the conditions and exceptions of {@link #skip}.
     *
     * @param index the index of the halt, from {@link Status#machines}
     * @param delay the replicated time from now: 1 ms to 365 days
     */
    void postponeDeadline(long index, Duration delay);

    /** Asynchronous form of {@link #postponeDeadline}. */
    CompletableFuture<Void> postponeDeadlineAsync(long index, Duration delay);

    /**
     * Makes all members skip the command that halted a state machine, and waits until this member has applied the
     * request. The command takes effect nowhere and is rejected if it is retried.
     *
     * <p>This is for an operator who has diagnosed a command that halts every member. The request is rejected unless
     * the leader is halted at the same index, and every member reports that it has halted without applying the command.
     * A member that joins later leaves the command out too.
     *
     * @param index the index of the command, from {@link Status#machines}
     * @throws IllegalArgumentException if the command at that index has not halted this member, or this member may have
     *     applied it before; nothing has changed
     * @throws OutcomeUnknownException if no response arrives in time, the member is closed, or the thread is
     *     interrupted. The command may have been skipped; retry if the state machine is still halted
     * @throws NotDoneException if a member has applied the command or still may, there is no leader, or the member was closed
     *     before the request was sent; the command was not skipped
     */
    void skip(long index);

    /** Asynchronous form of {@link #skip}. */
    CompletableFuture<Void> skipAsync(long index);

    /**
     * Like {@link #skip}, but also if a member is unresponsive, or has restarted and cannot tell whether it has applied
     * the command. This may undo a command whose result a caller has. A command that a responsive member is known to
     * have applied is never skipped.
     */
    void forceSkip(long index);

    /** Asynchronous form of {@link #forceSkip}. */
    CompletableFuture<Void> forceSkipAsync(long index);

    /**
     * Replaces the state of all state machines on a member by the leader's, and waits until that is done. This ends a
     * halt after a divergence, and settles the {@linkplain Status#alarms alarms} about that member. Remove the cause
     * first, or the member will diverge again. The member serves no reads meanwhile. If it leads, it first transfers
     * leadership to another voter.
     *
     * @param member the member whose state is wrong
     * @throws NotDoneException if that member is unknown, unreachable or a witness, or no other healthy voter leads in
     *     time; no state has changed, but leadership may have moved
     * @throws OutcomeUnknownException if the copy is not confirmed in time, the thread is interrupted (its interrupt
     *     status stays set), or this member is closed. A copy that has begun continues, and retrying is safe
     */
    void replaceState(MemberId member);

    /** Asynchronous form of {@link #replaceState}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> replaceStateAsync(MemberId member);

    /**
     * Declares that the states of the members in a {@linkplain Alarm.Kind#DISPUTED dispute} are right, and ends the
     * alarm. The next result that differs raises it again. A member that is down keeps its record, so dismiss the alarm
     * again when that member returns. Succeeds if there is no alarm.
     *
     * <p>The call also ends the alarm about a {@linkplain Alarm.Kind#RECOVERY_CONFLICT conflict over a recovery}, until
     * the two clusters meet again.
     *
     * @throws NotDoneException if the only alarms are about {@linkplain Alarm.Kind#OUTVOTED outvoted} members, which
     *     only {@link #replaceState} or its removal ends; nothing has changed
     * @throws NoLeaderException if no leader is reached in time; nothing has changed
     * @throws OutcomeUnknownException if the request was sent but is not confirmed in time, the thread is interrupted
     *     (its interrupt status stays set), or this member is closed; retry the call
     */
    void dismissAlarm();

    /** Asynchronous form of {@link #dismissAlarm}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> dismissAlarmAsync();

    /**
     * Gives up the old cluster from which this cluster was {@linkplain Recovery recovered}, and any before that one.
     * Each old member then stops permanently when it meets this cluster, with any quorum, and keeps its data. This ends
     * the {@linkplain Alarm.Kind#RECOVERY_CONFLICT alarm about a conflict}. The call needs no quorum, does not wait for
     * the old members, and cannot be undone. Succeeds if the old cluster is given up already.
     *
     * @throws NotDoneException if this cluster was not recovered, is a clone, or is a group on hosts
     * @throws OutcomeUnknownException if the request is not confirmed in time, the thread is interrupted (its interrupt
     *     status stays set), or this member is closed; retry the call
     */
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
     *     (its interrupt status stays set), or this member is closed; retry the call
     */
    void retire(String machine);

    /** Asynchronous form of {@link #retire}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> retireAsync(String machine);

    /**
     * Takes a snapshot of this member's state machines now, and deletes the log segments that it covers. The future
     * fails with {@link NotDoneException} if the log is raw, a state machine is halted or the disk is full.
     */
    CompletableFuture<Compaction> compactAsync();

    /**
     * Permanently deletes the segments of this member's raw log that have no entry after an index. The future fails with
     * {@link NotDoneException} if the index is not committed, the log has state machines or a projection, the snapshot
     * holds events from {@link Log#compact}, or the disk is full.
     *
     * @throws IllegalArgumentException if the index is below 1
     */
    CompletableFuture<Compaction> compactAsync(long upTo);

    /**
     * Returns the status of this member and what it knows of the others. This call is cheap and sends no request. A
     * stopped member reports no leader, and its {@link Status#obstacle} says why it stopped.
     */
    Status status();

    /**
     * Returns the highest protocol level that this member knows to be committed. Unlike {@link Status#protocolLevel},
     * which falls again if an older leader truncates an uncommitted level change, it proves that no older member can
     * take part any more. This call is cheap and sends no request.
     */
    int committedProtocolLevel();

    /** Returns the {@linkplain StateMachine#usage size and quota} of each state machine that reports them, by name. */
    Map<String, Usage> usage();

    /**
     * Returns the {@linkplain FileStateMachine#storeMetrics metrics of each store} that reports them, by the name of its
     * state machine.
     */
    Map<String, StoreMetrics> storeMetrics();

    /** Returns the name of this member's group if it runs on a {@link Host}; otherwise empty. */
    Optional<String> group();

    /** Returns the options with which this member was started. */
    Optional<RaftOptions> options();

    /**
     * Returns whether this member can serve commands and reads now, or else why not. It is ready when it reaches a
     * leader that has a quorum, its disk accepts writes, its state machines are restored and not halted, and it has
     * caught up. It then stays caught up until it trails the cluster by five election timeouts, and at least 5 s. This
     * call is cheap and sends no request.
     */
    Readiness readiness();

    /**
     * Waits until this member is {@linkplain #readiness ready}. The timeout restarts whenever the member advances in
     * applying a long transaction of the JDBC driver.
     *
     * @throws NotDoneException if the member is not ready in time. The message gives the reason, and the member keeps
     *     running
     * @throws ClosedException if the member is closing, leaving or has stopped
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    void awaitReady(Duration timeout);

    /**
     * Adds or replaces an {@linkplain RaftOptions#attribute attribute} of this member, until the member stops. Use it for
     * a value that is not known before the start. This call sends no request.
     *
     * @throws IllegalArgumentException if the attribute exceeds a limit; nothing has changed
     */
    void setAttribute(String name, String value);

    /**
     * Requests the leader's {@linkplain RaftOptions#attribute attributes}, and waits for a leader if there is none.
     * Nothing is cached, so each call costs a round trip. Like {@link #isLeader}, the response may come from a leader
     * that has just been replaced.
     *
     * @return an immutable map, which is empty if the leader has set no attribute yet
     * @throws NoLeaderException if no leader responds within {@link RaftOptions#appendTimeout}
     * @throws ClosedException if this member has stopped
     * @throws InterruptedOperationException if the thread is interrupted (its interrupt status stays set)
     */
    Map<String, String> leaderAttributes();

    /**
     * Requests the cluster's status from the leader, the only member that knows every member's progress. Falls back to
     * {@link #status()} if no leader responds within an election timeout.
     */
    CompletableFuture<Status> clusterStatus();

    /**
     * Calls the consumer with the current term and leader, and then on each change. A new leader may not have applied
     * the log yet: see {@link #onLeadership}.
     *
     * <p>One thread calls all of this member's subscribers, in order, and does nothing else. A subscriber may therefore
     * call blocking methods, including {@link #close} and {@link #leave}; it delays only the other subscribers. What it
     * throws is logged. A subscriber that is 1,024 notifications behind loses its oldest ones. {@code close} and
     * {@code leave} wait up to a second for the last notifications; {@link #closed} does not.
     */
    Subscription onTerm(Consumer<Term> consumer);

    /**
     * Reports whether this member leads <em>and</em> its state machines have applied all entries of earlier terms. Calls
     * the consumer with the current value, and then on each change, on the thread of {@link #onTerm}.
     *
     * <p>The value becomes empty when the member stops leading or stops, and while one of its state machines is halted
     * or being restored. Present and empty values alternate. A term that ends before the log is applied is not reported.
     * On a raw log, the member does not wait for listeners: wait until yours has applied {@link Leadership#index}.
     *
     * <p>Like {@link #isLeader}, the value may be stale, so use a lock or election recipe for exclusive work.
     *
     * <p>On a host, the value does not change while the group is quiescent. It becomes empty when the host restarts its
     * replica. The new replica is another member, so subscribe from {@link Host#onMember}.
     */
    Subscription onLeadership(Consumer<Optional<Leadership>> consumer);

    /**
     * Runs a task on a thread of its own whenever this member leads and its state machines have applied all entries of
     * earlier terms, as {@link #onLeadership} defines. This call does not wait.
     *
     * <ul>
     *   <li>When the leadership ends, or the member closes or leaves, the task is interrupted. What it throws then is not
     *       a failure, so let the exceptions of blocking calls pass.
     *   <li>A task that throws otherwise is logged and restarted. The back-off doubles from 100 ms to 30 s.
     *   <li>A task that returns is done until the next leadership.
     *   <li>The task never starts before its previous run on this member has ended. If it still runs 10 s after its
     *       interrupt, the member reports a {@link MemberEvent.Kind#FAILURE}, and repeats the interrupt every 10 s.
     * </ul>
     *
     * <p>A former leader's task may still run when the new leader's starts. To exclude its effects, pass the term to the
     * system that the task acts on, and make that system reject lower terms than it has seen.
     *
     * <p>A run of 30 s resets the back-off. The first failure of a series is also a {@code FAILURE} event. After a
     * halt, the task may start again with the same term. Closing the handle does not move the leadership.
     *
     * <p>A host that stops or restarts its replica interrupts the task, but does not wait for it. On a host, register
     * the task from {@link Host#onMember}.
     *
     * <p>On a raw log, the task must wait for the application's listener itself, and a projection is current only for a
     * linearizable read. The simulator has no threads, and runs no tasks.
     *
     * @param name names the task's thread and its messages
     * @return a handle that stops the task permanently. Closing it, or this member, waits up to 10 s for the task to end.
     *     The task may close either itself, and then continues with its interrupt status set
     */
    Subscription whileLeader(String name, LeaderTask task);

    /** Calls the consumer with the current roster, and then on each change. See {@link #onTerm}. */
    Subscription onRoster(Consumer<Roster> consumer);

    /**
     * Calls the consumer for each cluster event that this member observes: elections, leader and membership changes,
     * unresponsive members, snapshots and disk problems. It starts with the events in {@link Status#events}. See
     * {@link #onTerm}.
     */
    Subscription onEvent(Consumer<MemberEvent> consumer);

    /**
     * Leaves the cluster and closes this member. The member finishes its pending appends, transfers leadership if it is
     * the leader, and waits until its removal is committed.
     *
     * <p>The member cannot be resumed afterwards. A {@link RaftOptions#join} from the same directory joins as a new
     * member. It first moves the old data to {@code before-rejoin} in that directory, replacing any earlier copy. A
     * member that an operator has removed or asked to leave stays out until its directory is emptied, and so does a
     * member with a {@link RaftOptions#logStore}. If the member requests its removal before it learns of an operator's,
     * it counts as having left by itself.
     *
     * @throws NotDoneException if this member is the last voter, which can only be closed
     * @throws OutcomeUnknownException if no leader responds within {@link RaftOptions#joinTimeout}, or the thread is
     *     interrupted; retry the call
     */
    void leave();

    /** Asynchronous form of {@link #leave()}. */
    CompletableFuture<Void> leaveAsync();

    /**
     * Removes another member from the cluster and waits until the removal is committed. Use this for a member that is
     * permanently lost, which would otherwise keep counting towards the quorum size. Can be called on any member, and
     * succeeds if the target is already absent.
     *
     * <p>A target that is still running is removed too, and stops with {@link RemovedException}; if it lags, its
     * listeners may miss the last entries. Prefer {@link #leave} for a member that is reachable. A removed member's
     * data cannot be reused.
     *
     * @param member the id of the member to remove, from {@link #roster}
     * @throws NotDoneException if the target is this member (use {@link #leave}) or the last voter; it was not removed
     * @throws NoLeaderException if no leader is reached within {@link RaftOptions#joinTimeout}; it was not removed
     * @throws OutcomeUnknownException if the request reached the leader but the removal is not confirmed in time, the
     *     thread is interrupted (its interrupt status stays set), or this member stops. The removal may have taken
     *     effect or still may; retry the call
     * @throws ClosedException if this member is already closed; no request was sent
     */
    void remove(MemberId member);

    /**
     * Asynchronous form of {@link #remove}. The future completes on one of the member's threads, so dependent actions
     * must not block. Cancelling the future stops the wait, not the operation.
     */
    CompletableFuture<Void> removeAsync(MemberId member);

    /**
     * Applies several additions, removals, promotions and demotions as one atomic membership change, and waits until it
     * is complete and committed. Can be called on any member. Changes that are already in effect count as done. If more
     * than one voter changes, the cluster uses joint consensus (§4.3): decisions need a majority of the old voters
     * <em>and</em> a majority of the new ones. Appends continue. Concurrent requests run one at a time.
     *
     * <p>New voters must be healthy: join them as read replicas, then promote them. Removed members, including this
     * one, stop with {@link RemovedException}.
     *
     * @param wanted the changes. With {@link Reconfiguration#ifCurrentIs}, they apply only if {@link Roster#index}
     *     still has the given value. With {@link Reconfiguration#forced}, they apply even if too few responsive voters
     *     would remain
     * @throws StaleRosterException if the roster index no longer matches; nothing has changed
     * @throws NotDoneException if the request is invalid for the current roster (a member is unknown or was removed, an
     *     address is in use, no voter would remain), or too few responsive voters would remain. The message names the
     *     members; nothing has changed
     * @throws NoLeaderException if no leader is reached within {@link RaftOptions#joinTimeout}; nothing has changed
     * @throws OutcomeUnknownException if the request reached a leader but the change is not confirmed in time (new
     *     voters may still be catching up; the message includes the last response), the thread is interrupted (its
     *     interrupt status stays set), or this member stops. The change may have taken effect or still may. Check the
     *     roster before retrying: without {@link Reconfiguration#ifCurrentIs}, a retry may undo another caller's later
     *     change
     * @throws ClosedException if this member is already closed; no request was sent
     */
    void reconfigure(Reconfiguration wanted);

    /**
     * Asynchronous form of {@link #reconfigure}. The future completes on one of the member's threads, so dependent
     * actions must not block. Cancelling the future stops the wait, not the operation.
     */
    CompletableFuture<Void> reconfigureAsync(Reconfiguration wanted);

    /**
     * Transfers leadership to the voter with the longest log among those that have responded to the leader within an
     * election timeout. Can be called on any member. Returns once any other member is the leader, as reported by
     * {@link #term}.
     *
     * <p>The leader starts no appends during the transfer, so none is acknowledged for a few milliseconds. Pending and
     * new appends continue under the next leader, and each takes effect once.
     *
     * @throws NotDoneException if there is no such voter, it does not take over within an election timeout, or another
     *     transfer is in progress the whole time. The leader is unchanged, although a slow target may still win an
     *     election later
     * @throws NoLeaderException if no leader is reached within six election timeouts; no transfer was started
     * @throws OutcomeUnknownException if the request reached the leader but the response is lost, the thread is
     *     interrupted (its interrupt status stays set), or this member stops. The transfer may have taken effect or
     *     still may
     * @throws ClosedException if this member is already closed; no request was sent
     */
    void transferLeadership();

    /**
     * Like {@link #transferLeadership()}, to the given voter. Returns immediately if that voter is already the leader.
     *
     * @param target the id of the new leader, from {@link #roster}
     * @throws NotDoneException also if the target is not a voter or has not responded to the leader within an election
     *     timeout
     */
    void transferLeadership(MemberId target);

    /**
     * Asynchronous form of {@link #transferLeadership()}. The future completes on one of the member's threads, so
     * dependent actions must not block. Cancelling the future stops the wait, not the operation.
     */
    CompletableFuture<Void> transferLeadershipAsync();

    /** Asynchronous form of {@link #transferLeadership(MemberId)}. See {@link #transferLeadershipAsync()}. */
    CompletableFuture<Void> transferLeadershipAsync(MemberId target);

    /**
     * Stops this member. A durable member stays in the cluster and can be resumed from its data, unless
     * {@link RaftOptions#leaveOnClose} is set. A leader first transfers leadership, waiting at most one election
     * timeout. An ephemeral member cannot be resumed, so it also tries to leave the cluster, for up to about two
     * election timeouts. A failure to leave is logged, not thrown; call {@link #leave} to learn the outcome. This method
     * is idempotent. An interrupt does not end the wait, and the interrupt status stays set.
     *
     * <p>The member first finishes the appends, commands and reads that it has accepted. Later appends and commands
     * fail without effect, and callers that wait for a lock leave its queue. Admin operations do not delay the close.
     * The member waits up to 30 s. It gives up earlier two election timeouts after it has noticed the loss of its
     * quorum, or if it applies nothing for 5 s and at least two election timeouts. Only then can an accepted call fail
     * with {@link OutcomeUnknownException}.
     *
     * <p>If a slow query keeps the state machine from applying accepted commands, the member gives up on the query
     * instead. The read fails with {@link ClosedException} and is cancelled, and the commands get another 5 s. A client
     * retries such a read on another member.
     *
     * <p>If a restart would replay commands through your state machines or handlers, the member then takes a snapshot,
     * unless its policy is {@link CompactionPolicy#never}. It waits up to 5 s for that. A snapshot that is still being
     * written or restored is abandoned: the state machine's next call on its stream throws {@link ClosedException}. No
     * data is lost, because the log and the previous snapshot remain.
     *
     * <p>A call into a state machine that delays the shutdown is logged and interrupted after about 1 s, or 5 s if it
     * is the state machine's own {@code close}. If the call was applying a command, the result is discarded, and the
     * next start applies the command again. A call that ignores interrupts may still write to its files.
     *
     * @throws OutcomeUnknownException if such a call has not returned after ten seconds. The message names it. The data
     *     directory stays locked until it returns, and {@link #closed} completes then
     */
    @Override
    void close();

    /**
     * Returns a future that completes when this member has stopped. It completes normally after {@link #close} or
     * {@link #leave}. Otherwise it fails with the cause: {@link RemovedException} if the member was removed,
     * {@link StorageFailedException} if its disk failed, or any other error that stopped it.
     *
     * <p>All callers share the future, so {@code complete} and {@code cancel} do nothing and return false, and
     * {@code orTimeout} and {@code completeOnTimeout} return a copy.
     */
    CompletableFuture<Void> closed();

    /** The work that {@link #whileLeader} runs. */
    @FunctionalInterface
    interface LeaderTask {
        /** @param term the term that this member leads. It is a fencing token: each later leader has a higher one */
        void run(long term) throws Exception;
    }

    /** A callback registration. Closing it stops the callbacks. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
