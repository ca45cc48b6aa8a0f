package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pando.MachineContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * When {@link Database} opens a directory, the directory may be empty, hold a restored checkpoint, or hold a database
 * that the application has imported. RocksDB opens some incomplete databases without an error, and silently loses keys.
 * These checks reject such a database, and also one that members could read differently.
 */
final class ExistingFiles {
    private static final String WAL_DIR = "wal_dir=";
    private static final String WAL_REMEDY = "Copy the .log files to its other files before the import. If all writes"
            + " were flushed, delete its OPTIONS files instead.";
    private static final String MERGE_REMEDY = "Before the import, open it with its merge operator, and run"
            + " compactRange() with BottommostLevelCompaction.kForce on each column family.";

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
    static void checkBeforeOpen(Path directory, Set<String> files) throws IOException {
        if (directory.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            throw new IllegalArgumentException("RocksDB's Java API cannot open " + directory
                    + ", because the path has a character above U+FFFF, such as an emoji. Use another directory.");
        }
        if (files.stream().anyMatch(name -> name.matches("\\d+\\.ldb"))) {
            throw new IllegalArgumentException(
                    "The database has tables of LevelDB. Before the import, rename its .ldb files to .sst.");
        }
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
            FileChecksums.verifyManifest(directory.resolve(manifest));
        }
        if (files.stream().noneMatch(name -> name.matches("\\d+\\.log"))) {
            checkNeedsNoWal(directory, files);
        }
    }

    /** Rejects a database without write-ahead log files if its other files show that it had such a log. */
    private static void checkNeedsNoWal(Path directory, Set<String> files) throws IOException {
        Optional<String> latestOptions = files.stream()
                .filter(name -> name.matches("OPTIONS-\\d+"))
                .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        if (latestOptions.isEmpty()) {
            return;
        }
        for (String line : Files.readAllLines(directory.resolve(latestOptions.get()), ISO_8859_1)) {
            String option = line.strip();
            if (option.startsWith(WAL_DIR) && !option.equals(WAL_DIR)) {
                throw new IllegalArgumentException("The database lacks its write-ahead log, which was in "
                        + option.substring(WAL_DIR.length()) + ". " + WAL_REMEDY);
            }
        }
        if (files.contains("IDENTITY")) { // a checkpoint lacks this file, and may have no log
            throw new IllegalArgumentException("The database lacks its write-ahead log. " + WAL_REMEDY);
        }
    }

    /** Rejects merge operands, because the value of their keys would depend on each member's merge operator. */
    static void checkNoMergeOperands(RocksDB db, Families families) throws RocksDBException {
        for (int family : families.existing()) {
            Map<String, String> tables =
                    db.getMapProperty(families.handle(family), "rocksdb.aggregated-table-properties");
            if (!"0".equals(tables.get("num_merge_operands"))) {
                throw new IllegalArgumentException("The database has merge operands in the column family '"
                        + families.name(family) + "'. " + MERGE_REMEDY);
            }
        }
    }

    /** Explains why RocksDB has rejected the options for a directory. */
    static IllegalArgumentException unsuitable(Path directory, RocksDBException cause) {
        return new IllegalArgumentException(
                "RocksDB cannot open " + directory + " with this state machine's options: " + cause.getMessage()
                        + ". Check the tuning. An imported database must use the default comparator; otherwise copy"
                        + " its keys into one that does. It must also have no merge operands. " + MERGE_REMEDY,
                cause);
    }
}
