package dev.pando;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs many named Raft groups in this process, with one port, one data directory and fixed thread pools. Start one
 * with {@link RaftOptions#host}. Each group is a cluster of its own: one host {@linkplain #start starts} it, others
 * {@linkplain #join join} it, and its replica on each host is an ordinary {@link Member}. All methods are thread-safe.
 *
 * <p>A group name has 1 to 64 ASCII letters, digits, dots, hyphens and underscores, and starts with a letter or digit.
 * Any other name is rejected with {@link IllegalArgumentException}.
 *
 * <p>To move a replica between standalone hosts, {@link #join} the group on the new host, and then let the old replica
 * {@linkplain Member#leave leave}.
 *
 * <p>A replica that {@linkplain Member#leave leaves} its group or is removed from it loses its files, and may join
 * again as a new member. A replica that fails stops alone; {@link #groups} reports why. The host never restarts a
 * failed replica with empty files, because the replica would forget how it has voted.
 *
 * <p>The groups share the threads that run state machines and complete futures. On those threads, a blocking method of
 * the host or of any of its members throws {@link IllegalStateException}.
 *
 * @apiNote Application API.
 */
public interface Host extends AutoCloseable {
    /** Returns the address at which other hosts and clients reach this host and all of its members. */
    String address();

    /**
     * Creates a group with its first member on this host. In a {@linkplain Fleet fleet}, only one caller succeeds.
     * On standalone hosts, the same name started on two hosts is two clusters, unless the first has a member at the
     * second host's address. The call then fails, as it does after a lost disk.
     *
     * @throws GroupExistsException if the fleet or this host has the group, or this standalone host has left it
     * @throws NoLeaderException if the fleet's metadata group has no quorum
     * @throws NotDoneException if the host has {@link HostOptions#maxGroups} groups
     * @throws InvalidDataException if the group's files cannot be created
     * @throws ClosedException if the host is closed
     */
    Member start(String group);

    /** Asynchronous form of {@link #start}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Member> startAsync(String group);

    /**
     * Adds a replica on this host to a group, and returns once it has caught up. Continues an unfinished join.
     *
     * @param via addresses of hosts that have the group, each as {@code host:port} or a comma-separated list of them
     * @throws JoinException if the replica does not join within the group's {@link RaftOptions#joinTimeout} or is
     *     rejected, for example because no host in {@code via} has the group
     * @throws GroupExistsException if this host has a replica of the group
     * @throws NotDoneException if the host has {@link HostOptions#maxGroups} groups
     * @throws ClosedException if the host is closed
     */
    Member join(String group, List<String> via);

    /** Like {@link #join(String, List)}. */
    default Member join(String group, String... via) {
        return join(group, Arrays.asList(via));
    }

    /** Asynchronous form of {@link #join}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Member> joinAsync(String group, List<String> via);

    /**
     * Restarts a replica that was closed or has failed, and repairs its log from the other replicas if necessary.
     * Returns the member if it is running already.
     *
     * @throws UnknownGroupException if this host has no replica of the group
     * @throws InvalidDataException if the replica's files are missing or unusable; see {@link #replace}
     */
    Member resume(String group);

    /** Asynchronous form of {@link #resume}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Member> resumeAsync(String group);

    /**
     * Replaces a replica that is not running by a new member, which joins the group in its place. The old files are
     * deleted once the new member has caught up. An unfinished join or replacement continues if its files are usable.
     *
     * @param via as for {@link #join}
     * @throws UnknownGroupException if this host has no replica of the group
     * @throws NotDoneException if the replica is running
     * @throws JoinException as for {@link #join}, and if the group at {@code via} is another cluster with the same name
     */
    Member replace(String group, List<String> via);

    /** Asynchronous form of {@link #replace}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Member> replaceAsync(String group, List<String> via);

    /**
     * Permanently deletes a group whose only remaining member is on this host. The name may then be started again.
     *
     * @throws UnknownGroupException if this host has no replica of the group
     * @throws NotDoneException if the group has other members, which must leave first, or the replica is not running
     */
    void delete(String group);

    /** Asynchronous form of {@link #delete}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> deleteAsync(String group);

    /**
     * Permanently deletes the files of a replica that is not running, without asking its group. To the group, that is
     * a lost disk: if it still exists, {@linkplain Member#remove remove} the member from it first. For a group that
     * this host has left, the call makes the host forget that, so that the name can be started again.
     *
     * @throws UnknownGroupException if this host has no replica of the group
     * @throws NotDoneException if the replica is running
     */
    void discard(String group);

    /** Asynchronous form of {@link #discard}. Cancelling the future stops the wait, not the operation. */
    CompletableFuture<Void> discardAsync(String group);

    /** Returns this host's member of a group; empty unless it is {@linkplain HostedGroup.State#RUNNING running}. */
    Optional<Member> member(String group);

    /** Returns the groups that have a replica on this host, sorted by name. This call sends no request. */
    List<HostedGroup> groups();

    /**
     * Returns the host's metrics. This call sends no request and wakes no idle group, but visits every replica.
     */
    HostStatus status();

    /**
     * Returns whether the host should receive requests, and a rollout may go on to the next host. A host is not ready
     * if it has stopped or is fenced, or if most of its replicas have failed, have halted, or have restarted and are
     * not confirmed yet. This call sends no request and wakes no idle group, but visits every replica.
     */
    Readiness readiness();

    /** Returns the fleet as this host last saw it; empty if the host is standalone. This call sends no request. */
    Optional<Fleet> fleet();

    /**
     * Calls the consumer with each running member, and then with each one that starts, joins or resumes, for example
     * in a rebalance. {@link Member#group} names its group, and {@link Member#closed} reports its end. A member that
     * stops before its turn is skipped. Consumers run one at a time, on a thread that may block; their exceptions are
     * logged.
     */
    Member.Subscription onMember(Consumer<Member> consumer);

    /**
     * Closes all members as {@link Member#close} does, and frees the port and the data directory. Idempotent. An
     * interrupt does not end the wait, and the interrupt status stays set.
     */
    @Override
    void close();

    /**
     * Returns a future that completes when this host has stopped: normally after {@link #close}, or else with the
     * failure that affected all groups, such as the loss of the data directory.
     */
    CompletableFuture<Void> closed();
}
