package dev.pando.testkit.fault;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * Crashes half of the full members, and the other half when the first returns. Only a witness then has the entries
 * that were committed in between. Independent crashes rarely achieve that with more than two full members.
 */
final class AlternatingCrashes {
    /** The share of crashes that alternate. */
    private static final int PER_MILLE = 400;

    /** How long each half stays down at least. Allows for a snapshot, or for an election. */
    private static final long MIN_DOWN_NANOS = 2_000_000_000;

    private final World world;
    private final Cluster cluster;
    private final FaultListener listener;
    private boolean isOver;

    AlternatingCrashes(World world, Cluster cluster, FaultListener listener) {
        this.world = world;
        this.cluster = cluster;
        this.listener = listener;
    }

    /** Decides whether a planned fault takes this form. Uses its random source only if a witness runs. */
    boolean suits(Injection injection) {
        return injection.kind() == FaultKind.CRASH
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
        crashFor(first, downNanos);
        later(downNanos, () -> crashFor(second, downNanos));
        return !first.isEmpty();
    }

    void healAll() {
        isOver = true;
    }

    private void crashFor(List<SimulatedMachine> victims, long nanos) {
        for (SimulatedMachine victim : victims) {
            listener.happened(victim, "crashes, in turn with the other full members");
            victim.crash();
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
