package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.bytes;
import static dev.pando.rocksdb.Scripted.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CorruptStoreException;
import dev.pando.StoreMetrics;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Opens databases that an application wrote without Pando. */
final class ForeignDatabaseTest {
    @TempDir
    Path dir;

    /** Returns the directory of the application's database. */
    private Path old() {
        return dir.resolve("old");
    }

    @Test
    void checkpointHasTheWriteAheadLogAndUndeclaredFamilies() throws Exception {
        try (RocksDB db = RocksDB.open(old().toString())) {
            db.put(bytes("a"), bytes("1"));
            db.put(db.createColumnFamily(new ColumnFamilyDescriptor(bytes("f"))), bytes("b"), bytes("2"));
        }
        try (Scripted machine = new Scripted(old())) {
            machine.checkpointTo(dir.resolve("copy"));
            StoreMetrics metrics = machine.storeMetrics().orElseThrow();
            assertThat(metrics.estimatedKeys()).isEqualTo(2);
            assertThat(List.of(
                            metrics.diskBytes(), metrics.memtableBytes(), metrics.cacheBytes(), metrics.level0Files()))
                    .allMatch(value -> value > 0);
        }
        try (Scripted machine = new Scripted(dir.resolve("copy"), "f")) {
            assertThat(machine.read(reader -> all(reader) + " " + all(reader.family("f"))))
                    .isEqualTo("[a=1] [b=2]");
        }
    }

    @Test
    void corruptWriteAheadLogIsNotTruncatedSilently() throws Exception {
        Path log;
        try (RocksDB db = RocksDB.open(old().toString())) {
            db.put(key(1), new byte[100]);
            db.put(key(2), new byte[100]);
            log = Path.of(old() + db.getSortedWalFiles().get(0).pathName());
        }
        byte[] data = Files.readAllBytes(log);
        data[50] ^= 1; // within the first of the two records
        Files.write(log, data);
        assertThatThrownBy(() -> new Scripted(old())).isInstanceOf(CorruptStoreException.class);
    }

    @Test
    void writeAheadLogInAnotherDirectoryIsRejected() throws Exception {
        try (Options options = new Options().setCreateIfMissing(true)) {
            RocksDB.open(options.setWalDir(dir.resolve("wal").toString()), old().toString())
                    .close();
        }
        assertRejected("Copy the .log files");
    }

    @Test
    void otherComparatorIsRejected() throws Exception {
        try (Options options = new Options().setCreateIfMissing(true)) {
            RocksDB.open(options.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR), old().toString())
                    .close();
        }
        assertRejected("ReverseBytewiseComparator");
    }

    @Test
    void mergeOperandsAreRejectedUntilTheyAreCompacted() throws Exception {
        try (Options options = new Options().setCreateIfMissing(true).setMergeOperatorName("stringappend")) {
            try (RocksDB db = RocksDB.open(options, old().toString())) {
                db.merge(bytes("a"), bytes("1"));
                db.merge(bytes("a"), bytes("2"));
            }
            assertRejected("compactRange()");
            RocksDB.open(options, old().toString()).close(); // flushes the log
            assertRejected("merge operands in the column family 'default'");
            try (RocksDB db = RocksDB.open(options, old().toString());
                    CompactRangeOptions all = new CompactRangeOptions()) {
                all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
                db.compactRange(db.getDefaultColumnFamily(), null, null, all);
            }
        }
        try (Scripted machine = new Scripted(old())) {
            assertThat(machine.contents()).containsExactly("a=1,2");
        }
    }

    /** Writes a database with one key in a table and one in the log. Returns its file that matches a glob. */
    private Path writeDatabase(String glob) throws Exception {
        try (RocksDB db = RocksDB.open(old().toString())) {
            db.put(bytes("a"), bytes("1"));
            db.compactRange();
            db.put(bytes("b"), bytes("2"));
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(old(), glob)) {
            return files.iterator().next();
        }
    }

    @Test
    void manifestThatEndsWithinARecordIsRejected() throws Exception {
        Path manifest = writeDatabase("MANIFEST-*");
        byte[] data = Files.readAllBytes(manifest);

        for (int length : List.of(data.length - 1, data.length + 3)) { // within data, and within a header
            Files.write(manifest, Arrays.copyOf(data, length));
            assertThatThrownBy(() -> new Scripted(old())).isInstanceOf(CorruptStoreException.class);
        }
    }

    @Test
    void copyWithoutTheWriteAheadLogIsRejected() throws Exception {
        Files.delete(writeDatabase("*.log"));

        assertRejected("Copy the .log files");
    }

    @Test
    void databaseThatWasFlushedBeforeItClosedIsAccepted() throws Exception {
        writeDatabase("CURRENT");
        try (RocksDB db = RocksDB.open(old().toString())) {
            db.compactRange();
        }

        try (Scripted machine = new Scripted(old())) {
            assertThat(machine.contents()).containsExactly("a=1", "b=2");
        }
    }

    @Test
    void tableWithTheSuffixOfLevelDbIsRejected() throws Exception {
        Path table = writeDatabase("*.sst");
        Files.move(table, Path.of(table.toString().replace(".sst", ".ldb")));

        assertRejected("rename its .ldb files");
    }

    @Test
    @EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
    void pathThatTheNativeLibraryWouldMisreadIsRejected() {
        String emoji = Character.toString(0x1F600);

        assertThatThrownBy(() -> new Scripted(dir.resolve(emoji))).hasMessageContaining("above U+FFFF");
    }

    private void assertRejected(String message) {
        assertThatThrownBy(() -> new Scripted(old()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
