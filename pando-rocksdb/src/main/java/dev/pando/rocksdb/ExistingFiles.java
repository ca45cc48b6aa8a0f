package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.MachineContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/**
 * When {@link OpenDatabase} opens a directory, the directory may be empty, hold a restored checkpoint, or hold a
 * database that the application has imported. RocksDB opens some incomplete databases without an error, and silently
 * loses keys. These checks reject such a database. {@link ForeignDatabase} rejects the kinds that Pando would misread.
 */
final class ExistingFiles {
    private ExistingFiles() {}

    static Set<String> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        } catch (NoSuchFileException e) {
            return Set.of();
        }
    }

    /**
     * Rejects a restored checkpoint whose RocksDB files were changed by the application's state machine factory. The
     * factory may keep other files in the directory.
     */
    static void checkUnchanged(MachineContext context) {
        for (Path file : context.changesToCheckpoint().orElse(Set.of())) {
            if (file.toString().matches("CURRENT|MANIFEST-\\d+|\\d+\\.(sst|blob|log)")) {
                throw changedByFactory("the file " + file);
            }
        }
    }

    static IllegalStateException changedByFactory(String what) {
        return new IllegalStateException("The factory has changed " + what + " of a restored checkpoint, so this member"
                + " would differ from the others. Let the factory write only to an empty directory, or use"
                + " RaftOptions.importDatabases().");
    }

    /** @param files the names of the directory's files */
    static void checkBeforeOpen(Path directory, Set<String> files) throws IOException, RocksDBException {
        if (directory.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            throw new IllegalArgumentException("RocksDB's Java API cannot open " + directory
                    + ", because the path has a character above U+FFFF, such as an emoji. Use another directory.");
        }
        ForeignDatabase.checkBeforeOpen(directory, files);
        Path current = directory.resolve("CURRENT");
        if (!files.contains("CURRENT")) {
            // RocksDB would create an empty database, and delete the tables.
            if (files.stream().anyMatch(name -> name.endsWith(".sst") || name.startsWith("MANIFEST-"))) {
                throw new CorruptFileException(current, "the file is missing");
            }
            return;
        }
        String manifest = Files.readString(current, ISO_8859_1).strip();
        if (!files.contains(manifest)) {
            throw new CorruptFileException(current, "the manifest that it names is missing");
        }
        if (!files.contains(CheckpointVerifier.MARKER)) {
            // RocksDB would ignore an incomplete last record, and delete the tables that the lost records name.
            // The remedy is a new copy, after a start and stop of the database's program if that has crashed.
            FileChecksums.verifyManifest(directory.resolve(manifest));
        }
    }
}
