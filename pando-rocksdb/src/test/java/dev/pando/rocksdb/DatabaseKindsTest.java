package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.bytes;
import static dev.pando.rocksdb.Scripted.text;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BackupEngine;
import org.rocksdb.BackupEngineOptions;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.Options;
import org.rocksdb.RemoveEmptyValueCompactionFilter;
import org.rocksdb.RestoreOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.TransactionDB;
import org.rocksdb.TransactionDBOptions;
import org.rocksdb.TtlDB;
import org.rocksdb.TxnDBWritePolicy;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Checks the kinds of {@link ForeignDatabase}: each kind is read exactly, or rejected by name. */
@Tag("slow")
final class DatabaseKindsTest {
    @TempDir
    Path dir;

    private final Resources resources = new Resources();

    private interface Opener {
        RocksDB open(Options options, String path) throws RocksDBException;
    }

    @BeforeAll
    static void loadLibrary() {
        RocksDB.loadLibrary();
        // RocksDB's Java API asserts that it owns a transaction, which does not hold for a recovered one.
        RocksDB.class.getClassLoader().setClassAssertionStatus("org.rocksdb.Transaction", false);
    }

    @AfterEach
    void closeResources() {
        resources.close();
    }

    private Path old() {
        return dir.resolve("old");
    }

    private Options options() {
        return resources.add(new Options()).setCreateIfMissing(true);
    }

    /** Writes {@code a=1} to a table, and {@code b=2} to the write-ahead log. */
    private void write(Options options, Opener opener) throws RocksDBException {
        try (RocksDB db = opener.open(options, old().toString())) {
            db.put(bytes("a"), bytes("1"));
            db.put(bytes("c"), bytes("deleted"));
            flush(db);
            db.put(bytes("b"), bytes("2"));
            db.delete(bytes("c"));
        }
    }

    private void flush(RocksDB db) throws RocksDBException {
        db.flush(resources.add(new FlushOptions()));
    }

    private Options parse(String ofDatabase, String ofFamily) {
        DBOptions database = resources.add(DBOptions.getDBOptionsFromProps(properties(ofDatabase)));
        ColumnFamilyOptions family =
                resources.add(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties(ofFamily)));
        return resources.add(new Options(database, family)).setCreateIfMissing(true);
    }

    private static Properties properties(String option) {
        String[] nameAndValue = option.split("=", 2);
        Properties properties = new Properties();
        properties.put(nameAndValue[0], nameAndValue[1]);
        return properties;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "enable_blob_files=true",
                "merge_operator=stringappend",
                "compaction_filter=RemoveEmptyValueCompactionFilter",
                "compaction_style=kCompactionStyleFIFO",
                "compaction_style=kCompactionStyleUniversal",
                "ttl=1000",
                "compression=kZSTD",
                "compression=kBZip2Compression",
                "prefix_extractor=fixed:1",
                "block_based_table_factory={format_version=2;checksum=kNoChecksum}"
            })
    void familyOptionThatDoesNotChangeReadsIsAccepted(String option) throws Exception {
        write(parse("paranoid_checks=true", option), RocksDB::open);

        assertContents(old(), "a=1", "b=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal_compression=kZSTD", "recycle_log_file_num=2", "atomic_flush=true", "allow_2pc=true"})
    void databaseOptionThatDoesNotChangeReadsIsAccepted(String option) throws Exception {
        write(parse(option, "num_levels=7"), RocksDB::open);

        assertContents(old(), "a=1", "b=2");
    }

    @Test
    void optimisticTransactionDbIsAccepted() throws Exception {
        write(options(), OptimisticTransactionDB::open);

        assertContents(old(), "a=1", "b=2");
    }

    private Opener transactionDb(TxnDBWritePolicy policy) {
        TransactionDBOptions transactions =
                resources.add(new TransactionDBOptions()).setWritePolicy(policy);
        return (options, path) -> TransactionDB.open(options, transactions, path);
    }

    @ParameterizedTest
    @EnumSource
    void transactionDbWithoutPreparedTransactionsIsAccepted(TxnDBWritePolicy policy) throws Exception {
        write(options(), transactionDb(policy));

        assertContents(old(), "a=1", "b=2");
    }

    static Stream<Arguments> policiesAndDecisions() {
        return Stream.of(TxnDBWritePolicy.values())
                .flatMap(policy -> Stream.of(arguments(policy, true), arguments(policy, false)));
    }

    /** The flush moves the transaction to a log file that a plain RocksDB would skip. */
    @ParameterizedTest
    @MethodSource("policiesAndDecisions")
    void preparedTransactionIsRejectedUntilItIsDecided(TxnDBWritePolicy policy, boolean commits) throws Exception {
        try (TransactionDB db = (TransactionDB) transactionDb(policy).open(options(), old().toString())) {
            db.put(bytes("a"), bytes("1"));
            org.rocksdb.Transaction transaction = db.beginTransaction(resources.add(new WriteOptions()));
            transaction.setName("undecided");
            transaction.put(bytes("b"), bytes("2"));
            transaction.prepare();
            flush(db);
        }
        assertRejectedUnchanged(old(), "TransactionDB with prepared transactions");

        try (TransactionDB db = (TransactionDB) transactionDb(policy).open(options(), old().toString())) {
            org.rocksdb.Transaction transaction =
                    db.getAllPreparedTransactions().get(0);
            if (commits) {
                transaction.commit();
            } else {
                transaction.rollback();
            }
            db.delete(bytes("unused")); // only a flush that has something to write releases the log files
            flush(db);
        }
        assertContents(old(), commits ? new String[] {"a=1", "b=2"} : new String[] {"a=1"});
    }

    @Test
    void ttlDbIsRejected() throws Exception {
        write(options(), TtlDB::open);

        assertRejectedUnchanged(old(), "is a TtlDB");
    }

    @Test
    void ttlDbWithItsOwnCompactionFilterIsRejected() throws Exception {
        write(options().setCompactionFilter(resources.add(new RemoveEmptyValueCompactionFilter())), TtlDB::open);

        assertRejectedUnchanged(old(), "is a TtlDB");
    }

    @Test
    void ttlDbThatWasLastOpenedAsAPlainDatabaseIsRejected() throws Exception {
        write(options(), TtlDB::open);
        RocksDB.open(old().toString()).close();

        assertRejectedUnchanged(old(), "is a TtlDB");
    }

    @Test
    void checkpointIsJudgedLikeItsDatabase() throws Exception {
        for (String kind : List.of("plain", "ttl")) {
            Opener opener = kind.equals("ttl") ? TtlDB::open : RocksDB::open;
            try (RocksDB db = opener.open(options(), dir.resolve(kind).toString());
                    Checkpoint checkpoint = Checkpoint.create(db)) {
                db.put(bytes("a"), bytes("1"));
                checkpoint.createCheckpoint(dir.resolve(kind + "-checkpoint").toString());
            }
        }

        assertContents(dir.resolve("plain-checkpoint"), "a=1");
        assertRejectedUnchanged(dir.resolve("ttl-checkpoint"), "is a TtlDB");
    }

    @Test
    void optionOfAnyColumnFamilyCounts() throws Exception {
        ColumnFamilyOptions reversed = resources.add(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(
                properties("comparator=rocksdb.ReverseBytewiseComparator")));
        List<ColumnFamilyDescriptor> families = List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY),
                new ColumnFamilyDescriptor(bytes("reversed"), reversed));
        DBOptions options = resources.add(new DBOptions(options())).setCreateMissingColumnFamilies(true);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        RocksDB.open(options, old().toString(), families, handles).close();

        assertRejectedUnchanged(old(), "has a custom comparator");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PlainTable", "CuckooTable"})
    void otherTableFormatIsRejected(String format) throws Exception {
        Options options = parse("allow_mmap_reads=true", "table_factory=" + format);
        RocksDB.open(options, old().toString()).close();

        assertRejectedUnchanged(old(), "table_factory=" + format);
    }

    /** RocksDB's Java API cannot write these kinds, or no longer writes them so. */
    @ParameterizedTest
    @CsvSource({
        "compaction_filter_factory, BlobIndexCompactionFilterFactory, is a stacked BlobDB",
        "compaction_filter_factory, TtlCompactionFilterFactory, is a TtlDB",
        "compaction_filter, Delete By TTL, is a TtlDB",
        "comparator, leveldb.BytewiseComparator.u64ts, has user-defined timestamps",
        "wal_filter, SkipOldRecords, filters its write-ahead log"
    })
    void kindThatTheOptionsFileNamesIsRejected(String option, String value, String kind) throws Exception {
        write(options(), RocksDB::open);
        editOptionsFiles(text -> text.replaceAll(" " + option + "=.*", " " + option + "=" + value));

        assertRejectedUnchanged(old(), kind);
    }

    @Test
    void truncatedOptionsFileIsRejected() throws Exception {
        write(options(), TtlDB::open);
        editOptionsFiles(text -> text.substring(0, text.indexOf("compaction_filter_factory")));

        assertRejectedUnchanged(old(), "unreadable or incomplete");
    }

    @Test
    void missingOptionsFileIsRejectedUntilTheApplicationWritesOne() throws Exception {
        write(options(), RocksDB::open);
        for (Path file : files(old(), "OPTIONS-.*")) {
            Files.delete(file);
        }
        assertRejectedUnchanged(old(), "no OPTIONS file");

        RocksDB.open(old().toString()).close();
        assertContents(old(), "a=1", "b=2");
    }

    @Test
    void backupsAreRejectedUntilOneIsRestored() throws Exception {
        write(options(), RocksDB::open);
        Path backups = Files.createDirectory(dir.resolve("backups"));
        BackupEngineOptions options = resources.add(new BackupEngineOptions(backups.toString()));
        String restored = dir.resolve("restored").toString();
        try (RocksDB db = RocksDB.open(old().toString());
                BackupEngine engine = BackupEngine.open(Env.getDefault(), options)) {
            engine.createNewBackup(db);
            engine.restoreDbFromLatestBackup(restored, restored, resources.add(new RestoreOptions(false)));
        }

        assertRejectedUnchanged(backups, "BackupEngine");
        assertContents(Path.of(restored), "a=1", "b=2");
    }

    @Test
    void walDirIsRejectedUntilItsFilesAreCopiedEvenIfAnOlderLogRemains() throws Exception {
        RocksDB.open(old().toString()).close();
        write(options().setWalDir(dir.resolve("wal").toString()), RocksDB::open);
        assertRejectedUnchanged(old(), "wal_dir");

        for (Path log : files(dir.resolve("wal"), ".*\\.log")) {
            Files.copy(log, old().resolve(log.getFileName()));
        }
        assertContents(old(), "a=1", "b=2");
    }

    @Test
    void dbPathsAreRejectedUntilTheTablesAreCopied() throws Exception {
        Path tables = dir.resolve("tables");
        write(options().setDbPaths(List.of(new DbPath(tables, 1 << 30))), RocksDB::open);
        assertThatThrownBy(() -> new Scripted(old())).hasMessageContaining("db_paths");

        for (Path table : files(tables, ".*\\.sst")) {
            Files.copy(table, old().resolve(table.getFileName()));
        }
        assertContents(old(), "a=1", "b=2");
    }

    @Test
    void newerTableFormatIsRejected() throws Exception {
        write(options(), RocksDB::open);
        Path table = files(old(), ".*\\.sst").get(0);
        byte[] data = Files.readAllBytes(table);
        data[data.length - Long.BYTES - Integer.BYTES] = 99; // the version precedes the magic number
        Files.write(table, data);

        assertThatThrownBy(() -> new Scripted(old())).hasMessageContaining("newer format");
    }

    @Test
    void wideColumnsAreRejected() throws Exception {
        String header = "\0\0\0\0\0\0\0\0\1\0\0\0"; // no sequence number, and one record
        String entity = "\1\1" + "\1c\1" + "v"; // version 1 and one column, its name and length, and its value
        try (RocksDB db = RocksDB.open(old().toString());
                WriteBatch putEntity = new WriteBatch(bytes(header + "\26" + "\1k" + "\6" + entity))) {
            db.write(resources.add(new WriteOptions()), putEntity);
            assertThat(db.get(bytes("k"))).isEmpty();
        }

        assertThatThrownBy(() -> new Scripted(old())).hasMessageContaining("wide columns");
    }

    @Test
    void overwrittenValuesAndDeletedRangesAreNotTakenForWideColumns() throws Exception {
        try (RocksDB db = RocksDB.open(old().toString())) {
            db.put(bytes("a"), bytes("overwritten"));
            Snapshot keepsTheOldValue = db.getSnapshot();
            db.put(bytes("a"), bytes("1"));
            flush(db);
            db.releaseSnapshot(keepsTheOldValue);
            db.put(bytes("b"), bytes("2"));
            db.deleteRange(bytes("x"), bytes("z"));
        }

        assertContents(old(), "a=1", "b=2");
    }

    private void editOptionsFiles(UnaryOperator<String> edit) throws IOException {
        for (Path file : files(old(), "OPTIONS-.*")) {
            Files.writeString(file, edit.apply(Files.readString(file)));
        }
    }

    private static List<Path> files(Path directory, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }

    /** Reads the database as a member does after an import: from its first checkpoint. */
    private void assertContents(Path database, String... entries) throws Exception {
        try (Scripted machine = new Scripted(database)) {
            machine.checkpointTo(dir.resolve("imported"));
        }
        try (Scripted machine = new Scripted(dir.resolve("imported"))) {
            assertThat(machine.contents()).containsExactly(entries);
            assertThat(machine.read(reader -> text(reader.get(bytes("a"))))).isEqualTo("1");
        }
    }

    private static void assertRejectedUnchanged(Path database, String kind) throws IOException {
        Map<Path, String> before = contents(database);
        assertThatThrownBy(() -> new Scripted(database))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(kind);
        assertThat(contents(database)).isEqualTo(before);
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        for (Path file : files(directory, ".*")) {
            contents.put(file, Files.readString(file, ISO_8859_1));
        }
        return contents;
    }
}
