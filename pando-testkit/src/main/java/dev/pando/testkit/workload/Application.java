package dev.pando.testkit.workload;

import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A workload from a module that the testkit cannot depend on, such as a service with its callers and oracle. It runs on
 * one cluster ({@link ApplicationLoad}), or in each group beside the built-in workload ({@code GroupLoads}). A
 * {@link ClusterHistory} identifies the cluster or group. Runs on the simulation's thread.
 */
public interface Application {
    @FunctionalInterface
    interface Factory {
        /** @param servers lets the application restart members or hosts, for its rollouts */
        Application create(World world, FaultTargets servers, Consumer<Violation> onViolation);
    }

    /** Adds the state machines to the options of a member that is about to start. */
    RaftOptions register(SimulatedMachine machine, RaftOptions base);

    /** Called when the faults begin. */
    void begin();

    /** Called when the faults have ended. */
    void stop();

    /** Makes random calls. The future completes once all of them have ended. */
    CompletableFuture<?> call(ClusterHistory cluster, LocalMember member);

    CompletableFuture<?> call(ClusterHistory cluster, ThreadlessClient client);

    /** Makes a call that must succeed, after {@link #stop}. */
    CompletableFuture<?> probe(ClusterHistory cluster, LocalMember member);

    /** Asks a member that has applied the whole log for its state. Time must pass before {@link #verify}. */
    void readState(ClusterHistory cluster, LocalMember member);

    /** Returns the number of calls that ended with a known outcome. */
    long completed();

    /** Throws a {@link Violation} if the states or the results of the calls are impossible. */
    void verify();
}
