package dev.pando.runtime.health;

import dev.pando.transport.Packet;
import java.util.Map;

/**
 * An operator may skip an entry on which a state machine has halted, but only if no member has applied it. The leader's
 * {@link SkipCheck} therefore reads from each member's status what that member has done with the entry. The answer does
 * not depend on the member's health now.
 */
enum EntryFate {
    /** The member may be applying the entry, or may apply it at any moment. */
    NOT_REACHED,
    /** The entry's state machine halted at or before the entry. */
    NOT_APPLIED,
    APPLIED,
    /** The state machine is halted, but the member cannot rule out that it applied the entry before a restart. */
    IN_DOUBT,
    /** The member is halted at an earlier entry, and its release does not report in which state machine. */
    UNKNOWN;

    /** With a halted state machine's id, names the metric for the index up to which its entries have taken effect. */
    private static final String APPLIED_PREFIX = "health.applied.";

    /** Likewise, for the index up to which its entries may have taken effect before a restart. */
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
        long checkedIndex = HealthReport.checkedIndexOf(status, machines);
        if (checkedIndex < index) {
            return NOT_REACHED;
        }
        if (!isReportedIn(status)) {
            return fromHaltedIndex(machines.haltedIndex(), index);
        }
        Map<String, Long> metrics = status.vitals().figures();
        // A state machine without this metric is not halted, so it has applied everything that was checked.
        long appliedIndex = metrics.getOrDefault(APPLIED_PREFIX + machine, checkedIndex);
        if (appliedIndex >= index) {
            return APPLIED;
        }
        long inDoubtIndex = metrics.getOrDefault(IN_DOUBT_PREFIX + machine, 0L);
        return inDoubtIndex >= index ? IN_DOUBT : NOT_APPLIED;
    }

    /** Decides for a member that is not halted, or whose older release reports only the index of its first halt. */
    private static EntryFate fromHaltedIndex(long haltedIndex, long index) {
        if (haltedIndex == HealthReport.NOT_HALTED || haltedIndex > index) {
            return APPLIED;
        }
        return haltedIndex == index ? NOT_APPLIED : UNKNOWN;
    }

    /** Returns whether a halted member's release reports what its state machines have applied. */
    static boolean isReportedIn(Packet.StatusReply status) {
        return status.vitals().figures().keySet().stream().anyMatch(name -> name.startsWith(APPLIED_PREFIX));
    }
}
