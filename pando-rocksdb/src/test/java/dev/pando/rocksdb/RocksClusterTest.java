package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The import of an existing RocksDB, and the repair and transfer of its files, with real members. */
@Tag("slow")
@Tag("real-clock")
final class RocksClusterTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<Long, Long> TYPE = new MachineType<>("keys", Codec.longs(), Codec.longs());
    private static final QueryType<Long, Long> COUNT = new QueryType<>(Codec.longs(), Codec.longs());

    private static final int IMPORTED_KEYS = 10_000;
    private static final long FIRST_NEW_KEY = IMPORTED_KEYS;

    @TempDir
    Path dir;

    /** A command adds the key with its number, and a query counts all keys. */
    private static final class Keys extends RocksStateMachine<Long, Long, Long, Long> {
        Keys(MachineContext context) {
            super(context, COUNT);
        }

        @Override
        protected Long apply(CommandContext context, Long number, RocksBatch batch) {
            batch.put(key(number.intValue()), new byte[0]);
            return number;
        }

        @Override
        protected Long read(Long unused, RocksReader reader) {
            return reader.scan(null, null).count();
        }
    }

    private RaftOptions options(String name) {
        return options(name, Keys::new);
    }

    private RaftOptions options(String name, Function<MachineContext, Keys> factory) {
        return Raft.options()
                .dataDir(dir.resolve(name))
                .segmentBytes(256 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .machineInDirectory(TYPE, factory);
    }

    private Member startFromImport() throws Exception {
        Path old = dir.resolve("old");
        try (RocksDB database = RocksDB.open(old.toString())) {
            for (int i = 0; i < IMPORTED_KEYS; i++) {
                database.put(key(i), key(i));
            }
        }
        options("first").importDatabases(Map.of(TYPE, old), dir.resolve("backup"));
        return options("first").restore(LISTEN, dir.resolve("backup"));
    }

    private static long count(Member member) {
        return member.machine(TYPE).queries(COUNT).read(0L);
    }

    private void importFrom(Path database) throws IOException {
        options("first").importDatabases(Map.of(TYPE, database), dir.resolve("backup"));
    }

    @Test
    void databaseThatAnotherProcessHasLockedIsNotImported() throws Exception {
        Path old = dir.resolve("old");
        RocksDB.open(old.toString()).close();

        try (OtherProcess other = new OtherProcess(old)) {
            assertThat(other.hasLock()).isTrue();
            assertThatThrownBy(() -> importFrom(old))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("LOCK", "another process");
        }
        assertThat(dir.toFile().list()).containsExactly("old");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void databaseThatIsOpenInThisProcessIsNotImportedAndKeepsItsLock() throws Exception {
        Path old = dir.resolve("old");
        Path link = Files.createSymbolicLink(dir.resolve("link"), old);
        try (RocksDB database = RocksDB.open(old.toString())) {
            database.put(key(1), key(1));

            assertThatThrownBy(() -> importFrom(link)).hasMessageContaining("this process");
            try (OtherProcess other = new OtherProcess(old)) {
                assertThat(other.hasLock()).isFalse();
            }
        }
        importFrom(link);
    }

    @Test
    void importedKeysReachAMemberThatJoins() throws Exception {
        try (Member first = startFromImport();
                Member second = options("second").join(LISTEN, first.self().address())) {
            first.machine(TYPE).submit(FIRST_NEW_KEY);

            assertThat(List.of(count(first), count(second))).containsOnly(IMPORTED_KEYS + 1L);
        }
    }

    @Test
    void tableThatAQueryFindsCorruptIsCopiedFromAnotherMember() throws Exception {
        try (Member first = startFromImport();
                Member second = options("second").join(LISTEN, first.self().address())) {
            CountDownLatch rebuilt = new CountDownLatch(1);
            second.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.MENDED && event.detail().contains("store")) {
                    rebuilt.countDown();
                }
            });
            second.machine(TYPE).submit(FIRST_NEW_KEY);
            flipBitInATable(dir.resolve("second"));

            assertThatThrownBy(() -> count(second)).isInstanceOf(MachineHaltedException.class);
            rebuilt.await();

            assertThat(count(second)).isEqualTo(IMPORTED_KEYS + 1);
        }
    }

    /**
     * A witness is a voter without state machines, which copies its snapshots from other members. Here the second
     * member misses two writes, and later only the witness is there to serve them.
     */
    @Test
    void witnessCopiesOnlyNewTablesAndServesThemAfterARestart() throws Exception {
        RaftOptions asWitness = Raft.options()
                .dataDir(dir.resolve("witness"))
                .segmentBytes(256 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .witness();
        String witnessAddress;
        String secondAddress;
        try (Member first = startFromImport();
                Member witness = asWitness.join(LISTEN, first.self().address())) {
            witnessAddress = witness.self().address();
            try (Member second = options("second").join(LISTEN, first.self().address())) {
                secondAddress = second.self().address();
            }
            Map<Path, FileTime> imported = largeCheckpointFiles(dir.resolve("witness"));
            first.machine(TYPE).submit(FIRST_NEW_KEY);
            first.machine(TYPE).submit(FIRST_NEW_KEY + 1);
            witness.log().committed();
            witness.compactAsync().join();

            assertThat(imported).isNotEmpty();
            assertThat(largeCheckpointFiles(dir.resolve("witness"))).containsAllEntriesOf(imported);
        }

        try (Member witness = asWitness.resume(witnessAddress);
                Member second = options("second").resume(secondAddress)) {
            assertThat(count(second)).isEqualTo(IMPORTED_KEYS + 2);
            assertThat(second.status().vitals().storage().snapshotsReceived()).isOne();
            assertThat(witness.status().vitals().storage().snapshotsTaken()).isZero();
        }
    }

    /**
     * Returns when each large file in a member's snapshots was modified. A file that is copied again gets a new time.
     */
    private static Map<Path, FileTime> largeCheckpointFiles(Path dataDirectory) throws IOException {
        Map<Path, FileTime> modified = new HashMap<>();
        try (Stream<Path> files = Files.walk(dataDirectory)) {
            for (Path file : files.toList()) {
                if (file.toString().contains("snapshots") && Files.size(file) > 32 << 10) {
                    modified.put(file, Files.getLastModifiedTime(file));
                }
            }
        }
        return modified;
    }

    private static void flipBitInATable(Path dataDirectory) throws IOException {
        try (Stream<Path> files = Files.walk(dataDirectory.resolve("state-machines"))) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
            try (RandomAccessFile data = new RandomAccessFile(table.toFile(), "rw")) {
                long offset = data.length() / 2;
                data.seek(offset);
                int old = data.read();
                data.seek(offset);
                data.write(old ^ 1);
            }
        }
    }

    /** A faulty factory, which writes a key directly to RocksDB even if the directory holds a checkpoint. */
    private static Keys alwaysImporting(MachineContext context) {
        try (RocksDB database = RocksDB.open(context.directory().toString())) {
            database.put(key(7), key(7));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
        return new Keys(context);
    }

    /** A factory that writes a key directly to RocksDB, but only if the directory has no database. */
    private static Keys importing(MachineContext context) {
        return Files.exists(context.directory().resolve("CURRENT")) ? new Keys(context) : alwaysImporting(context);
    }

    /** A faulty factory, which applies a command that is not in the log. */
    private static Keys applying(MachineContext context) {
        Keys keys = new Keys(context);
        keys.apply(null, 8L);
        return keys;
    }

    @Test
    void factoryMayImportOnEveryMember() {
        try (Member first = options("first", RocksClusterTest::importing).start(LISTEN);
                Member second = options("second", RocksClusterTest::importing)
                        .join(LISTEN, first.self().address())) {
            second.machine(TYPE).submit(1L);

            assertThat(List.of(count(first), count(second))).containsOnly(2L);
        }
    }

    @Test
    void factoryThatImportsBeneathAppliedCommandsHalts() {
        try (Member first =
                options("first").compaction(CompactionPolicy.never()).start(LISTEN)) {
            first.machine(TYPE).submit(1L);
        }

        assertHaltsUntilCorrected(RocksClusterTest::importing);
    }

    @Test
    void factoryThatChangesACheckpointHalts() {
        try (Member first = options("first").start(LISTEN)) {
            first.machine(TYPE).submit(1L);
            first.compactAsync().join();
        }

        assertHaltsUntilCorrected(RocksClusterTest::alwaysImporting);
        assertHaltsUntilCorrected(RocksClusterTest::applying);
    }

    private void assertHaltsUntilCorrected(Function<MachineContext, Keys> factory) {
        try (Member resumed = options("first", factory).resume(LISTEN)) {
            assertThatThrownBy(() -> count(resumed)).hasMessageContaining("importDatabases");
        }
        try (Member corrected = options("first").resume(LISTEN)) {
            assertThat(count(corrected)).isOne();
        }
    }
}
