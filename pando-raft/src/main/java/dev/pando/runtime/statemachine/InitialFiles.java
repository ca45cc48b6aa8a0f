package dev.pando.runtime.statemachine;

import dev.pando.FileStateMachine;
import dev.pando.InvalidDataException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.internal.call.MachineCall;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Handles the data that a factory puts into an empty directory. That data is not in the log, so other members may lack
 * it. Runs on the state machine loop.
 */
final class InitialFiles {
    static final String REMEDY = " To start from an existing database, use RaftOptions.importDatabases()."
            + " If the factory creates the same data on every member, return false from hasInitialState().";

    private final NodeResources resources;

    /** The instances whose files may hold data, and are not part of snapshots yet. */
    private final List<HostedMachine<?, ?>> pending = new ArrayList<>();

    /** The instances that have returned true from {@link FileStateMachine#hasInitialState}. */
    private final List<HostedMachine<?, ?>> declared = new ArrayList<>();

    /** The cluster's first configuration, if this member has applied it. */
    private Configuration first = Configuration.EMPTY;

    InitialFiles(NodeResources resources) {
        this.resources = resources;
    }

    static Optional<Boolean> hasData(HostedMachine<?, ?> machine) {
        if (!(machine.machine() instanceof FileStateMachine<?, ?> store)) {
            return Optional.empty();
        }
        return Objects.requireNonNull(
                machine.call(MachineCall.HAS_INITIAL_STATE, () -> Failures.callApplication(store::hasInitialState)),
                "hasInitialState() returned null.");
    }

    /** Checks an instance whose factory received an empty directory, and closes it if the check fails. */
    void check(HostedMachine<?, ?> machine) throws IOException {
        if (machine.needsReset()) {
            return; // a used instance is halted for that reason
        }
        try {
            Optional<Boolean> hasData = hasData(machine);
            if (hasData.orElse(false) && resources.config().highestLevel() < FeatureLevel.CHECKPOINTS) {
                throw rejection(machine);
            }
            if (hasData.orElse(false)) {
                declared.add(machine);
            }
            if (hasData.isPresent() ? hasData.get() : hasFiles(machine)) {
                machine.setOrigin(Origin.ofFiles(resources.environment().random()));
                pending.add(machine);
            } else {
                machine.setOrigin(Origin.EMPTY);
            }
        } catch (IOException | RuntimeException | Error e) {
            machine.closeAfter(e);
            throw e;
        }
    }

    static InvalidDataException rejection(HostedMachine<?, ?> machine) {
        return new InvalidDataException("The factory of state " + machine.type()
                + " has put data into its empty directory. Other members and backups would lack that data." + REMEDY);
    }

    private static boolean hasFiles(HostedMachine<?, ?> machine) throws IOException {
        return LocalFiles.totalBytes(Objects.requireNonNull(machine.directory())) > 0;
    }

    /** Makes this member's files the cluster's start state. Returns whether there are any. */
    boolean keepAll(HostedMachines machines) {
        List.copyOf(pending).forEach(machine -> keep(machine, machines));
        return machines.all().stream().anyMatch(machine -> machine.origin().hasFiles());
    }

    private void keep(HostedMachine<?, ?> machine, HostedMachines machines) {
        pending.remove(machine);
        machine.keepInitialState();
        machines.used().add(machine.id());
    }

    /** Makes snapshots include a leader's files, so that its followers can copy them. */
    void offer(HostedMachine<?, ?> machine, HostedMachines machines) {
        if (pending.contains(machine) && machine.origin().hasFiles()) {
            keep(machine, machines);
        }
    }

    static boolean needsAgreement(Configuration configuration, MemberId self) {
        return configuration.level() >= FeatureLevel.CHECKPOINTS
                && configuration.fullMembers().stream()
                        .anyMatch(server -> !server.id().equals(self));
    }

    static boolean isBeingAdded(HostedMachine<?, ?> machine, Configuration configuration) {
        return configuration.level() >= FeatureLevel.CHECKPOINTS
                && configuration.machine(machine.type().name()).isEmpty();
    }

    /** Returns whether another member's files may yet replace those of an instance. Called by any thread. */
    static boolean isUndecided(HostedMachine<?, ?> machine, HostedMachines machines) {
        return machine.origin().hasFiles() && isBeingAdded(machine, machines.configuration());
    }

    /** Halts the instances that have missed the agreement on their files, as on a member that has joined since. */
    void onConfiguration(long index, Configuration previous, Configuration next, HaltController halts) {
        if (index == 1) {
            first = next;
        }
        if (previous.level() < FeatureLevel.MACHINE_VERSIONS) {
            return; // a leader of 0.3 adds a state machine without an agreement
        }
        for (HostedMachine<?, ?> machine : pending) {
            boolean isAdded = isBeingAdded(machine, previous) && !isBeingAdded(machine, next);
            if (isAdded
                    && machine.origin().hasFiles()
                    && needsAgreement(next, resources.identity().member())) {
                String name = machine.type().name();
                String message = "State machine " + name + " is halted on this member, because the cluster has"
                        + " started it from another member's initial files. " + Halt.REPAIR;
                halts.add(new Halt(machine.id(), name, index, Halt.Reason.DIVERGED, message, null));
            }
        }
    }

    /**
     * Makes snapshots include the files of the state machines that the cluster now runs. Called after each batch,
     * before its results are released.
     *
     * @return whether there are new such files
     */
    boolean afterBatch(HostedMachines machines) {
        boolean isAnyKept = false;
        for (int i = pending.size() - 1; i >= 0; i--) {
            HostedMachine<?, ?> machine = pending.get(i);
            if (!machine.origin().hasFiles()) {
                pending.remove(i); // restore() has replaced the state
            } else if (hasStartedEmpty(machine)) {
                halt(machine, machines, "has files from its factory, although the cluster has started without any.");
            } else if (isShareable(machine, machines)) {
                keep(machine, machines);
                isAnyKept = true;
                resources
                        .log()
                        .warn(
                                "State {} starts from files that its factory has written, and that are not in the log.{}",
                                machine.type(),
                                REMEDY);
            } else if (machine.hasState()) {
                pending.remove(i);
                resources
                        .log()
                        .warn(
                                "The factory of state {} has written files to its empty directory. If they hold data, other"
                                        + " members and backups lack it.{}",
                                machine.type(),
                                REMEDY);
            }
        }
        return isAnyKept;
    }

    /** A member that bootstraps with files at this level compacts the first entry before any other receives it. */
    boolean hasStartedEmpty(HostedMachine<?, ?> machine) {
        return first.level() >= FeatureLevel.MACHINE_VERSIONS
                && first.machines().stream()
                        .anyMatch(entry -> entry.name().equals(machine.type().name()));
    }

    /** Returns whether all members can restore a checkpoint of a state machine. */
    static boolean isShareable(HostedMachine<?, ?> machine, HostedMachines machines) {
        return machines.configuration().level() >= FeatureLevel.CHECKPOINTS
                && machines.catalogEntry(machine.id()) != null;
    }

    static void halt(HostedMachine<?, ?> machine, HostedMachines machines, String problem) {
        String remedy = " Give all members the factory that the cluster started with, and restart them."
                + " Replace a member that halts again.";
        machines.haltWithoutState(machine.id(), problem + remedy + REMEDY, null);
        machines.drop(machine.id());
    }

    boolean hasDeclaredData(HostedMachine<?, ?> machine) {
        return declared.contains(machine);
    }

    void forget(HostedMachine<?, ?> machine) {
        declared.remove(machine);
        pending.remove(machine);
    }
}
