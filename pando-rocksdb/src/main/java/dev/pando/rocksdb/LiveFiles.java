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

/** Makes a database from the flushed state of another, while that one continues to write and compact. */
final class LiveFiles {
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
            RocksDB.LiveFiles live = db.getLiveFiles(false);
            if (db.getLiveFilesMetaData().stream()
                    .anyMatch(file -> file.largestSeqno() > version.getSequenceNumber())) {
                throw new IOException(
                        "RocksDB flushed later writes by itself, as it does to recover from an I/O error.");
            }
            Set<Path> immutable = new HashSet<>();
            for (String file : live.files) {
                String name = file.substring(file.lastIndexOf('/') + 1);
                if (name.endsWith(".sst") || name.endsWith(".blob")) {
                    immutable.add(linkOrCopy(source.resolve(name), target.resolve(name)));
                } else if (name.startsWith("MANIFEST-")) {
                    Path copy = Files.copy(source.resolve(name), target.resolve(name));
                    try (RandomAccessFile manifest = new RandomAccessFile(copy.toFile(), "rw")) {
                        manifest.setLength(live.manifestFileSize);
                    }
                    Files.writeString(target.resolve("CURRENT"), name + "\n");
                }
            }
            return immutable;
        } finally {
            db.enableFileDeletions();
        }
    }

    private static Path linkOrCopy(Path file, Path link) throws IOException {
        try {
            return Files.createLink(link, file);
        } catch (IOException | UnsupportedOperationException e) {
            return Files.copy(file, link);
        }
    }
}
