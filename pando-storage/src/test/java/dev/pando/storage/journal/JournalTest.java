package dev.pando.storage.journal;

import static dev.pando.storage.journal.TestHost.JOURNAL;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.term;
import static dev.pando.storage.wal.LogModel.readAll;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the journal costs, the order that it keeps, and the mistakes that other journals have made. */
@Tag("extended")
class JournalTest {
    private static final MemberId ALICE = new MemberId(1, 2);

    private final MemoryDisk disk = new MemoryDisk();

    static Ready.Persist append(long from, long to, int bytes) {
        return new Ready.Persist(null, 0, entries(from, to, 1, bytes), 0);
    }

    static TestHost.Log inFirstTerm(TestHost.Log log) throws IOException {
        log.write(term(1, null));
        return log;
    }

    private int journalSyncs() throws IOException {
        return disk.syncs(JOURNAL.resolve("0.journal")) + disk.syncs(JOURNAL.resolve("1.journal"));
    }

    private static List<TestHost.Log> logs(TestHost host, int count) throws IOException {
        List<TestHost.Log> logs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            logs.add(host.log("g" + i));
        }
        return logs;
    }

    @Test
    void oneFsyncServesTheAppendsOfAllGroups() throws IOException {
        TestHost host = new TestHost(disk);
        List<TestHost.Log> logs = logs(host, 20);
        for (TestHost.Log log : logs) {
            inFirstTerm(log);
        }
        host.checkpoint();
        long before = disk.operations();
        for (TestHost.Log log : logs) {
            log.begin(append(1, 2, 100));
        }
        assertThat(logs).allMatch(log -> log.isInFlight);
        host.commit();
        assertThat(logs).noneMatch(log -> log.isInFlight);
        assertThat(disk.operations() - before)
                .as("a write to each segment, and one write and fsync of the journal")
                .isEqualTo(20 + 2);
    }

    @Test
    void simultaneousVotesShareOneFsyncForEachOfTheirTwoCopies() throws IOException {
        TestHost host = new TestHost(disk);
        List<TestHost.Log> logs = logs(host, 20);
        long before = disk.operations();
        int syncs = journalSyncs();
        for (TestHost.Log log : logs) {
            log.begin(term(1, ALICE));
        }
        assertThat(disk.operations() - before).as("only the first copies").isEqualTo(20);
        TestHost.drain(host.commits);
        TestHost.drain(host.loop);
        assertThat(logs).allMatch(log -> log.isInFlight);
        host.commit();
        assertThat(logs).noneMatch(log -> log.isInFlight);
        assertThat(journalSyncs() - syncs).isEqualTo(2);
        assertThat(disk.operations() - before).isEqualTo(2 * 20 + 2 * 2);
    }

    @Test
    void aRecordHoldsNeitherTheRewrittenPartOfABlockNorItsPadding() throws IOException {
        TestHost host = new TestHost(disk);
        List<TestHost.Log> logs = logs(host, 8);
        for (TestHost.Log log : logs) {
            inFirstTerm(log).write(append(1, 1, 2000));
        }
        long before = usedBlocks();
        for (TestHost.Log log : logs) {
            log.begin(append(2, 2, 100));
        }
        host.commit();
        assertThat(usedBlocks() - before).isEqualTo(1);
    }

    private long usedBlocks() throws IOException {
        long used = 0;
        for (String name : List.of("0.journal", "1.journal")) {
            ByteBuffer bytes = ByteBuffer.wrap(disk.bytes(JOURNAL.resolve(name)));
            for (int at = 0; at < bytes.limit(); at += Disk.BLOCK_BYTES) {
                used += bytes.slice(at, Disk.BLOCK_BYTES).equals(ByteBuffer.allocate(Disk.BLOCK_BYTES)) ? 0 : 1;
            }
        }
        return used;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    void largeBatchesGoDirectlyToTheirSegmentUntilTheyAreSmallForAWhile(long seed) throws IOException {
        TestHost host = new TestHost(disk);
        TestHost.Log log = inFirstTerm(host.log("g", 4 << 20));
        StringBuilder routes = new StringBuilder();
        for (int index = 1; index <= 35; index++) {
            log.begin(append(index, index, index <= 10 ? 150_000 : index <= 20 ? 30_000 : 100));
            routes.append(log.isInFlight ? 'j' : 'd');
            host.commit();
            TestHost.drain(host.checkpoints);
        }
        assertThat(routes).matches("j{1,4}d{20,}j{3,}");
        disk.crash(seed);
        assertThat(readAll(new TestHost(disk).log("g").store)).hasSize(35);
    }

    @Test
    void aChangeByAnyThreadWaitsForTheDeferredSync() throws IOException {
        TestHost host = new TestHost(disk);
        TestHost.Log log = host.log("g");
        int syncs = journalSyncs();
        log.begin(term(1, ALICE));
        assertThat(journalSyncs()).isEqualTo(syncs);
        log.disk.create(log.path.resolve("identity.new")).close();
        assertThat(journalSyncs()).isEqualTo(syncs + 2);
        host.commit();
        assertThat(log.isInFlight).isFalse();
    }

    @Test
    void theWaitOfTheOldestWriteIsReported() throws IOException {
        TestHost host = new TestHost(disk);
        TestHost.Log log = inFirstTerm(host.log("g"));
        host.nowNanos = 100;
        log.begin(append(1, 1, 10));
        host.nowNanos = 350;
        assertThat(host.journal.waitingNanos()).isEqualTo(250);
        host.commit();
        assertThat(host.journal.waitingNanos()).isZero();
    }

    @Test
    void anIdleJournalHasNoTasksAndLittleSpace() throws IOException {
        TestHost host = new TestHost(disk, TestHost.PATH, JournalOptions.MAX_FILE_BYTES, new SplittableRandom(1));
        assertThat(disk.used()).isLessThan(600 << 10);
        inFirstTerm(host.log("g")).write(append(1, 1, 10));
        host.checkpoint();
        assertThat(List.of(host.commits, host.checkpoints, host.timers, host.loop))
                .allMatch(tasks -> tasks.isEmpty());
        assertThat(disk.used()).isLessThan(700 << 10);
    }

    @Test
    void theFilesGrowUnderLoadUpToTheirBoundAndShrinkAtTheNextStart() throws IOException {
        TestHost host = new TestHost(disk, TestHost.PATH, 512 << 10, new SplittableRandom(1));
        TestHost.Log log = inFirstTerm(host.log("g"));
        for (int index = 1; index <= 400; index++) {
            log.write(append(index, index, 10));
            TestHost.drain(host.checkpoints);
        }
        assertThat(disk.bytes(JOURNAL.resolve("0.journal"))).hasSize(512 << 10);
        assertThat(disk.bytes(JOURNAL.resolve("1.journal"))).hasSize(512 << 10);
        disk.crash(1);
        assertThat(readAll(new TestHost(disk).log("g").store)).isEqualTo(entries(1, 400, 1, 10));
        assertThat(disk.bytes(JOURNAL.resolve("0.journal"))).hasSize(256 << 10);
    }

    @Test
    void grownFilesKeepABlockPerReplicaAtTheNextStart() throws IOException {
        TestHost host = new TestHost(disk, TestHost.PATH, 512 << 10, new SplittableRandom(1));
        TestHost.Log log = inFirstTerm(host.log("g"));
        for (int index = 1; index <= 400; index++) {
            log.write(append(index, index, 10));
            TestHost.drain(host.checkpoints);
        }
        for (int other = 1; other < 100; other++) {
            host.directory.create("g" + other);
        }
        disk.crash(1);

        host = new TestHost(disk, TestHost.PATH, 512 << 10, new SplittableRandom(2));
        assertThat(readAll(host.log("g").store)).isEqualTo(entries(1, 400, 1, 10));
        assertThat(disk.bytes(JOURNAL.resolve("0.journal"))).hasSize(400 << 10);
        assertThat(disk.bytes(JOURNAL.resolve("1.journal"))).hasSize(400 << 10);
    }

    @Test
    void aCleanCloseLeavesNothingToReplay() throws IOException {
        TestHost host = new TestHost(disk);
        TestHost.Log log = inFirstTerm(host.log("g"));
        log.write(append(1, 3, 100));
        log.close();
        host.close();
        disk.crash(1);
        assertThat(disk.list(JOURNAL)).containsExactly("0.journal", "1.journal", "mark");
        disk.delete(JOURNAL.resolve("0.journal"));
        disk.delete(JOURNAL.resolve("1.journal"));
        assertThat(readAll(new TestHost(disk).log("g").store)).isEqualTo(entries(1, 3, 1, 100));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    void aFullJournalFallsBackToRealFsyncsAndNeverBlocksVotes(long seed) throws IOException {
        TestHost host = new TestHost(disk, TestHost.PATH, 32 << 10, new SplittableRandom(1));
        List<TestHost.Log> logs = logs(host, 4);
        for (int term = 1; term <= 30; term++) { // no checkpoint runs in the background
            for (TestHost.Log log : logs) {
                log.write(new Ready.Persist(new HardState(term, ALICE), 0, entries(term, term, term, 50), 0));
            }
        }
        disk.crash(seed);
        for (TestHost.Log log : logs(new TestHost(disk), 4)) {
            assertThat(log.store.recoveredHardState()).isEqualTo(new HardState(30, ALICE));
            assertThat(log.store.lastIndex()).isEqualTo(30);
        }
    }

    @Test
    void aCheckpointDoesNotFillTheDisk() throws IOException {
        TestHost host = new TestHost(disk, TestHost.PATH, JournalOptions.MAX_FILE_BYTES, new SplittableRandom(1));
        TestHost.Log log = inFirstTerm(host.log("g", 256 << 10));
        long used = disk.used();
        disk.setCapacity(used);
        for (int term = 2; term <= 150; term++) {
            log.write(term(term, ALICE));
            TestHost.drain(host.checkpoints);
        }
        assertThat(host.failures).isEmpty();
        assertThat(disk.used()).isEqualTo(used);
        disk.crash(1);
        assertThat(new TestHost(disk).log("g").store.recoveredHardState()).isEqualTo(new HardState(150, ALICE));
    }

    /** Writes to a file through the journal, and waits until that is durable. */
    private static void journal(TestHost host, JournaledDisk replica, Disk.File file, String text) throws IOException {
        replica.defer(
                () -> {
                    file.write(ByteBuffer.wrap(text.getBytes(ISO_8859_1)), 0);
                    file.sync();
                },
                host.loop::add,
                () -> {},
                e -> {
                    throw new AssertionError(e);
                });
        host.commit();
    }

    private static void create(Disk replica, Path path, String text) throws IOException {
        replica.createDirectories(path.getParent());
        try (Disk.File file = replica.create(path)) {
            file.write(ByteBuffer.wrap(text.getBytes(ISO_8859_1)), 0);
            file.sync();
        }
        replica.syncDirectory(path.getParent());
    }

    private interface Change {
        void apply(JournaledDisk replica, Path file) throws IOException;
    }

    /** Returns what a file holds after a journaled write, another change, a power cut and a replay. */
    private String afterReplay(Change change) throws IOException {
        TestHost host = new TestHost(disk);
        ReplicaRecord record = host.directory.create("g");
        JournaledDisk replica = host.journal.disk(record);
        Path path = host.directory.pathOf(record).resolve("file");
        create(replica, path, "initial..");
        try (Disk.File file = replica.open(path)) {
            journal(host, replica, file, "journaled");
        }
        change.apply(replica, path);
        disk.crash(1);
        new TestHost(disk)
                .journal
                .disk(record)
                .lock(path.resolveSibling("lock"))
                .close();
        return disk.exists(path) ? new String(disk.bytes(path), ISO_8859_1) : "missing";
    }

    @Test
    void replayDoesNotUndoARepair() throws IOException {
        assertThat(afterReplay(JournalTest::repair)).isEqualTo("REPAIRled");
    }

    @Test
    void replayDoesNotUndoARepairIfTheLastBatchIsCorrupt() throws IOException {
        String content = afterReplay((replica, path) -> {
            repair(replica, path);
            disk.flip(JOURNAL.resolve("0.journal"), (usedBlocks() - 1) * Disk.BLOCK_BYTES + 20, 1);
        });
        assertThat(content).isEqualTo("REPAIRled");
    }

    private static void repair(Disk replica, Path path) throws IOException {
        try (Disk.File file = replica.open(path)) {
            file.write(ByteBuffer.wrap("REPAIR".getBytes(ISO_8859_1)), 0);
            file.sync();
        }
    }

    @Test
    void replayDoesNotUndoATruncation() throws IOException {
        String content = afterReplay((replica, path) -> {
            try (Disk.File file = replica.open(path)) {
                file.truncate(4);
                file.sync();
            }
        });
        assertThat(content).isEqualTo("jour");
    }

    @Test
    void replayDoesNotTouchTheSuccessorOfADeletedFile() throws IOException {
        String content = afterReplay((replica, path) -> {
            replica.delete(path);
            create(disk, path, "successor");
        });
        assertThat(content).isEqualTo("successor");
    }

    @Test
    void replayDoesNotTouchAFileThatWasRenamedOverAnother() throws IOException {
        String content = afterReplay((replica, path) -> {
            create(replica, path.resolveSibling("new"), "successor");
            replica.rename(path.resolveSibling("new"), path);
            replica.syncDirectory(path.getParent());
        });
        assertThat(content).isEqualTo("successor");
    }

    @Test
    void replayDoesNotRecreateADeletedReplica() throws IOException {
        TestHost host = new TestHost(disk);
        TestHost.Log log = inFirstTerm(host.log("g"));
        log.write(append(1, 3, 100));
        log.close();
        host.journal.deleteFiles(log.record);
        disk.crash(1);
        TestHost next = new TestHost(disk);
        assertThat(disk.list(TestHost.PATH.resolve("replicas"))).isEmpty();
        assertThat(disk.list(JOURNAL)).containsExactly("0.journal", "1.journal", "mark", "unreplayed");
        assertThat(next.log("g").store.lastIndex()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4, 5})
    void aCheckpointDoesNotOvertakeTheCreationOfAFile(long seed) throws IOException {
        TestHost host = new TestHost(disk);
        ReplicaRecord record = host.directory.create("g");
        JournaledDisk replica = host.journal.disk(record);
        Path path = host.directory.pathOf(record).resolve("file");
        replica.createDirectories(path.getParent());
        Disk.File file = replica.create(path);
        journal(host, replica, file, "unnamed");
        assertThat(usedBlocks()).as("no record for a name that is not durable").isZero();
        replica.syncDirectory(path.getParent());
        host.checkpoint();
        disk.crash(seed);
        new TestHost(disk).close();
        assertThat(new String(disk.bytes(path), ISO_8859_1)).isEqualTo("unnamed");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theMarkDoesNotMoveBackwardsIfOneCopyIsCorrupt(int copy) throws IOException {
        TestHost host = new TestHost(disk);
        TestHost.Log log = inFirstTerm(host.log("g"));
        for (int index = 1; index <= 5; index++) {
            host.checkpoint();
            log.write(append(index, index, 100));
        }
        disk.crash(1);
        disk.flip(JOURNAL.resolve("mark"), (long) copy * Disk.BLOCK_BYTES + 20, 4);
        assertThat(readAll(new TestHost(disk).log("g").store)).isEqualTo(entries(1, 5, 1, 100));
    }

    /** A replay fails at each of its fsyncs in turn. After a second one, an offline tool repairs the file. */
    @Test
    void dataOnlyInThePageCacheAfterAKillIsNotTreatedAsDurable() throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            MemoryDisk failing = new MemoryDisk(new SplittableRandom(seed));
            TestHost host = new TestHost(failing);
            ReplicaRecord record = host.directory.create("g");
            JournaledDisk replica = host.journal.disk(record);
            Path path = host.directory.pathOf(record).resolve("file");
            create(replica, path, "initial..");
            journal(host, replica, replica.open(path), "journaled");
            failing.kill();
            try (HostDirectory directory = HostDirectory.open(failing, TestHost.PATH, () -> ALICE)) {
                failing.failSync(1 + seed % 6);
                Journal.replay(failing, directory);
            } catch (StorageException e) {
                assertThat(failing.failed()).isNotNull();
            }
            failing.kill();
            try (HostDirectory directory = HostDirectory.open(failing, TestHost.PATH, () -> ALICE)) {
                assertThat(Journal.replay(failing, directory).refusals()).isEmpty();
                repair(failing, path);
            }
            failing.crash(seed);
            new TestHost(failing).close();
            assertThat(new String(failing.bytes(path), ISO_8859_1))
                    .as("seed %d", seed)
                    .isEqualTo("REPAIRled");
        }
    }
}
