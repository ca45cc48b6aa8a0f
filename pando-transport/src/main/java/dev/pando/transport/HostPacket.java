package dev.pando.transport;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to a host as a whole, or the host's response. Each admin channel carries one request and its
 * response.
 *
 * @apiNote Extension point.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public sealed interface HostPacket extends Packet.OfHost {
    /** The most addresses in a response. */
    int MAX_HOSTS = 1_024;

    /** The cluster id in a host's handshake on an admin channel. Clients of release 0.7 require it. */
    ClusterId SUPPORTS_FLEETS = new ClusterId(0, 1);

    /**
     * A request that concerns the host's fleet, or its response. {@link Operated} reports a failure.
     *
     * @hidden
     */
    record FleetMessage(ByteBuffer bytes) implements HostPacket {}

    /**
     * What a host knows of a group.
     *
     * @param cluster the group's cluster id, or {@link ClusterId#UNKNOWN} if the host has no running replica
     * @param hasReplica whether the host has a replica in any state
     * @param otherHosts the hosts in the replica's roster, then those that are connected
     * @hidden
     */
    record Located(ClusterId cluster, boolean hasReplica, List<String> otherHosts) {}

    /**
     * Some of a host's replicas, sorted by group name.
     *
     * @param address the host's advertised address
     * @hidden
     */
    record ReplicaPage(String address, List<String> connectedHosts, List<Replica> replicas, boolean isLast) {
        public static final int MAX_REPLICAS = 256;
    }

    /**
     * One replica's view of its group. Unless it runs, it reports no term, commit index, leader or roster.
     *
     * @param problem why it has failed, or why one of its state machines has halted; otherwise empty
     * @param cluster {@link ClusterId#UNKNOWN} if the host does not know it
     * @param wantsNoVote whether it is a read replica because its host's options for the group say so
     * @param launch changes whenever the host starts the replica, or a successor of it
     * @hidden
     */
    record Replica(
            String group,
            State state,
            String problem,
            ClusterId cluster,
            @Nullable MemberId member,
            boolean wantsNoVote,
            long term,
            long commitIndex,
            @Nullable MemberId leader,
            List<RosterEntry> roster,
            long launch) {}

    /**
     * A member in a group's latest configuration.
     *
     * @hidden
     */
    record RosterEntry(Server server, Role role) {}

    /**
     * Whether a replica runs. The order of the constants is part of the wire protocol.
     *
     * @hidden
     */
    enum State {
        STARTING,
        RUNNING,
        STOPPED,
        FAILED
    }

    /**
     * A member's role. The order of the constants is part of the wire protocol.
     *
     * @hidden
     */
    enum Role {
        VOTER,
        LEARNER,
        READ_REPLICA
    }

    /**
     * Asks the host to change its replica of a group. Answered by {@link Operated}.
     *
     * @param id random, and the same in each retry. The host runs the operation once for each id
     * @param cluster the cluster that a running replica must belong to
     * @param member see {@link Operation}
     * @param via for a join or replacement, the hosts that have the group; at most {@link #MAX_VIA}
     * @param argument see {@link Operation}; otherwise 0
     * @hidden
     */
    record Operate(
            long id,
            Operation operation,
            String group,
            ClusterId cluster,
            @Nullable MemberId member,
            List<String> via,
            long argument)
            implements HostPacket {
        public static final int MAX_VIA = 16;

        /** Creates a request without an argument. */
        public Operate(
                long id,
                Operation operation,
                String group,
                ClusterId cluster,
                @Nullable MemberId member,
                List<String> via) {
            this(id, operation, group, cluster, member, via, 0);
        }
    }

    /**
     * What {@link Operate} does. The order of the constants is part of the wire protocol.
     *
     * @hidden
     */
    enum Operation {
        /** Creates the group. */
        START,
        /** Joins the group, in place of the member if one is given. */
        JOIN,
        /** Joins the group without a vote. */
        JOIN_AS_READ_REPLICA,
        /** Restarts the replica. */
        RESUME,
        /** Replaces the replica, which is not running, by a new member. */
        REPLACE,
        /** Deletes the group, whose last member the replica is. */
        DELETE,
        /** Stops the replica and deletes its files, provided that its {@link Replica#launch} is still the argument. */
        DISCARD,
        /** Makes the replica leave. */
        LEAVE,
        /** Transfers leadership to the replica. */
        LEAD,
        /** Promotes the replica and removes the given voter, if any. An argument is the expected number of voters. */
        TAKE_OVER,
        /** Removes the given member. */
        REMOVE,
        /** Removes the given member, unless it is a voter. */
        REMOVE_NON_VOTER,
        /** Creates the group from the {@link Upload} with the same id. The argument is the number of indexes to skip. */
        RESTORE
    }

    /**
     * A chunk of the backup for {@link Operation#RESTORE}. Chunks are sent in order, and may be repeated. Answered by
     * {@link Operated}.
     *
     * @hidden
     */
    record Upload(long id, long offset, ByteBuffer bytes) implements HostPacket {
        public static final int MAX_BYTES = 256 << 10;
    }

    /**
     * The outcome of {@link Operate} or {@link Upload}.
     *
     * @param exception the class name of the exception with which it failed; empty if it succeeded
     * @hidden
     */
    record Operated(String exception, String message) implements HostPacket {
        public static final Operated DONE = new Operated("", "");
    }
}
