package dev.pando;

import dev.pando.core.membership.ClusterId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Lists, creates, restores, deletes and moves the groups of a set of {@linkplain Host hosts}. Obtain it from
 * {@link PandoClient#groups}. All methods block and are thread-safe. They throw {@link IllegalStateException} on the
 * threads that run a host's state machines and complete its futures, which an operation may need.
 *
 * <p>Each call starts by asking the hosts for their replicas: the hosts that the client was given, and all that those
 * know. New replicas go to hosts that the client was given or that already have a replica, so name an empty host when
 * you connect.
 *
 * <p>A call has no timeout while the hosts stay connected. If a request to a host fails, the call throws the host's
 * exception, and the steps that were completed stay in effect. An interrupt or a lost response causes
 * {@link OutcomeUnknownException}. In either case, repeat the call; after {@link #create}, call {@link #ensure}.
 * The client's next change first waits up to three seconds for the requests that an interrupt has left in flight.
 *
 * @apiNote Application API.
 * @since 0.2
 */
public interface Groups {
    /**
     * Returns all groups and hosts. Idle groups stay idle.
     *
     * @throws NoLeaderException if no host responds
     */
    GroupListing list();

    /**
     * Returns the address that the host at an address advertises, by which {@link #list} names it.
     *
     * @throws NoLeaderException if the host does not respond
     */
    String addressOf(String host);

    /**
     * Creates groups on the hosts that have the fewest replicas, many at a time. If the groups may exist, call
     * {@link #ensure} instead.
     *
     * @param replicas the number of voters in each group, each on a different host
     * @throws GroupExistsException if any host has a replica of one of the groups; nothing has changed
     * @throws NotDoneException if there are too few hosts; nothing has changed
     * @throws NoLeaderException if a host does not respond, because it may have such a group; nothing has changed
     * @throws IllegalArgumentException if a name is not {@linkplain Host valid}, or {@code replicas} is below 1
     */
    void create(List<String> names, int replicas);

    /** Like {@link #create(List, int)}, for one group. */
    default void create(String name, int replicas) {
        create(List.of(name), replicas);
    }

    /**
     * Like {@link #create(List, int)}, but accepts groups that exist, and adds voters to those that have too few. This
     * completes an interrupted {@code create}. It never removes a replica.
     *
     * @return the names of the groups that it created or extended
     */
    List<String> ensure(List<String> names, int replicas);

    /**
     * Like {@link #create(List, int)}, but gives each group the contents of a {@linkplain PandoClient#backup backup} of
     * any group or single cluster. Each group is a new cluster. Its backup is sent to one host, and the others join.
     *
     * @param backups the local backup file of each group name
     * @param advanceIndexBy 0, or as for {@link RaftOptions#restore(String, Path, long)}
     * @throws InvalidDataException if a file is not an intact backup, in which case nothing has changed; or if a host's
     *     options for a group do not fit its backup, in which case that group was not created
     */
    void restore(Map<String, Path> backups, int replicas, long advanceIndexBy);

    /**
     * Permanently deletes groups and their data: the members leave, and the last one is deleted. A group that has lost
     * its quorum is stopped and deleted on each host.
     *
     * @return the names of the groups that existed
     * @throws NotDoneException if a name belongs to several clusters; nothing has changed
     * @throws NoLeaderException if a host does not respond, or a group is electing a leader; nothing has changed
     */
    List<String> delete(List<String> names);

    /**
     * Like {@link #delete(List)}, for one cluster of a name that was started more than once. A replica that has
     * lost its cluster id is spared, unless the cluster lists its member id.
     *
     * @return whether the cluster existed
     */
    boolean delete(String name, ClusterId cluster);

    /**
     * Runs {@link Host#resume} on a host.
     *
     * @throws UnknownGroupException if the host has no replica of the group
     */
    void resume(String group, String host);

    /**
     * Replaces a replica that has failed, is stopped or is missing by a new member on the same host, and waits until
     * that has caught up.
     *
     * @throws UnknownGroupException if the group has no such replica
     * @throws NotDoneException if the replica is running; nothing has changed
     * @throws NoLeaderException if the host does not respond or the group has no leader; nothing has changed
     */
    void replace(String group, String host);

    /**
     * Evens out the replicas and then the leaders over the hosts, with few moves. It also replaces the replicas of a
     * host that has lost its disk.
     *
     * <p>A replica moves by joining its new host as a read replica, which then takes the old one's vote in one atomic
     * change. The number of voters therefore never changes. A read replica counts as an unfinished move, to complete or
     * remove, unless its host's options for the group include {@link RaftOptions#readReplica}.
     *
     * @throws NoLeaderException if a host that is not being drained does not respond; nothing has changed
     * @throws NotDoneException as for {@link #drain}
     */
    RebalanceReport rebalance(RebalanceOptions options);

    /** Rebalances with the default options. */
    default RebalanceReport rebalance() {
        return rebalance(RebalanceOptions.defaults());
    }

    /**
     * Moves all voters off a host, which may be dead, and removes its other replicas. Unlike {@link #rebalance}, it
     * leaves the other hosts' replicas where they are.
     *
     * @throws NotDoneException if too few hosts would remain, in which case nothing has changed; or if some groups
     *     cannot be moved, for example because they have no leader, in which case the others were moved
     */
    RebalanceReport drain(String host, RebalanceOptions options);

    /** Drains a host with the default options. */
    default RebalanceReport drain(String host) {
        return drain(host, RebalanceOptions.defaults());
    }
}
