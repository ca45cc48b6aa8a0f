package dev.pando.testkit.workload;

import dev.pando.RaftOptions;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The workload of a run, and the checks on what its clients observed. */
public interface Load {
    /** Creates the workload of a run that tests an application. */
    @FunctionalInterface
    interface Factory {
        Load create(
                World world,
                Cluster cluster,
                ClusterHistory history,
                Plan.Workload plan,
                Consumer<Violation> onViolation);
    }

    /** Adds what the application needs to the options of a member that is about to start. */
    default RaftOptions options(SimulatedMachine machine, RaftOptions base) {
        return base;
    }

    /** Called when a member has started. Starts the application on its machine. */
    default void memberStarted(SimulatedMachine machine, LocalMember member, Executor executor) {}

    /** Called when a member's process has ended, and the application with it. */
    default void memberEnded(SimulatedMachine machine) {}

    /**
     * Called when a member and its application have stopped while the process runs on. Pending callers must be
     * notified.
     */
    default void memberStopped(SimulatedMachine machine) {}

    /** Starts the clients. */
    void begin(List<String> addresses);

    /** Makes the next write this many bytes long, if the workload chooses its payloads itself. */
    default void enlargeNextWrite(int bytes) {}

    /** Stops the clients from starting new operations. */
    void stop();

    /** Returns the number of pending operations, excluding those on a member whose process has ended. */
    int open();

    /** Returns the number of operations that ended with a known outcome. */
    long completed();

    /** Returns whether a machine's application has received exactly the entries up to an index. */
    default boolean isAt(SimulatedMachine machine, long index) {
        return machine.hasApplied(index);
    }

    /**
     * At the end of the run, checks that a machine's application received exactly the committed entries. A
     * {@link Violation} may be thrown now or reported shortly afterwards.
     */
    default void checkIsSame(SimulatedMachine machine, List<LogEntry> committed) {}

    /** Starts an operation on each of these members and on every client, as a liveness check. All must succeed. */
    List<CompletableFuture<?>> probes(List<SimulatedMachine> machines);

    /**
     * At the end of the run, throws a {@link Violation} if clients or applications observed something
     * impossible.
     *
     * @param committed the committed log
     */
    default void verify(List<LogEntry> committed) {}
}
