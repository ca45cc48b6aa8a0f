package dev.pando.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * RocksDB's <i>live files</i> are those that hold its flushed state. {@link Flusher} uses this class to link them into
 * a checkpoint directory, while the database continues to write and compact.
 */
final class LiveFiles {
    private static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    private LiveFiles() {}

    /**
     * Links the table and blob files, and copies the manifest as far as it describes them.
     *
     * @param version the state that the files must hold
     * @return the immutable files
     */
    static Set<Path> link(RocksDB db, Snapshot version, Path source, Path target) throws IOException, RocksDBException {
        db.disableFileDeletions();
        try {
            RocksDB.LiveFiles live = db.getLiveFiles(/* flushMemtable= */ false);
            boolean hasLaterWrites = db.getLiveFilesMetaData().stream()
                    .anyMatch(file -> file.largestSeqno() > version.getSequenceNumber());
            if (hasLaterWrites) {
                throw new IOException(
                        "RocksDB flushed later writes by itself, as it does to recover from an I/O error.");
            }
            checkPresent(live, source);
            Set<Path> immutable = new HashSet<>();
            for (String file : live.files) {
                String name = nameOf(file);
                if (isImmutable(name)) {
                    Path linked = linkOrCopy(source.resolve(name), target.resolve(name));
                    immutable.add(linked);
                } else if (name.startsWith("MANIFEST-")) {
                    copyPrefix(source.resolve(name), target.resolve(name), live.manifestFileSize);
                    Files.writeString(target.resolve("CURRENT"), name + "\n");
                }
            }
            return immutable;
        } finally {
            db.enableFileDeletions();
        }
    }

    /**
     * RocksDB's Java API reports a missing file like any other I/O error. Returns a {@link CorruptFileException} for an
     * I/O error if a live file is missing, and otherwise the error itself.
     */
    static Exception explain(RocksDB db, Path directory, Exception error) {
        if (!RocksErrors.hasCode(error, Status.Code.IOError)) {
            return error;
        }
        try {
            db.disableFileDeletions();
            try {
                checkPresent(db.getLiveFiles(/* flushMemtable= */ false), directory);
            } finally {
                db.enableFileDeletions();
            }
        } catch (CorruptFileException missing) {
            missing.addSuppressed(error);
            return missing;
        } catch (RocksDBException another) {
            error.addSuppressed(another);
        }
        return error;
    }

    private static void checkPresent(RocksDB.LiveFiles live, Path directory) throws CorruptFileException {
        for (String file : live.files) {
            String name = nameOf(file);
            if ((isImmutable(name) || name.startsWith("MANIFEST-")) && Files.notExists(directory.resolve(name))) {
                throw new CorruptFileException(directory.resolve(name), "the file is missing");
            }
        }
    }

    private static String nameOf(String file) {
        return file.substring(file.lastIndexOf('/') + 1);
    }

    private static boolean isImmutable(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob");
    }

    private static void copyPrefix(Path file, Path copy, long length) throws IOException {
        Files.copy(file, copy);
        try (RandomAccessFile opened = new RandomAccessFile(copy.toFile(), "rw")) {
            opened.setLength(length);
        }
    }

    private static Path linkOrCopy(Path file, Path link) throws IOException {
        if (IS_WINDOWS) {
            return Files.copy(file, link); // a link may not be deletable while RocksDB has the file open
        }
        try {
            return Files.createLink(link, file);
        } catch (IOException | UnsupportedOperationException e) {
            return Files.copy(file, link);
        }
    }
}
