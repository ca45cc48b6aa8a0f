package dev.pando.runtime.statemachine.offline;

import dev.pando.Backup;
import dev.pando.InvalidDataException;
import dev.pando.MachineType;
import dev.pando.RegisteredMachine;
import dev.pando.backup.ImportFiles;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.evolution.CommandRandom;
import dev.pando.internal.format.MachineKinds;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.instance.MachineUse;
import dev.pando.runtime.statemachine.instance.PendingCheckpoint;
import dev.pando.runtime.statemachine.instance.StoreContext;
import dev.pando.runtime.statemachine.lifecycle.InitialFiles;
import dev.pando.storage.FileDisk;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotWriter;
import dev.pando.storage.store.LogOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets an application start a cluster from databases that it already has. This class turns the databases into a backup:
 * it copies each one, opens the copy with its state machine's factory, and adds a checkpoint of the files to the
 * backup's snapshot.
 *
 * <p>A cluster that is restored from the backup has no log before that snapshot, so every member and every later backup
 * receives the data. Runs on the caller's thread.
 */
public final class DatabaseImport {
    /** A snapshot needs a configuration. The restore replaces this member, whose address is never valid. */
    private static final String NO_ADDRESS = "import.invalid:1";

    private static final long MAX_TIME_MS = 1_000_000_000_000_000L;

    private final NodeOptions options;
    private final SecureRandom random = new SecureRandom();
    private final ClusterId cluster;
    private final CallTracker calls = CallTracker.onCallerThread();
    private final List<Source> sources = new ArrayList<>();
    /** The protocol level at which the restored cluster starts. */
    private final int level;

    private record Source(RegisteredMachine<?, ?> spec, Path directory) {}

    /** See {@code RaftOptions.importDatabases}. */
    public DatabaseImport(NodeOptions options, Map<? extends MachineType<?, ?>, Path> databases) {
        this(options, databases, null);
    }

    /** @param id the backup's cluster id, which a restored cluster records; null for a random one */
    public DatabaseImport(
            NodeOptions options, Map<? extends MachineType<?, ?>, Path> databases, @Nullable ClusterId id) {
        this.options = options;
        this.cluster = id != null ? id : new ClusterId(random.nextLong(), random.nextLong());
        boolean isLevelUnset = options.maxProtocolLevel() == 0;
        int limit = isLevelUnset ? ProtocolLevel.HIGHEST : options.maxProtocolLevel();
        int wanted = MachineKinds.wantedLevel(
                options.machines().stream().map(spec -> spec.type().kind()));
        this.level = Math.min(limit, wanted);
        if (options.isWitness()) {
            throw new IllegalStateException("A witness() cannot import databases. Use the options of a full member.");
        }
        if (databases.isEmpty()) {
            throw new IllegalArgumentException("Give at least one database to import.");
        }
        databases.forEach((type, directory) -> sources.add(new Source(registered(type), directory)));
        sources.sort(Comparator.comparingInt(source -> source.spec().type().id()));
    }

    private RegisteredMachine<?, ?> registered(MachineType<?, ?> type) {
        return options.machines().stream()
                .filter(spec -> spec.type().name().equals(type.name()) && spec.hasDirectory())
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Register state " + type + " with machineInDirectory() before you import its database."));
    }

    public Backup writeTo(Path backup, long timeMs) throws IOException {
        if (timeMs < 0 || timeMs > MAX_TIME_MS) {
            throw new IllegalArgumentException("timeMs must be from 0 to " + MAX_TIME_MS + ", but is " + timeMs + ".");
        }
        SnapshotPoint point = firstPoint(timeMs);
        List<Path> databases = sources.stream().map(Source::directory).toList();
        try (ImportFiles files = new ImportFiles(backup, databases);
                FileSnapshotStore store = FileSnapshotStore.find(
                        new FileDisk(), files.newDirectory("group"), NodeConfig.GROUP, LogOptions.defaults())) {
            writeSnapshot(store, point, files);
            try (FileSnapshotReader snapshot = Objects.requireNonNull(store.open())) {
                long bytes = files.writeBackup(cluster, point, SnapshotCodec.stream(snapshot.asArchive()));
                return new Backup(cluster, point.index(), point.term(), bytes, point.index());
            }
        }
    }

    /** Returns the position of a snapshot that covers one made-up entry, the cluster's first configuration. */
    private SnapshotPoint firstPoint(long timeMs) {
        Server placeholder = new Server(new MemberId(random.nextLong(), random.nextLong()), NO_ADDRESS);
        List<CatalogEntry> catalog = options.machines().stream()
                .map(spec -> catalogEntry(spec.type()))
                .toList();
        Configuration configuration =
                Configuration.of(placeholder).atLevel(level).withMachines(catalog);
        long index = 1;
        long term = 1;
        return new SnapshotPoint(index, term, timeMs, new StoredLog.ConfigurationAt(index, configuration), List.of());
    }

    private CatalogEntry catalogEntry(MachineType<?, ?> type) {
        long seed = CommandRandom.seedOf(cluster);
        return new CatalogEntry(type.name(), type.kind(), /* isRetired= */ false, type.version(), seed);
    }

    private void writeSnapshot(FileSnapshotStore store, SnapshotPoint point, ImportFiles files) throws IOException {
        try (FileSnapshotWriter writer = store.create(point, /* hasFiles= */ true)) {
            int machineCount = 1 + sources.size(); // every snapshot also has the built-in SkipRegistry
            SnapshotCodec.MachineOutput output = new SnapshotCodec.MachineOutput(
                    writer, AppliedState.beginning().sessions(), List.of(), machineCount, DatabaseImport::neverAbort);
            output.write(SkipRegistry.TYPE.name(), new SkipRegistry().view());
            for (Source source : sources) {
                MachineType<?, ?> type = source.spec().type();
                Path directory = files.newDirectory("store-" + type.id());
                copyAndCheckpoint(source, directory, writer);
                output.write(type.name(), out -> {}); // the state is in the checkpoint's files
            }
            output.flush();
            writer.finish();
        }
    }

    private void copyAndCheckpoint(Source source, Path directory, FileSnapshotWriter writer) throws IOException {
        Set<Path> copied = ImportFiles.copy(source.directory(), directory);
        try {
            HostedMachine<?, ?> machine =
                    HostedMachine.create(source.spec(), new StoreContext(directory, Optional.empty()), calls);
            try {
                checkpoint(machine, copied, writer);
            } catch (IOException | RuntimeException | Error e) {
                machine.closeAfter(e);
                throw e;
            }
            machine.close();
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new InvalidDataException(
                    source.directory() + " cannot be imported into state "
                            + source.spec().type() + ": " + Failures.messageOf(e),
                    e);
        }
    }

    private void checkpoint(HostedMachine<?, ?> machine, Set<Path> copied, FileSnapshotWriter writer)
            throws IOException {
        if (!machine.takesCheckpointsAt(level)) {
            throw new IllegalArgumentException("The state machine does not implement FileStateMachine.");
        }
        boolean hasData = InitialFiles.hasData(machine).orElse(false);
        PendingCheckpoint checkpoint = new PendingCheckpoint(new MachineUse(machine), calls);
        checkpoint.begin();
        checkpoint.writeTo(writer, DatabaseImport::neverAbort);

        // A store that does not find its files creates an empty database beside them.
        Path checkpointDirectory = MachineDirectories.checkpointOf(Objects.requireNonNull(machine.directory()));
        boolean usesNoCopiedFile = Collections.disjoint(copied, ImportFiles.namesIn(checkpointDirectory));
        if (!hasData && usesNoCopiedFile) {
            throw new IllegalArgumentException("The directory holds no database that this store opens. Give the"
                    + " directory whose content the factory expects in MachineContext.directory(), not one above or"
                    + " below it.");
        }
    }

    /** The check with which a snapshot's writer asks whether to stop. Nothing cancels an import. */
    private static void neverAbort() {}
}
