package dev.pando.testkit.fault;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.plan.PlannedFault;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Injects the planned faults, counts those that were injected, and heals them all at the end of the run. Process,
 * network and I/O faults are the same for a cluster and for hosts; a subclass adds the others.
 *
 * <p>To add a fault, append it to {@code FaultKind}, and check {@code FaultKind.canOccur}. Inject and heal it here or
 * in a subclass. {@code PlanGenerator} then schedules it automatically.
 */
public abstract class Faults {
    private static final int RESTART_PER_MILLE = 150;

    final NetworkFaults network;
    protected final ProcessFaults processes;

    private final World world;
    private final FaultTargets targets;
    private final DiskFaults disks;
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
    private final SeededRandom random;
    private boolean isOver;

    protected Faults(
            World world,
            FaultTargets targets,
            FaultListener listener,
            IntConsumer largeWrites,
            Plan.Workload workload) {
        this.world = world;
        this.targets = targets;
        network = new NetworkFaults(world, targets, listener, largeWrites);
        processes = new ProcessFaults(world, targets, listener, () -> isOver, workload);
        disks = new DiskFaults(processes, targets, listener);
        random = world.newRandom("who comes back");
    }

    /** Periodically restarts stopped processes. Most faults schedule their own restart; this covers the rest. */
    protected final void restartPeriodically(long intervalNanos, Supplier<List<SimulatedMachine>> down) {
        world.time().schedule(intervalNanos, () -> {
            if (!isOver) {
                down.get().stream()
                        .filter(machine -> random.happens(RESTART_PER_MILLE))
                        .forEach(targets::start);
                restartPeriodically(intervalNanos, down);
            }
        });
    }

    /** Schedules a fault, relative to now. It is skipped if there is no suitable target at that time. */
    public void plan(PlannedFault fault) {
        world.time().schedule(fault.atNanos(), () -> {
            if (!isOver && inject(Injection.of(fault))) {
                counts.merge(fault.kind(), 1, Integer::sum);
            }
        });
    }

    /** Returns whether the fault has found a target. */
    protected abstract boolean inject(Injection injection);

    protected final boolean injectIntoMachines(Injection injection) {
        return switch (injection.kind()) {
            case CRASH,
                    CRASH_IN_WRITE,
                    CRASH_IN_INSTALL,
                    KILL,
                    BLACKOUT,
                    PAUSE,
                    SLOW_PROCESSOR,
                    CLOCK_DRIFT,
                    CLOCK_JUMP -> processes.inject(injection);
            case PARTITION,
                    ISOLATION,
                    ONE_WAY,
                    CHAIN,
                    FLAPPING,
                    BROKEN_CONNECTIONS,
                    FALSE_RESETS,
                    LOSS,
                    REPETITION,
                    REORDERING,
                    SLOW_NETWORK,
                    SLOW_LINK -> network.inject(injection);
            case SLOW_DISK, STALLED_DISK, FAILED_WRITE, FAILED_SYNC, FULL_DISK, FLIPPED_READ -> disks.inject(injection);
            default -> throw new IllegalArgumentException(injection.kind() + " cannot occur in this kind of run.");
        };
    }

    /** Returns the number of injected faults by kind. */
    public Map<FaultKind, Integer> counts() {
        return Collections.unmodifiableMap(counts);
    }

    /** Returns whether any network link is cut. */
    public boolean isPartitioned() {
        return network.isPartitioned();
    }

    /** Stops injecting faults and heals the network, the machines and their disks. */
    public abstract void healAll();

    /** @param servers the machines of the members or hosts */
    protected final void heal(Collection<SimulatedMachine> servers) {
        isOver = true;
        processes.endClosing();
        network.healAll();
        world.machines().forEach(SimulatedMachine::recover);
        for (SimulatedMachine machine : servers) {
            machine.disk().recover();
            targets.noteFull(machine, false);
        }
    }
}
