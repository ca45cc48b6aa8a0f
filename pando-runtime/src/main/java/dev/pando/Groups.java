package dev.pando;

import dev.pando.core.membership.ClusterId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lists, creates, restores, deletes and moves the groups of a set of {@linkplain Host hosts}. Obtain it from
 * {@link PandoClient#groups}. All methods block and are thread-safe. They throw {@link IllegalStateException} on the
 * threads that run a host's state machines and complete its futures, which an operation may need.
 *
 * <p>A change first enrols the hosts that the client was given in one {@link Fleet}, unless they belong to it already.
 * Two fleets that both have groups {@linkplain #merge merge} only on request.
 * Once the hosts are enrolled, one address is enough. The fleet records each change as an operation, which its controller runs to
 * the end, whatever happens to the caller. A change throws {@link NoLeaderException} if the fleet's metadata group has
 * no quorum, and {@link NotDoneException} if a host must be upgraded first; nothing has changed then.
 *
 * <p>A call waits for as long as its operation makes progress. If the operation fails, the call throws the cause, and
 * the completed steps stay in effect. The call throws {@link OutcomeUnknownException} if the thread is interrupted, or
 * the operation is blocked or out of reach for the client's timeout. Use {@link #follow} or {@link #cancel} then.
 *
 * @apiNote Application API.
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
     * Creates groups on the healthy hosts that have the fewest replicas, spread over zones.
     * If the groups may exist, call
     * {@link #ensure} instead.
     *
     * @param replicas the number of voters in each group, each on a different host
     * @throws GroupExistsException if one of the groups exists or is being created; nothing has changed
     * @throws NotDoneException if there are too few hosts; nothing has changed
     * @throws NoLeaderException if a host that is not enrolled yet does not respond, because it may have such a group
     * @throws IllegalArgumentException if a name is not {@linkplain Host valid}, or {@code replicas} is below 1
     */
    void create(List<String> names, int replicas);

    /** Like {@link #create(List, int)}, for one group. */
    default void create(String name, int replicas) {
        create(List.of(name), replicas);
    }

    /**
     * Like {@link #create(List, int)}, but accepts groups that exist, and adds voters to those that have too few. Any
     * number of callers may do this at once. It never removes a replica.
     *
     * @return the names of the groups that it created or extended
     */
    List<String> ensure(List<String> names, int replicas);

    /**
     * Like {@link #create(List, int)}, but gives each group the contents of a {@linkplain PandoClient#backup backup} of
     * any group or single cluster. Each group is a new cluster. The call first sends each backup to two hosts, and
     * the operation is recorded after that. A group whose replicas are all lost or have failed becomes an orphan.
     *
     * @param backups the local backup file of each group name
     * @param advanceIndexBy 0, or as for {@link RaftOptions#restore(String, Path, long)}
     * @throws InvalidDataException if a file is not an intact backup, in which case nothing has changed; or if a host's
     *     options for a group do not fit its backup, in which case that group was not created
     */
    void restore(Map<String, Path> backups, int replicas, long advanceIndexBy);

    /**
     * Permanently deletes groups and their data, whether or not they have a quorum. A host that is down moves its
     * replicas to its trash when it returns.
     *
     * @return the names of the groups that existed
     * @throws NotDoneException if a name belongs to several clusters, or also has an orphan; nothing has changed
     */
    List<String> delete(List<String> names);

    /**
     * Like {@link #delete(List)}, for one cluster of a name that was started more than once, or for an orphan. A
     * replica that has lost its cluster id is spared.
     *
     * @return whether the cluster existed
     */
    boolean delete(String name, ClusterId cluster);

    /**
     * Runs {@link Host#resume} on a host. An orphan thereby becomes an ordinary group, if its name is free.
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
     * @throws NoLeaderException if a host that has replicas and is not drained does not respond; nothing has changed
     * @throws NotDoneException as for {@link #drain}
     */
    RebalanceReport rebalance(RebalanceOptions options);

    /** Rebalances with the default options. */
    default RebalanceReport rebalance() {
        return rebalance(RebalanceOptions.defaults());
    }

    /**
     * Moves all voters off a host, which may be dead, and removes its other replicas. Unlike {@link #rebalance}, it
     * leaves the other hosts' replicas where they are. The host receives no replicas until {@link #undrain} is called.
     * A drain skips a group that is lost.
     *
     * @throws NotDoneException if too few hosts would remain, in which case nothing has changed; or if some groups
     *     cannot be moved, for example because they have no leader, in which case the others were moved
     */
    RebalanceReport drain(String host, RebalanceOptions options);

    /** Drains a host with the default options. */
    default RebalanceReport drain(String host) {
        return drain(host, RebalanceOptions.defaults());
    }

    /**
     * Lets a drained host receive replicas again, and cancels its running drains. Nothing moves until a rebalance.
     *
     * @throws NotDoneException if the fleet has no such host
     */
    void undrain(String host);

    /**
     * Makes the fleet forget a host that is permanently down. This moves no replica, so {@linkplain #drain drain} the host
     * first. If the host ever starts again, it rejoins the fleet, and its replicas of recovered groups stay stopped.
     *
     * @return whether the fleet had the host
     * @throws NotDoneException if the host responds
     */
    boolean removeHost(String host);

    /**
     * Builds a new fleet from the hosts that respond, after the metadata group has permanently lost its majority. This
     * deletes no group, and forgets all operations. A group without a surviving replica keeps its name, and is lost until
     * it is restored or deleted. New names are refused until each lost host is drained or removed.
     *
     * @throws NotDoneException if the metadata group has a quorum and has not split, or there is no fleet
     */
    void rebuildFleet();

    /**
     * Like {@link #rebuildFleet}, and declares that the old fleet is given up, as {@link #giveUpOldHosts} does. Never
     * call this in a rehearsal.
     *
     * @throws NotDoneException if the metadata group has a quorum and has not split, or there is no fleet
     */
    void rebuildFleetAndGiveUpOld();

    /**
     * Declares that this client's hosts continue, after they were moved, rebuilt into a new fleet, or recovered as
     * standalone hosts. The old hosts stop serving their data when they meet these, even if they have a quorum. They keep
     * their files, but clients no longer see the writes that only they have. Repeating the call is harmless.
     *
     * <p>A fleet rejects a recovery if the group's old cluster works before the recovered one first serves. This call
     * does not change that; {@link #adopt} does.
     *
     * @return the hosts that the declaration has reached. Repeat the call once a moved host that is down has started
     * @throws NotDoneException if the client has addresses of the old side; nothing has changed
     * @throws NoLeaderException if a rebuilt fleet has no quorum; nothing has changed
     */
    List<String> giveUpOldHosts();

    /**
     * Dismisses the alarm {@link Trouble.Kind#RECOVERY_CONFLICT} on the hosts that respond. The alarm returns if both
     * sides still run, so first stop the side that does not continue.
     *
     * @return whether a host had the alarm
     */
    boolean dismissAlarm();

    /**
     * Gives a name to one of its clusters: an orphan, one of several in conflict, or one in a host's trash. The name's
     * other clusters become orphans, which stop and keep their data. Clients no longer see the writes that only those
     * have, and must open the group again. A host that is down learns of the choice when it returns.
     *
     * @throws UnknownGroupException if no host that responds has a replica of that cluster
     * @throws NotDoneException if another caller has changed the name's owner meanwhile; nothing has changed
     */
    void adopt(String name, ClusterId cluster);

    /**
     * Takes another host's fleet into the fleet of this client's hosts, for example after a fleet was rebuilt twice. No
     * data is deleted. If both fleets have a cluster of one name, both clusters stop until one is
     * {@linkplain #adopt adopted}.
     *
     * @param host any host of the other fleet, or a host that has none
     * @throws NoLeaderException if either metadata group has no quorum; nothing has changed
     * @throws NotDoneException if the other hosts enforce an access policy, and one of this fleet does not
     */
    void merge(String host);

    /**
     * Lets a fenced host run its replicas again. A host is fenced if its data directory or its fleet may be a copy. Call
     * this only if the other copy is permanently gone; the writes that only that copy has are lost.
     *
     * @return whether the host was fenced
     */
    boolean unfence(String host);

    /** Returns the running and the recently ended operations, oldest first; none if the hosts are standalone. */
    List<Fleet.Operation> operations();

    /**
     * Waits until an operation has ended, and returns it, also if it has failed.
     *
     * @throws NotDoneException if the fleet has no such operation
     */
    Fleet.Operation follow(long operation);

    /**
     * Ends an operation. Completed steps stay in effect, those in flight finish, and a drained host stays drained.
     *
     * @return false if the operation had already ended
     * @throws NotDoneException if the fleet has no such operation, or it is a deletion, which takes effect at once
     */
    boolean cancel(long operation);

    /**
     * Returns a view of these groups that reports the progress of each operation that it starts or follows. The calling
     * thread runs the listener once the operation is recorded, and then after each change. If the listener throws, the
     * call ends with that exception, and the operation continues.
     */
    Groups withProgress(Consumer<Fleet.Operation> listener);
}
