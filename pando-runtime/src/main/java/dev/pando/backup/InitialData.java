package dev.pando.backup;

import dev.pando.core.membership.ClusterId;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A file from which a new cluster starts: a backup, or a database that is converted into one. The option that names it
 * usually stays in the start command, so each start checks the file. Used by the starting thread.
 */
public interface InitialData {
    /**
     * What a file holds.
     *
     * @param source the cluster id in the backup
     * @param trailerIndex the index in the backup's trailer, which tells the backups of one cluster apart
     * @param fingerprint a text without spaces that is equal for files with the same data
     */
    record Content(ClusterId source, long trailerIndex, String fingerprint) {
        /** Reads only the header and the trailer, whose checksum covers the file. Returns null on failure. */
        public static @Nullable Content ofBackup(Path backup) {
            if (!Files.isRegularFile(backup)) {
                return null;
            }
            try (BackupReader reader = BackupReader.open(BackupReader.Source.of(backup));
                    DataInputStream in = new DataInputStream(Files.newInputStream(backup))) {
                long bytes = Files.size(backup);
                in.skipNBytes(bytes - 2 * Long.BYTES - Integer.BYTES);
                long index = in.readLong();
                in.skipNBytes(Long.BYTES); // the term
                String checksum = HexFormat.of().formatHex(in.readNBytes(Integer.BYTES));
                return new Content(reader.cluster(), index, reader.cluster() + "-" + bytes + "-" + checksum);
            } catch (IOException e) {
                return null; // a restore reports the cause
            }
        }
    }

    Path file();

    /** Returns null if the file is missing or invalid. Only the peer that bootstraps needs a backup. */
    @Nullable Content content();

    /** Returns the backup to restore. Called only on the member that bootstraps. */
    Path backup();

    /** Returns the least number of indexes to skip after the backup's last one. */
    long advanceBy();
}
