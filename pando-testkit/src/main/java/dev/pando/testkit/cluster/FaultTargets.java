package dev.pando.testkit.cluster;

import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The machines of a run, as process, network and I/O faults see them. They run either members or hosts. */
public interface FaultTargets {
    /** Returns the machines with a running member or host. */
    List<SimulatedMachine> running();

    /** Returns the machines with a running member, host or client. */
    List<SimulatedMachine> runningWithClients();

    /** Returns the machine of a leader, which faults prefer, or null. */
    @Nullable SimulatedMachine leader();

    /** Starts the machine's member or host, unless it is running. */
    void start(SimulatedMachine machine);

    /** Begins to close the machine's member gracefully. Returns false if that is not supported or not possible now. */
    default boolean close(SimulatedMachine machine) {
        return false;
    }

    /** Records that a write, fsync or read on the machine is about to fail. */
    default void noteFailing(SimulatedMachine machine) {}

    /** Records that the machine's disk is full, or has space again. */
    default void noteFull(SimulatedMachine machine, boolean isFull) {}
}
