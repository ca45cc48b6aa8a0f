package dev.pando.storage.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LogVisitor;
import dev.pando.storage.store.SurveyedFile;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.TestLog;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Offline verification, reading and repair of intact and corrupt data directories. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
class OfflineDirectoryTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path LOG = DIRECTORY.resolve("groups/0000000000000007/log");
    private static final Path NEWEST = LOG.resolve("0000000000000004.log");
    private static final Path SEALED = LOG.resolve("0000000000000002.log");
    private static final int LAST = 50;

    private final SegmentFormat format;
    private final List<LogEntry> log;

    OfflineDirectoryTest(SegmentFormat format) {
        this.format = format;
        this.log = LogStoreContract.entries(1, LAST, 1, format == SegmentFormat.PLAIN ? 100 : 140); // 240-byte frames
    }

    private LogOptions options() {
        return LogOptions.defaults()
                .withSegmentBytes(8 << 10)
                .withRandom(new SplittableRandom(3))
                .withHighestLevel(format.level());
    }

    /** Four segments of entries that were written one by one, and a snapshot of the first ten. */
    private MemoryDisk written(boolean isClosed) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        DataDirectory directory = DataDirectory.open(disk, DIRECTORY, options());
        Identity bootstrapper =
                new Identity(new MemberId(1, 2), new ClusterId(3, 4), Identity.State.FOUNDING, "a:1", Admission.NONE);
        directory.save(bootstrapper);
        LogStore store = directory.openGroup(LogStoreContract.GROUP);
        directory.save(bootstrapper.withState(Identity.State.ESTABLISHED));
        store.write(List.of(LogStoreContract.term(1, null)));
        for (LogEntry entry : log) {
            store.write(List.of(LogStoreContract.append(List.of(entry))));
        }
        TestSnapshot.take(store.snapshots(), TestSnapshot.point(10, 1), TestSnapshot.content(1, 5_000));
        if (isClosed) {
            directory.close();
        }
        disk.kill();
        return disk;
    }

    private static Map<Path, ByteBuffer> contents(MemoryDisk disk) {
        Map<Path, ByteBuffer> contents = new TreeMap<>();
        disk.files().forEach((path, bytes) -> contents.put(path, ByteBuffer.wrap(bytes)));
        return contents;
    }

    private static Verification verify(MemoryDisk disk) throws IOException {
        Map<Path, ByteBuffer> before = contents(disk);
        try (OfflineDirectory directory = OfflineDirectory.open(disk, DIRECTORY)) {
            Verification verification = directory.verify();
            assertThat(contents(disk)).isEqualTo(before);
            return verification;
        }
    }

    /** Collects the readable entries and the lost ranges of a log. */
    private static final class Dump implements LogVisitor {
        private final List<LogEntry> entries = new ArrayList<>();
        private final List<String> lost = new ArrayList<>();

        static Dump of(MemoryDisk disk, long from, long to) throws IOException {
            Dump dump = new Dump();
            try (OfflineDirectory directory = OfflineDirectory.open(disk, DIRECTORY)) {
                directory.read(from, to, dump);
            }
            return dump;
        }

        @Override
        public void entry(LogEntry entry) {
            entries.add(entry);
        }

        @Override
        public void lost(long from, long to, Optional<Finding> why) {
            lost.add(from + "-" + to);
        }
    }

    @Test
    void a_member_that_bootstraps_a_cluster_starts_with_the_format_of_its_level() throws IOException {
        assertThat(TestLog.header(written(true), LOG.resolve("0000000000000001.log"))
                        .header()
                        .key()
                        .format())
                .isEqualTo(format);
    }

    @Test
    void intact_directory_has_no_findings() throws IOException {
        Verification verification = verify(written(true));
        assertThat(verification.findings()).isEmpty();
        assertThat(verification.isDamaged()).isFalse();
        assertThat(verification.start().lastIndex()).isEqualTo(LAST);
        assertThat(verification.files().stream().map(SurveyedFile::holds))
                .contains(
                        "member 00000000000000010000000000000002, ESTABLISHED",
                        "term 1, no vote",
                        "entries 1 to 10, term 1")
                .anyMatch(holds -> holds.endsWith(" to " + LAST + ", term 1"));
    }

    @Test
    void read_returns_all_entries_or_the_requested_range() throws IOException {
        MemoryDisk disk = written(true);
        assertThat(Dump.of(disk, 1, Long.MAX_VALUE).entries).isEqualTo(log);
        Dump some = Dump.of(disk, 20, 45);
        assertThat(some.entries).isEqualTo(log.subList(19, 45));
        assertThat(some.lost).isEmpty();
    }

    /** Whichever byte is corrupt, a lost entry is reported and the rest of the log is read unchanged. */
    @Test
    void any_flipped_bit_loses_at_most_one_frame_and_the_loss_is_reported() throws IOException {
        MemoryDisk intact = written(true);
        int corrupted = 0;
        for (Path path : intact.files().keySet()) {
            long size = intact.bytes(path).length;
            for (long at = 0; at < size; at += Sweep.step(23)) {
                MemoryDisk disk = MemoryDisk.holding(intact.files());
                if (path.equals(NEWEST) && at >= 40 && at < 48) {
                    continue; // the salt, which is needed to recognize frames and is not in a sidecar yet
                }
                disk.flip(path, at, 1 << (at % 8));
                String where = path + " at " + at;
                Verification verification = verify(disk);
                Dump dump = Dump.of(disk, 1, Long.MAX_VALUE);
                assertThat(log).as(where).containsAll(dump.entries);
                assertThat(dump.entries.size()).as(where).isGreaterThanOrEqualTo(LAST - 1);
                if (dump.entries.size() < LAST) {
                    assertThat(dump.lost).as(where).hasSize(1);
                    assertThat(verification.isDamaged()).as(where).isTrue();
                }
                if (!verification.start().succeeds()) {
                    assertThat(verification.findings()).as(where).isNotEmpty();
                }
                corrupted += verification.isDamaged() ? 1 : 0;
            }
        }
        assertThat(corrupted).isGreaterThan(Sweep.count(500));
    }

    @Test
    void corrupt_and_missing_segments_are_reported_by_file() throws IOException {
        MemoryDisk disk = written(true);
        disk.flip(SEALED, 4096 + 150, 1); // the payload of the segment's first entry
        disk.delete(LOG.resolve("0000000000000003.log"));
        Dump dump = Dump.of(disk, 1, Long.MAX_VALUE);
        assertThat(dump.lost).hasSize(2);
        assertThat(verify(disk).findings())
                .filteredOn(Finding::isDamage)
                .extracting(finding -> String.valueOf(finding.file().getFileName()))
                .containsExactlyInAnyOrder("0000000000000002.log", "0000000000000003.log");
    }

    @Test
    void entries_are_read_despite_a_corrupt_segment_header() throws IOException {
        MemoryDisk disk = written(true);
        DataDirectory.openExisting(disk, DIRECTORY, options())
                .openGroup(LogStoreContract.GROUP)
                .close(); // makes sidecars
        disk.kill();
        disk.flip(NEWEST, 60, 1);
        disk.flip(SEALED, 44, 1); // its salt, which its sidecar has too
        Dump dump = Dump.of(disk, 1, Long.MAX_VALUE);
        assertThat(dump.entries).isEqualTo(log);
    }

    /** A write that a power loss tore: the last frame lacks its end. */
    private MemoryDisk torn() throws IOException {
        MemoryDisk disk = written(false);
        long end = lastByte(disk.bytes(NEWEST));
        disk.flip(NEWEST, end - 10, 0xff);
        return disk;
    }

    private static int lastByte(byte[] bytes) {
        int end = bytes.length - 1;
        while (bytes[end] == 0) {
            end--;
        }
        return end;
    }

    @Test
    void torn_write_is_not_corruption_and_repair_truncates_only_that_write() throws IOException {
        MemoryDisk disk = torn();
        Verification verification = verify(disk);
        assertThat(verification.isDamaged()).isFalse();
        assertThat(verification.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.weight()).isEqualTo(Finding.Weight.NOTE);
            assertThat(finding.what()).contains("continues after entry 49.", "It contained entries up to 50.");
        });
        Map<Path, ByteBuffer> before = contents(disk);

        Repair planned = OfflineDirectory.repair(disk, DIRECTORY, true);
        assertThat(contents(disk)).isEqualTo(before);
        assertThat(planned.copy()).isNull();

        Repair repair = OfflineDirectory.repair(disk, DIRECTORY, false);
        assertThat(repair.cuts()).isEqualTo(planned.cuts()).isEqualTo(verification.findings());
        assertThat(repair.lastIndex()).isEqualTo(LAST - 1);
        Path copy = Path.of("/data.before-repair");
        assertThat(repair.copy()).isEqualTo(copy);
        before.forEach((path, bytes) -> {
            if (!path.endsWith("lock")) {
                assertThat(contents(disk)).containsEntry(copy.resolve(DIRECTORY.relativize(path)), bytes);
            }
        });
        assertThat(verify(disk).findings()).isEmpty();
        assertThat(Dump.of(disk, 1, Long.MAX_VALUE).entries).isEqualTo(log.subList(0, LAST - 1));
        assertThat(OfflineDirectory.repair(disk, DIRECTORY, false).isNeeded()).isFalse();
    }

    @Test
    void repair_never_truncates_durable_entries() throws IOException {
        MemoryDisk disk = written(false);
        disk.flip(NEWEST, 4096 + 150, 1);
        Map<Path, ByteBuffer> before = contents(disk);
        assertThat(verify(disk).isDamaged()).isTrue();
        assertThatThrownBy(() -> OfflineDirectory.repair(disk, DIRECTORY, false))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(NEWEST + " is corrupt at offset");
        assertThat(contents(disk)).isEqualTo(before);
    }

    @Test
    void corrupt_snapshot_and_leftover_files_are_reported() throws IOException {
        MemoryDisk disk = written(true);
        Path snapshot = LOG.resolveSibling("snapshots/000000000000000a-0000000000000001.snapshot");
        disk.flip(snapshot, 150, 1);
        assertThat(verify(disk).findings()).singleElement().satisfies(finding -> {
            assertThat(finding.isDamage()).isTrue();
            assertThat(finding.file()).isEqualTo(snapshot);
        });
        assertThatThrownBy(() -> OfflineDirectory.repair(disk, DIRECTORY, true))
                .hasMessageStartingWith(snapshot + " is corrupt")
                .hasMessageEndingWith(Remedies.CORRUPT);
        disk.flip(snapshot, 150, 1);
        Path leftOver = LOG.resolve("0000000000000000.log");
        disk.create(leftOver).close();
        disk.create(LOG.resolve("spare-1.new")).close(); // every member leaves a spare segment
        assertThat(OfflineDirectory.repair(disk, DIRECTORY, true).deletes()).containsExactly(leftOver);
    }

    @Test
    void repair_rejects_corruption_that_a_start_would_miss() throws IOException {
        MemoryDisk disk = written(true);
        DataDirectory.openExisting(disk, DIRECTORY, options())
                .openGroup(LogStoreContract.GROUP)
                .close();
        disk.kill();
        disk.flip(SEALED, 4096 + 150, 1);
        assertThat(verify(disk).start().succeeds()).isTrue();
        Map<Path, ByteBuffer> before = contents(disk);

        assertThatThrownBy(() -> OfflineDirectory.repair(disk, DIRECTORY, false))
                .hasMessageStartingWith(SEALED + " is corrupt")
                .hasMessageEndingWith(Remedies.CORRUPT);
        assertThat(contents(disk)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "corrupt", "older than the log"})
    void invalid_last_write_counts_as_corruption_if_the_vote_is_lost(String how) throws IOException {
        MemoryDisk disk = written(false);
        Path vote = LOG.resolveSibling("vote");
        byte[] older = disk.bytes(vote);
        LogStore store = DataDirectory.openExisting(disk, DIRECTORY, options()).openGroup(LogStoreContract.GROUP);
        store.write(List.of(LogStoreContract.term(2, null)));
        for (LogEntry entry : LogStoreContract.entries(LAST + 1, LAST + 2, 2, 100)) {
            store.write(List.of(LogStoreContract.append(List.of(entry))));
        }
        disk.kill();
        disk.flip(NEWEST, lastByte(disk.bytes(NEWEST)) - 10, 0xff);
        disk.delete(vote);
        if (!how.equals("missing")) {
            try (var file = disk.create(vote)) {
                file.write(ByteBuffer.wrap(how.equals("corrupt") ? new byte[older.length] : older), 0);
            }
        }

        Verification verification = verify(disk);

        assertThat(verification.findings())
                .filteredOn(finding -> finding.file().equals(NEWEST))
                .extracting(Finding::weight)
                .containsExactly(Finding.Weight.DAMAGE);
        assertThat(verification.problem()).startsWith(vote.toString()).endsWith(Remedies.CORRUPT);
    }

    @Test
    void the_advice_depends_on_what_other_members_can_repair() throws IOException {
        MemoryDisk disk = written(true);
        Path identity = DIRECTORY.resolve("identity");
        assertThat(verify(disk).problem()).isNull();
        for (Path file : disk.files().keySet()) {
            if (file.startsWith(DIRECTORY.resolve("groups"))) {
                disk.delete(file);
            }
        }
        assertThat(verify(disk).problem()).endsWith(Remedies.MISSING);
        MemoryDisk withoutGroups =
                MemoryDisk.holding(Map.of(identity, disk.bytes(identity), DIRECTORY.resolve("lock"), new byte[0]));
        assertThat(verify(withoutGroups).problem()).endsWith(Remedies.MISSING);
        disk.flip(identity, 30, 1);
        assertThat(verify(disk).problem()).endsWith(Remedies.BEYOND_REPAIR);
        disk.delete(identity);
        assertThat(verify(disk).problem()).startsWith(identity + " is missing").endsWith(Remedies.MISSING);
    }

    @ParameterizedTest
    @EnumSource(names = {"REMOVED", "LACKING", "RESTORING"})
    void verify_predicts_that_an_excluded_member_does_not_start(Identity.State state) throws IOException {
        MemoryDisk disk = written(true);
        Identity identity;
        try (DataDirectory directory = DataDirectory.openExisting(disk, DIRECTORY, options())) {
            identity = directory.identity().orElseThrow().withState(state);
            directory.save(identity);
        }

        assertThat(verify(disk).start().refusal()).isNotNull().isEqualTo(identity.refusal(DIRECTORY));
    }

    @Test
    void directory_without_an_identity_is_still_readable() throws IOException {
        MemoryDisk disk = written(true);
        disk.delete(DIRECTORY.resolve("identity"));
        assertThat(verify(disk).isDamaged()).isTrue();
        assertThat(Dump.of(disk, 1, Long.MAX_VALUE).entries).isEqualTo(log);
    }

    @Test
    void directory_without_member_data_is_rejected() {
        assertThatThrownBy(() -> OfflineDirectory.open(new MemoryDisk(), DIRECTORY))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("no member data in " + DIRECTORY);
    }

    /** An offline tool must not release the member's lock, even in the same process. */
    @Test
    void a_running_members_directory_is_rejected_and_stays_locked(@TempDir Path folder) throws IOException {
        Path path = folder.resolve("data");
        MemoryDisk source = written(true);
        for (Path file : new TreeSet<>(source.files().keySet())) {
            Path target = path.resolve(DIRECTORY.relativize(file));
            Files.createDirectories(target.getParent());
            Files.write(target, source.bytes(file));
        }
        try (DataDirectory running = DataDirectory.openExisting(new FileDisk(), path, options())) {
            assertThat(running.identity()).isPresent();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> OfflineDirectory.open(path)).isInstanceOf(DataDirectoryInUseException.class);
            }
        }
        try (OfflineDirectory directory = OfflineDirectory.open(path)) {
            assertThat(directory.verify().findings()).isEmpty();
            assertThatThrownBy(() -> DataDirectory.openExisting(new FileDisk(), path, options()))
                    .isInstanceOf(DataDirectoryInUseException.class);
        }
    }

    @Test
    void scratch_disk_shows_its_writes_and_leaves_the_original_unchanged() throws IOException {
        SplittableRandom random = new SplittableRandom(11);
        MemoryDisk disk = new MemoryDisk();
        Path path = DIRECTORY.resolve("file");
        disk.createDirectories(DIRECTORY);
        byte[] original = new byte[20_000];
        random.nextBytes(original);
        try (var file = disk.create(path)) {
            file.write(ByteBuffer.wrap(original), 0);
        }
        ScratchDisk scratch = new ScratchDisk(disk);
        MemoryDisk model = MemoryDisk.holding(disk.files());
        try (var tried = scratch.open(path);
                var real = model.open(path)) {
            for (int i = 0; i < 2_000; i++) {
                int at = random.nextInt(30_000);
                byte[] bytes = new byte[random.nextInt(9_000)];
                switch (random.nextInt(4)) {
                    case 0 -> {
                        random.nextBytes(bytes);
                        tried.write(ByteBuffer.wrap(bytes), at);
                        real.write(ByteBuffer.wrap(bytes), at);
                    }
                    case 1 -> {
                        long size = random.nextLong(real.size() + 1);
                        tried.truncate(size);
                        real.truncate(size);
                    }
                    default -> {
                        ByteBuffer one = ByteBuffer.allocate(bytes.length);
                        ByteBuffer other = ByteBuffer.allocate(bytes.length);
                        assertThat(tried.read(one, at)).isEqualTo(real.read(other, at));
                        assertThat(one.flip()).isEqualTo(other.flip());
                    }
                }
                assertThat(tried.size()).isEqualTo(real.size());
            }
        }
        assertThat(disk.bytes(path)).isEqualTo(original);
        scratch.rename(path, DIRECTORY.resolve("other"));
        assertThat(scratch.list(DIRECTORY)).containsExactly("other");
        assertThat(scratch.deleted()).containsExactly(path);
        assertThat(scratch.written()).containsExactly(DIRECTORY.resolve("other"));
    }
}
