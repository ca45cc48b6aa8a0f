package dev.pando.runtime.statemachine;

import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.Origin;
import dev.pando.status.PeerReport;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Origin} of each of a member's state machines, as that member has reported it. An origin identifies the
 * files from which a state machine has started. Immutable.
 *
 * @param isSent whether the member reports origins at all
 * @param isComplete false while the member has origins that it will report later
 * @param ids the origins' ids, by the state machine's id
 */
record OriginReport(boolean isSent, boolean isComplete, Map<Integer, Long> ids) {
    /** There is nothing to compare with: the sender reports no origins at all, or this member is the leader. */
    static final OriginReport NONE = new OriginReport(/* isSent= */ false, /* isComplete= */ true, Map.of());

    /** No status has arrived yet. */
    static final OriginReport AWAITED = new OriginReport(/* isSent= */ true, /* isComplete= */ false, Map.of());

    static OriginReport from(PeerReport report) {
        if (!report.has(PeerReport.ORIGINS_COMPLETE)) {
            return NONE;
        }
        return new OriginReport(
                /* isSent= */ true, report.get(PeerReport.ORIGINS_COMPLETE), report.get(PeerReport.ORIGINS));
    }

    @Nullable Origin originOf(HostedMachine<?, ?> machine) {
        Long id = ids.get(machine.id());
        return id == null ? null : new Origin(id);
    }

    /** Adds the origins of the sender's earlier reports, if this report had no capacity for all of them. */
    OriginReport after(OriginReport earlier) {
        if (isComplete || ids.size() < PeerReport.MAX_ORIGINS) {
            return this;
        }
        Map<Integer, Long> all = new HashMap<>(earlier.ids);
        all.putAll(ids);
        return new OriginReport(isSent, isComplete, all);
    }

    /** Returns whether a follower's instance may have another state than the leader that sent this report. */
    boolean conflictsWith(HostedMachine<?, ?> machine) {
        Origin leaderOrigin = originOf(machine);
        return leaderOrigin != null && machine.origin().conflictsWith(leaderOrigin);
    }
}
