package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.StoredLog;
import dev.pando.core.TermRun;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.SegmentHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Pins format 1: the checked-in data directory must open, and the current code must write the same bytes. A change that
 * fails this test needs a new format number, and must still read format 1.
 */
class GoldenTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path GROUP = DIRECTORY.resolve("groups/0000000000000007");
    private static final String RESOURCES = "/golden/format-1/";
    private static final List<String> NAMES = List.of(
            "identity",
            "groups/0000000000000007/vote",
            "groups/0000000000000007/log/0000000000000001.log",
            "groups/0000000000000007/log/0000000000000001.idx",
            "groups/0000000000000007/log/0000000000000002.log",
            "groups/0000000000000007/log/0000000000000002.idx",
            "groups/0000000000000007/log/0000000000000004.log", // segment 3 was deleted by a truncation
            "groups/0000000000000007/log/0000000000000004.idx",
            "groups/0000000000000007/log/0000000000000005.log");

    private static final MemberId ALICE = new MemberId(0x0123456789abcdefL, 0x1122334455667788L);
    private static final Identity IDENTITY = new Identity(
            ALICE, new ClusterId(0xfedL, 0xcbaL), Identity.State.ESTABLISHED, "alice.example:10240", Admission.NONE);
    private static final Configuration CONFIGURATION = Configuration.of(new Server(ALICE, "alice.example:10240"));

    private static LogOptions options() {
        return LogOptions.defaults()
                .withSegmentBytes(8 << 10)
                .withRandom(new SplittableRandom(42))
                .withHighestLevel(1);
    }

    private static List<LogEntry> expected() {
        List<LogEntry> entries = new ArrayList<>();
        entries.add(LogStoreContract.entry(1, 1, CONFIGURATION));
        entries.addAll(LogStoreContract.entries(2, 24, 1, 100));
        entries.addAll(LogStoreContract.entries(25, 60, 3, 50));
        return entries;
    }

    /** Writes the content of the golden files with the current code. */
    private static MemoryDisk write() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        List<LogEntry> all = expected();
        try (DataDirectory directory = DataDirectory.open(disk, DIRECTORY, options())) {
            directory.save(IDENTITY.withState(Identity.State.FOUNDING));
            LogStore store = directory.openGroup(LogStoreContract.GROUP);
            store.write(List.of(LogStoreContract.term(1, ALICE), LogStoreContract.append(all.subList(0, 1))));
            directory.save(IDENTITY);
            for (int i = 1; i < 24; i++) {
                store.write(List.of(new Ready.Persist(null, 0, all.subList(i, i + 1), i)));
            }
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(25, 40, 1, 100))));
            store.write(List.of(
                    LogStoreContract.term(3, null),
                    new Ready.Persist(null, 25, LogStoreContract.entries(25, 60, 3, 50), 24)));
        }
        return disk;
    }

    private static MemoryDisk golden() throws IOException {
        NavigableMap<Path, byte[]> files = new TreeMap<>();
        for (String name : NAMES) {
            try (InputStream in = GoldenTest.class.getResourceAsStream(RESOURCES + name)) {
                assertThat(in).as(name).isNotNull();
                files.put(DIRECTORY.resolve(name), in.readAllBytes());
            }
        }
        return MemoryDisk.holding(files);
    }

    @Test
    void a_directory_of_format_1_resumes() throws IOException {
        try (DataDirectory directory = DataDirectory.openExisting(golden(), DIRECTORY, options())) {
            assertThat(directory.identity()).contains(IDENTITY);
            LogStore store = directory.openGroup(LogStoreContract.GROUP);
            assertThat(store.recoveredHardState()).isEqualTo(new HardState(3, null));
            assertThat(store.recoveredLog())
                    .isEqualTo(new StoredLog(
                            List.of(new TermRun(1, 1), new TermRun(25, 3)),
                            60,
                            600,
                            List.of(new StoredLog.ConfigurationAt(1, CONFIGURATION)),
                            24));
            assertThat(LogModel.readAll(store)).isEqualTo(expected());
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(61, 200, 3, 100))));
            assertThat(store.lastIndex()).isEqualTo(200);
        }
    }

    @Test
    void written_bytes_match_the_golden_files() throws IOException {
        MemoryDisk today = write();
        MemoryDisk golden = golden();
        for (String name : NAMES) {
            Path path = DIRECTORY.resolve(name);
            assertThat(today.bytes(path)).as(name).isEqualTo(golden.bytes(path));
        }
    }

    @Test
    void newer_segment_format_is_rejected_naming_the_file() throws IOException {
        MemoryDisk disk = golden();
        Path segment = GROUP.resolve("log/0000000000000005.log");
        raiseFormat(disk, segment, 8, 16, SegmentHeader.BLOCK_BYTES);
        assertThatThrownBy(() -> SegmentedLog.open(disk, GROUP, LogStoreContract.GROUP, options(), true))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(segment + " has format version 3")
                .hasMessageContaining("newer version of Pando");
    }

    @Test
    void newer_vote_format_is_rejected_naming_the_file() throws IOException {
        MemoryDisk disk = golden();
        raiseFormat(disk, GROUP.resolve("vote"), 8, 12, SegmentHeader.BLOCK_BYTES);
        assertThatThrownBy(() -> SegmentedLog.open(disk, GROUP, LogStoreContract.GROUP, options(), true))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("vote has format version 3")
                .hasMessageContaining("newer version of Pando");
    }

    /** A sidecar is derived from its segment, so no data is lost. */
    @Test
    void sidecar_of_a_newer_format_is_rebuilt() throws IOException {
        MemoryDisk disk = golden();
        Path sidecar = GROUP.resolve("log/0000000000000002.idx");
        byte[] known = disk.bytes(sidecar);
        raiseFormat(disk, sidecar, 8, 12, known.length);
        try (LogStore store = SegmentedLog.open(disk, GROUP, LogStoreContract.GROUP, options(), true)) {
            assertThat(LogModel.readAll(store)).isEqualTo(expected());
        }
        assertThat(disk.bytes(sidecar)).isEqualTo(known);
    }

    static void raiseFormat(MemoryDisk disk, Path path, int formatAt, int crcAt, int length) throws IOException {
        ByteBuffer block = ByteBuffer.wrap(disk.bytes(path), 0, length).slice();
        block.putInt(formatAt, 3);
        CRC32C crc = new CRC32C();
        crc.update(block.slice(0, crcAt));
        crc.update(block.slice(crcAt + 4, length - crcAt - 4));
        block.putInt(crcAt, (int) crc.getValue());
        try (var file = disk.open(path)) {
            file.write(block, 0);
        }
    }

    /** Writes the golden files into the given directory. Run this only for a new format. */
    public static void main(String[] arguments) throws IOException {
        MemoryDisk disk = write();
        for (String name : NAMES) {
            Path target = Path.of(arguments[0]).resolve(name);
            Files.createDirectories(target.resolveSibling("."));
            Files.write(target, disk.bytes(DIRECTORY.resolve(name)));
        }
    }
}
