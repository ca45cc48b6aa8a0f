package dev.pando.runtime.health;

import dev.pando.status.PeerReport;
import dev.pando.transport.Packet;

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
    IN_DOUBT;

    static EntryFate of(PeerReport report, int machine, long index) {
        Packet.MachinesStatus machines = report.status().machines();
        if (machines == null) {
            return NOT_APPLIED;
        }
        long checkedIndex = HealthReport.checkedIndexOf(report, machines);
        if (checkedIndex < index) {
            return NOT_REACHED;
        }
        // A state machine that is left out is not halted, so it has applied everything that was checked.
        long appliedIndex = report.get(PeerReport.APPLIED).getOrDefault(machine, checkedIndex);
        if (appliedIndex >= index) {
            return APPLIED;
        }
        long inDoubtIndex = report.get(PeerReport.IN_DOUBT).getOrDefault(machine, 0L);
        return inDoubtIndex >= index ? IN_DOUBT : NOT_APPLIED;
    }
}
