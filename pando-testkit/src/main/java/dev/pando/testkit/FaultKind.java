package dev.pando.testkit;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The kinds of fault that the simulator injects, alone and in combination. The seed decides which kinds are enabled and
 * how often they occur.
 *
 * @apiNote Application API.
 */
public enum FaultKind {
    /** A machine loses power. Each sector that was not fsynced is kept, lost or torn. */
    CRASH,
    /** Like {@link #CRASH}, but in the middle of a write or fsync. */
    CRASH_IN_WRITE,
    /**
     * A process is killed while its machine keeps running, so nothing on disk is lost. A single cluster's member is
     * sometimes closed gracefully first.
     */
    KILL,
    /** All machines lose power at once. */
    BLACKOUT,
    /** The machines, including those of clients, are split into two or more groups that cannot reach one another. */
    PARTITION,
    /** One member or client is cut off from the network in both directions. */
    ISOLATION,
    /** The link between two machines fails in one direction only. */
    ONE_WAY,
    /** The members form a chain in which each can reach only its neighbours. */
    CHAIN,
    /** A link repeatedly fails and recovers. */
    FLAPPING,
    /** Connections break, and all data in flight on them is lost. */
    BROKEN_CONNECTIONS,
    /** Raft messages are lost. */
    LOSS,
    /** Raft messages are duplicated, and the duplicate arrives late. */
    REPETITION,
    /** Raft messages are delivered out of order. */
    REORDERING,
    /** Network latency rises to many times its normal value. */
    SLOW_NETWORK,
    /** A member or client pauses, as in a long garbage collection. Its clock keeps running. */
    PAUSE,
    /** A machine's CPU becomes many times slower. */
    SLOW_PROCESSOR,
    /** A member's clock runs faster or slower than the other clocks. */
    CLOCK_DRIFT,
    /** A member's clock jumps forward. */
    CLOCK_JUMP,
    /** A disk becomes many times slower. */
    SLOW_DISK,
    /** A disk completes no operations for a while. */
    STALLED_DISK,
    /** A write fails. */
    FAILED_WRITE,
    /** An fsync fails, and the data that it should have made durable may be lost. */
    FAILED_SYNC,
    /** A disk runs out of space. */
    FULL_DISK,
    /** A single read returns data with a flipped bit. The stored data is intact. */
    FLIPPED_READ,
    /** A stored bit flips, or the block that contains it becomes unreadable. */
    BIT_ROT,
    /** A file is truncated. */
    TRUNCATED_FILE,
    /** A write lands at the wrong position. */
    MISDIRECTED_WRITE,
    /** A member joins. */
    JOIN,
    /** A member leaves. */
    LEAVE,
    /** A machine loses all its data, and a new member joins in its place. */
    WIPE,
    /** A member receives a request to transfer leadership. */
    TRANSFER,
    /** A running member is removed at the request of another member. */
    REMOVE,
    /** A machine fails permanently, and its member is removed at the request of another member. */
    REMOVE_DEAD,
    /** Several members are promoted, demoted and removed at once. */
    RECONFIGURE,
    /** A member loses all its data and is replaced by a new member at the same address. */
    REPLACE,
    /**
     * A member stops and restarts at a different address, or two members swap addresses. With groups, a replica moves
     * to another host.
     */
    MOVE,
    /** The next member to install a snapshot crashes during the installation. */
    CRASH_IN_INSTALL,
    /** A caller sends undecodable commands, or commands for an unknown name or the wrong kind, among sound ones. */
    BAD_COMMAND,
    /** A state machine throws on a command and halts, until an operator skips the command or retires the machine. */
    POISON_COMMAND,
    /** A member is resumed with state machines that contradict its data, and then with the right ones. */
    MISMATCHED_RESUME,
    /** A server tries to join with state machines that contradict the cluster's. */
    MISMATCHED_JOIN,
    /** A member restarts without a state machine that was never used, and later with it again. */
    UNUSED_MACHINE,
    /** A state machine's snapshots and views throw exceptions and errors for a while. */
    THROWING_SNAPSHOT,
    /** A state machine sets a deadline, and all clients stay idle until it has passed. */
    IDLE_DEADLINE,
    /** A machine's links get a bandwidth limit, and a client writes an entry that takes long to cross them. */
    SLOW_LINK,
    /** A firewall resets and refuses connections between a running member and others, as if its process had ended. */
    FALSE_RESETS,
    /** A host crashes, and crashes again while it replays its journal and resumes its replicas. */
    CRASH_IN_REPLAY,
    /** A bit flips in a host's journal while the host is down. */
    CORRUPT_JOURNAL,
    /** One replica is closed while its host keeps running, and is resumed later. */
    CLOSE_REPLICA,
    /** A group is deleted, and its name is created again. */
    RECREATE_GROUP,
    /** A group's next writes are so large that they may bypass the journal. */
    LARGE_WRITES,
    /** A host loses power in the middle of its next write to the journal. */
    TORN_JOURNAL,
    /** A state machine throws on one member, which may be joining, replacing another or asked to lead. */
    LOCAL_HALT,
    /** Like {@link #LOCAL_HALT}, but the state machine returns wrong results. */
    DIVERGENCE,
    /** Like {@link #LOCAL_HALT}, but the state machine fails to restore snapshots. */
    FAILED_RESTORE,
    /**
     * A quorum is lost, and the operator recovers from that. The lost machines may return afterwards. Needs
     * {@link SimulationOptions#operator()}.
     */
    DISASTER,
    /**
     * The operator runs a command, or wipes, copies or rolls back a disk, whether or not that is wise. Needs
     * {@link SimulationOptions#operator()}.
     */
    OPERATOR_ACTION;

    /** The faults that an application or its operator causes. All but the mismatches need state machines. */
    public static final Set<FaultKind> MISTAKES = Collections.unmodifiableSet(EnumSet.of(
            BAD_COMMAND,
            POISON_COMMAND,
            MISMATCHED_RESUME,
            MISMATCHED_JOIN,
            UNUSED_MACHINE,
            THROWING_SNAPSHOT,
            IDLE_DEADLINE,
            LOCAL_HALT,
            DIVERGENCE,
            FAILED_RESTORE));

    /** The faults that change the membership, the leader or a member's address. */
    public static final Set<FaultKind> MEMBERSHIP = Collections.unmodifiableSet(
            EnumSet.of(JOIN, LEAVE, WIPE, TRANSFER, REMOVE, REMOVE_DEAD, RECONFIGURE, REPLACE, MOVE));

    /** Returns whether this fault can occur in a run of hosts with many groups, or in a run of a single cluster. */
    public boolean canOccur(boolean withGroups) {
        return switch (this) {
            case CRASH_IN_REPLAY, CORRUPT_JOURNAL, CLOSE_REPLICA, RECREATE_GROUP, LARGE_WRITES, TORN_JOURNAL ->
                withGroups;
            case DISASTER, OPERATOR_ACTION -> false;
            case WIPE, REMOVE_DEAD, RECONFIGURE -> !withGroups;
            case REPETITION, REORDERING -> !withGroups; // a channel is ordered, and its number is never reused
            default -> !withGroups || this == POISON_COMMAND || !MISTAKES.contains(this);
        };
    }

    /** Returns whether this fault can occur in a run with {@link SimulationOptions#operator()}. */
    public boolean canOccurWithOperator() {
        return switch (this) {
            case DISASTER, OPERATOR_ACTION -> true;
            case CRASH, CRASH_IN_WRITE, KILL, BLACKOUT, PAUSE, SLOW_DISK -> true;
            case PARTITION, ISOLATION, ONE_WAY, BROKEN_CONNECTIONS -> true;
            default -> false;
        };
    }
}
