package dev.pando.runtime.statemachine.lifecycle;

import dev.pando.CorruptStoreException;
import dev.pando.InvalidDataException;
import dev.pando.MachineType;
import dev.pando.RegisteredMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.halt.FullDisks;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.CheckpointHeader;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.FileSnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates state machine instances and restores them from a snapshot. {@link HostedMachines} calls it when the member
 * starts, installs a snapshot or rebuilds one state machine.
 *
 * <p>If one state machine cannot be loaded, this class usually records a {@link Halt} for it, and the member continues
 * with the others. The <em>catalog</em> is the list of state machines in the cluster's configuration, with the active
 * version of each. Runs on the state machine loop.
 */
public final class MachineLoader {
    private final NodeResources resources;
    private final HostedMachines machines;
    private final HaltController halts;

    MachineLoader(NodeResources resources, HostedMachines machines, HaltController halts) {
        this.resources = resources;
        this.machines = machines;
        this.halts = halts;
    }

    /**
     * Returns a new instance, or null if the state machine was halted instead. It is halted if its code is too old, its
     * store is corrupt, or the snapshot's files do not fit on the disk or cannot be opened while all state machines are
     * being loaded. Any other failure is thrown.
     *
     * @param reader the current snapshot; null if there is none
     */
    @Nullable HostedMachine<?, ?> create(RegisteredMachine<?, ?> spec, @Nullable FileSnapshotReader reader) throws IOException {
        int id = spec.type().id();
        long snapshotIndex = reader == null ? 0 : reader.snapshot().point().index();
        if (isOutdated(spec.type(), snapshotIndex)) {
            haltAsOutdated(spec.type(), snapshotIndex);
            return null;
        }
        try {
            return machines.lifecycle().create(spec, reader);
        } catch (IOException | RuntimeException | Error e) {
            HostedMachine.rethrowFatal(e);
            if (e instanceof CorruptStoreException corruption && spec.hasDirectory()) {
                halts.add(Halt.corrupt(spec.type(), snapshotIndex + 1, corruption));
                return null;
            }
            boolean isLoadingAll = machines.state() == null && !machines.isStopped();
            if (isLoadingAll && reader != null && FullDisks.hasCaused(e)) {
                halts.add(Halt.fullDisk(id, spec.type().name(), snapshotIndex, e));
                return null;
            }
            if (e instanceof IOException || !isLoadingAll || !startsFromCheckpoint(spec, reader)) {
                throw e;
            }
            haltAtRestore(id, spec.type().name(), snapshotIndex, MachineCall.FACTORY, e);
            return null;
        }
    }

    private static boolean startsFromCheckpoint(RegisteredMachine<?, ?> spec, @Nullable FileSnapshotReader reader) {
        return reader != null
                && spec.factory() instanceof DirectoryFactory
                && reader.checkpoints().hasCheckpointOf(spec.type().id());
    }

    /** Halts a state machine whose instance cannot be used. The message keeps the failure that caused the rebuild. */
    void haltAsUnusable(HostedMachine<?, ?> machine, long snapshotIndex, String reason) {
        String name = machine.type().name();
        String remedy = reason + ", and restart the member. No command is lost.";
        Halt earlier = halts.of(machine.id());
        if (earlier == null) {
            String message = "State machine " + name + " is halted on this member, because " + remedy;
            halts.add(new Halt(machine.id(), name, snapshotIndex + 1, Halt.Reason.NO_STATE, message, null));
        } else if (earlier.reason() != Halt.Reason.NO_STATE) {
            String message = Failures.sentence(earlier.message()) + " It cannot be rebuilt, because " + remedy;
            halts.add(new Halt(machine.id(), name, earlier.index(), Halt.Reason.NO_STATE, message, earlier.cause()));
        }
    }

    /** Halts the state machines that have diverged, unless an operator has had their state replaced. */
    void haltDiverged(long snapshotIndex) {
        IdentityStore identity = resources.identity();
        for (RegisteredMachine<?, ?> spec : resources.config().options().machines()) {
            int id = spec.type().id();
            Long index = identity.wrongSnapshots().get(id);
            if (index == null || machines.isRetired(id) || halts.isReplacedBy(snapshotIndex)) {
                continue;
            }
            if (snapshotIndex <= index || identity.isOutvoted(id)) {
                String finding = "Its results had differed by entry " + index + ".";
                halts.add(Halt.diverged(id, spec.type().name(), index, identity.member(), finding));
            }
        }
    }

    /** Completes a sentence about a state machine that this member cannot run. */
    public String describeMissing(int id, String name) {
        CatalogEntry entry = machines.catalogEntry(id);
        String subject = name.isEmpty() ? "the state machine with id " + id : "state machine '" + name + "'";
        String kind = entry == null || entry.kind().isEmpty() ? "" : " of kind '" + entry.kind() + "'";
        String registered = MachineRegistry.names(
                resources.config().options().machines().stream().map(RegisteredMachine::type));
        return subject + kind + ", which is not registered on this member. Registered state machines: " + registered
                + ". Register the same state machines on all members, then resume this member.";
    }

    /** Returns whether the catalog has retired a registered type, or has another state machine under its id. */
    public boolean isExcluded(MachineType<?, ?> type) {
        CatalogEntry entry = machines.catalogEntry(type.id());
        if (entry == null) {
            return false;
        }
        boolean isSameMachine =
                entry.name().equals(type.name()) && MachineRegistry.areCompatible(entry.kind(), type.kind());
        return entry.isRetired() || !isSameMachine;
    }

    /** Returns whether this member's code is older than the version that is active at an index. */
    boolean isOutdated(MachineType<?, ?> type, long index) {
        return machines.catalogs().versionAt(type.id(), index) > type.version();
    }

    /**
     * Halts a state machine whose code {@linkplain #isOutdated is outdated}, unless it has halted earlier. That happens
     * if the application was rolled back while the cluster was activating the new version.
     */
    void haltAsOutdated(MachineType<?, ?> type, long index) {
        Halt earlier = halts.of(type.id());
        if (earlier == null || earlier.index() > index) {
            int active = machines.catalogs().versionAt(type.id(), index);
            String message = "State machine " + type.name() + " is halted on this member. "
                    + MachineRegistry.outdated(type.name(), active, type.version());
            halts.add(new Halt(type.id(), type.name(), index, Halt.Reason.NO_STATE, message, null));
        }
    }

    ResultCache readResults(SnapshotCodec.Input in, SnapshotPoint point) throws IOException {
        if (!in.hasStateMachines()) {
            throw new InvalidDataException("The snapshot up to index " + point.index()
                    + " holds events from an application-compacted log, so this cluster does not use state"
                    + " machines. Resume the member without state machines.");
        }
        return in.results(machines.memory().newResultCache());
    }

    /** Restores the selected state machines that the snapshot contains. The others stay unchanged. */
    void restore(SnapshotCodec.Input in, FileSnapshotReader reader, IntPredicate isSelected) throws IOException {
        for (String name = in.machine(); name != null; name = in.machine()) {
            int id = MachineIds.of(name);
            InputStream content = in.content(resources.loops()::checkNotStopped);
            CheckpointHeader checkpoint =
                    reader.checkpoints().hasCheckpointOf(id) ? CheckpointHeader.readFrom(content) : null;
            boolean isUsed = checkpoint == null || !checkpoint.isUnused();
            if (isUsed) {
                machines.used().add(id);
            }
            if (id == OperatorEntries.MACHINE) {
                machines.skips().restore(content);
            } else if (isSelected.test(id) && (isUsed || runsInDirectory(id))) {
                restoreMachine(
                        id, name, content, checkpoint, reader.snapshot().point().index());
            }
            content.transferTo(OutputStream.nullOutputStream()); // restore() may not have read to the end
        }
    }

    private boolean runsInDirectory(int id) {
        HostedMachine<?, ?> machine = machines.get(id);
        return machine != null && machine.directory() != null;
    }

    private void restoreMachine(
            int id, String name, InputStream content, @Nullable CheckpointHeader checkpoint, long index)
            throws IOException {
        HostedMachine<?, ?> machine = machines.get(id);
        if (machine == null && halts.of(id) != null) {
            return; // the halt says why there is no instance
        }
        if (machine == null || !machine.type().name().equals(name)) {
            String message = "The snapshot up to index " + index + " contains " + describeMissing(id, name);
            halts.add(new Halt(id, name, index, Halt.Reason.NO_STATE, message, null));
            return;
        }
        if (resources.identity().isSnapshotWrong(id, index)) {
            return; // the state machine is halted as diverged
        }
        try {
            machine.restore(content, checkpoint);
        } catch (Exception | Error e) {
            HostedMachine.rethrowFatal(e);
            rethrowStorageFailure(e);
            content.transferTo(OutputStream.nullOutputStream()); // reports corruption that the exception may hide
            haltAtRestore(id, name, index, machine.lastCall(), e);
        }
    }

    private void haltAtRestore(int id, String name, long index, MachineCall call, Throwable cause) {
        if (FullDisks.hasCaused(cause)) {
            halts.add(Halt.fullDisk(id, name, index, cause));
            return;
        }
        String message = "State machine " + name + " failed to restore the snapshot up to index " + index
                + ", and is halted on this member: " + call + " threw " + cause;
        halts.add(new Halt(id, name, index, Halt.Reason.NO_STATE, message, cause));
    }

    /** Rethrows a storage failure that the state machine may have wrapped, so that it can be repaired. */
    private static void rethrowStorageFailure(Throwable failure) throws StorageException {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException stored) {
                throw stored;
            }
        }
    }
}
