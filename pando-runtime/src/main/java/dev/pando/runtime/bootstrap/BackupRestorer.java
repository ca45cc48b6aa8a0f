package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.backup.BackupReader;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.evolution.CommandRandom;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.runtime.statemachine.offline.BackupReplay;
import dev.pando.runtime.statemachine.offline.ReplaySource;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.SnapshotArchive;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup as the only member of a new cluster. The whole backup is verified before anything is written, and
 * the directory becomes usable only once the restore is complete. Runs on the thread that starts the member.
 */
public final class BackupRestorer implements AutoCloseable {
    private static final int WRITE_BYTES = 1 << 20;

    private final DataDirectory directory;
    private final BackupReader.Source source;
    private final BackupReader.Summary summary;

    private Advance advance = Advance.NONE;

    /** The state at the backup's last index; null unless indexes are skipped. */
    private @Nullable BackupReplay replay;

    /**
     * Verifies the backup.
     *
     * @param highestLevel the highest protocol level that the member supports
     * @throws IOException if the source is not a backup or is corrupt
     * @throws InvalidDataException if the backup may need a higher protocol level
     */
    public BackupRestorer(DataDirectory directory, BackupReader.Source source, int highestLevel) throws IOException {
        this.directory = directory;
        this.source = source;
        this.summary = BackupReader.check(source);
        if (summary.level() > highestLevel) {
            throw new InvalidDataException(source.name() + " is from a cluster that had reached protocol level "
                    + summary.level() + ", but this member supports at most level " + highestLevel
                    + ". Restore it with a newer version of Pando, and raise or unset maxProtocolLevel.");
        }
    }

    BackupReader.Summary summary() {
        return summary;
    }

    /** @throws InvalidDataException if a state machine's code is older than its version in the backup */
    BackupRestorer checkVersions(NodeOptions options) {
        String outdated = MachineRegistry.outdated(summary.machines(), new MachineRegistry(options.machines()).refs());
        if (outdated != null) {
            throw new InvalidDataException(source.name() + " was not restored. " + outdated);
        }
        return this;
    }

    /**
     * Makes the restore skip terms, and also indexes if the backup has state machines or the user has requested it. A
     * log cannot have a gap, so the backup is then replayed now, and its state will be stored as a snapshot that also
     * covers the skipped indexes.
     *
     * @throws InvalidDataException if the backup cannot be replayed with these options
     */
    public BackupRestorer advancing(Advance wanted, NodeOptions options, MachineDirectories directories)
            throws IOException {
        advance = wanted;
        if (wanted.isRequested() || hasMachines(options)) {
            requireEmptyDirectory();
            replay = new BackupReplay(
                    ReplaySource.of(ReplaySource.Purpose.RESTORE, source, summary), options, directories);
            replay.run();
            replay.advanceTo(lastIndex());
        }
        return this;
    }

    /** At protocol level 1, a backup has no catalog, so only the options show that it has state machines. */
    private boolean hasMachines(NodeOptions options) {
        return !options.machines().isEmpty() || summary.machines().stream().anyMatch(machine -> !machine.isRetired());
    }

    /**
     * Writes the member's data.
     *
     * @throws InvalidDataException if the directory already contains a member's data
     */
    public void run(MemberId member, ClusterId cluster, String advertised) throws IOException {
        requireEmptyDirectory();
        Identity identity =
                new Identity(member, cluster, Identity.State.RESTORING, advertised, Admission.NONE).withLoneSeed(true);
        directory.save(identity);
        LogStore store = directory.openGroup(NodeConfig.GROUP);
        HardState term = new HardState(advance.termAfter(summary.lastTerm()), member);
        store.write(List.of(new Ready.Persist(term, 0, List.of(), 0)));
        if (replay == null) {
            copy(store);
        } else {
            replay.writeTo(store, lastIndex());
        }
        store.write(List.of(new Ready.Persist(null, 0, List.of(singleMemberEntry(term, identity)), lastIndex())));
        directory.save(identity.withState(Identity.State.ESTABLISHED));
    }

    private void requireEmptyDirectory() {
        if (directory.identity().isPresent()) {
            throw new InvalidDataException("The directory " + directory.path()
                    + " already contains a member's data. Restore the backup into an empty directory, or start the"
                    + " existing member without the backup.");
        }
    }

    /** Returns the index before the new cluster's first entry. */
    private long lastIndex() {
        return replay == null
                ? summary.lastIndex()
                : advance.lastSkipped(summary.lastIndex(), summary.lastTerm(), summary.lastTimeMs());
    }

    private void copy(LogStore store) throws IOException {
        try (BackupReader reader = BackupReader.open(source)) {
            if (reader.snapshot().index() > 0) {
                new SnapshotArchive(reader.snapshotContent()).copyTo(FileSnapshotStore.of(store), reader.snapshot());
                beginAfterSnapshot(store);
            }
            List<LogEntry> batch = readBatch(reader);
            while (!batch.isEmpty()) {
                store.write(List.of(new Ready.Persist(null, 0, batch, store.lastIndex())));
                batch = readBatch(reader);
            }
        }
    }

    private static void beginAfterSnapshot(LogStore store) throws IOException {
        SnapshotPoint point =
                Objects.requireNonNull(store.snapshots().current()).point();
        store.write(List.of(new Ready.Persist(null, point, 0, List.of(), point.index())));
    }

    private static List<LogEntry> readBatch(BackupReader reader) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        while (bytes < WRITE_BYTES) {
            LogEntry entry = reader.next();
            if (entry == null) {
                break;
            }
            entries.add(entry);
            bytes += entry.length();
        }
        return entries;
    }

    /** Builds a configuration entry with only the new member, in a term later than any in the backup. */
    private LogEntry singleMemberEntry(HardState term, Identity identity) {
        Configuration alone = Configuration.of(new Server(identity.member(), identity.advertised()))
                .atLevel(summary.level())
                .withMachines(CommandRandom.reseed(summary.machines(), identity.cluster()));
        return LogEntry.encode(
                NodeConfig.GROUP,
                lastIndex() + 1,
                term.term(),
                summary.lastTimeMs(),
                Proposal.configuration(alone.encode()));
    }

    @Override
    public void close() throws IOException {
        if (replay != null) {
            replay.close();
        }
    }
}
