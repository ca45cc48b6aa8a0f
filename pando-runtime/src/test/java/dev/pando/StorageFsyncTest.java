package dev.pando;

import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.replace;
import static dev.pando.storage.testing.LogStoreContract.term;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.LogStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each storage operation fsyncs its files and directories on the real disk before it returns. The tests are in this
 * module because {@code dev.pando.storage} does not read {@code jdk.jfr}.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot fsync a directory")
@Tag("slow")
final class StorageFsyncTest {
    private static final MemberId SELF = new MemberId(1, 2);
    private static final Identity IDENTITY =
            new Identity(SELF, ClusterId.UNKNOWN, Identity.State.JOINING, "host:1", Admission.NONE);
    private static final int SEGMENT_BYTES = 16 << 10;
    private static final LogOptions OPTIONS = LogOptions.defaults().withSegmentBytes(SEGMENT_BYTES);

    private static final String GROUP_DIR = "data/groups/0000000000000007";
    private static final String LOG_DIR = GROUP_DIR + "/log";
    private static final String SNAPSHOT_DIR = GROUP_DIR + "/snapshots";
    private static final String FIRST_SEGMENT = LOG_DIR + "/0000000000000001.log";
    private static final String SECOND_SEGMENT = LOG_DIR + "/0000000000000002.log";

    private static final LogEntry TO_CORRUPT = LogStoreContract.entry(1, 1, "corrupt me");

    @TempDir
    private Path root;

    private DataDirectory directory;
    private LogStore store;

    @BeforeEach
    void open() throws IOException {
        directory = DataDirectory.open(new FileDisk(), root.resolve("data"), OPTIONS);
        directory.save(IDENTITY);
        store = directory.openGroup(GROUP);
        store.write(List.of(term(1, null), append(List.of(TO_CORRUPT))));
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    private List<String> fsyncsOf(Fsyncs.Action action) throws IOException {
        return Fsyncs.during(root, action);
    }

    private void reopenDirectory() throws IOException {
        directory.close();
        directory = DataDirectory.open(new FileDisk(), root.resolve("data"), OPTIONS);
    }

    private void rollSegment() throws IOException {
        while (!Files.exists(root.resolve(SECOND_SEGMENT))) {
            long next = store.lastIndex() + 1;
            store.write(List.of(append(entries(next, next, 1, SEGMENT_BYTES / 4))));
        }
    }

    private void corruptFirstEntry() throws IOException {
        byte[] bytes = Files.readAllBytes(root.resolve(FIRST_SEGMENT));
        bytes[new String(bytes, ISO_8859_1).indexOf("corrupt me")] ^= 1;
        Files.write(root.resolve(FIRST_SEGMENT), bytes);
    }

    @Test
    void savingAnIdentitySyncsTheFileAndThenItsDirectory() throws IOException {
        assertThat(fsyncsOf(() -> directory.save(IDENTITY.withState(Identity.State.ESTABLISHED))))
                .containsExactly("data/identity.new", "data");
    }

    @Test
    void writingAVoteSyncsBothCopies() throws IOException {
        assertThat(fsyncsOf(() -> store.write(List.of(term(2, SELF)))))
                .containsExactly(GROUP_DIR + "/vote", GROUP_DIR + "/vote");
    }

    /** The active segment uses direct I/O where the file system allows it, which does not flush the drive's cache. */
    @Test
    void appendSyncsTheSegment() throws IOException {
        assertThat(fsyncsOf(() -> store.write(List.of(append(entries(2, 4, 1, 100))))))
                .containsExactly(FIRST_SEGMENT);
    }

    @Test
    void truncationSyncsTheSegment() throws IOException {
        store.write(List.of(append(entries(2, 4, 1, 100))));

        assertThat(fsyncsOf(() -> store.write(List.of(replace(3, List.of()))))).containsExactly(FIRST_SEGMENT);
    }

    @Test
    void newSegmentsNameIsSyncedBeforeItsFirstEntries() throws IOException {
        assertThat(fsyncsOf(this::rollSegment)).containsSubsequence(FIRST_SEGMENT, LOG_DIR, SECOND_SEGMENT);
    }

    @Test
    void takingASnapshotSyncsTheFileAndThenItsDirectory() throws IOException {
        List<String> fsyncs = fsyncsOf(
                () -> TestSnapshot.take(store.snapshots(), TestSnapshot.point(1, 1), TestSnapshot.content(1, 100)));

        assertThat(fsyncs).contains(GROUP_DIR).endsWith(SNAPSHOT_DIR);
        assertThat(fsyncs.get(fsyncs.size() - 2)).startsWith(SNAPSHOT_DIR).endsWith(".new");
    }

    @Test
    void receivedSnapshotIsSyncedBeforeTheLogDirectory() throws IOException {
        TestSnapshot sent = TestSnapshot.of(TestSnapshot.point(10, 1), TestSnapshot.content(1, 100), 1);

        List<String> fsyncs = fsyncsOf(() -> {
            sent.giveAll(store.snapshots());
            store.write(List.of(new Ready.Persist(null, sent.snapshot().point(), 0, List.of(), 10)));
        });

        assertThat(fsyncs).containsSubsequence(GROUP_DIR, SNAPSHOT_DIR + "/incoming.part", SNAPSHOT_DIR, LOG_DIR);
    }

    @Test
    void replacingACorruptSnapshotSyncsTheFileAndThenItsDirectory() throws IOException {
        SnapshotStore snapshots = store.snapshots();
        TestSnapshot.take(snapshots, TestSnapshot.point(1, 1), TestSnapshot.content(1, 100));
        Path file = root.resolve(SNAPSHOT_DIR).resolve("0000000000000001-0000000000000001.snapshot");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> TestSnapshot.readCurrent(snapshots)).isInstanceOf(CorruptLogException.class);
        TestSnapshot intact = TestSnapshot.of(TestSnapshot.point(1, 1), TestSnapshot.content(1, 100), 1);

        List<String> fsyncs = fsyncsOf(() -> {
            try (SnapshotStore.Transfer transfer = snapshots.replace(intact.snapshot())) {
                intact.give(transfer, intact.file().length);
                transfer.complete();
            }
        });

        assertThat(fsyncs).endsWith(SNAPSHOT_DIR);
        assertThat(fsyncs.get(fsyncs.size() - 2)).startsWith(SNAPSHOT_DIR).endsWith(".new");
    }

    @Test
    void liveRepairOfARecordSyncsTheSegment() throws IOException {
        rollSegment();
        corruptFirstEntry();
        LiveRepair repair = store.repair(catchThrowableOfType(CorruptLogException.class, () -> store.read(1, 1, 100)));
        assertThat(repair.next()).isEqualTo(new LiveRepair.Missing(1, 1));

        assertThat(fsyncsOf(() -> repair.put(List.of(TO_CORRUPT)))).containsExactly(FIRST_SEGMENT);
    }

    @Test
    void liveRebuildOfFramesSyncsTheDirectoryAndTheSegment() throws IOException {
        rollSegment();
        List<LogEntry> intact = store.read(1, Long.MAX_VALUE, Integer.MAX_VALUE);
        byte[] bytes = Files.readAllBytes(root.resolve(FIRST_SEGMENT));
        Arrays.fill(bytes, Disk.BLOCK_BYTES, Disk.BLOCK_BYTES + 512, (byte) 0x5a); // the sector after the header
        Files.write(root.resolve(FIRST_SEGMENT), bytes);
        LiveRepair repair = store.repair(catchThrowableOfType(CorruptLogException.class, () -> store.read(1, 1, 100)));
        int lastMissing = (int) Objects.requireNonNull(repair.next()).lastIndex();

        assertThat(fsyncsOf(() -> repair.put(intact.subList(0, lastMissing)))).endsWith(LOG_DIR, FIRST_SEGMENT);
    }

    @Test
    void startupRepairSyncsTheSegment() throws IOException {
        rollSegment();
        reopenDirectory();
        corruptFirstEntry();

        try (LogRepair repair = directory.examineGroup(GROUP)) {
            assertThat(Objects.requireNonNull(repair.next()).lastIndex()).isEqualTo(1);

            assertThat(fsyncsOf(() -> repair.put(0, List.of(TO_CORRUPT)))).containsExactly(FIRST_SEGMENT);
        }
    }

    @Test
    void restoringAVoteSyncsTheFileAndThenItsDirectory() throws IOException {
        reopenDirectory();
        Files.delete(root.resolve(GROUP_DIR).resolve("vote"));

        try (LogRepair repair = directory.examineGroup(GROUP)) {
            assertThat(repair.next()).isNull();

            assertThat(fsyncsOf(() -> repair.restoreVote(5, SELF))).startsWith(GROUP_DIR + "/vote.new", GROUP_DIR);
        }
    }

    @Test
    void copySyncsEveryFileAndThenItsDirectory() throws IOException {
        TestSnapshot.take(store.snapshots(), TestSnapshot.point(1, 1), TestSnapshot.content(1, 100));
        reopenDirectory();

        List<String> fsyncs = fsyncsOf(() -> directory.copyAside(".copy"));

        try (Stream<Path> copied = Files.walk(root.resolve("data.copy")).skip(1)) {
            assertThat(copied.map(root::relativize))
                    .contains(Path.of("data.copy/identity"), Path.of(FIRST_SEGMENT.replace("data", "data.copy")))
                    .allSatisfy(path ->
                            assertThat(fsyncs).containsSubsequence(path.toString(), String.valueOf(path.getParent())));
        }
        assertThat(fsyncs).contains(".");
    }
}
