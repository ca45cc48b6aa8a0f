package dev.pando.storage.wal.write;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.EntryEncoding;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentFormat;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a batch of log writes into frames, and adds new segments where the active one is full. This precedes any
 * write, so that disk space for the whole batch can be reserved first. Runs on the log writer thread.
 */
final class BatchLayout {
    /** The size of a frame without entries. */
    private static final long BARE_FRAME_BYTES = FrameHeader.BYTES;

    sealed interface Step {}

    /** Truncates the active segment's entries from this index onwards. */
    record Truncate(long fromIndex) implements Step {}

    /** Starts a new segment of at least {@code minBytes}, which also truncates entries from its first index onwards. */
    record Roll(long firstIndex, long minBytes, SegmentFormat format) implements Step {}

    /** Resets the log to the batch's snapshot, in a new segment of at least {@code minBytes}. */
    record Restart(long minBytes, SegmentFormat format) implements Step {}

    /**
     * Writes a frame of {@code length} bytes with the batch's entries from position {@code from}, inclusive, to
     * {@code to}, exclusive.
     */
    record Append(int from, int to, int length) implements Step {}

    private final BatchPlan batch;
    private final SegmentSizes sizes;
    private final int headerBytes;
    private final SegmentFormat nextFormat;
    private final List<Step> steps = new ArrayList<>(1);

    /** The encoding of the current segment. */
    private EntryEncoding encoding;

    /** The offset of the next frame in the current segment, and the offset by which entries must end. */
    private long position;

    private long limit;

    /** The number of entries in completed frames, and that number including the current frame. */
    private int framed;

    private int placed;

    /** The size of the current frame, as stored and with its entries at their plain size. */
    private long frameBytes = BARE_FRAME_BYTES;

    private long plainFrameBytes = BARE_FRAME_BYTES;

    private long term;

    private BatchLayout(BatchPlan batch, Space space, SegmentSizes sizes, int headerBytes) {
        this.encoding = space.format().encoding();
        this.nextFormat = space.nextFormat();
        this.batch = batch;
        this.sizes = sizes;
        this.headerBytes = headerBytes;
    }

    /**
     * The space in the active segment.
     *
     * @param position the offset of its next frame
     * @param bytes its usable size
     * @param firstIndex its first index
     * @param format its format
     * @param nextFormat the format of the segments after it
     */
    record Space(long position, long bytes, long firstIndex, SegmentFormat format, SegmentFormat nextFormat) {}

    /**
     * Computes the steps.
     *
     * @param headerBytes the maximum size of a new segment's header
     * @param reserveBytes the space to leave free at the end of the active segment
     */
    static List<Step> of(BatchPlan batch, Space space, SegmentSizes sizes, int headerBytes, long reserveBytes) {
        BatchLayout layout = new BatchLayout(batch, space, sizes, headerBytes);
        layout.position = space.position();
        layout.limit = space.bytes() - reserveBytes;
        layout.place(space);
        return layout.steps;
    }

    /** Returns an upper bound on the space that a batch needs in one segment, including the reserve. */
    static long maxBytesOf(BatchPlan batch, long reserveBytes) {
        long inFrameOfItsOwn = BARE_FRAME_BYTES + FrameHeader.plainBytes(0) + FrameHeader.ALIGNMENT - 1;
        return BARE_FRAME_BYTES
                + reserveBytes
                + Entries.bytesOf(batch.entries())
                + inFrameOfItsOwn * batch.entries().size();
    }

    /** Returns the minimum sizes of the segments that these steps create, in order. */
    static List<Long> newSegments(List<Step> steps) {
        List<Long> bytes = new ArrayList<>();
        for (Step step : steps) {
            if (step instanceof Roll roll) {
                bytes.add(roll.minBytes());
            } else if (step instanceof Restart restart) {
                bytes.add(restart.minBytes());
            }
        }
        return bytes;
    }

    private void place(Space space) {
        if (batch.restart() != null) {
            steps.add(new Restart(newSegment(0), nextFormat));
        } else if (batch.truncateFrom() > 0) {
            placeTruncation(space);
        }
        LogEntry previous = null;
        for (EntryRun run : Entries.runsOf(batch.entries())) {
            if (run.first().term() != term) {
                endFrame();
                term = run.first().term();
            }
            placeEntry(run.first().length(), encoding.storedBytes(previous, run.first()));
            for (int at = run.first().length(); at < run.bytes(); at += run.lengthAt(at)) {
                placeEntry(run.lengthAt(at), encoding.storedBytesInRun(run.lengthAt(at)));
            }
            previous = run.last();
        }
        endFrame();
    }

    /** @param bytes what the entry would add to the frame of the previous entry */
    private void placeEntry(int recordLength, int bytes) {
        int plainBytes = FrameHeader.plainBytes(recordLength);
        if (placed > framed && plainFrameBytes + plainBytes <= FrameHeader.MAX_SHARED_BYTES && hasSpaceFor(bytes)) {
            frameBytes += bytes;
        } else {
            endFrame();
            startFrame(batch.entries().get(placed));
        }
        plainFrameBytes += plainBytes;
        placed++;
    }

    private void startFrame(LogEntry first) {
        if (!hasSpaceFor(encoding.storedBytes(null, first))) {
            roll(first.index(), FrameHeader.plainBytes(first.length()));
        }
        frameBytes += encoding.storedBytes(null, first); // the new segment may have another format
    }

    private boolean hasSpaceFor(int bytes) {
        return position + FrameHeader.align(frameBytes + bytes) <= limit;
    }

    private void endFrame() {
        if (placed > framed) {
            steps.add(new Append(framed, placed, (int) frameBytes));
            position += FrameHeader.align(frameBytes);
            framed = placed;
            frameBytes = BARE_FRAME_BYTES;
            plainFrameBytes = BARE_FRAME_BYTES;
        }
    }

    private void placeTruncation(Space space) {
        boolean inActive = batch.truncateFrom() >= space.firstIndex();
        if (inActive && position + BARE_FRAME_BYTES <= space.bytes()) {
            steps.add(new Truncate(batch.truncateFrom()));
            position += BARE_FRAME_BYTES;
        } else {
            roll(batch.truncateFrom(), 0);
        }
    }

    private void roll(long firstIndex, long entryBytes) {
        steps.add(new Roll(firstIndex, newSegment(entryBytes), nextFormat));
    }

    /** Moves on to a new segment and returns its minimum size. */
    private long newSegment(long entryBytes) {
        long bytes = sizes.after(position, headerBytes, entryBytes);
        encoding = nextFormat.encoding();
        position = headerBytes;
        limit = bytes - sizes.reserveIn(bytes);
        return bytes;
    }
}
