package dev.pando;

import dev.pando.backup.BackupException;
import dev.pando.backup.BackupReader;
import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A summary of the backup that {@link PandoClient#backup} wrote: a snapshot, if the member had one, and the log after
 * it.
 *
 * @param cluster the cluster that was backed up
 * @param lastIndex the last index that the backup covers. It includes all entries acknowledged before the backup began
 * @param lastTerm the term at that index
 * @param bytes the size of the backup
 * @param snapshotIndex the last index that the snapshot covers; 0 if the backup holds every entry from index 1
 * @apiNote Application API.
 */
public record Backup(ClusterId cluster, long lastIndex, long lastTerm, long bytes, long snapshotIndex) {

    /**
     * Reads a whole backup file, and checks its checksums and the order of its entries.
     *
     * @throws InvalidDataException if the backup is corrupt or truncated
     * @throws IOException if the file cannot be read, is not a backup, or needs a newer version of Pando
     */
    public static Backup verify(Path file) throws IOException {
        Objects.requireNonNull(file, "file");
        try {
            BackupReader.Summary found = BackupReader.check(BackupReader.Source.of(file));
            return new Backup(
                    found.cluster(), found.lastIndex(), found.lastTerm(), Files.size(file), found.snapshotIndex());
        } catch (BackupException e) {
            if (e.isUnknownFormat()) {
                throw e;
            }
            throw new InvalidDataException(String.valueOf(e.getMessage()), e);
        }
    }
}
