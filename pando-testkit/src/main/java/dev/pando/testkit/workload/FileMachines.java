package dev.pando.testkit.workload;

import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.testkit.Violation;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Registers the workload's state machines with a member. If the run's plan keeps state in files, this class wraps each
 * state machine in a {@link FileMachine}.
 *
 * <p>Those files are real, and a simulated crash does not close them. This class therefore tracks the open instances,
 * and ends each one with its simulated process. Runs on the simulation's thread.
 *
 * <p>Only the state machines' own directories are on the real file system. The member's log and snapshot store are on
 * the simulated disk of its {@link SimulatedMachine}.
 */
public final class FileMachines {
    private final World world;
    private final boolean isEnabled;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;
    /** The open instances, by directory. */
    private final Map<Path, FileMachine<?, ?>> open = new LinkedHashMap<>();

    public FileMachines(World world, Plan.Workload plan, SituationCounter reached, Consumer<Violation> onViolation) {
        this.world = world;
        this.isEnabled = plan.hasFiles();
        this.reached = reached;
        this.onViolation = onViolation;
        if (isEnabled) {
            world.onProcessEnd(this::processEnded);
            world.onClose(() -> List.copyOf(open.values()).forEach(FileMachine::end));
        }
    }

    public <C, R> RaftOptions register(
            RaftOptions options, MachineType<C, R> type, Supplier<StateMachine<C, R>> factory) {
        if (!isEnabled) {
            return options.machine(type, factory);
        }
        return options.machineInDirectory(type, context -> {
            Slot slot = new Slot(type.name(), context.directory());
            slot.check(!open.containsKey(slot.directory), "was opened before its predecessor was closed");
            FileMachine<C, R> machine = new FileMachine<>(slot, type, factory.get(), reached);
            open.put(slot.directory, machine);
            return machine;
        });
    }

    private void processEnded(SimulatedMachine host) {
        Map<Path, FileMachine<?, ?>> openBefore = new LinkedHashMap<>(open); // crash() removes from the original
        openBefore.forEach((directory, machine) -> {
            if (world.ownerOf(directory) == host) {
                machine.crash();
            }
        });
        countInterruptedSnapshots(host);
    }

    /** Recognizes by temporary files on the simulated disk whether the process was writing or receiving a snapshot. */
    private void countInterruptedSnapshots(SimulatedMachine host) {
        List<String> names = host.disk().files().keySet().stream()
                .map(Path::toString)
                .filter(name -> name.contains("snapshots"))
                .toList();
        reached.reachedIf(names.stream().anyMatch(name -> name.endsWith(".new")), Situation.CRASHED_BEFORE_RENAME);
        reached.reachedIf(
                names.stream().anyMatch(name -> name.endsWith(".file-part")), Situation.CRASHED_IN_FILE_TRANSFER);
    }

    /** One instance's claim on its directory. The instance also reports its violations through the slot. */
    final class Slot {
        final Path directory;
        private final String name;

        private Slot(String name, Path directory) {
            this.name = name;
            this.directory = directory;
        }

        /** Reports a violation unless the condition holds. */
        void check(boolean holds, String problem) {
            if (!holds) {
                reportViolation(problem);
            }
        }

        /** Does not throw, because a member would catch whatever its state machine throws. */
        void reportViolation(String problem) {
            onViolation.accept(new Violation(
                    "StateMachineLifecycle", "'" + name + "' on " + world.ownerOf(directory) + " " + problem));
        }

        /** Returns the free space of the simulated disk, although the directory is real. */
        long usableBytes() {
            return world.ownerOf(directory).disk().usableBytes(directory);
        }

        void free() {
            open.remove(directory);
        }
    }
}
