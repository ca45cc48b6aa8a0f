package dev.pando.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import org.rocksdb.RocksDBException;

/**
 * Pando <i>adopts</i> a checkpoint by making its files a Raft snapshot, and computes its own checksums of them then. If
 * a file were already corrupt, those checksums would match the corrupt bytes, and other members would accept it. This
 * class therefore first verifies each new file with RocksDB's checksums.
 *
 * <p>A file that an earlier snapshot has adopted is skipped, because Pando's checksums cover it. One checkpoint task at
 * a time uses this class.
 */
final class CheckpointVerifier {
    /** A file in each checkpoint whose files were verified. Checkpoints of Pando 0.3 and imported databases lack it. */
    static final String MARKER = "PANDO-VERIFIED";

    /** An adopted file has hard links in the live directory, in the last snapshot and in the new checkpoint. */
    private static final int LINKS_IF_ADOPTED = 3;

    private final Path directory;

    /** The names of the files in the last verified checkpoint. */
    private volatile Set<String> verified;

    /** @param files the names of the directory's files before RocksDB opened it */
    CheckpointVerifier(Path directory, Set<String> files) {
        this.directory = directory;
        this.verified = files.contains(MARKER) ? files : Set.of();
    }

    void verify(Path checkpoint) throws IOException, RocksDBException {
        Set<String> names = ExistingFiles.list(checkpoint);
        for (String name : names) {
            Scope.checkInterrupt();
            Path file = checkpoint.resolve(name);
            if (name.startsWith("MANIFEST-")) {
                FileChecksums.verifyManifest(file);
            } else if (name.endsWith(".sst") && !isAdopted(file, name)) {
                FileChecksums.verifyTable(file);
            } else if (name.endsWith(".blob") && !isAdopted(file, name)) {
                FileChecksums.verifyBlobs(file);
            }
        }
        Files.writeString(checkpoint.resolve(MARKER), "1\n");
        verified = names;
    }

    /**
     * Returns whether an earlier snapshot shares a file. A known name does not prove that: the file may be a new copy,
     * or the earlier snapshot may have failed after its verification.
     */
    private boolean isAdopted(Path file, String name) throws IOException {
        if (!verified.contains(name)) {
            return false;
        }
        if (file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return (int) Files.getAttribute(file, "unix:nlink") >= LINKS_IF_ADOPTED;
        }
        try {
            return Files.isSameFile(file, directory.resolve(name));
        } catch (NoSuchFileException e) {
            return false; // compacted away meanwhile
        }
    }
}
