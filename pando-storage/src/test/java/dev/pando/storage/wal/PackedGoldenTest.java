package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.replace;
import static dev.pando.storage.testing.LogStoreContract.term;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Segment format 2 stays what it is. A change that fails this test needs a new format number. */
class PackedGoldenTest {
    private static final String RESOURCES = "/golden/format-2/";
    private static final List<String> NAMES =
            List.of("vote", "log/0000000000000001.log", "log/0000000000000001.idx", "log/0000000000000002.log");

    /** The entries of the first frame, in which every field is both stored and omitted. */
    private static List<LogEntry> firstFrame() {
        List<byte[]> two = List.of("a".getBytes(UTF_8), "12345678".getBytes(UTF_8));
        List<LogEntry> entries = new ArrayList<>();
        entries.addAll(LogEntry.encodeAll(LogModel.GROUP, 1, 1, 300, new Proposal(EntryKind.DATA, 0xabcL, 5, 2, two)));
        entries.add(
                LogEntry.encode(LogModel.GROUP, 3, 1, 301, new Proposal(EntryKind.DATA, 0xabcL, 7, 2, new byte[0])));
        entries.add(LogEntry.encode(LogModel.GROUP, 4, 1, 301, Proposal.noop()));
        return entries;
    }

    private static List<LogEntry> expected() {
        List<LogEntry> entries = firstFrame();
        entries.add(entry(
                5, 1, Configuration.of(new Server(new MemberId(1, 2), "a:1")).atLevel(2)));
        entries.addAll(entries(6, 60, 2, 50));
        return entries;
    }

    private static MemoryDisk write() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options(), SegmentFormat.PACKED)) {
            store.write(List.of(term(1, null), append(firstFrame())));
            store.write(List.of(append(expected().subList(4, 5)), append(entries(6, 9, 1, 100))));
            store.write(List.of(term(2, null), replace(6, expected().subList(5, 60))));
        }
        return disk;
    }

    private static MemoryDisk golden() throws IOException {
        NavigableMap<Path, byte[]> files = new TreeMap<>();
        for (String name : NAMES) {
            try (InputStream in = PackedGoldenTest.class.getResourceAsStream(RESOURCES + name)) {
                assertThat(in).as(name).isNotNull();
                files.put(TestLog.DIRECTORY.resolve(name), in.readAllBytes());
            }
        }
        return MemoryDisk.holding(files);
    }

    @Test
    void a_log_of_format_2_resumes() throws IOException {
        MemoryDisk disk = golden();
        List<LogEntry> all = expected();
        all.addAll(entries(61, 200, 2, 100));
        try (LogStore store = TestLog.open(disk)) {
            assertThat(LogModel.readAll(store)).isEqualTo(expected());
            store.write(List.of(append(all.subList(60, 200))));
        }

        assertThat(OfflineLogRepairTest.readAll(disk)).isEqualTo(all);
    }

    @Test
    void written_bytes_match_the_golden_files() throws IOException {
        MemoryDisk today = write();
        MemoryDisk golden = golden();

        for (String name : NAMES) {
            Path path = TestLog.DIRECTORY.resolve(name);
            assertThat(today.bytes(path)).as(name).isEqualTo(golden.bytes(path));
        }
    }

    /** The expected bytes follow docs/reference/storage-format.md, and do not come from the encoder. */
    @Test
    void a_frame_is_as_specified() throws IOException {
        HexFormat hex = HexFormat.of();
        List<String> crcs =
                firstFrame().stream().map(entry -> hex.toHexDigits(entry.crc())).toList();
        String directory = "0004" + "01"
                + ("1f" + crcs.get(0) + "ac02" + "0000000000000abc" + "05" + "02000002")
                + ("8001" + crcs.get(1))
                + ("01" + crcs.get(2) + "01")
                + ("0e" + crcs.get(3) + "0000000000000000" + "00" + "01000000");
        CRC32C crc = new CRC32C();
        crc.update(hex.parseHex(directory));
        String payloads = hex.formatHex("a12345678".getBytes(UTF_8));

        Frame frame = TestLog.frames(golden(), TestLog.DIRECTORY.resolve(NAMES.get(1)))
                .get(0);

        byte[] bytes = new byte[frame.header().length()];
        frame.window().get(frame.at(), bytes);
        assertThat(new String(bytes, 0, 4, UTF_8)).isEqualTo("PFM2");
        assertThat(ByteBuffer.wrap(bytes).getInt(12)).isEqualTo(1 << 24 | (directory.length() / 2 + 4));
        assertThat(hex.formatHex(bytes, FrameHeader.BYTES, bytes.length))
                .isEqualTo(directory + hex.toHexDigits((int) crc.getValue()) + payloads);
    }

    /** Writes the files into the given folder; only for a new format. */
    public static void main(String[] arguments) throws IOException {
        MemoryDisk disk = write();
        for (String name : NAMES) {
            Path target = Path.of(arguments[0]).resolve(name);
            Files.createDirectories(target.resolveSibling("."));
            Files.write(target, disk.bytes(TestLog.DIRECTORY.resolve(name)));
        }
    }
}
