package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.UnknownFormatException;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Like {@link GoldenTest}, for a group with a snapshot, a compacted log and an interrupted transfer. */
class SnapshotGoldenTest {
    private static final Path GROUP = Path.of("/group");
    private static final String RESOURCES = "/golden/format-1-snapshot/";
    private static final String SNAPSHOT = "snapshots/000000000000001d-0000000000000001.snapshot";
    private static final List<String> NAMES = List.of(
            "vote",
            "log/000000000000000a.log", // 1 to 9 are covered
            "log/000000000000000a.idx",
            "log/000000000000000b.log",
            "log/000000000000000b.idx",
            "log/000000000000000c.log",
            SNAPSHOT,
            "snapshots/incoming.part",
            "snapshots/incoming.state");

    /** The header and one uncompressed chunk. The rest is deflated, so its bytes depend on the JDK. */
    private static final int STABLE_BYTES = 124 + 20 + (64 << 10);

    private static final List<LogEntry> ENTRIES = LogStoreContract.entries(1, 36, 1, 1000);

    private static LogOptions options() {
        return LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(42));
    }

    private static byte[] content() {
        byte[] content = new byte[70_000];
        new SplittableRandom(6).nextBytes(content);
        Arrays.fill(content, 64 << 10, content.length, (byte) 'x');
        return content;
    }

    private static TestSnapshot foreign() throws IOException {
        byte[] content = new byte[20_000];
        new SplittableRandom(7).nextBytes(content);
        return TestSnapshot.of(TestSnapshot.point(50, 1), content, 5);
    }

    /** Writes the content of the golden files with the current code. */
    private static MemoryDisk write() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = SegmentedLog.open(disk, GROUP, LogModel.GROUP, options(), false)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : ENTRIES) {
                store.write(List.of(LogStoreContract.append(List.of(entry))));
            }
            assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(29, 1), content()))
                    .isTrue();
            assertThat(store.compact(Long.MAX_VALUE)).isEqualTo(27);
            TestSnapshot foreign = foreign();
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
                foreign.give(transfer, 18_000);
            }
        }
        return disk;
    }

    private static MemoryDisk golden() throws IOException {
        NavigableMap<Path, byte[]> files = new TreeMap<>();
        for (String name : NAMES) {
            try (InputStream in = SnapshotGoldenTest.class.getResourceAsStream(RESOURCES + name)) {
                assertThat(in).as(name).isNotNull();
                files.put(GROUP.resolve(name), in.readAllBytes());
            }
        }
        return MemoryDisk.holding(files);
    }

    @Test
    void a_group_with_a_snapshot_resumes() throws IOException {
        try (LogStore store = SegmentedLog.open(golden(), GROUP, LogModel.GROUP, options(), true)) {
            assertThat(store.recoveredLog())
                    .isEqualTo(new StoredLog(
                            TestSnapshot.point(29, 1),
                            27,
                            1,
                            List.of(new TermRun(28, 1)),
                            36,
                            360,
                            List.of(TestSnapshot.point(29, 1).configuration()),
                            29));
            assertThat(LogModel.readAll(store)).isEqualTo(ENTRIES.subList(27, 36));
            assertThat(TestSnapshot.readCurrent(store.snapshots())).isEqualTo(content());
            TestSnapshot foreign = foreign();
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
                assertThat(transfer.received()).isEqualTo(124);
                foreign.give(transfer, Long.MAX_VALUE >> 1);
                assertThat(transfer.complete()).isEqualTo(TestSnapshot.point(50, 1));
            }
        }
    }

    @Test
    void newer_transfer_format_is_rejected_naming_the_file() throws IOException {
        MemoryDisk disk = golden();
        Path state = GROUP.resolve("snapshots/incoming.state");
        int length = ByteBuffer.wrap(disk.bytes(state)).getInt(12);
        GoldenTest.raiseFormat(disk, state, 8, 16, length);
        Set<Path> before = disk.files().keySet();
        assertThatThrownBy(() -> SegmentedLog.open(disk, GROUP, LogModel.GROUP, options(), true))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageContaining(state + " has format version 3")
                .hasMessageContaining("newer version of Pando");
        assertThat(disk.files().keySet()).isEqualTo(before);
    }

    @Test
    void written_bytes_match_the_golden_files() throws IOException {
        MemoryDisk today = write();
        MemoryDisk golden = golden();
        for (String name : NAMES) {
            byte[] written = today.bytes(GROUP.resolve(name));
            byte[] expected = golden.bytes(GROUP.resolve(name));
            int length = name.equals(SNAPSHOT) ? STABLE_BYTES : Integer.MAX_VALUE;
            assertThat(Arrays.copyOf(written, Math.min(length, written.length)))
                    .as(name)
                    .isEqualTo(Arrays.copyOf(expected, Math.min(length, expected.length)));
        }
    }

    /** Writes the golden files into the given directory. Run this only for a new format. */
    public static void main(String[] arguments) throws IOException {
        MemoryDisk disk = write();
        for (String name : NAMES) {
            Path target = Path.of(arguments[0]).resolve(name);
            Files.createDirectories(target.resolveSibling("."));
            Files.write(target, disk.bytes(GROUP.resolve(name)));
        }
    }
}
