package dev.pando.storage.journal;

import static dev.pando.storage.journal.JournalTest.append;
import static dev.pando.storage.journal.JournalTest.inFirstTerm;
import static dev.pando.storage.journal.TestHost.JOURNAL;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.wal.LogModel.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.store.UnknownFormatException;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures and corruption of the journal and of single replicas. Replicas a, b and c write; d is idle. */
@Tag("extended")
class JournalFailureTest {
    private static final int BLOCK = Disk.BLOCK_BYTES;
    private static final Path MARK = JOURNAL.resolve("mark");

    /** Holds the records after the first checkpoint. */
    private static final Path FILE = JOURNAL.resolve("1.journal");

    private MemoryDisk disk = new MemoryDisk();
    private TestHost host;
    private TestHost.Log a;
    private TestHost.Log b;
    private TestHost.Log c;

    /** The replicas' files before the three batches: what remains if a power cut loses all unsynced data. */
    private Map<Path, byte[]> checkpointed;

    /** Writes three batches of one block each: a and b, then c, then a. */
    @BeforeEach
    void writeThreeBatches() throws IOException {
        host = new TestHost(disk);
        a = inFirstTerm(host.log("a"));
        b = inFirstTerm(host.log("b"));
        c = inFirstTerm(host.log("c"));
        inFirstTerm(host.log("d"));
        host.checkpoint();
        checkpointed = disk.files();
        a.begin(append(1, 1, 500));
        b.write(append(1, 1, 500));
        c.write(append(1, 1, 500));
        a.write(append(2, 2, 500));
    }

    private void cutPower() {
        Map<Path, byte[]> files = new TreeMap<>(disk.files());
        files.replaceAll((path, bytes) -> path.startsWith(JOURNAL) ? bytes : checkpointed.getOrDefault(path, bytes));
        disk = MemoryDisk.holding(files);
    }

    /** Starts the host, and returns each replica's last index or "lost". */
    private List<String> start() throws IOException {
        host = new TestHost(disk);
        List<String> states = new ArrayList<>();
        for (String group : List.of("a", "b", "c", "d")) {
            try (TestHost.Log log = host.log(group)) {
                long last = log.store.lastIndex();
                assertThat(readAll(log.store)).isEqualTo(entries(1, last, 1, 500));
                states.add(Long.toString(last));
            } catch (StorageException e) {
                states.add(e.getMessage().contains("must be replaced") ? "lost" : e.getMessage());
            }
        }
        return states;
    }

    @Test
    void replayRestoresWhatAPowerCutTookFromTheSegments() throws IOException {
        cutPower();
        assertThat(start()).containsExactly("2", "1", "1", "0");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20, 400})
    void anInvalidLastBatchIsATornWrite(int offset) throws IOException {
        cutPower();
        disk.flip(FILE, 2 * BLOCK + offset, 1);
        assertThat(start()).containsExactly("1", "1", "1", "0");
    }

    @Test
    void corruptDataLosesOneReplicaPermanently() throws IOException {
        cutPower();
        disk.flip(FILE, 1100, 1);
        assertThat(start()).containsExactly("2", "lost", "1", "0");
        host.close();
        disk.crash(1);
        assertThat(start()).containsExactly("2", "lost", "1", "0");
        assertThatThrownBy(() -> host.log("b"))
                .hasMessageStartingWith("The replica in " + b.path + " must be replaced");
        host.journal.deleteFiles(b.record);
        host.close();
        assertThat(disk.list(JOURNAL)).containsExactly("0.journal", "1.journal", "mark");
    }

    @Test
    void aCorruptHeaderLosesTheReplicasOfItsBatch() throws IOException {
        cutPower();
        disk.flip(FILE, 40, 1);
        assertThat(start()).containsExactly("lost", "lost", "1", "0");
    }

    @Test
    void anUnreadableBlockLosesTheReplicasOfItsBatch() throws IOException {
        cutPower();
        disk.loseBlock(FILE, BLOCK);
        assertThat(start()).containsExactly("2", "1", "lost", "0");
    }

    @Test
    void twoCorruptHeadersInARowLoseEveryReplica() throws IOException {
        cutPower();
        disk.flip(FILE, 40, 1);
        disk.flip(FILE, BLOCK + 40, 1);
        assertThat(start()).containsOnly("lost");
    }

    @Test
    void aTruncatedFileLosesEveryReplica() throws IOException {
        cutPower();
        disk.cutFile(FILE, BLOCK);
        assertThat(start()).containsOnly("lost");
    }

    @Test
    void aCorruptMarkLosesEveryReplicaUnlessTheJournalWasClosed() throws IOException {
        Map<Path, byte[]> running = disk.files();
        host.close();
        disk.kill();
        disk.flip(MARK, 20, 1);
        disk.flip(MARK, BLOCK + 20, 1);
        assertThat(start()).containsExactly("2", "1", "1", "0");
        disk = MemoryDisk.holding(running);
        disk.flip(MARK, 20, 1);
        disk.flip(MARK, BLOCK + 20, 1);
        assertThat(start()).containsOnly("lost");
    }

    @Test
    void noFlippedBitBeforeTheLastBatchLosesDataSilently() throws IOException {
        cutPower();
        Map<Path, byte[]> files = disk.files();
        List<String> expected = List.of("2", "1", "1", "0");
        for (int offset = 0; offset < 2 * BLOCK; offset += offset % BLOCK < 200 ? 5 : 487) {
            disk = MemoryDisk.holding(files);
            disk.flip(FILE, offset, 1 << (offset % 8));
            List<String> states = start();
            for (int i = 0; i < 3; i++) {
                assertThat(states.get(i)).as("offset %d", offset).isIn(expected.get(i), "lost");
            }
            assertThat(states.get(3)).isEqualTo("0");
        }
    }

    @Test
    void aCrashWhileLossesAreRecordedForgetsNone() throws IOException {
        cutPower();
        disk.flip(FILE, 40, 1);
        Map<Path, byte[]> files = disk.files();
        boolean isCutShort = true;
        for (int operation = 1; isCutShort; operation++) {
            disk = MemoryDisk.holding(files);
            disk.dieAtOperation(operation);
            try {
                new TestHost(disk).close();
                isCutShort = false;
            } catch (IOException e) {
                assertThat(disk.isDead()).isTrue();
            }
            disk.crash(operation);
            assertThat(start()).as("operation %d", operation).containsExactly("lost", "lost", "1", "0");
        }
    }

    @Test
    void aBitThatFlipsDuringAReadLosesNothing() throws IOException {
        cutPower();
        Map<Path, byte[]> files = disk.files();
        for (int read = 8; read < 100; read++) { // the earlier ones are of the host's identity and catalog
            disk = MemoryDisk.holding(files);
            disk.flipRead(read);
            new TestHost(disk).close();
            disk.recover();
            assertThat(start()).as("read %d", read).containsExactly("2", "1", "1", "0");
        }
    }

    @Test
    void aReadErrorAtTheEndKeepsTheHostFromStarting() throws IOException {
        cutPower();
        disk.loseBlock(FILE, 2 * BLOCK);
        assertThatThrownBy(this::start).isInstanceOf(StorageException.class).hasMessageContaining("cannot be read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "0.journal", "1.journal"})
    void aMissingFileKeepsTheHostFromStartingUntilItIsBack(String name) throws IOException {
        cutPower();
        disk.rename(JOURNAL.resolve(name), JOURNAL.resolve("away"));
        assertThatThrownBy(this::start)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(name)
                .hasMessageContaining("Nothing was changed");
        disk.rename(JOURNAL.resolve("away"), JOURNAL.resolve(name));
        assertThat(start()).containsExactly("2", "1", "1", "0");
    }

    @Test
    void aDeletedFileIsNoticedWhileTheHostRuns() throws IOException {
        host.journal.checkInPlace();
        disk.delete(JOURNAL.resolve("0.journal"));
        assertThatThrownBy(host.journal::checkInPlace).isInstanceOf(StorageException.class);
    }

    @Test
    void aNewerFormatIsRejected() throws IOException {
        Map<Path, byte[]> files = disk.files();
        ByteBuffer mark = ByteBuffer.wrap(files.get(MARK)).putInt(8, 2);
        mark.putInt(12, Checksum.ofBlock(mark, 12, BLOCK));
        disk = MemoryDisk.holding(files);
        assertThatThrownBy(this::start).isInstanceOf(UnknownFormatException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedCommitStopsTheHostAndAcknowledgesNothing(boolean isSync) throws IOException {
        a.begin(append(3, 3, 500));
        b.begin(append(2, 2, 500));
        if (isSync) {
            disk.failSync(1);
        } else {
            disk.failWrite(1);
        }
        host.commit();
        assertThat(host.failures).singleElement().asString().contains("Writing the journal in " + JOURNAL + " failed");
        assertThat(List.of(a, b)).allMatch(log -> log.isInFlight && log.failure != null);
        assertThatThrownBy(() -> c.write(append(2, 2, 500))).isInstanceOf(StorageException.class);
        assertThatThrownBy(host::close).isInstanceOf(StorageException.class);
        disk.kill();
        assertThat(String.join(" ", start()))
                .as("with or without the failed writes")
                .matches("[23] [12] [12] 0");
    }

    private void failTheCheckpointOfA() {
        disk.failSync(1);
        host.checkpoint();
        assertThat(disk.failed()).isEqualTo(a.segment(1));
        assertThat(host.failures).isEmpty();
    }

    @Test
    void aFailedCheckpointOfOneFileFailsOnlyItsReplicaAndKeepsItsRecords() throws IOException {
        failTheCheckpointOfA();
        assertThatThrownBy(() -> a.write(append(3, 3, 500))).hasMessageContaining(a.segment(1) + " failed");
        for (int index = 2; index <= 4; index++) { // recycles both files
            b.write(append(index, index, 500));
            host.checkpoint();
        }
        checkpointed = Map.of(a.segment(1), checkpointed.get(a.segment(1)));
        cutPower();
        assertThat(start()).containsExactly("2", "4", "1", "0");
        assertThat(disk.list(JOURNAL)).doesNotContain("1.records");
    }

    @Test
    void aFailedReplicaRecoversWhenItIsResumed() throws IOException {
        failTheCheckpointOfA();
        assertThatThrownBy(a::close).isInstanceOf(StorageException.class);
        assertThat(disk.list(JOURNAL)).contains("1.records");
        host.log("a").write(append(3, 3, 500));
        assertThat(disk.list(JOURNAL)).doesNotContain("1.records");
        disk.crash(1);
        assertThat(start()).containsExactly("3", "1", "1", "0");
    }

    @Test
    void aCheckpointThatFailsWhileItsReplicaResumesLosesNothing() throws IOException {
        AtomicBoolean isResuming = new AtomicBoolean();
        disk.kill();
        host = new TestHost(new ForwardingDisk(disk) {
            @Override
            public boolean exists(Path path) throws IOException {
                boolean exists = super.exists(path);
                if (path.endsWith("1.lost") && disk.failed() == null && isResuming.getAndSet(false)) {
                    host.checkpoint(); // as another thread would
                }
                return exists;
            }
        });
        try (TestHost.Log log = host.log("a")) {
            log.write(append(3, 3, 500));
        }

        disk.failSync(1);
        isResuming.set(true);
        TestHost.Log resumed = host.log("a");
        assertThat(disk.failed()).isEqualTo(a.segment(1));
        resumed.write(append(4, 4, 500));
        host.checkpoint();

        disk.crash(1);
        assertThat(start()).containsExactly("4", "1", "1", "0");
    }

    @Test
    void corruptRecordsThatWereSetAsideLoseTheirReplica() throws IOException {
        failTheCheckpointOfA();
        disk.kill();
        disk.flip(JOURNAL.resolve("1.records"), 400, 1);
        assertThat(start()).containsExactly("lost", "1", "1", "0");
    }

    @Test
    void aReplicaWhoseCatalogFileIsAwayKeepsItsRecords() throws IOException {
        cutPower();
        Path record = TestHost.PATH.resolve("catalog/1-a.replica");
        disk.delete(record);
        for (int restart = 0; restart < 2; restart++) {
            try (TestHost without = new TestHost(disk)) {
                assertThat(without.directory.records()).hasSize(3).doesNotContain(a.record);
            }
        }
        disk.create(record).close();
        assertThat(start()).containsExactly("2", "1", "1", "0");
    }

    @Test
    void aFileThatIsAwayDuringTheReplayGetsItsRecordsWhenItIsBack() throws IOException {
        cutPower();
        Path away = a.segment(1).resolveSibling("away");
        disk.rename(a.segment(1), away);
        List<String> states = start();
        assertThat(states.get(0)).contains("could not be applied", a.segment(1).toString());
        assertThat(states.subList(1, 4)).containsExactly("1", "1", "0");
        disk.rename(away, a.segment(1));
        assertThat(readAll(host.log("a").store)).isEqualTo(entries(1, 2, 1, 500));
    }
}
