package dev.pando.runtime.health;

import dev.pando.Readiness;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@link ClusterHealth} needs to know about this member's state machines. That class defines halted, stuck and
 * skip. {@code StateMachineRunner} implements this interface. Called on the node's event loop, except where stated.
 */
public interface MachineHealth {

    /**
     * The outcome of applying the log up to an index. It leaves out halts that a skip up to that index has ended.
     *
     * @param haltedIndex the lowest index at which a state machine is halted; 0 if none is
     * @param resumedIndex the applied index when the last halt ended; 0 if none has
     * @param appliedByHalted by id, the index up to which each halted state machine's entries have taken effect
     * @param inDoubtByHalted by id, the index up to which they may have taken effect before a restart
     */
    record Progress(
            long index,
            long haltedIndex,
            long resumedIndex,
            Map<Integer, Long> appliedByHalted,
            Map<Integer, Long> inDoubtByHalted) {
        public static final Progress NONE = new Progress(0, 0, 0, Map.of(), Map.of());

        public boolean isHalted() {
            return haltedIndex != 0;
        }
    }

    /** Whether the state machines keep up with the log. */
    interface Stuck {
        /** Returns why the state machines are stuck; null if they are not. Called by any thread. */
        @Nullable Readiness problem();

        /** Returns whether they are, or recently were, at least halfway to being stuck. */
        boolean wasRecentlySlow();
    }

    Stuck stuck();

    /** Returns whether this member, as the leader, would reject a command because of an abandoned handler. */
    boolean prefersAnotherLeader();

    Progress progress();

    /** Runs a task on the node's event loop once the progress has reached an index, unless the member stops. */
    void whenApplied(long index, Runnable task);

    /**
     * Returns why a state machine is halted, or null if none is. Called by any thread.
     *
     * @param ignoringRawEntries whether to ignore a halt on a raw entry, which is an entry for no state machine
     */
    @Nullable String haltMessage(boolean ignoringRawEntries);

    /** Returns the lowest index of a snapshot that repairs this member's wrong state; 0 if no repair is due. */
    long neededSnapshotIndex();

    /** Returns whether a state machine has diverged, or an operator is having this member's state replaced. */
    boolean isSnapshotWrong();

    /** Whether a halt has prevented snapshots for so long that the log must not grow further. */
    boolean isLogAtLimit();

    SkipCheck.Targets skipTargets();
}
