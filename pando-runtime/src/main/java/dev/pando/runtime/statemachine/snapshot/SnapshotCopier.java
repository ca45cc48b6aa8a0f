package dev.pando.runtime.statemachine.snapshot;

/** Gets a snapshot for a member that cannot take its own, because a state machine is halted or its state is wrong. */
public interface SnapshotCopier {
    /** Tries once to copy the leader's snapshot, if that covers the index. Called on the node's event loop. */
    void copySnapshot(long minIndex);
}
