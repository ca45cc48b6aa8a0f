package dev.pando.storage.wal;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;

/** Builds a small log with several segments, terms and truncations, for tests to corrupt. */
public final class TestLog {
    public static final Path DIRECTORY = Path.of("/group");
    public static final Path LOG = DIRECTORY.resolve("log");
    public static final int SEGMENT_BYTES = 8 << 10;

    private static final int SEGMENTS = 4;

    private TestLog() {}

    /** A log's files and the entries that they hold. */
    public record Stored(NavigableMap<Path, byte[]> files, List<LogEntry> entries) {
        public MemoryDisk disk() {
            return MemoryDisk.holding(files);
        }

        /** Returns the file and offsets of the newest copy of an entry's body. */
        public Map.Entry<Path, Frame.Listed> locate(long index) throws IOException {
            Map.Entry<Path, Frame.Listed> newest = null;
            MemoryDisk disk = disk();
            for (Path segment : segments()) {
                for (Frame frame : frames(disk, segment)) {
                    long position = index - frame.header().firstIndex();
                    if (position >= 0 && position < frame.header().count()) {
                        newest = Map.entry(segment, listed(frame).get((int) position));
                    }
                }
            }
            return Objects.requireNonNull(newest, "the entry is not stored");
        }

        /** The segments' files, oldest first. */
        public List<Path> segments() {
            return files.keySet().stream()
                    .filter(path -> path.toString().endsWith(".log"))
                    .toList();
        }

        public Path active() {
            return segments().get(segments().size() - 1);
        }

        public byte[] bytes(Path path) {
            byte[] bytes = files.get(path);
            if (bytes == null) {
                throw new IllegalArgumentException(path + " is not there.");
            }
            return bytes;
        }
    }

    public static LogOptions options() {
        return LogOptions.defaults().withSegmentBytes(SEGMENT_BYTES).withRandom(new SplittableRandom(5));
    }

    public static LogStore open(Disk disk) throws IOException {
        return SegmentedLog.open(disk, DIRECTORY, LogModel.GROUP, options(), true);
    }

    /** Opens a log, creating it in this format if there is none. */
    public static LogStore create(Disk disk, LogOptions options, SegmentFormat format) throws IOException {
        return SegmentedLog.open(disk, DIRECTORY, LogModel.GROUP, options, false, format, store -> {});
    }

    /** Returns the frames of a segment, up to the first invalid one. */
    public static List<Frame> frames(Disk disk, Path segment) throws IOException {
        List<Frame> frames = new ArrayList<>();
        try (Disk.File file = disk.open(segment)) {
            SegmentHeader.Found found = header(disk, segment);
            FrameCursor cursor =
                    new FrameCursor(file, found.header().key(), found.length(), file.size(), Integer.MAX_VALUE);
            while (cursor.tryHead() != null) {
                frames.add(cursor.next());
            }
        } catch (BadFrameException e) {
            throw new AssertionError(e);
        }
        return frames;
    }

    public static SegmentHeader.Found header(Disk disk, Path segment) throws IOException {
        long sequence = SegmentNames.sequences(List.of(String.valueOf(segment.getFileName())))
                .get(0);
        try (Disk.File file = disk.open(segment)) {
            return SegmentHeader.read(file, segment, LogModel.GROUP, sequence);
        }
    }

    /**
     * Writes at least four segments, with truncations within and across them. The log is closed gracefully or ends in a
     * power loss.
     */
    public static Stored log(SegmentFormat format, boolean closed) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = create(disk, options(), format);
        LogModel model = new LogModel(4, 300);
        while (segmentsOn(disk) < SEGMENTS) {
            store.write(model.nextBatch());
            model.acknowledged();
        }
        long term = model.current().hardState().term();
        List<LogEntry> entries = new ArrayList<>(model.entries());
        for (int i = 0; i < 5; i++) {
            LogEntry entry = LogStoreContract.entry(entries.size() + 1L, term, 40);
            store.write(List.of(LogStoreContract.append(List.of(entry))));
            entries.add(entry);
        }
        long next = entries.size() + 1L;
        List<LogEntry> last = List.of(
                LogStoreContract.entry(next, term, 100),
                LogStoreContract.entry(next + 1, term, 0),
                LogStoreContract.entry(next + 2, term, 50));
        store.write(List.of(LogStoreContract.append(last)));
        entries.addAll(last);
        if (closed) {
            store.close();
        }
        disk.crash(1);
        return new Stored(disk.files(), entries);
    }

    private static List<Frame.Listed> listed(Frame frame) {
        try {
            return frame.listed();
        } catch (BadFrameException e) {
            throw new AssertionError(e);
        }
    }

    private static long segmentsOn(MemoryDisk disk) {
        return disk.files().keySet().stream()
                .filter(path -> path.toString().endsWith(".log"))
                .count();
    }
}
