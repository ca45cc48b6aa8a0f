package dev.pando.testkit.fault;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * Crashes half of the full members, and the other half when the first returns. Only a witness then has the entries
 * that were committed in between. Independent crashes rarely achieve that with more than two full members.
 */
final class AlternatingCrashes {
    /** The share of crashes that alternate. */
    private static final int PER_MILLE = 600;

    /** How long each half stays down at least. Allows for an election and some writes. */
    private static final long MIN_DOWN_NANOS = 2_000_000_000;

    /** Allows for a snapshot, for the comparison of results that precedes its copy, and for the witness's compaction. */
    private static final long COMPACTION_NANOS = 7_000_000_000L;

    /** More than a segment of a run that compacts. */
    private static final int LARGE_WRITE_BYTES = 20_000;

    private final World world;
    private final Cluster cluster;
    private final FaultListener listener;
    private final NetworkFaults network;
    private final IntConsumer largeWrites;
    private final Plan.Workload workload;
    private boolean isInProgress;
    private boolean isOver;

    AlternatingCrashes(
            World world,
            Cluster cluster,
            FaultListener listener,
            NetworkFaults network,
            IntConsumer largeWrites,
            Plan.Workload workload) {
        this.world = world;
        this.cluster = cluster;
        this.listener = listener;
        this.network = network;
        this.largeWrites = largeWrites;
        this.workload = workload;
    }

    /** Decides whether a planned fault takes this form. Uses its random source only if a witness runs. */
    boolean suits(Injection injection) {
        return (injection.kind() == FaultKind.CRASH || injection.kind() == FaultKind.KILL)
                && !isInProgress
                && cluster.running().stream().anyMatch(SimulatedMachine::isWitness)
                && cluster.down().isEmpty()
                && injection.random().happens(PER_MILLE);
    }

    boolean inject(Injection injection) {
        List<SimulatedMachine> second = new ArrayList<>(FullMembers.among(cluster.running()));
        List<SimulatedMachine> first = new ArrayList<>();
        while (first.size() < second.size()) {
            first.add(second.remove(injection.random().nextInt(second.size())));
        }
        long downNanos = MIN_DOWN_NANOS + injection.lastsNanos();
        boolean missesSnapshot = workload.compactEvery() > 0
                && (workload.hasMachines() || injection.random().nextBoolean());
        long absentNanos = missesSnapshot ? MIN_DOWN_NANOS + COMPACTION_NANOS : downNanos;
        if (missesSnapshot) {
            later(MIN_DOWN_NANOS / 2, () -> largeWrites.accept(LARGE_WRITE_BYTES));
            later(MIN_DOWN_NANOS, this::requestSnapshots);
        }
        isInProgress = true;
        crashFor(first, absentNanos);
        later(absentNanos, () -> {
            crashFor(second, downNanos);
            isInProgress = false;
        });
        return !first.isEmpty();
    }

    /** The application of a raw log chooses its own times. */
    private void requestSnapshots() {
        if (!workload.hasMachines()) {
            return;
        }
        for (SimulatedMachine machine : cluster.running()) {
            if (machine.isWitness()) {
                CompletableFuture<?> unused =
                        Objects.requireNonNull(machine.member()).compactAsync();
            }
        }
    }

    void healAll() {
        isOver = true;
    }

    private void crashFor(List<SimulatedMachine> victims, long nanos) {
        for (SimulatedMachine victim : victims) {
            listener.happened(victim, "crashes, in turn with the other full members");
            victim.crash();
            network.cutOff(victim, nanos); // in case it is restarted early
            later(nanos, () -> cluster.start(victim));
        }
    }

    private void later(long nanos, Runnable step) {
        world.time().schedule(nanos, () -> {
            if (!isOver) {
                step.run();
            }
        });
    }
}
