package dev.pando.storage.wal.format;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans and verifies a segment's frames from the start, up to the first invalid frame or a given offset, and builds the
 * segment's {@link SegmentIndex}. Not thread-safe.
 */
public final class SegmentScanner {

    private final FrameCursor cursor;
    private final SegmentIndex index;
    private final LastBlock lastBlock = new LastBlock();
    private final List<Extent> repairFrames = new ArrayList<>();
    private final long limit;
    private int lastCrc;
    private long commitIndex;
    private long voteVersion;
    private long durableUpTo;

    /** The first entry found that a newer version wrote; null if there is none, or it was later truncated. */
    private @Nullable BadFrameException newer;

    /** The byte range of a frame. */
    private record Extent(long offset, long end) {}

    /** @param limit the file offset at which reading stops */
    public SegmentScanner(Disk.File file, SegmentHeader.Found found, long limit) {
        this(file, found, limit, FrameCursor.WINDOW_BYTES);
    }

    /** @param windowBytes how much to read at once */
    public SegmentScanner(Disk.File file, SegmentHeader.Found found, long limit, int windowBytes) {
        SegmentHeader header = found.header();
        this.limit = limit;
        this.cursor = new FrameCursor(file, header.key(), found.length(), limit, windowBytes);
        this.index = new SegmentIndex(header.before(), found.length());
        this.lastCrc = found.crc();
        this.commitIndex = header.commitIndex();
        this.durableUpTo = found.length();
    }

    /**
     * Continues the scan. Returns why it stopped, or null if it reached the limit.
     *
     * @throws UnknownFormatException if the log has an entry that a newer version wrote, which must not be mistaken for
     *     corruption and truncated
     */
    public @Nullable BadFrameException run() throws IOException {
        BadFrameException problem = run(limit);
        if (newer != null) {
            throw new UnknownFormatException("Entry " + newer.index() + " of the log cannot be read. " + newer.what()
                    + " Run the version of Pando that wrote it, or a newer one.");
        }
        return problem;
    }

    /** Scans up to the first frame that starts at or after {@code until}. Returns why it stopped earlier, or null. */
    public @Nullable BadFrameException run(long until) throws IOException {
        try {
            while (cursor.position() < Math.min(until, limit)) {
                take(cursor.next());
            }
            return null;
        } catch (BadFrameException e) {
            return e;
        }
    }

    /**
     * Skips a corrupt range, indexing it as if it were one frame.
     *
     * @param syntheticHeader the header that such a frame would have
     * @param crc the checksum that the next frame chains to
     * @param after the end of the log after the range
     * @param configurationIndexes the indexes of the readable configuration entries in the range
     */
    public void skip(FrameHeader syntheticHeader, int crc, LogEnd after, List<Long> configurationIndexes) {
        index.startPoint();
        index.apply(syntheticHeader, index.endOffset(), after, configurationIndexes);
        index.startPoint();
        lastCrc = crc;
        cursor.moveTo(index.endOffset());
    }

    public SegmentIndex index() {
        return index;
    }

    /** Returns the checksum of the last frame, or of the header. */
    public int lastCrc() {
        return lastCrc;
    }

    /** Returns the highest vote file version recorded in a valid frame; 0 for none. */
    public long voteVersion() {
        return voteVersion;
    }

    /** Returns the highest commit index seen. */
    public long commitIndex() {
        return commitIndex;
    }

    /** Returns the offset below which the frames' sync marks show that everything was fsynced. */
    public long durableUpTo() {
        return durableUpTo;
    }

    /** Returns the content of the block in which the last valid frame ends. */
    public LastBlock lastBlock() {
        return lastBlock;
    }

    /** Maps a former frame boundary to the start of the repair frame that now covers it, if any. */
    public long startOfFrame(long offset) {
        for (Extent extent : repairFrames) {
            if (extent.offset() < offset && offset < extent.end()) {
                return extent.offset();
            }
        }
        return offset;
    }

    private void take(Frame frame) throws BadFrameException {
        FrameHeader header = frame.header();
        checkFollows(frame);
        if (newer != null && header.firstIndex() <= newer.index()) {
            newer = null;
        }
        List<LogEntry> entries = knownEntries(frame);
        LogEnd after = endAfter(header, entries);
        index.apply(header, frame.offset(), after, configurationsIn(entries));
        lastCrc = frame.crc();
        commitIndex = Math.max(commitIndex, header.commitIndex());
        voteVersion = Math.max(voteVersion, header.voteVersion());
        durableUpTo = Math.max(durableUpTo, header.syncMark());
        lastBlock.take(frame);
        if (header.type() == FrameType.MENDED) {
            repairFrames.add(new Extent(frame.offset(), frame.end()));
        }
    }

    /** Returns the frame's entries, except those written by a newer version, and remembers the first of those. */
    private List<LogEntry> knownEntries(Frame frame) throws BadFrameException {
        List<BadFrameException> unreadable = new ArrayList<>();
        List<LogEntry> known =
                frame.intactEntries(frame.header().firstIndex(), frame.header().lastIndexAfter(), unreadable::add);
        for (BadFrameException e : unreadable) {
            if (!e.isNewer()) {
                throw e;
            }
            newer = newer == null ? e : newer;
        }
        return known;
    }

    private static LogEnd endAfter(FrameHeader header, List<LogEntry> known) {
        LogEntry last = known.isEmpty() ? null : known.get(known.size() - 1);
        if (last != null && last.index() == header.lastIndexAfter()) {
            return LogEnd.of(last);
        }
        return header.count() == 0
                ? header.before()
                // A newer version wrote the last entry. Its time does not matter: it is either truncated later, or the
                // log is rejected.
                : new LogEnd(
                        header.lastIndexAfter(), header.term(), header.before().timeMs());
    }

    private void checkFollows(Frame frame) throws BadFrameException {
        FrameHeader header = frame.header();
        LogEnd end = index.end();
        if (header.previousCrc() != lastCrc) {
            throw new BadFrameException(frame.offset(), 0, "the frame does not chain to the previous frame.");
        }
        boolean fits = switch (header.type()) {
            case ENTRIES -> header.count() > 0 && header.firstIndex() == end.index() + 1;
            case TRUNCATE -> header.count() == 0 && header.firstIndex() >= 1 && header.firstIndex() <= end.index();
            case MENDED -> header.firstIndex() >= 1 && header.firstIndex() <= end.index() + 1;
        };
        boolean commits = header.commitIndex() <= header.lastIndexAfter();
        if (!fits || !commits || header.syncMark() > frame.offset()) {
            throw new BadFrameException(
                    frame.offset(),
                    0,
                    "the frame is inconsistent with the log, whose last index is " + end.index() + ".");
        }
    }

    public static List<Long> configurationsIn(List<LogEntry> entries) {
        List<Long> indexes = new ArrayList<>();
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().kind() == EntryKind.CONFIG) {
                indexes.add(run.first().index());
            }
        }
        return indexes.isEmpty() ? List.of() : indexes;
    }
}
