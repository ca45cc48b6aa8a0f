package dev.pando.runtime.statemachine.lifecycle;

import dev.pando.FileStateMachine;
import dev.pando.InvalidDataException;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.Origin;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Tracks <em>initial files</em>: data that a state machine's factory puts into its empty directory, and that the store
 * declares with {@link FileStateMachine#hasInitialState}. Such data is not in the log, so other members may lack it.
 * The files of a store that declares nothing cause no halt, and do not count as a use of the state machine.
 *
 * <p>An instance with initial files gets a new {@link Origin}, and is <em>pending</em> at first. Then one of these
 * happens:
 *
 * <ul>
 *   <li>The member <em>keeps</em> the files: its snapshots include them from then on, so that others can copy them.
 *   <li>A snapshot replaces the state. {@code InitialFilesComparison} decides when the leader's must do so.
 *   <li>The state machine halts, because the cluster has started it from something else.
 *   <li>The state machine is used before the files can be shared. The member then only logs a warning.
 * </ul>
 *
 * <p>Two protocol levels matter. From {@link FeatureLevel#CHECKPOINTS} (3) on, snapshots can include files. From
 * {@link FeatureLevel#MACHINE_VERSIONS} (4) on, no member runs release 0.3, so every leader has the members agree on
 * one origin before it adds a state machine to the catalog.
 *
 * <p>The <em>catalog</em> is the list of state machines in the cluster's configuration. Runs on the state machine loop.
 */
public final class InitialFiles {
    public static final String REMEDY = " To start from an existing database, use RaftOptions.importDatabases()."
            + " If the factory creates the same data on every member, return false from hasInitialState().";

    private final NodeResources resources;

    /** The instances whose initial files are not part of snapshots yet. */
    private final List<HostedMachine<?, ?>> pending = new ArrayList<>();

    /** The cluster's first configuration, if this member has applied it. */
    private Configuration firstConfiguration = Configuration.EMPTY;

    InitialFiles(NodeResources resources) {
        this.resources = resources;
    }

    /** Asks a state machine whether its initial files hold data. Returns an empty value if it does not say. */
    public static Optional<Boolean> hasData(HostedMachine<?, ?> machine) {
        if (!(machine.machine() instanceof FileStateMachine<?, ?> store)) {
            return Optional.empty();
        }
        Optional<Boolean> hasData =
                machine.call(MachineCall.HAS_INITIAL_STATE, () -> Failures.callApplication(store::hasInitialState));
        return Objects.requireNonNull(hasData, "hasInitialState() returned null.");
    }

    /** Sets the origin of an instance whose factory received an empty directory. Closes the instance if that fails. */
    void check(HostedMachine<?, ?> machine) {
        if (machine.needsReset()) {
            return; // the factory has returned a used instance, which HostedMachines halts for that reason
        }
        try {
            assignOrigin(machine);
        } catch (RuntimeException | Error e) {
            machine.closeAfter(e);
            throw e;
        }
    }

    private void assignOrigin(HostedMachine<?, ?> machine) {
        Optional<Boolean> declaration = hasData(machine);
        if (!declaration.orElse(false)) {
            machine.setOrigin(declaration.isPresent() ? Origin.EMPTY : Origin.UNDECLARED);
            return;
        }
        long randomId = resources.environment().random();
        machine.setOrigin(Origin.ofFiles(randomId));
        pending.add(machine);
    }

    public static InvalidDataException rejection(HostedMachine<?, ?> machine) {
        return new InvalidDataException("The factory of state " + machine.type()
                + " has put data into its empty directory. Other members and backups would lack that data." + REMEDY);
    }

    /**
     * Makes this member's files the cluster's start state. Returns whether there are any. Undeclared files are
     * included, because a member of 0.4 halts if it has such files and finds that the cluster has started without a
     * checkpoint.
     */
    public boolean keepAll(HostedMachines machines) {
        List.copyOf(pending).forEach(machine -> keep(machine, machines));
        List<HostedMachine<?, ?>> undeclared =
                machines.all().stream().filter(InitialFiles::hasUndeclaredFiles).toList();
        for (HostedMachine<?, ?> machine : undeclared) {
            machines.used().add(OperatorEntries.MACHINE); // permits a snapshot, although no store counts as used
            if (machine.takesCheckpointsAt(resources.config().highestLevel())) {
                machine.keepInitialState();
            }
        }
        return !undeclared.isEmpty()
                || machines.all().stream().anyMatch(machine -> machine.origin().hasFiles());
    }

    private static boolean hasUndeclaredFiles(HostedMachine<?, ?> machine) {
        try {
            return machine.origin().equals(Origin.UNDECLARED)
                    && LocalFiles.totalBytes(Objects.requireNonNull(machine.directory())) > 0;
        } catch (IOException e) {
            return true; // the checkpoint reports a failure that persists
        }
    }

    private void keep(HostedMachine<?, ?> machine, HostedMachines machines) {
        pending.remove(machine);
        machine.keepInitialState();
        machines.used().add(machine.id());
    }

    /** Makes snapshots include a leader's files, so that its followers can copy them. */
    public void offer(HostedMachine<?, ?> machine, HostedMachines machines) {
        if (machines.all().contains(machine)) {
            keep(machine, machines);
        }
    }

    /**
     * Returns whether other members run state machines too, and can copy files, so that all must agree on one origin.
     */
    public static boolean needsAgreement(Configuration configuration, MemberId self) {
        return configuration.level() >= FeatureLevel.CHECKPOINTS
                && configuration.fullMembers().stream()
                        .anyMatch(server -> !server.id().equals(self));
    }

    /** Returns whether the catalog does not list a state machine yet, at a protocol level that has checkpoints. */
    public static boolean isBeingAdded(HostedMachine<?, ?> machine, Configuration configuration) {
        return configuration.level() >= FeatureLevel.CHECKPOINTS
                && configuration.machine(machine.type().name()).isEmpty();
    }

    /** Returns whether another member's files may yet replace those of an instance. Called by any thread. */
    public static boolean isUndecided(HostedMachine<?, ?> machine, HostedMachines machines) {
        return machine.origin().hasFiles() && isBeingAdded(machine, machines.configuration());
    }

    /**
     * Halts each pending instance whose state machine a configuration adds to the catalog. The members have agreed on
     * the files before that entry, so an instance that is still pending has missed the agreement. That happens on a
     * member that has joined since.
     */
    void onConfiguration(long index, Configuration previous, Configuration next, HaltController halts) {
        if (index == 1) {
            firstConfiguration = next;
        }
        if (previous.level() < FeatureLevel.MACHINE_VERSIONS) {
            return; // a leader of 0.3 adds a state machine without an agreement
        }
        for (HostedMachine<?, ?> machine : pending) {
            boolean isAdded = isBeingAdded(machine, previous) && !isBeingAdded(machine, next);
            boolean isAddedWithOwnFiles = isAdded && machine.origin().hasFiles();
            if (isAddedWithOwnFiles && needsAgreement(next, resources.identity().member())) {
                halts.add(missedAgreement(machine, index));
            }
        }
    }

    private static Halt missedAgreement(HostedMachine<?, ?> machine, long index) {
        String name = machine.type().name();
        String message = "State machine " + name + " is halted on this member, because the cluster has"
                + " started it from another member's initial files. " + Halt.REPAIR;
        return new Halt(machine.id(), name, index, Halt.Reason.REPLACING, message, null);
    }

    /**
     * Makes snapshots include the files of the state machines that the cluster now runs. Called after each batch,
     * before its results are released.
     *
     * @return whether there are new such files
     */
    public boolean afterBatch(HostedMachines machines) {
        boolean isAnyKept = false;
        for (int i = pending.size() - 1; i >= 0; i--) { // backwards, because halt() and keep() also shrink the list
            HostedMachine<?, ?> machine = pending.get(i);
            if (!machine.origin().hasFiles()) {
                pending.remove(i); // restore() has replaced the state
            } else if (hasStartedEmpty(machine)) {
                halt(machine, machines, "has files from its factory, although the cluster has started without any.");
            } else if (isShareable(machine, machines)) {
                keep(machine, machines);
                isAnyKept = true;
                warnOfKeptFiles(machine);
            } else if (machine.hasState()) {
                pending.remove(i);
                warnOfUnsharedFiles(machine);
            }
        }
        return isAnyKept;
    }

    private void warnOfKeptFiles(HostedMachine<?, ?> machine) {
        String message = "State {} starts from files that its factory has written, and that are not in the log.{}";
        resources.log().warn(message, machine.type(), REMEDY);
    }

    private void warnOfUnsharedFiles(HostedMachine<?, ?> machine) {
        String message =
                "The factory of state {} has put data into its empty directory. Other members and backups lack it.{}";
        resources.log().warn(message, machine.type(), REMEDY);
    }

    /**
     * Returns whether the cluster is known to have started a state machine without initial files. From protocol level 4
     * on, a first member with such files compacts entry 1 before any other member receives it. So if this member has
     * applied entry 1, the state machines that the entry lists had none.
     */
    public boolean hasStartedEmpty(HostedMachine<?, ?> machine) {
        return firstConfiguration.level() >= FeatureLevel.MACHINE_VERSIONS
                && firstConfiguration.machines().stream()
                        .anyMatch(entry -> entry.name().equals(machine.type().name()));
    }

    /** Returns whether all members can restore a checkpoint of a state machine. */
    public static boolean isShareable(HostedMachine<?, ?> machine, HostedMachines machines) {
        return machines.configuration().level() >= FeatureLevel.CHECKPOINTS
                && machines.catalogEntry(machine.id()) != null;
    }

    /** Halts a state machine and drops its instance, which leads to {@link #forget}. */
    public static void halt(HostedMachine<?, ?> machine, HostedMachines machines, String problem) {
        String remedy = " Give all members the factory that the cluster started with, and restart them."
                + " Replace a member that halts again.";
        machines.haltWithoutState(machine.id(), problem + remedy + REMEDY, null);
        machines.drop(machine.id());
    }

    void forget(HostedMachine<?, ?> machine) {
        pending.remove(machine);
    }
}
