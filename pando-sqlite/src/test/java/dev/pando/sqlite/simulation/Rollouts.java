package dev.pando.sqlite.simulation;

import dev.pando.sqlite.simulation.Ledger.Release;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Deploys releases during the faults, one server at a time. The corrected release is never rolled back. */
final class Rollouts {
    private static final long MAX_STEP_NANOS = 1_500_000_000;

    private final World world;
    private final FaultTargets servers;
    private final List<Release> releases;
    private final BooleanSupplier hasData;
    private final SeededRandom random;
    private final Map<SimulatedMachine, Installed> installed = new HashMap<>();

    private Release target;
    private boolean isStopped;

    private record Installed(int process, Release release) {}

    /** @param hasData whether each cluster has data. One without data activates a version before its migration */
    Rollouts(World world, FaultTargets servers, List<Release> releases, BooleanSupplier hasData) {
        this.releases = releases;
        this.hasData = hasData;
        this.world = world;
        this.servers = servers;
        this.random = world.newRandom("rollouts");
        this.target = random.happens(900) ? Release.FIRST : releases.get(releases.size() - 1);
    }

    Release target() {
        return target;
    }

    /** Returns the release of a machine's current process. A new process gets the release that is being deployed. */
    Release releaseOn(SimulatedMachine machine) {
        Installed known = installed.get(machine);
        if (known == null || known.process() != machine.processes()) {
            known = new Installed(machine.processes(), target);
            installed.put(machine, known);
        }
        return known.release();
    }

    void begin() {
        world.time().schedule(random.nextLong(MAX_STEP_NANOS), () -> {
            if (!isStopped) {
                step();
                begin();
            }
        });
    }

    private void step() {
        List<SimulatedMachine> outdated = outdated();
        boolean changesTarget = random.happens(outdated.isEmpty() ? 400 : 100);
        if (changesTarget && target != Release.CORRECTED && hasData.getAsBoolean()) {
            target = random.oneOf(releases);
        } else if (!outdated.isEmpty()) {
            SimulatedMachine next = random.oneOf(outdated);
            boolean isClosing = random.nextBoolean() && servers.close(next);
            if (isClosing) {
                startAfterClose(next);
            } else {
                restart(next);
            }
        }
    }

    /** Completes the current rollout. */
    void stop() {
        isStopped = true;
        outdated().forEach(this::restart);
    }

    private List<SimulatedMachine> outdated() {
        return servers.running().stream()
                .filter(machine -> !machine.isWitness() && releaseOn(machine) != target)
                .toList();
    }

    /** Gives a member some time to close, so that a few are killed halfway. */
    private void startAfterClose(SimulatedMachine machine) {
        int process = machine.processes();
        world.time().schedule(random.skewed(1_000_000, MAX_STEP_NANOS), () -> {
            if (machine.processes() == process) {
                restart(machine);
            }
        });
    }

    void restart(SimulatedMachine machine) {
        machine.kill();
        servers.start(machine);
    }
}
