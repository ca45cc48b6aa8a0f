package dev.pando;

/**
 * The status of a member's state machines.
 *
 * @param appliedIndex the last index that the state machines have applied
 * @param haltedIndex the index of the entry that failed to apply and blocks all later entries, or 0 if not halted
 * @param trouble the reason for the halt, or empty if not halted
 */
public record MachinesStatus(long appliedIndex, long haltedIndex, String trouble) {}
