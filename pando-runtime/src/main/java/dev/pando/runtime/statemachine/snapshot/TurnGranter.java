package dev.pando.runtime.statemachine.snapshot;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.status.PeerReport;
import dev.pando.status.SnapshotGrant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's part in {@link SnapshotTurns}. It decides from the reports of the responsive members, so a new leader
 * continues where the last one stopped, and a member that is down delays no other. Runs on the node's event loop.
 */
final class TurnGranter {
    private final NodeContext node;
    private final StatusPoller poller;

    TurnGranter(NodeContext node, StatusPoller poller) {
        this.node = node;
        this.poller = poller;
    }

    /**
     * Returns the request to grant now, or null if there is none.
     *
     * @param granted the previous result, which holds until its member reports that it no longer waits
     * @param ownDueIndex the index of this member's waiting request; 0 if there is none
     * @param hasOwnTurn whether this member is taking its turn
     */
    @Nullable SnapshotGrant next(@Nullable SnapshotGrant granted, long ownDueIndex, boolean hasOwnTurn) {
        if (!node.isLeader() || (ownDueIndex == 0 && !isAnyOtherWaiting())) {
            return null;
        }
        List<SnapshotGrant> requests = new ArrayList<>();
        boolean mayBeTaken = hasOwnTurn;
        for (MemberId member : responsiveOthers()) {
            PeerReport report = poller.of(member);
            mayBeTaken |= mayHaveTurn(report);
            long dueIndex = PeerReport.valueIn(report, PeerReport.SNAPSHOT_DUE_INDEX);
            if (dueIndex != 0) {
                requests.add(new SnapshotGrant(member, dueIndex));
            }
        }
        if (ownDueIndex != 0) {
            requests.add(new SnapshotGrant(node.self(), ownDueIndex));
        }
        if (requests.contains(granted)) {
            return granted;
        }
        if (mayBeTaken) {
            return null;
        }
        return requests.stream()
                .min(Comparator.comparingLong(SnapshotGrant::dueIndex))
                .orElse(null);
    }

    private boolean isAnyOtherWaiting() {
        return poller.recentReports().anyMatch(report -> report.get(PeerReport.SNAPSHOT_DUE_INDEX) != 0);
    }

    private List<MemberId> responsiveOthers() {
        return node.configuration().servers().stream()
                .map(Server::id)
                .filter(member -> !member.equals(node.self()) && node.isResponsive(member))
                .toList();
    }

    /** A member that has not reported in this term may have received its turn from an earlier leader. */
    private boolean mayHaveTurn(@Nullable PeerReport report) {
        return report == null || report.status().term() != node.term() || report.has(PeerReport.SNAPSHOT_TURN_MS);
    }
}
