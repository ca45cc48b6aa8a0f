package dev.pando.runtime.health;

import dev.pando.internal.format.MemberState;
import dev.pando.status.PeerReport;
import dev.pando.transport.Packet;
import org.jspecify.annotations.Nullable;

/**
 * A member's {@linkplain ClusterHealth health}, as another member reads it from its {@link PeerReport}.
 *
 * @param state the state in which the member lists itself
 * @param problem why the member is unhealthy; null if it is healthy
 * @param checkedIndex the index up to which its state machines have processed the log, with this outcome. It is
 *     {@link #ANY_INDEX} if the outcome does not depend on the log
 * @param haltedIndex the index at which a state machine was halted by then; 0 if none was
 * @param isLogAtLimit whether the member is a leader that rejects commands: see {@link HaltLimit}
 */
record HealthReport(
        MemberState state, @Nullable String problem, long checkedIndex, long haltedIndex, boolean isLogAtLimit) {
    static final long NOT_HALTED = 0;
    static final long ANY_INDEX = Long.MAX_VALUE;

    static HealthReport of(PeerReport report) {
        Packet.StatusReply status = report.status();
        MemberState state = stateOfSender(status);
        if (state == MemberState.DISK_FULL) {
            return withoutHalt(state, "Its disk is full.", ANY_INDEX);
        }
        Packet.MachinesStatus machines = status.machines();
        if (machines == null) {
            return withoutHalt(state, /* problem= */ null, ANY_INDEX);
        }
        String problem = null;
        if (machines.haltedIndex() != NOT_HALTED) {
            problem = machines.trouble();
        } else if (state == MemberState.STUCK) {
            problem = "Its state machines are stuck. Its readiness says why.";
        }
        boolean isLogAtLimit = report.get(PeerReport.LOG_AT_LIMIT);
        return new HealthReport(state, problem, checkedIndexOf(report, machines), machines.haltedIndex(), isLogAtLimit);
    }

    static HealthReport withoutHalt(MemberState state, @Nullable String problem, long checkedIndex) {
        return new HealthReport(state, problem, checkedIndex, NOT_HALTED, /* isLogAtLimit= */ false);
    }

    private static MemberState stateOfSender(Packet.StatusReply status) {
        MemberState state = MemberState.OK;
        for (Packet.MemberStatus member : status.members()) {
            if (member.id().equals(status.self())) {
                state = MemberState.of(member.state());
            }
        }
        return state == MemberState.REPLAYING ? MemberState.OK : state; // that member is healthy
    }

    /**
     * Returns the index up to which the sender's state machines have processed the log; 0 while one is being rebuilt.
     */
    static long checkedIndexOf(PeerReport report, Packet.MachinesStatus machines) {
        // When a halt begins or ends, the field follows only after the state machine has been rebuilt.
        boolean isRebuilding = report.get(PeerReport.HALTED_INDEX) != machines.haltedIndex();
        return isRebuilding ? 0 : report.get(PeerReport.CHECKED_INDEX);
    }

    boolean isStuck() {
        return state == MemberState.STUCK;
    }

    boolean isHealthy() {
        return problem == null;
    }

    boolean isHealthyAt(long index) {
        return problem == null && checkedIndex >= index;
    }
}
