package dev.pando.storage.host;

import static dev.pando.storage.host.Replicas.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.journal.TestHost;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import dev.pando.storage.wal.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves the only replica of a host, that of group "a", to the {@link Trash} and back, with crashes and full disks. */
@Tag("extended")
class TrashTest {
    // The replica that Replicas.add creates first.
    private static final ClusterId CLUSTER = new ClusterId(2, 3);
    private static final long NUMBER = 1;
    private static final long LAST_INDEX = 3;

    private static final long TRASHED_AT_MS = 5;
    private static final int CRASH_SEEDS = 8;
    private static final int CRASHES_PER_OPERATION = 3;
    private static final long WEEK_MS = Trash.RETENTION.toMillis();
    private static final Path TRASHED = HOST.resolve("trash/1-a");

    private final MemoryDisk disk = new MemoryDisk();

    private static long lastIndex(Disk disk, Path path) throws IOException {
        try (DataDirectory directory = DataDirectory.openExisting(disk, path, Replicas.options())) {
            return directory.openGroup(LogStoreContract.GROUP).lastIndex();
        }
    }

    private HostDirectory restart() throws IOException {
        disk.crash(1);
        return Replicas.openHost(disk, HOST);
    }

    @Test
    void aTrashedReplicaOpensWhileItsHostRunsAndCanBeRestored(@TempDir Path path) throws IOException {
        try (HostDirectory host = Replicas.openHost(new FileDisk(), path)) {
            ReplicaRecord record = Replicas.add(host, "a");
            host.trash().add(record, "Deleted.", TRASHED_AT_MS);

            assertThat(host.records()).isEmpty();
            assertThat(path.resolve("replicas")).isEmptyDirectory();
            assertThat(lastIndex(new FileDisk(), path.resolve("trash/1-a"))).isEqualTo(LAST_INDEX);
            assertThat(host.trash().find("a", new ClusterId(9, 9))).isEmpty();
            assertThat(host.trash().find("a", CLUSTER)).contains(NUMBER);

            assertThat(host.trash().restore(NUMBER)).isEqualTo(record);
            assertThat(host.trash().delete(NUMBER)).isFalse();
            assertThat(lastIndex(host.replicaDisk(), host.pathOf(record))).isEqualTo(LAST_INDEX);
        }
    }

    @Test
    void onlyRunningTimeAgesAReplica() throws IOException {
        HostDirectory host = restart();
        long bytes = host.trash()
                .add(Replicas.add(host, "a"), "Deleted.", TRASHED_AT_MS)
                .bytes();
        long runningMs = 1_000;
        host.trash().age(runningMs);
        host.trash().tidy();

        assertThat(bytes).isPositive();
        long afterOutageMs = 50 * WEEK_MS;
        long expiresAtMs = afterOutageMs + WEEK_MS - runningMs;
        assertThat(restart().trash().entries(afterOutageMs))
                .containsExactly(new TrashEntry(NUMBER, "a", CLUSTER, "Deleted.", TRASHED_AT_MS, expiresAtMs, bytes));
    }

    @Test
    void aCorruptNoteRestartsTheRetention() throws IOException {
        HostDirectory host = restart();
        host.trash().add(Replicas.add(host, "a"), "Deleted.", TRASHED_AT_MS);
        host.trash().age(WEEK_MS - 1);
        host.trash().tidy();
        disk.flip(HOST.resolve("trash/1-a.note"), /* offset= */ 20, /* mask= */ 1);

        assertThat(restart().trash().entries(0).get(0).expiresAtMs()).isEqualTo(WEEK_MS);
    }

    @Test
    void aFullDiskPreventsNeitherTrashingNorRestoringNorDeleting() throws IOException {
        HostDirectory host = restart();
        ReplicaRecord record = Replicas.add(host, "a");
        disk.setCapacity(disk.used());

        host.trash().add(record, "Deleted.", TRASHED_AT_MS);
        host = restart();
        assertThat(host.unlisted()).isEmpty();
        assertThat(host.trash().restore(NUMBER)).isEqualTo(record);
        host.trash().add(record, "Deleted.", TRASHED_AT_MS);
        assertThat(host.trash().delete(NUMBER)).isTrue();
        assertThat(disk.usableBytes(HOST)).isPositive();
    }

    @Test
    void aDirectoryThatAnOperatorDeletedIsForgotten() throws IOException {
        HostDirectory host = restart();
        host.trash().add(Replicas.add(host, "a"), "Deleted.", TRASHED_AT_MS);
        DurableFiles.delete(disk, TRASHED);
        host.trash().tidy();

        assertThat(restart().trash().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void afterACrashAtAnyStepAReplicaIsWholeAndInOnePlace(Platform platform) throws IOException {
        boolean isDone = false;
        for (int run = 0; !isDone; run++) {
            MemoryDisk dying = new MemoryDisk(new SplittableRandom(run), platform);
            HostDirectory host = Replicas.openHost(dying, HOST);
            ReplicaRecord record = Replicas.add(host, "a");
            dying.dieAtOperation(1 + run / CRASHES_PER_OPERATION);
            boolean isDeleting = false; // once the deletion has begun, the replica may be gone
            try {
                host.trash().add(record, "Deleted.", TRASHED_AT_MS);
                host.trash().restore(NUMBER);
                host.trash().add(record, "Deleted again.", TRASHED_AT_MS + 1);
                isDeleting = !dying.isDead();
                isDone = host.trash().delete(NUMBER);
            } catch (IOException e) {
                assertThat(dying.isDead()).as("%s", e).isTrue();
            }
            dying.crash(run);

            host = Replicas.openHost(dying, HOST);
            host.trash().tidy();
            assertThat(host.unlisted()).isEmpty();
            if (host.trash().find("a", CLUSTER).isPresent()) {
                assertThat(host.records()).isEmpty();
                assertThat(lastIndex(dying, TRASHED)).isEqualTo(LAST_INDEX);
            } else if (!isDeleting) {
                assertThat(host.records()).containsExactly(record);
                assertThat(lastIndex(host.replicaDisk(), host.pathOf(record))).isEqualTo(LAST_INDEX);
            }
            assertThat(host.create("a").number()).isEqualTo(NUMBER + 1); // a number is never reused
        }
    }

    @Test
    void theJournalKeepsTheWritesOfATrashedReplicaThatWasNotFlushed() throws IOException {
        for (int seed = 0; seed < CRASH_SEEDS; seed++) {
            MemoryDisk crashing = new MemoryDisk();
            TestHost host = new TestHost(crashing);
            TestHost.Log log = host.log("a");
            log.write(LogStoreContract.term(1, null));
            log.write(
                    LogStoreContract.append(LogStoreContract.entries(1, LAST_INDEX, /* term= */ 1, /* bytes= */ 900)));
            host.directory.trash().add(log.record, "Deleted.", TRASHED_AT_MS);
            crashing.crash(seed);

            host = new TestHost(crashing);
            host.directory.trash().restore(NUMBER);
            assertThat(host.log("a").store.lastIndex()).isEqualTo(LAST_INDEX);
        }
    }

    @Test
    void aFlushedReplicaIsCompleteWithoutTheJournal() throws IOException {
        for (int seed = 0; seed < CRASH_SEEDS; seed++) {
            MemoryDisk crashing = new MemoryDisk();
            TestHost host = new TestHost(crashing);
            TestHost.Log log = host.log("a");
            log.write(LogStoreContract.term(1, null));
            log.write(
                    LogStoreContract.append(LogStoreContract.entries(1, LAST_INDEX, /* term= */ 1, /* bytes= */ 900)));
            log.close();
            host.journal.flush(log.record);
            host.directory.trash().add(log.record, "Deleted.", TRASHED_AT_MS);
            crashing.crash(seed);

            new TestHost(crashing).close();
            assertThat(crashing.list(TestHost.JOURNAL)).doesNotContain("1.records");
            try (LogStore store =
                    SegmentedLog.open(crashing, TRASHED, LogStoreContract.GROUP, Replicas.options(), true)) {
                assertThat(store.lastIndex()).isEqualTo(LAST_INDEX);
            }
        }
    }
}
