package dev.pando.runtime.health;

import dev.pando.transport.Packet;
import java.util.Map;

/** What a member has done with one entry, according to its status. It does not depend on the member's health now. */
enum EntryFate {
    /** The member may be applying the entry, or may apply it at any moment. */
    NOT_REACHED,
    /** The entry's state machine halted at or before the entry. */
    NOT_APPLIED,
    APPLIED,
    /** The state machine is halted, but the member cannot rule out that it applied the entry before a restart. */
    IN_DOUBT,
    /** The member is halted earlier, and its version does not report in which state machine. */
    UNKNOWN;

    /** Followed by the id of a halted state machine. */
    private static final String APPLIED_PREFIX = "health.applied.";

    private static final String IN_DOUBT_PREFIX = "health.inDoubt.";

    /** Keeps a status within its limit. A state machine that is left out counts as having applied the entry. */
    private static final int MAX_HALTS = 256;

    static void addMetrics(MachineHealth.Progress progress, Map<String, Long> metrics) {
        progress.appliedByHalted().entrySet().stream()
                .limit(MAX_HALTS)
                .forEach(halted -> metrics.put(APPLIED_PREFIX + halted.getKey(), halted.getValue()));
        progress.inDoubtByHalted().entrySet().stream()
                .limit(MAX_HALTS)
                .forEach(halted -> metrics.put(IN_DOUBT_PREFIX + halted.getKey(), halted.getValue()));
    }

    static EntryFate of(Packet.StatusReply status, int machine, long index) {
        Packet.MachinesStatus machines = status.machines();
        if (machines == null) {
            return NOT_APPLIED;
        }
        Map<String, Long> metrics = status.vitals().figures();
        long haltedIndex = machines.haltedIndex();
        long checkedIndex = haltedIndex == 0 ? machines.appliedIndex() : status.appliedIndex(); // for older versions
        if (metrics.containsKey(HealthReport.CHECKED_INDEX)) {
            boolean isRebuilding = metrics.getOrDefault(HealthReport.HALTED_INDEX, 0L) != haltedIndex;
            checkedIndex = isRebuilding ? 0 : metrics.getOrDefault(HealthReport.CHECKED_INDEX, 0L);
        }
        if (checkedIndex < index) {
            return NOT_REACHED;
        }
        if (isReportedIn(status)) {
            if (metrics.getOrDefault(APPLIED_PREFIX + machine, checkedIndex) >= index) {
                return APPLIED;
            }
            return metrics.getOrDefault(IN_DOUBT_PREFIX + machine, 0L) < index ? NOT_APPLIED : IN_DOUBT;
        }
        if (haltedIndex == 0 || haltedIndex > index) {
            return APPLIED;
        }
        return haltedIndex == index ? NOT_APPLIED : UNKNOWN;
    }

    /** Returns whether a halted member's version reports what its state machines have applied. */
    static boolean isReportedIn(Packet.StatusReply status) {
        return status.vitals().figures().keySet().stream().anyMatch(name -> name.startsWith(APPLIED_PREFIX));
    }
}
