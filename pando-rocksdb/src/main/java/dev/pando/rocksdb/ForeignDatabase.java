package dev.pando.rocksdb;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * {@link OpenDatabase} opens every directory as a plain RocksDB. An application may have written its database as
 * another kind, such as a {@code TtlDB}, and RocksDB then often returns other values without an error. These checks
 * reject each such kind by name.
 *
 * <p>Accepted are plain databases and their checkpoints, transaction databases without prepared transactions, and
 * integrated BlobDB, with block-based tables that use Snappy, zlib, bzip2, LZ4, Zstandard or no compression. A
 * compaction filter, FIFO compaction or the {@code ttl} option is accepted too, but no key expires afterwards.
 *
 * <p>The files do not reveal a truncated write-ahead log, a manifest that ends between two records, or a {@code TtlDB}
 * that was since opened twice as a plain database. Nor do they reveal wide columns beside blob files, or in tables that
 * also hold overwritten values or deleted ranges.
 */
final class ForeignDatabase {
    private static final String WAL_FILE = "\\d+\\.log";
    private static final String COPY_REMEDY = "Before the import, read its keys as its application does, and put them"
            + " into a new database that has default options.";
    private static final String MERGE_REMEDY = "Before the import, open it with its merge operator, and run"
            + " compactRange() with BottommostLevelCompaction.kForce on each column family.";

    /** A kind of database, which a value of an option reveals by matching a regular expression. */
    private record Kind(String description, String option, String pattern) {}

    /** The first match names the kind. */
    private static final List<Kind> REJECTED_KINDS = List.of(
            new Kind("is a TtlDB", "compaction_filter", "(\\{.*id=)?TtlCompactionFilter\\b.*|Delete By TTL"),
            new Kind("is a TtlDB", "compaction_filter_factory", "(\\{.*id=)?TtlCompactionFilterFactory\\b.*"),
            new Kind("is a stacked BlobDB", "compaction_filter_factory", ".*BlobIndexCompactionFilterFactory.*"),
            new Kind("has user-defined timestamps", "comparator", ".*\\.u64ts"),
            new Kind("has a custom comparator", "comparator", "(?!leveldb\\.BytewiseComparator$).*"),
            new Kind("has tables that are not block-based", "table_factory", "(?!BlockBasedTable$).*"),
            new Kind("filters its write-ahead log", "wal_filter", "(?!nullptr$).*"));

    private ForeignDatabase() {}

    /**
     * Returns whether a directory's files show that another program wrote them. A checkpoint of Pando has a marker,
     * except that one of Pando 0.3 has only its tables, its manifest and {@code CURRENT}.
     */
    static boolean isIn(Set<String> files) {
        return files.contains("CURRENT")
                && !files.contains(CheckpointVerifier.MARKER)
                && files.stream().anyMatch(name -> name.matches("IDENTITY|OPTIONS-\\d+|" + WAL_FILE));
    }

    /**
     * Makes the checks that must precede the opening, which replaces the options file and the write-ahead log.
     *
     * @param files the names of the directory's files
     */
    static void checkBeforeOpen(Path directory, Set<String> files) throws IOException, RocksDBException {
        if (!files.contains("CURRENT")) {
            checkNoBackups(directory);
            return;
        }
        if (files.stream().anyMatch(name -> name.matches("\\d+\\.ldb"))) {
            throw new IllegalArgumentException("The database has tables of LevelDB. Before the import, rename its .ldb"
                    + " files to .sst, and then open and close it with RocksDB.");
        }
        List<OptionsFile> optionsFiles = OptionsFile.readAll(directory, files);
        if (optionsFiles.isEmpty() && isIn(files)) {
            throw new IllegalArgumentException("The database has no OPTIONS file, so its kind is unknown. Before the"
                    + " import, open and close it with its application, which writes that file.");
        }
        optionsFiles.forEach(ForeignDatabase::checkKind);
        if (!optionsFiles.isEmpty()) {
            checkWal(directory, files, optionsFiles.get(optionsFiles.size() - 1));
        }
    }

    private static void checkNoBackups(Path directory) throws IOException {
        Path backups = directory.resolve("private"); // has a directory for each backup
        if (!Files.isDirectory(backups)) {
            return;
        }
        for (String id : ExistingFiles.list(backups)) {
            if (id.matches("\\d+") && Files.exists(directory.resolve("meta").resolve(id))) {
                throw new IllegalArgumentException("The directory holds the backups of a BackupEngine. Restore one"
                        + " with restoreDbFromLatestBackup(), and import the restored database.");
            }
        }
    }

    private static void checkKind(OptionsFile options) {
        for (Kind kind : REJECTED_KINDS) {
            for (String value : options.values(kind.option())) {
                if (value.matches(kind.pattern())) {
                    throw new IllegalArgumentException("The database " + kind.description() + " (" + options.name()
                            + " has " + kind.option() + "=" + value + "), so Pando would not read what its"
                            + " application reads. " + COPY_REMEDY);
                }
            }
        }
        for (String option : List.of("comparator", "compaction_filter", "compaction_filter_factory")) {
            if (options.values(option).isEmpty()) {
                throw new IllegalArgumentException("The database is encrypted, or its file " + options.name()
                        + " is unreadable or incomplete, so its kind is unknown. " + COPY_REMEDY);
            }
        }
    }

    private static void checkWal(Path directory, Set<String> files, OptionsFile latest) throws RocksDBException {
        String walDirectory = String.join("", latest.values("wal_dir"));
        if (lacksWal(files, walDirectory)) {
            String location = walDirectory.isEmpty() ? "" : ", which was in the wal_dir " + walDirectory;
            throw new IllegalArgumentException("The database lacks its write-ahead log" + location + ". Copy the .log"
                    + " files to its other files before the import. If all writes were flushed, you can instead open"
                    + " and close it with its application, without a wal_dir.");
        }
        if (latest.values("allow_2pc").contains("true") && PreparedTransactions.areIn(directory)) {
            throw new IllegalArgumentException("The database is a TransactionDB with prepared transactions in its"
                    + " write-ahead log. Before the import, open it as a TransactionDB, and commit or roll back each"
                    + " of getAllPreparedTransactions(). Then delete an unused key, so that there is something to"
                    + " flush, and flush every column family.");
        }
    }

    private static boolean lacksWal(Set<String> files, String walDirectory) {
        boolean hasWal = files.stream().anyMatch(name -> name.matches(WAL_FILE));
        boolean isCheckpoint = !files.contains("IDENTITY");
        if (isCheckpoint) {
            return !hasWal && !walDirectory.isEmpty();
        }
        // The log among the files may be left over from the time before the application set a wal_dir.
        String[] elsewhere = new File(walDirectory).list((parent, name) -> name.matches(WAL_FILE));
        return !hasWal || (!walDirectory.isEmpty() && elsewhere != null && !files.containsAll(List.of(elsewhere)));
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

    static void checkNoWideColumns(RocksDB db) throws RocksDBException {
        if (WideColumns.areIn(db)) {
            throw new IllegalArgumentException("The database has wide columns (PutEntity) or write times (TimedPut),"
                    + " which RocksDB's Java API cannot read. " + COPY_REMEDY);
        }
    }

    /** RocksDB reports some kinds as corrupt. Adds those kinds to the error of an opening that failed. */
    static Exception explain(Exception error) {
        if (!(error instanceof RocksDBException rocks) || !RocksErrors.isCorruption(error)) {
            return error;
        }
        return new RocksDBException(
                error.getMessage() + ". If the database is intact and uses db_paths or cf_paths, copy all its tables"
                        + " to its other files. Otherwise it may have a newer format than RocksDB "
                        + RocksDB.rocksdbVersion() + " reads, or a compression that it lacks. " + COPY_REMEDY,
                rocks.getStatus());
    }

    /** Explains why RocksDB has rejected the options for a directory. */
    static IllegalArgumentException unsuitable(Path directory, RocksDBException cause) {
        return new IllegalArgumentException(
                "RocksDB cannot open " + directory + " with this state machine's options: " + cause.getMessage()
                        + ". Check the tuning. An imported database must have no merge operands. " + MERGE_REMEDY,
                cause);
    }
}
