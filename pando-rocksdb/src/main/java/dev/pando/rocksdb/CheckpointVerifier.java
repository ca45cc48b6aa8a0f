package dev.pando.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import org.rocksdb.RocksDBException;

/**
 * Verifies the new files of each checkpoint, because Pando's checksums would otherwise certify whatever they hold.
 * Files that an earlier checkpoint shares are covered by Pando's checksums. One checkpoint task at a time uses it.
 */
final class CheckpointVerifier {
    /** A file in each checkpoint whose files were verified. Checkpoints of Pando 0.3 and imported databases lack it. */
    static final String MARKER = "PANDO-VERIFIED";

    /** The links of a file in the live directory, the last snapshot and the new checkpoint. */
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

    /** A copy, or a file whose snapshot failed after its verification, is new to Pando and must be verified again. */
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
