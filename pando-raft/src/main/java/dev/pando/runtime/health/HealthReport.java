package dev.pando.runtime.health;

import dev.pando.transport.Packet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's {@linkplain ClusterHealth health}, as another member reads it from a status response. The response has no
 * fields for some of these facts, so they travel among its metrics. This record both writes and reads those metrics.
 *
 * @param state the state in which the member lists itself
 * @param problem why the member is unhealthy; null if it is healthy
 * @param checkedIndex the index up to which its state machines have processed the log, with this outcome. It is
 *     {@link #ANY_INDEX} if the outcome does not depend on the log
 * @param haltedIndex the index at which a state machine was halted by then; 0 if none was
 * @param isLogAtLimit whether the member is a leader that rejects commands: see {@link HaltLimit}
 */
record HealthReport(String state, @Nullable String problem, long checkedIndex, long haltedIndex, boolean isLogAtLimit) {
    static final long NOT_HALTED = 0;
    static final long ANY_INDEX = Long.MAX_VALUE;

    private static final String CHECKED_INDEX = "health.checkedIndex";
    private static final String HALTED_INDEX = "health.haltedIndex";
    private static final String LOG_AT_LIMIT = "health.logAtLimit";
    private static final String NO_QUORUM = "health.noQuorum";
    private static final String STORING = "health.storing";
    private static final String SLOW = "health.slow";

    /** Returns the health metrics for this member's own status. */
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
        String state = stateOfSender(status);
        if (state.equals(ClusterHealth.DISK_FULL)) {
            return withoutHalt(state, "Its disk is full.", ANY_INDEX);
        }
        Packet.MachinesStatus machines = status.machines();
        if (machines == null) {
            return withoutHalt(state, /* problem= */ null, ANY_INDEX);
        }
        String problem = null;
        if (machines.haltedIndex() != NOT_HALTED) {
            problem = machines.trouble();
        } else if (state.equals(ClusterHealth.STUCK)) {
            problem = "Its state machines are stuck. Its readiness says why.";
        }
        boolean isLogAtLimit = status.vitals().figures().containsKey(LOG_AT_LIMIT);
        return new HealthReport(state, problem, checkedIndexOf(status, machines), machines.haltedIndex(), isLogAtLimit);
    }

    static HealthReport withoutHalt(String state, @Nullable String problem, long checkedIndex) {
        return new HealthReport(state, problem, checkedIndex, NOT_HALTED, /* isLogAtLimit= */ false);
    }

    private static String stateOfSender(Packet.StatusReply status) {
        String state = ClusterHealth.OK;
        for (Packet.MemberStatus member : status.members()) {
            if (member.id().equals(status.self())) {
                state = member.state();
            }
        }
        return state;
    }

    /**
     * Returns the index up to which the sender's state machines have processed the log; 0 while one is being rebuilt.
     */
    static long checkedIndexOf(Packet.StatusReply status, Packet.MachinesStatus machines) {
        Map<String, Long> metrics = status.vitals().figures();
        Long reportedIndex = metrics.get(CHECKED_INDEX);
        if (reportedIndex == null) { // an older release
            return machines.haltedIndex() == NOT_HALTED ? machines.appliedIndex() : status.appliedIndex();
        }
        // When a halt begins or ends, the metric follows only after the state machine has been rebuilt.
        boolean isRebuilding = metrics.getOrDefault(HALTED_INDEX, NOT_HALTED) != machines.haltedIndex();
        return isRebuilding ? 0 : reportedIndex;
    }

    boolean isStuck() {
        return state.equals(ClusterHealth.STUCK);
    }

    boolean isHealthy() {
        return problem == null;
    }

    boolean isHealthyAt(long index) {
        return problem == null && checkedIndex >= index;
    }
}
