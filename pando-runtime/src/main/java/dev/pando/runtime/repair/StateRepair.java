package dev.pando.runtime.repair;

import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.divergence.DivergenceAlarm;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.PeerReport;

/**
 * A member whose state is wrong needs another member's snapshot. This class arranges that through status reports. The
 * member states which index it needs, a healthy leader takes that snapshot, and {@link HaltedCompaction} copies it.
 * After a divergence, that happens only on an operator's request: see {@link AlarmRequests}. Runs on the node's event
 * loop.
 */
public final class StateRepair {
    /** Limits the attempts of a leader whose snapshots fail. */
    private static final long RETRY_NANOS = 5_000_000_000L;

    private final NodeContext node;
    private final StatusPoller poller;
    private final StateMachineRunner machines;
    private final DivergenceAlarm alarm;

    private long retryAtNanos;

    /** The end of the log when this member last saw a dispute. A witness's snapshot up to there may be wrong. */
    private long suspectIndex;

    public StateRepair(NodeContext node, StatusPoller poller, StateMachineRunner machines, DivergenceAlarm alarm) {
        this.node = node;
        this.poller = poller;
        this.machines = machines;
        this.alarm = alarm;
        this.retryAtNanos = node.loop().nanoTime();
    }

    /** Adds this member's part in a repair to its report. */
    public void addTo(PeerReport.Builder report) {
        if (alarm.isDisputed()) {
            suspectIndex = node.core().lastIndex();
        }
        report.set(PeerReport.NEEDED_SNAPSHOT, machines.neededSnapshotIndex());
        report.set(PeerReport.WRONG_STATE, machines.isSnapshotWrong());
        report.set(PeerReport.DISPUTED, node.isLeader() && alarm.isDisputed());
        report.set(PeerReport.SUSPECT_INDEX, suspectIndex);
    }

    /** Takes the snapshot that a follower's new status asks for. */
    public void onStatusOf(MemberId follower) {
        long neededIndex = PeerReport.valueIn(poller.of(follower), PeerReport.NEEDED_SNAPSHOT);
        long now = node.loop().nanoTime();
        if (neededIndex == 0 || !node.isLeader()) {
            return;
        }
        boolean isBackingOff = now - retryAtNanos < 0;
        if (isBackingOff || !machines.canSnapshot()) {
            return;
        }
        if (node.core().lastIndex() + 1 == neededIndex) {
            node.propose(Proposal.noop()); // an idle log would never reach the index
        }
        boolean isRequested = machines.snapshots().request(neededIndex);
        if (isRequested) {
            retryAtNanos = now + RETRY_NANOS;
        }
    }

    /** Returns whether this member may copy the leader's snapshot. */
    public boolean mayCopy() {
        PeerReport leader = poller.ofLeader();
        if (machines.isReplacing()) {
            return leader != null && alarm.mayReplaceFrom(leader);
        }
        boolean replacesState = machines.isSnapshotWrong() || machines.neededSnapshotIndex() != 0;
        return !replacesState || !PeerReport.valueIn(leader, PeerReport.DISPUTED);
    }
}
