package dev.pando.testkit.fault;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.World;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The faults of a run of a single cluster. */
public final class ClusterFaults extends Faults {
    private static final long RESTART_INTERVAL_NANOS = 1_000_000_000;

    private final Cluster cluster;
    private final CorruptionFaults corruption;
    private final MembershipFaults membership;
    private final AlternatingCrashes alternating;
    private final @Nullable MistakeFaults mistakes;

    /**
     * Creates the injectors.
     *
     * @param mistakes null if the run tests an application, which makes its own mistakes
     * @param largeWrites makes the workload's next write this many bytes long
     */
    public ClusterFaults(
            World world,
            Cluster cluster,
            ClusterHistory history,
            FaultListener listener,
            @Nullable MistakeFaults mistakes,
            IntConsumer largeWrites,
            Plan plan) {
        super(world, cluster, listener, largeWrites, plan.workload());
        this.cluster = cluster;
        history.add(processes);
        corruption = new CorruptionFaults(cluster, history, processes, listener);
        membership = new MembershipFaults(
                cluster, history, network, processes, listener, plan.witnesses().size());
        alternating = new AlternatingCrashes(world, cluster, listener, network, largeWrites, plan.workload());
        this.mistakes = mistakes;
        if (mistakes != null) {
            history.add(mistakes);
        }
        restartPeriodically(RESTART_INTERVAL_NANOS, cluster::down);
    }

    @Override
    protected boolean inject(Injection injection) {
        if (FaultKind.MISTAKES.contains(injection.kind())) {
            return mistakes != null && mistakes.inject(injection, membership);
        }
        if (FaultKind.MEMBERSHIP.contains(injection.kind())) {
            return membership.inject(injection);
        }
        boolean alternates = alternating.suits(injection);
        if (alternates) {
            return alternating.inject(injection);
        }
        return switch (injection.kind()) {
            case BIT_ROT, TRUNCATED_FILE, MISDIRECTED_WRITE -> corruption.inject(injection);
            default -> injectIntoMachines(injection);
        };
    }

    @Override
    public void healAll() {
        if (mistakes != null) {
            mistakes.healAll();
        }
        alternating.healAll();
        heal(cluster.memberships().keySet());
    }
}
