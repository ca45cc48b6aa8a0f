package dev.pando.runtime.bootstrap;

import dev.pando.InvalidDataException;
import dev.pando.backup.BackupReader;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.storage.LogStore;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Restores a backup as the only member of a new cluster. The whole backup is verified before anything is written, and
 * the directory becomes usable only once the restore is complete. Runs on the thread that starts the member.
 */
public final class BackupRestorer {
    private static final int WRITE_BYTES = 1 << 20;

    private final DataDirectory directory;
    private final BackupReader.Source source;
    private final BackupReader.Summary summary;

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

    /**
     * Writes the member's data.
     *
     * @throws InvalidDataException if the directory already contains a member's data
     */
    public void run(MemberId member, ClusterId cluster, String advertised) throws IOException {
        if (directory.identity().isPresent()) {
            throw new InvalidDataException("The directory " + directory.path()
                    + " already contains a member's data. Restore the backup into an empty directory, or start the"
                    + " existing member without the backup.");
        }
        Identity identity = new Identity(member, cluster, Identity.State.RESTORING, advertised, Admission.NONE);
        directory.save(identity);
        LogStore store = directory.openGroup(NodeConfig.GROUP);
        HardState term = new HardState(summary.lastTerm() + 1, member);
        store.write(List.of(new Ready.Persist(term, 0, List.of(), 0)));
        try (BackupReader reader = BackupReader.open(source)) {
            List<LogEntry> batch = readBatch(reader);
            while (!batch.isEmpty()) {
                store.write(List.of(new Ready.Persist(null, 0, batch, store.lastIndex())));
                batch = readBatch(reader);
            }
        }
        store.write(
                List.of(new Ready.Persist(null, 0, List.of(singleMemberEntry(term, identity)), summary.lastIndex())));
        directory.save(identity.withState(Identity.State.ESTABLISHED));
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
                .withMachines(summary.machines());
        return LogEntry.encode(
                NodeConfig.GROUP,
                summary.lastIndex() + 1,
                term.term(),
                summary.lastTimeMs(),
                Proposal.configuration(alone.encode()));
    }
}
