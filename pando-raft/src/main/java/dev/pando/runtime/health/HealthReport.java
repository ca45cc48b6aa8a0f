package dev.pando.runtime.health;

import dev.pando.transport.Packet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's health, as it states it in its status.
 *
 * @param state the state in which the member lists itself
 * @param problem why the member is unhealthy; null if it is healthy
 * @param checkedIndex the index up to which its state machines have processed the log, with this outcome. It is
 *     {@code Long.MAX_VALUE} if the outcome does not depend on the log
 * @param haltedIndex the index at which a state machine was halted by then; 0 if none was
 * @param isLogAtLimit whether the member is a leader that rejects commands: see {@link HaltLimit}
 */
record HealthReport(String state, @Nullable String problem, long checkedIndex, long haltedIndex, boolean isLogAtLimit) {
    static final String CHECKED_INDEX = "health.checkedIndex";
    static final String HALTED_INDEX = "health.haltedIndex";
    private static final String LOG_AT_LIMIT = "health.logAtLimit";
    private static final String NO_QUORUM = "health.noQuorum";
    private static final String STORING = "health.storing";
    private static final String SLOW = "health.slow";

    /** Returns the metrics that add to a status what it does not otherwise state. */
    static Map<String, Long> metrics(MachineHealth.Progress progress, boolean isLogAtLimit, boolean reachesQuorum) {
        Map<String, Long> metrics = new TreeMap<>();
        metrics.put(CHECKED_INDEX, progress.index());
        if (progress.isHalted()) {
            metrics.put(HALTED_INDEX, progress.haltedIndex());
            EntryFate.addMetrics(progress, metrics);
        }
        if (isLogAtLimit) {
            metrics.put(LOG_AT_LIMIT, 1L);
        }
        if (!reachesQuorum) {
            metrics.put(NO_QUORUM, 1L);
        }
        return metrics;
    }

    /** Adds that the member still stores entries, although its disk is full. */
    static Map<String, Long> withStoring(Map<String, Long> metrics) {
        return withFlag(metrics, STORING);
    }

    /** Adds that the member's state machines were recently slow. */
    static Map<String, Long> withSlow(Map<String, Long> metrics) {
        return withFlag(metrics, SLOW);
    }

    private static Map<String, Long> withFlag(Map<String, Long> metrics, String flag) {
        Map<String, Long> extended = new TreeMap<>(metrics);
        extended.put(flag, 1L);
        return extended;
    }

    static boolean isSlow(Packet.StatusReply status) {
        return status.vitals().figures().containsKey(SLOW);
    }

    static boolean isStoring(Packet.StatusReply status) {
        return status.vitals().figures().containsKey(STORING);
    }

    static boolean reachesQuorum(Packet.StatusReply status) {
        return !status.vitals().figures().containsKey(NO_QUORUM);
    }

    static HealthReport of(Packet.StatusReply status) {
        String state = ClusterHealth.OK;
        for (Packet.MemberStatus member : status.members()) {
            if (member.id().equals(status.self())) {
                state = member.state();
            }
        }
        Packet.MachinesStatus machines = status.machines();
        if (state.equals(ClusterHealth.DISK_FULL)) {
            return new HealthReport(state, "Its disk is full.", Long.MAX_VALUE, 0, false);
        } else if (machines == null) {
            return new HealthReport(state, null, Long.MAX_VALUE, 0, false);
        }
        Map<String, Long> metrics = status.vitals().figures();
        long haltedIndex = machines.haltedIndex();
        Long checkedIndex = metrics.get(CHECKED_INDEX);
        if (checkedIndex == null) { // an older version
            checkedIndex = haltedIndex == 0 ? machines.appliedIndex() : status.appliedIndex();
        } else if (metrics.getOrDefault(HALTED_INDEX, 0L) != haltedIndex) {
            checkedIndex = 0L; // a halt has just begun or ended, and its state machine is being rebuilt
        }
        String stuck =
                state.equals(ClusterHealth.STUCK) ? "Its state machines are stuck. Its readiness says why." : null;
        return new HealthReport(
                state,
                haltedIndex == 0 ? stuck : machines.trouble(),
                checkedIndex,
                haltedIndex,
                metrics.containsKey(LOG_AT_LIMIT));
    }

    boolean isStuck() {
        return state.equals(ClusterHealth.STUCK);
    }

    boolean isHealthyAt(long index) {
        return problem == null && checkedIndex >= index;
    }
}
