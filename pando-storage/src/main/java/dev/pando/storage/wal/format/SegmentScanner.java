package dev.pando.storage.wal.format;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.UnknownFormatException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows a segment's frames from its header on, verifying everything, as far as they go. */
public final class SegmentScanner {
    private static final int WINDOW_BYTES = 1 << 20;

    private final FrameCursor cursor;
    private final SegmentIndex index;
    private final LastBlock lastBlock = new LastBlock();
    private final List<Extent> mended = new ArrayList<>();
    private final long limit;
    private LogEnd end;
    private int lastCrc;
    private long commitIndex;
    private long voteVersion;
    private long durableUpTo;

    /** The first entry of the log, as far as it was read, that a newer version wrote; null if there is none, or it was cut. */
    private @Nullable BadFrameException newer;

    /** @param limit where the bytes that may be read end */
    public SegmentScanner(Disk.File file, SegmentHeader header, long firstFrame, int headerCrc, long limit) {
        this(file, header, firstFrame, headerCrc, limit, WINDOW_BYTES);
    }

    /** @param windowBytes how much is read at once */
    public SegmentScanner(
            Disk.File file, SegmentHeader header, long firstFrame, int headerCrc, long limit, int windowBytes) {
        this.limit = limit;
        this.cursor = new FrameCursor(file, header.key(), firstFrame, limit, windowBytes);
        this.index = new SegmentIndex(header.before(), firstFrame);
        this.end = header.before();
        this.lastCrc = headerCrc;
        this.commitIndex = header.commitIndex();
        this.durableUpTo = firstFrame;
    }

    /**
     * What a segment holds.
     *
     * @param index of what was found
     * @param lastCrc of the last good frame, or of the header
     * @param commitIndex the newest that the segment knows of
     * @param voteVersion the newest that a frame has seen, 0 for none
     * @param durableUpTo below this everything is known to have been synced
     * @param lastBlock what stands in the block where the last good frame ends
     * @param mended frames that stand for others
     * @param problem why the scan ended, null if it reached the limit
     */
    public record Result(
            SegmentIndex index,
            int lastCrc,
            long commitIndex,
            long voteVersion,
            long durableUpTo,
            LastBlock lastBlock,
            List<Extent> mended,
            @Nullable BadFrameException problem) {

        /** Where the frame begins in which a frame once began: another one may stand in its place. */
        public long startOfFrame(long offset) {
            for (Extent extent : mended) {
                if (extent.offset() < offset && offset < extent.end()) {
                    return extent.offset();
                }
            }
            return offset;
        }
    }

    /** Where a frame is. */
    record Extent(long offset, long end) {}

    /** @param limit where the bytes that may be read end */
    public static Result scan(Disk.File file, SegmentHeader header, long firstFrame, int headerCrc, long limit)
            throws IOException {
        SegmentScanner scan = new SegmentScanner(file, header, firstFrame, headerCrc, limit);
        BadFrameException problem = scan.run();
        return new Result(
                scan.index,
                scan.lastCrc,
                scan.commitIndex,
                scan.voteVersion,
                scan.durableUpTo,
                scan.lastBlock,
                List.copyOf(scan.mended),
                problem);
    }

    /**
     * Goes on from where it is. Why it ended, null if it reached the limit.
     *
     * @throws UnknownFormatException if the log has an entry that a newer version wrote: it is not to be taken for damage, and cut
     */
    public @Nullable BadFrameException run() throws IOException {
        BadFrameException problem = run(limit);
        if (newer != null) {
            throw new UnknownFormatException("Entry " + newer.index() + " of the log can't be read. " + newer.what()
                    + " Start that version of Pando, or a newer one.");
        }
        return problem;
    }

    /** No further than to the first frame that begins at {@code until} or behind it. Why it ended before, null if it did not. */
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
     * Goes on behind what can't be read, as if it were a frame.
     *
     * @param standIn what the frame would say
     * @param crc what the next frame repeats
     * @param after where the log ends with it
     * @param configurationIndexes of those of its entries that can be read and are configurations
     */
    public void passOver(FrameHeader standIn, int crc, LogEnd after, List<Long> configurationIndexes) {
        index.startPoint();
        index.apply(standIn, index.endOffset(), after, configurationIndexes);
        index.startPoint();
        end = after;
        lastCrc = crc;
        cursor.moveTo(index.endOffset());
    }

    /** What was found so far. */
    public SegmentIndex index() {
        return index;
    }

    /** Of the last frame, or of the header. */
    public int lastCrc() {
        return lastCrc;
    }

    /** The newest that a good frame has seen, 0 for none. */
    public long voteVersion() {
        return voteVersion;
    }

    /** The newest that is known of. */
    public long commitIndex() {
        return commitIndex;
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
        end = after;
        lastCrc = frame.crc();
        commitIndex = Math.max(commitIndex, header.commitIndex());
        voteVersion = Math.max(voteVersion, header.voteVersion());
        durableUpTo = Math.max(durableUpTo, header.syncMark());
        lastBlock.take(frame);
        if (header.type() == FrameType.MENDED) {
            mended.add(new Extent(frame.offset(), frame.end()));
        }
    }

    /** All entries, where none is of a newer version; the first that is one is remembered. */
    private List<LogEntry> knownEntries(Frame frame) throws BadFrameException {
        try {
            return frame.entries();
        } catch (BadFrameException e) {
            if (!e.isNewer()) {
                throw e;
            }
            newer = newer == null ? e : newer;
        }
        List<LogEntry> known = new ArrayList<>();
        for (long index = frame.header().firstIndex(); index <= frame.header().lastIndexAfter(); index++) {
            try {
                known.addAll(frame.entries(index, index));
            } catch (BadFrameException e) {
                if (!e.isNewer()) {
                    throw e;
                }
            }
        }
        return known;
    }

    private static LogEnd endAfter(FrameHeader header, List<LogEntry> known) {
        LogEntry last = known.isEmpty() ? null : known.get(known.size() - 1);
        if (last != null && last.index() == header.lastIndexAfter()) {
            return endOf(last);
        }
        return header.count() == 0
                ? header.before()
                // Of a newer version. Its time is of no use: either it is cut yet, or the log is refused.
                : new LogEnd(
                        header.lastIndexAfter(), header.term(), header.before().timeMs());
    }

    private void checkFollows(Frame frame) throws BadFrameException {
        FrameHeader header = frame.header();
        if (header.previousCrc() != lastCrc) {
            throw new BadFrameException(frame.offset(), 0, "the frame does not continue the one before it.");
        }
        boolean fits =
                switch (header.type()) {
                    case ENTRIES -> header.count() > 0 && header.firstIndex() == end.index() + 1;
                    case CUT -> header.count() == 0 && header.firstIndex() >= 1 && header.firstIndex() <= end.index();
                    case MENDED -> header.firstIndex() >= 1 && header.firstIndex() <= end.index() + 1;
                };
        boolean commits = header.commitIndex() <= header.lastIndexAfter();
        if (!fits || !commits || header.syncMark() > frame.offset()) {
            throw new BadFrameException(
                    frame.offset(), 0, "the frame does not fit the log, whose last index is " + end.index() + ".");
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

    public static LogEnd endOf(LogEntry entry) {
        return new LogEnd(entry.index(), entry.term(), entry.timeMs());
    }
}
