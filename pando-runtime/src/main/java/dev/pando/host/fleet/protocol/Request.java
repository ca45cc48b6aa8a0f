package dev.pando.host.fleet.protocol;

import dev.pando.Alarm;
import dev.pando.Fleet;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.host.fleet.metadata.RecordCodec;
import dev.pando.host.fleet.metadata.Trailing;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.TrashEntry;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request that a client, a host or the controller sends to a host through {@link Hosts}. The nested records that do
 * not implement this interface are responses or parts of messages. The {@linkplain dev.pando.host.fleet.protocol
 * package comment} defines the terms.
 *
 * <p>{@link RecordCodec} encodes these records by reflection, so their names and components are a wire format.
 *
 * <p>A <em>fence</em> keeps a replica or a host's groups from running. A host's <em>trash</em> keeps deleted replicas
 * for a while. To <em>dissolve</em> a fleet is to freeze its metadata for another to absorb. The {@link Ledger} records
 * deletions and recoveries.
 *
 * @param <T> the response
 */
public sealed interface Request<T> {

    /**
     * A request that changes nothing, and gets a prompt response. Other requests have no timeout, and are sent once.
     */
    sealed interface Query<T> extends Request<T> {}

    /** Asks a host about itself. */
    record Describe() implements Query<HostInfo> {}

    /**
     * Requests one page of the host's replicas, sorted by group name.
     *
     * @param groups the groups of interest; empty for all
     * @param after the last name of the previous page; empty for the first page
     */
    record Inspect(List<String> groups, String after) implements Query<Inspection> {}

    /**
     * A page of replicas. It is encoded as the page alone, followed by what older versions ignore.
     *
     * @param notices by member, for the running replicas that have any.
     * @param failures the labels of each member's ongoing failures. Empty if there are none
     */
    record Inspection(
            HostPacket.ReplicaPage page,
            @Trailing Optional<Map<MemberId, Notice>> notices,
            @Trailing Optional<Map<MemberId, List<String>>> failures) {}

    /** @param memberState see {@link dev.pando.GroupListing.Replica#memberState} */
    record Notice(String memberState, List<Alarm> alarms) {}

    /** Asks where a group is. */
    record Find(String group) implements Query<Location> {}

    /**
     * Requests the fleet's state, with one page of its groups: at most {@code limit} names that follow {@code after}.
     */
    record Read(String after, int limit) implements Query<Directory> {}

    /** Wakes an idle group, so that its leader dials the members that it has lost. */
    record Wake(String group) implements Query<Boolean> {}

    /** Requests the host's metadata, however old, with all names or only the contested ones. */
    record Export(boolean hasAllNames) implements Query<Metadata> {}

    /** Requests the replicas in the host's trash. */
    record ListTrash() implements Query<TrashListing> {}

    /** Takes a replica out of the trash, provided that its cluster owns the name. */
    record Untrash(String group, ClusterId cluster) implements Request<Boolean> {}

    /** Lifts the fence of the host with this id. The response tells whether it had one. */
    record Unfence(MemberId host) implements Request<Boolean> {}

    /** Makes the host with this id record that an operator has given up the other copies of its data. */
    record GiveUpOld(MemberId host) implements Request<Boolean> {}

    /** Ends the host's alarm about a {@link HostConflict}. The response tells whether it had one. */
    record DismissAlarm() implements Request<Boolean> {}

    /** Describes a host that has a copy of the receiver's data, and whose address the receiver may not know. */
    record Introduce(HostInfo host) implements Request<Boolean> {}

    /**
     * Makes a standalone host fence its replicas of clusters that another host has recovered.
     *
     * @param original the recovered replicas' former address, unless the old clusters are given up. The host raises the
     *     alarm instead if an old cluster runs there
     */
    record Supersede(List<Successor> successors, @Trailing Optional<String> original) implements Request<Boolean> {}

    /** Requests what a standalone host must know before it resumes its replicas. */
    record Screen() implements Query<Evidence> {}

    /** A host's recovered clusters, and the commit index of each of its running replicas. */
    record Evidence(List<Successor> successors, Map<ClusterId, Long> commitIndexes) {}

    /**
     * A recovered cluster.
     *
     * @param predecessors the clusters that it replaces
     */
    record Successor(String group, ClusterId cluster, List<ClusterId> predecessors) {}

    /** Like {@link Merge}, on an operator's request. */
    record Cede(ClusterId fleet, Lineage into) implements Request<Metadata> {}

    /** Commits a command in the fleet's metadata group. */
    record Commit(Command.OfClient command) implements Request<Boolean> {}

    /**
     * Polls the progress of an operation.
     *
     * @param operation its id or token
     * @param seen the state that the caller received last. The host delays its response briefly while that is current
     * @param knownSteps how many completed steps the caller has received
     */
    record Follow(long operation, Optional<Fleet.Operation> seen, int knownSteps) implements Request<Update> {}

    /** Makes an uploaded backup durable, until the operation that restores it has ended. */
    record Keep(long upload) implements Request<Boolean> {}

    /**
     * Makes the host form a new fleet.
     *
     * @param replaced the fleet to rebuild, or {@link ClusterId#UNKNOWN} for a first fleet. The request has no effect
     *     unless this is the host's present fleet
     * @param expected the hosts that the new fleet awaits
     */
    record Bootstrap(ClusterId replaced, List<String> expected) implements Request<Boolean> {}

    /**
     * Makes the host enter the fleet of the host {@code with}. A host that has a fleet already changes only to a fleet
     * that has absorbed its own, or was rebuilt from it.
     */
    record Enrol(HostInfo with) implements Request<Boolean> {}

    /** Dissolves the host's fleet, and returns its final state. */
    record Merge(ClusterId fleet, Command.Dissolve command) implements Request<Metadata> {}

    /** Runs one step for the controller of a fleet and term. The response has the members after a start or join. */
    record Step(ClusterId fleet, long term, Operate operation) implements Request<GroupRecord> {}

    /**
     * Where a group is.
     *
     * @param replica what the host knows of its own replica
     * @param clusters the name's clusters, if the metadata group has confirmed them
     * @param ownership which clusters have lost the name
     * @param conflict the host's alarm, if it has one. It needs {@code ownership} to be present
     */
    record Location(
            HostPacket.Located replica,
            boolean isInFleet,
            Optional<List<ClusterId>> clusters,
            @Trailing Optional<Ownership> ownership,
            @Trailing Optional<HostConflict> conflict) {
        public Location(HostPacket.Located replica, boolean isInFleet, Optional<List<ClusterId>> clusters) {
            this(replica, isInFleet, clusters, Optional.empty(), Optional.empty());
        }
    }

    /** The replicas in a host's trash. */
    record TrashListing(List<TrashEntry> entries) {
        public boolean has(String group, ClusterId cluster) {
            return entries.stream()
                    .anyMatch(entry ->
                            entry.group().equals(group) && entry.cluster().equals(cluster));
        }
    }

    /**
     * A fleet and some of its groups.
     *
     * @param isCurrent whether the read was linearizable
     * @param ledger without its tombstones; empty below protocol level 4
     */
    record Directory(
            Fleet fleet,
            boolean isCurrent,
            List<GroupRecord> groups,
            @Trailing Optional<Ledger> ledger) {}

    /** An operation, with the steps that the caller does not know yet. */
    record Update(Fleet.Operation operation, Progress progress) {}

    default ByteBuffer encode() {
        return ByteBuffer.wrap(new RecordCodec<>(Request.class).encode(this));
    }

    static Request<?> decode(ByteBuffer bytes) {
        return new RecordCodec<>(Request.class).decode(bytes);
    }

    @SuppressWarnings("unchecked") // each request implements one interface, whose type argument is T
    default Class<T> responseType() {
        ParameterizedType requestType = (ParameterizedType) getClass().getGenericInterfaces()[0];
        return (Class<T>) requestType.getActualTypeArguments()[0];
    }
}
