package dev.pando;

import java.util.List;

/**
 * The status of a member's state machines.
 *
 * @param appliedIndex the last index that all state machines have applied
 * @param haltedIndex the lowest index at which a state machine is halted, or 0 if none is halted
 * @param trouble the reason for that halt, or empty if none is halted
 * @param details the status of each state machine, sorted by name; empty if the member runs a version that does not
 *     report it
 * @apiNote Application API.
 * @since 0.1
 */
public record MachinesStatus(long appliedIndex, long haltedIndex, String trouble, List<MachineStatus> details) {
    public MachinesStatus {
        details = List.copyOf(details);
    }

    /** Creates a status without details. */
    public MachinesStatus(long appliedIndex, long haltedIndex, String trouble) {
        this(appliedIndex, haltedIndex, trouble, List.of());
    }

    /** Returns whether any state machine is halted at this index. */
    public boolean isHaltedAt(long index) {
        return index > 0
                && (haltedIndex == index || details.stream().anyMatch(machine -> machine.haltedIndex() == index));
    }

    /**
     * The status of one state machine on one member.
     *
     * @param name the state machine's name
     * @param kind its {@linkplain MachineType#kind kind}; empty if its type states none
     * @param state {@code running}; {@code pending} while not every member has registered it; {@code halted}; or
     *     {@code retired}
     * @param haltedIndex the index of the entry that it could not apply, or 0 if it is not halted
     * @param trouble the reason for the halt, or empty if it is not halted
     * @since 0.2
     */
    public record MachineStatus(String name, String kind, String state, long haltedIndex, String trouble) {}
}
