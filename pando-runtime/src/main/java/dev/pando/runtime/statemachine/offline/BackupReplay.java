package dev.pando.runtime.statemachine.offline;

import dev.pando.InvalidDataException;
import dev.pando.RegisteredMachine;
import dev.pando.backup.ContentReader;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.evolution.CatalogHistory;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.EntryApplier;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.runtime.statemachine.instance.CheckpointHeader;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.InstanceRecord;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.instance.MachineUse;
import dev.pando.runtime.statemachine.instance.PendingCheckpoint;
import dev.pando.runtime.statemachine.instance.StoreContext;
import dev.pando.runtime.statemachine.lifecycle.InitialFiles;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotWriter;
import dev.pando.storage.snapshot.SnapshotArchive;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Computes the state at the end of a backup without running a member: restores the backup's snapshot into new instances
 * of the state machines, and applies its entries at their original indexes. Where a member would halt, the replay
 * fails. A recovery passes a member's own files in place of a backup. Runs on the caller's thread.
 */
public final class BackupReplay implements AutoCloseable {
    private static final int BATCH_BYTES = 1 << 20;

    private final ReplaySource source;
    private final MachineDirectories directories;
    private final int level;
    private final CallTracker calls = CallTracker.onCallerThread();
    private final Map<Integer, StoreContext> contexts = new TreeMap<>();
    private final Set<Integer> checkpointed = new HashSet<>();
    private final NodeOptions options;
    private final boolean ignoresRawEntries;
    private final Map<Integer, CatalogEntry> catalog = new TreeMap<>();
    private final Map<Integer, HostedMachine<?, ?>> machines = new TreeMap<>();
    private final InstanceRecord.Owner owner = new InstanceRecord.Owner();
    private final SkipRegistry skips = new SkipRegistry();
    private final CatalogHistory catalogs = new CatalogHistory();
    private final Set<Long> skipRequests = new HashSet<>();
    private final Set<Integer> leftOut = new HashSet<>();
    private AppliedState state = AppliedState.beginning();
    private ResultCache results = new ResultCache();
    private boolean hasEventSnapshot;
    private boolean hasHalted;

    public BackupReplay(ReplaySource source, NodeOptions options, MachineDirectories directories) {
        this.directories = directories;
        this.level = source.level();
        this.source = source;
        this.options = options;
        this.ignoresRawEntries =
                !options.machines().isEmpty() && (!source.machines().isEmpty() || options.acceptsMixedLog());
        source.machines().forEach(entry -> catalog.put(MachineIds.of(entry.name()), entry));
        if (source.purpose() == ReplaySource.Purpose.EXPORT) {
            leftOut.addAll(catalog.keySet());
            options.machines().forEach(spec -> leftOut.remove(spec.type().id()));
        }
    }

    /** @throws InvalidDataException if the backup's state cannot be computed, or cannot be stored as a snapshot */
    public void run() throws IOException {
        List<Request> lateRequests = findSkips();
        for (RegisteredMachine<?, ?> spec : options.machines()) {
            StoreContext context = directories.prepare(spec);
            if (context != null) {
                contexts.put(spec.type().id(), context);
            }
        }
        try (ContentReader reader = source.opener().open()) {
            if (reader.snapshot().index() > 0) {
                restore(reader);
            }
            lateRequests.forEach(this::checkIsInSnapshot);
            long batchBytes = 0;
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                apply(entry);
                batchBytes += entry.length();
                if (batchBytes >= BATCH_BYTES) {
                    endBatch();
                    batchBytes = 0;
                }
            }
            endBatch();
        }
    }

    /** @throws InvalidDataException if a state machine in the catalog is not registered, even one without commands */
    public void requireAllMachines() {
        for (int id : catalog.keySet()) {
            if (!isRetired(id) && !machines.containsKey(id)) {
                create(id, "with id " + id);
            }
        }
    }

    /** Returns whether {@link #run} has failed because a state machine could not apply an entry. */
    boolean hasHalted() {
        return hasHalted;
    }

    private void endBatch() {
        for (HostedMachine<?, ?> machine : machines.values()) {
            Throwable failure = machine.endBatch();
            if (failure != null) {
                throw machineFailed(machine, "end a batch", failure);
            }
        }
    }

    /** Closes one state machine that keeps files. Returns its directory, which lasts until {@link #close}. */
    public Path closeFilesOf(int id) {
        HostedMachine<?, ?> machine = Objects.requireNonNull(machines.remove(id));
        try {
            machine.closeInstance();
        } catch (Exception | Error e) {
            throw machineFailed(machine, "close", e);
        }
        return Objects.requireNonNull(contexts.get(id)).directory();
    }

    /** Closes the instances, and deletes their directories. */
    @Override
    public void close() throws IOException {
        for (HostedMachine<?, ?> machine : machines.values()) {
            try {
                if (!isReused(machine)) {
                    machine.close();
                }
            } catch (Exception | Error e) {
                LoggerFactory.getLogger(BackupReplay.class).warn("State {} could not be closed.", machine.type(), e);
            }
        }
        owner.release();
        directories.deleteAll();
    }

    /** Returns whether the factory returns this instance again, so that the restored member will use it. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isReused(HostedMachine<?, ?> machine) {
        if (machine.directory() != null || !machine.holdsResources()) {
            return false;
        }
        try {
            HostedMachine<?, ?> second = HostedMachine.create(
                    options.machines().stream()
                            .filter(spec -> spec.type().id() == machine.id())
                            .findAny()
                            .orElseThrow(),
                    null,
                    calls);
            if (second.machine() == machine.machine()) {
                return true;
            }
            second.close();
        } catch (Exception | Error e) {
            // The first instance may hold a lock that the factory needs.
        }
        return false;
    }

    /**
     * Reads the skip requests ahead, because each follows the entry that it skips, which may be another request.
     *
     * @return the requests for entries that the snapshot covers
     */
    private List<Request> findSkips() throws IOException {
        long snapshotIndex;
        TreeMap<Long, Request> requests = new TreeMap<>();
        try (ContentReader reader = source.opener().open()) {
            snapshotIndex = reader.snapshot().index();
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                if (entry.machine() == OperatorEntries.MACHINE
                        && OperatorEntries.targetIndex(ByteBuffer.wrap(entry.payload())) != 0) {
                    requests.put(entry.index(), new Request(ByteBuffer.wrap(entry.payload()), entry.timeMs()));
                }
            }
        }
        List<Request> late = new ArrayList<>();
        requests.descendingMap().forEach((index, request) -> {
            if (skips.isSkipped(index)) {
                return;
            }
            if (OperatorEntries.targetIndex(request.payload()) <= snapshotIndex) {
                late.add(request);
            } else {
                skips.add(request.payload(), request.timeMs());
            }
        });
        skipRequests.addAll(requests.keySet());
        return late;
    }

    private void checkIsInSnapshot(Request request) {
        if (!skips.contains(request.payload())) {
            throw failure("its snapshot includes entry " + OperatorEntries.targetIndex(request.payload())
                    + ", which an operator later skipped or postponed. Use the data of another member.");
        }
    }

    /** A request to skip an entry or postpone a deadline. */
    private record Request(ByteBuffer payload, long timeMs) {}

    private void restore(ContentReader reader) throws IOException {
        long index = reader.snapshot().index();
        SnapshotArchive archive = new SnapshotArchive(reader.snapshotContent());
        Map<Integer, Path> targets = new TreeMap<>();
        contexts.forEach((id, context) -> targets.put(id, context.directory()));
        SnapshotCodec.Input in = new SnapshotCodec.Input(archive.extract(targets), index);
        contexts.keySet().stream().filter(archive::hasCheckpointOf).forEach(checkpointed::add);
        for (int id : checkpointed) {
            Objects.requireNonNull(contexts.get(id)).recordCheckpoint();
        }
        state = AppliedState.of(reader.snapshot(), in.sessions());
        catalogs.reset(reader.snapshot().configuration().configuration());
        hasEventSnapshot = !in.hasStateMachines();
        if (hasEventSnapshot) {
            if (!options.machines().isEmpty()) {
                throw failure("its snapshot is of a raw log. Register no state machines.");
            }
            return;
        }
        results = in.results();
        for (String name = in.machine(); name != null; name = in.machine()) {
            int id = MachineIds.of(name);
            InputStream content = in.content();
            CheckpointHeader checkpoint = archive.hasCheckpointOf(id) ? CheckpointHeader.readFrom(content) : null;
            boolean isIgnored = checkpoint != null && checkpoint.isUnused() && !contexts.containsKey(id);
            if (id == OperatorEntries.MACHINE) {
                skips.restore(content);
            } else if (!isRetired(id) && !isIgnored) {
                HostedMachine<?, ?> machine = create(id, "'" + name + "'");
                try {
                    machine.restore(content, checkpoint);
                } catch (Exception | Error e) {
                    throw machineFailed(machine, "restore the snapshot up to index " + index, e);
                }
                checkIsReset(machine);
            }
            content.transferTo(OutputStream.nullOutputStream());
        }
    }

    private void apply(LogEntry entry) {
        int id = entry.machine();
        if (skips.isSkipped(entry.index())) {
            record(entry, EntryApplier.SKIPPED.encode(SkipRegistry.TYPE.results()));
        } else if (id == OperatorEntries.MACHINE) {
            CommandOutcome<String> outcome = skipRequests.contains(entry.index())
                    ? EntryApplier.SKIP_DONE
                    : CommandOutcome.notDone(OperatorEntries.reason(ByteBuffer.wrap(entry.payload())));
            record(entry, outcome.encode(SkipRegistry.TYPE.results()));
        } else if (id != 0 && !isRetired(id)) {
            HostedMachine<?, ?> machine = machines.get(id);
            if (machine == null) {
                machine = create(id, "with id " + id);
                checkIsReset(machine);
            }
            applyTo(machine, entry);
        } else if (id != 0) { // keeps the session's results consecutive
            CommandOutcome<String> outcome = new CommandOutcome<>(null, "The state machine was retired.");
            record(entry, outcome.encode(SkipRegistry.TYPE.results()));
        } else if (entry.kind() == EntryKind.DATA && !ignoresRawEntries) {
            throw rawEntryFailure(entry);
        }
        state.apply(Entries.runsOf(List.of(entry))[0]);
        if (entry.kind() == EntryKind.CONFIG) {
            catalogs.add(entry.index(), Configuration.decode(entry.payload()));
        }
        if (entry.kind() == EntryKind.SESSION) {
            results.forget(entry.session());
        }
        if (entry.kind() == EntryKind.SESSION || entry.kind() == EntryKind.CONFIG) {
            results.retain(session -> state.sessions().get(session) != null);
        }
    }

    private InvalidDataException rawEntryFailure(LogEntry entry) {
        if (!options.machines().isEmpty()) {
            return failure("entry " + entry.index() + " is a raw entry. Register no state machines.");
        }
        return failure("entry " + entry.index() + " is a raw entry, and the index cannot be advanced after one."
                + " Continue without advancing the index. To advance it then, cover the whole log with"
                + " Log.compact, " + source.purpose().howToAdvanceLater + ".");
    }

    private <C, R> void applyTo(HostedMachine<C, R> machine, LogEntry entry) {
        try {
            if (entry.kind() == EntryKind.DATA) {
                CommandOutcome<R> outcome =
                        machine.apply(entry.index(), entry, ByteBuffer.wrap(entry.payload()), catalogs);
                record(
                        entry,
                        machine.call(
                                MachineCall.ENCODE_RESULT,
                                () -> outcome.encode(machine.type().results())));
            } else {
                machine.applyTimer(entry, catalogs);
            }
        } catch (Exception | Error e) {
            hasHalted = true;
            throw machineFailed(machine, "apply entry " + entry.index() + " in " + machine.lastCall(), e);
        }
    }

    private void record(LogEntry entry, byte[] outcome) {
        if (entry.session() != 0) {
            results.add(entry.session(), entry.sequence(), outcome);
        }
    }

    /** An export treats the state machines that it does not need like retired ones. */
    private boolean isRetired(int id) {
        CatalogEntry entry = catalog.get(id);
        return (entry != null && entry.isRetired()) || leftOut.contains(id);
    }

    private HostedMachine<?, ?> create(int id, String description) {
        HostedMachine<?, ?> machine = createIfRegistered(id);
        if (machine != null) {
            return machine;
        }
        CatalogEntry entry = catalog.get(id);
        throw failure("it uses the state machine " + (entry == null ? description : "'" + entry.name() + "'")
                + (entry == null || entry.kind().isEmpty() ? "" : " of kind '" + entry.kind() + "'")
                + ". Register the same state machines as in the original cluster. " + source.purpose().whereToRegister);
    }

    private @Nullable HostedMachine<?, ?> createIfRegistered(int id) {
        CatalogEntry entry = catalog.get(id);
        for (RegisteredMachine<?, ?> spec : options.machines()) {
            boolean fits = entry == null
                    || (entry.name().equals(spec.type().name())
                            && MachineRegistry.areCompatible(
                                    entry.kind(), spec.type().kind()));
            if (spec.type().id() == id && fits) {
                HostedMachine<?, ?> machine = HostedMachine.create(spec, contexts.get(id), calls);
                boolean isAcquired = machine.record().acquire(owner, id, machine::isStateless);
                if (!isAcquired) {
                    throw unusable(machine, InstanceRecord.SHARED);
                }
                machine.setPostponed(skips.postponed());
                machines.put(id, machine);
                checkInitialState(machine);
                return machine;
            }
        }
        return null;
    }

    private void checkInitialState(HostedMachine<?, ?> machine) {
        boolean isNew = !checkpointed.contains(machine.id()) && !machine.needsReset();
        if (isNew && InitialFiles.hasData(machine).orElse(false)) {
            throw InitialFiles.rejection(machine);
        }
    }

    private void checkIsReset(HostedMachine<?, ?> machine) {
        machine.acceptIfStateless();
        if (machine.needsReset()) {
            throw unusable(machine, InstanceRecord.USED);
        }
    }

    private InvalidDataException unusable(HostedMachine<?, ?> machine, String reason) {
        return failure("state machine " + machine.type().name() + " cannot run: " + reason + ".");
    }

    private InvalidDataException machineFailed(HostedMachine<?, ?> machine, String task, Throwable cause) {
        HostedMachine.rethrowFatal(cause);
        String reason = "state machine " + machine.type().name() + " failed to " + task + ": " + cause
                + ". Nothing was changed. Correct the state machine, and try again.";
        return new InvalidDataException(message(reason), cause);
    }

    private InvalidDataException failure(String reason) {
        return new InvalidDataException(message(reason));
    }

    private String message(String reason) {
        return source.name() + " cannot be " + source.purpose().participle + ", because " + reason;
    }

    /**
     * Notifies the state machines of the skipped indexes, including those that were first used after the backup. Does
     * nothing at protocol level 1, which has no catalog, and where the state must stay readable by the first release.
     */
    public void advanceTo(long index) {
        for (int id : catalog.keySet()) {
            HostedMachine<?, ?> machine =
                    machines.containsKey(id) || isRetired(id) ? machines.get(id) : createIfRegistered(id);
            if (machine != null) {
                checkIsReset(machine);
                machine.record().markUsed();
                try {
                    machine.run(
                            MachineCall.ON_INDEX_ADVANCED,
                            () -> machine.machine().onIndexAdvanced(index));
                    machine.run(MachineCall.END_BATCH, machine.machine()::endBatch);
                } catch (Exception | Error e) {
                    throw machineFailed(machine, "advance to index " + index, e);
                }
            }
        }
    }

    /** Returns the point of a snapshot that holds this state and covers the log up to a later index. */
    private SnapshotPoint pointAt(long index) {
        SnapshotPoint last = state.point();
        ConfigurationAt configuration = last.configuration();
        if (configuration.index() == last.index()) {
            // The entry of a recovery stays the last one, which shows that the new cluster has not served yet.
            configuration = new ConfigurationAt(index, configuration.configuration());
        }
        return new SnapshotPoint(index, last.term(), last.timeMs(), configuration, last.removed());
    }

    /** Stores the state as a snapshot that covers the log up to a later index, and begins the log after that. */
    public void writeTo(LogStore store, long index) throws IOException {
        boolean hasFiles = machines.values().stream().anyMatch(machine -> machine.takesCheckpointsAt(level));
        SnapshotPoint point = pointAt(index);
        FileSnapshotStore snapshots = FileSnapshotStore.of(store);
        try (FileSnapshotWriter writer = snapshots.create(point, hasFiles)) {
            writeTo(writer);
            writer.finish();
        }
        snapshots.allowRestartAfterCurrent();
        store.write(List.of(new Ready.Persist(null, point, 0, List.of(), index)));
    }

    private void writeTo(FileSnapshotWriter writer) throws IOException {
        if (hasEventSnapshot) {
            copyEvents(writer);
        } else if (options.machines().isEmpty()) {
            SnapshotCodec.write(writer, state.sessions(), List.of(), () -> {});
        } else {
            SnapshotCodec.MachineOutput output = new SnapshotCodec.MachineOutput(
                    writer, state.sessions(), results.all(), 1 + machines.size(), () -> {});
            output.write(SkipRegistry.TYPE.name(), skips.view());
            for (HostedMachine<?, ?> machine : machines.values()) {
                output.write(machine.type().name(), out -> snapshot(machine, writer, out));
            }
            output.flush();
        }
    }

    private void snapshot(HostedMachine<?, ?> machine, FileSnapshotWriter writer, OutputStream out)
            throws StorageException {
        try {
            if (machine.takesCheckpointsAt(level)) {
                PendingCheckpoint checkpoint = new PendingCheckpoint(new MachineUse(machine), calls);
                checkpoint.begin();
                checkpoint.writeTo(writer, () -> {});
            } else {
                machine.run(MachineCall.SNAPSHOT, () -> machine.machine().snapshot(out));
            }
        } catch (StorageException e) {
            throw e;
        } catch (Exception | Error e) {
            HostedMachine.rethrowFatal(e);
            String reason = "state machine " + machine.type().name() + " failed to write its snapshot: " + e
                    + ". Correct the state machine, " + source.purpose().howToRetry + ".";
            throw new InvalidDataException(message(reason), e);
        }
    }

    private void copyEvents(SnapshotStore.Writer writer) throws IOException {
        try (ContentReader reader = source.opener().open()) {
            SnapshotCodec.Input in = new SnapshotCodec.Input(
                    reader.snapshotContent(), reader.snapshot().index());
            SnapshotCodec.copyEvents(in, writer, state.sessions());
        }
    }
}
