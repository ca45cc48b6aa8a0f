package dev.pando.storage.journal;

import static dev.pando.storage.journal.JournalTest.append;
import static dev.pando.storage.journal.JournalTest.inFirstTerm;
import static dev.pando.storage.journal.TestHost.JOURNAL;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.term;
import static dev.pando.storage.wal.LogModel.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.StorageException;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checkpoint of replica a fails, and the disk has no space to set its records aside. Replica b is healthy. */
@Tag("extended")
class JournalOnFullDiskTest {
    private MemoryDisk disk;
    private TestHost host;
    private TestHost.Log a;
    private TestHost.Log b;

    /** The segment of a before its entries, none of which reach the disk. */
    private byte[] emptySegment;

    /** Leaves records of a in both journal files and of b in the second, and a checkpoint that is about to fail. */
    private void writeAndFillTheDisk(long seed) throws IOException {
        disk = new MemoryDisk(new SplittableRandom(seed));
        host = new TestHost(disk);
        a = inFirstTerm(host.log("a"));
        b = inFirstTerm(host.log("b"));
        host.checkpoint();
        emptySegment = disk.bytes(a.segment(1));
        a.write(append(1, 1, 500));
        TestHost.drain(host.timers);
        a.write(append(2, 2, 500));
        b.write(append(1, 2, 500));
        disk.setCapacity(disk.used());
        disk.failSync(1);
    }

    private void failTheCheckpoint() throws IOException {
        writeAndFillTheDisk(0);
        host.checkpoint();
        assertThat(disk.failed()).isEqualTo(a.segment(1));
        assertThat(host.failures).isEmpty();
    }

    private List<Long> lastIndexesAfterAPowerCut(long seed) throws IOException {
        disk.crash(seed);
        Map<Path, byte[]> files = disk.files();
        files.computeIfPresent(a.segment(1), (path, bytes) -> emptySegment);
        host = new TestHost(MemoryDisk.holding(files));
        return List.of(lastIndex("a"), lastIndex("b"));
    }

    private long lastIndex(String group) throws IOException {
        try (TestHost.Log log = host.log(group)) {
            assertThat(readAll(log.store)).isEqualTo(entries(1, log.store.lastIndex(), 1, 500));
            return log.store.lastIndex();
        }
    }

    private boolean usesTheJournal(TestHost.Log log) throws IOException {
        log.begin(append(log.store.lastIndex() + 1, log.store.lastIndex() + 1, 500));
        boolean isDeferred = log.isInFlight;
        host.commit();
        return isDeferred;
    }

    @Test
    void healthyReplicasContinueWithOwnFsyncsThatNoReplayUndoes() throws IOException {
        failTheCheckpoint();
        assertThatThrownBy(() -> a.write(append(3, 3, 500))).hasMessageContaining(a.segment(1) + " failed");

        for (int round = 2; round <= 40; round++) {
            assertThat(usesTheJournal(b)).isFalse();
            b.write(term(round, null));
            host.checkpoint();
        }

        assertThat(host.failures).isEmpty();
        assertThat(disk.list(JOURNAL)).containsExactly("0.journal", "1.journal", "mark", "unreplayed");
        assertThat(lastIndexesAfterAPowerCut(1)).containsExactly(2L, 41L);
    }

    @Test
    void theJournalIsUsedAgainOnceThereIsSpace() throws IOException {
        failTheCheckpoint();
        disk.setCapacity(Long.MAX_VALUE);
        host.checkpoint();

        for (int round = 0; round < 3; round++) { // recycles both files
            assertThat(usesTheJournal(b)).isTrue();
            host.checkpoint();
        }
        assertThat(lastIndexesAfterAPowerCut(1)).containsExactly(2L, 5L);
    }

    @Test
    void theFailedReplicaResumesAsSoonAsThereIsSpaceAndTheOthersAtAnyTime() throws IOException {
        failTheCheckpoint();
        assertThatThrownBy(a::close).isInstanceOf(StorageException.class);
        b.close();

        assertThatThrownBy(() -> host.log("a")).hasMessageContainingAll("no space left", "then resume the replica");
        assertThat(lastIndex("b")).isEqualTo(2);
        disk.setCapacity(Long.MAX_VALUE);
        assertThat(usesTheJournal(host.log("a"))).isTrue();

        disk.crash(1);
        host = new TestHost(disk);
        assertThat(lastIndex("a")).isEqualTo(3);
    }

    @Test
    void deletingTheFailedReplicaFreesTheJournal() throws IOException {
        failTheCheckpoint();
        assertThatThrownBy(a::close).isInstanceOf(StorageException.class);

        host.journal.deleteFiles(a.record);
        disk.setCapacity(disk.used());
        host.checkpoint();

        assertThat(usesTheJournal(b)).isTrue();
    }

    @Test
    void closingLeavesTheRecordsForTheNextStart() throws IOException {
        failTheCheckpoint();
        b.close();

        assertThatThrownBy(host::close).hasMessageContaining("no space left");

        assertThat(lastIndexesAfterAPowerCut(1)).containsExactly(2L, 2L);
    }

    @Test
    void corruptionOfTheSuspendedJournalLosesOnlyTheFailedReplica() throws IOException {
        failTheCheckpoint();
        disk.kill();
        disk.cutFile(JOURNAL.resolve("0.journal"), 0);
        disk.cutFile(JOURNAL.resolve("1.journal"), 0);
        disk.setCapacity(Long.MAX_VALUE);

        host = new TestHost(disk);

        assertThatThrownBy(() -> host.log("a")).hasMessageContaining("must be replaced");
        assertThat(lastIndex("b")).isEqualTo(2);
    }

    @Test
    void aPowerCutAtAnyStepLosesNothing() throws IOException {
        boolean isCutShort = true;
        for (int step = 2; isCutShort; step++) {
            writeAndFillTheDisk(step);
            disk.dieAtOperation(step);
            long last = 2;
            try {
                for (long index = 3; index <= 5; index++) {
                    host.checkpoint();
                    b.write(append(index, index, 500));
                    last = index;
                    disk.setCapacity(Long.MAX_VALUE);
                }
                isCutShort = false;
            } catch (IOException e) {
                assertThat(disk.isDead()).as("%s", e).isTrue();
            }
            assertThat(lastIndexesAfterAPowerCut(step))
                    .as("step %d", step)
                    .isIn(List.of(2L, last), List.of(2L, last + 1));
        }
    }

    @Test
    void aStartNeedsSpaceOnlyForRecordsThatAreNotSetAsideYet() throws IOException {
        writeAndFillTheDisk(0);
        disk.kill();
        disk.rename(a.segment(1), a.segment(1).resolveSibling("away"));
        assertThatThrownBy(() -> new TestHost(disk)).isInstanceOf(StorageFullException.class);
        disk.setCapacity(Long.MAX_VALUE);
        new TestHost(disk).close();
        disk.setCapacity(disk.used());

        host = new TestHost(disk);

        assertThat(lastIndex("b")).isEqualTo(2);
        disk.rename(a.segment(1).resolveSibling("away"), a.segment(1));
        assertThat(lastIndex("a")).isEqualTo(2);
    }
}
