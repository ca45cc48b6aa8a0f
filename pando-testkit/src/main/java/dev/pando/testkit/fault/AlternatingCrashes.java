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
 * A fault that makes the cluster depend on a witness: a member that votes and stores the log, but unlike a full member
 * runs no state machine.
 *
 * <p>The fault crashes half of the full members. When they return, it crashes the other half. Of the running members,
 * only a witness then has the entries that were committed in between. Independent crashes rarely achieve that with more
 * than two full members. {@link ClusterFaults} calls this class on the simulation's thread.
 */
final class AlternatingCrashes {
    /** The share of crashes that alternate. */
    private static final int ALTERNATING_PER_MILLE = 600;

    /** How long each half stays down at least. Allows for an election and some writes. */
    private static final long MIN_DOWN_NANOS = 2_000_000_000;

    /** Long enough for a full member to take and verify a snapshot, and for the witness to copy it and compact. */
    private static final long COMPACTION_NANOS = 7_000_000_000L;

    /** Fills a log segment, so that compaction has a segment to delete. */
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

    /** Decides at random whether a planned crash becomes an alternating one, if that is possible now. */
    boolean suits(Injection injection) {
        boolean isCrash = injection.kind() == FaultKind.CRASH || injection.kind() == FaultKind.KILL;
        if (!isCrash || isInProgress) {
            return false;
        }
        boolean hasWitness = cluster.running().stream().anyMatch(SimulatedMachine::isWitness);
        if (!hasWitness || !cluster.down().isEmpty()) {
            return false;
        }
        return injection.random().happens(ALTERNATING_PER_MILLE);
    }

    /** Crashes the first half, and schedules the rest. Returns whether any member has crashed. */
    boolean inject(Injection injection) {
        List<SimulatedMachine> secondHalf = new ArrayList<>(FullMembers.among(cluster.running()));
        List<SimulatedMachine> firstHalf = new ArrayList<>();
        while (firstHalf.size() < secondHalf.size()) {
            int position = injection.random().nextInt(secondHalf.size());
            SimulatedMachine chosen = secondHalf.remove(position);
            firstHalf.add(chosen);
        }
        long downNanos = MIN_DOWN_NANOS + injection.lastsNanos();
        boolean missesSnapshot = chooseWhetherToCompact(injection);
        long firstHalfDownNanos = missesSnapshot ? MIN_DOWN_NANOS + COMPACTION_NANOS : downNanos;
        if (missesSnapshot) {
            later(MIN_DOWN_NANOS / 2, () -> largeWrites.accept(LARGE_WRITE_BYTES));
            later(MIN_DOWN_NANOS, this::requestSnapshots);
        }
        isInProgress = true;
        crashFor(firstHalf, firstHalfDownNanos);
        later(firstHalfDownNanos, () -> {
            crashFor(secondHalf, downNanos);
            isInProgress = false;
        });
        return !firstHalf.isEmpty();
    }

    /** Decides whether the log is to be compacted while the first half is down, which then needs a snapshot. */
    private boolean chooseWhetherToCompact(Injection injection) {
        if (workload.compactEvery() <= 0) {
            return false;
        }
        if (workload.hasMachines()) {
            return true;
        }
        return injection.random().nextBoolean();
    }

    /** Asks the witnesses to compact. A workload without state machines takes its snapshots on its own schedule. */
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
