package dev.pando.storage.wal.recovery;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the newest segment, which end either in zeros or in a write torn by a crash.
 *
 * @param scan all valid frames
 * @param durableUpTo the offset below which everything is known to have been fsynced
 * @param nonZeroEnd the offset after the last non-zero byte; not above the end of the valid frames if nothing is torn
 */
public record TailScan(SegmentScanner.Result scan, long durableUpTo, long nonZeroEnd) {
    private static final int PIECE_BYTES = 1 << 20;

    /**
     * Reads the newest segment.
     *
     * @param durableUpTo the offset below which everything is known to have been fsynced; 0 if unknown
     * @throws CorruptLogException if invalid data was once durable, and so is not a torn write
     */
    static TailScan read(Disk.File file, Path path, SegmentHeader.Found found, long durableUpTo) throws IOException {
        SegmentHeader header = found.header();
        long size = header.segmentBytes();
        SegmentScanner.Result scan = SegmentScanner.scan(file, header, found.length(), found.crc(), size);
        long end = scan.index().endOffset();
        BadFrameException problem = scan.problem();
        long nonZeroEnd = end;
        if (problem != null) {
            if (end < durableUpTo) {
                throw corruption(path, scan, problem, "The vote file");
            }
            if (SegmentFile.isPlaceholder(file, end)) {
                throw new CorruptLogException(
                        path,
                        end,
                        scan.index().end().index() + 1,
                        "the disk could not read this data earlier, and it has not been repaired yet.");
            }
            nonZeroEnd = nonZeroEnd(file, end, size);
            Frame evidence = findFrameWrittenAfterSync(file, header.key(), end, nonZeroEnd);
            if (evidence != null) {
                throw corruption(path, scan, problem, "A later frame, at offset " + evidence.offset() + ",");
            }
        }
        return new TailScan(scan, scan.startOfFrame(Math.max(durableUpTo, scan.durableUpTo())), nonZeroEnd);
    }

    public SegmentIndex index() {
        return scan.index();
    }

    /** Returns the offset at which the last valid frame ends. */
    long end() {
        return scan.index().endOffset();
    }

    boolean hasTornWrite() {
        return nonZeroEnd > end();
    }

    public static long nonZeroEnd(Disk.File file, long from, long size) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, size - from));
        long end = from;
        for (long at = from; at < size; at += piece.limit()) {
            piece.clear().limit((int) Math.min(piece.capacity(), size - at));
            file.read(piece, at);
            piece.flip();
            int last = lastNonZero(piece);
            if (last >= 0) {
                end = at + last + 1;
            }
            if (piece.limit() == 0) {
                break;
            }
        }
        return end;
    }

    private static int lastNonZero(ByteBuffer bytes) {
        for (int i = bytes.limit() - 1; i >= 0; i--) {
            if (bytes.get(i) != 0) {
                return i;
            }
        }
        return -1;
    }

    private static CorruptLogException corruption(
            Path path, SegmentScanner.Result scan, BadFrameException problem, String evidence) {
        long index = problem.index() > 0 ? problem.index() : scan.index().end().index() + 1;
        return new CorruptLogException(
                path,
                problem.offset(),
                index,
                problem.what() + " " + evidence
                        + " shows that this data had already been fsynced, so a crash cannot be the cause.");
    }

    /**
     * Returns the end of the last readable frame, ignoring earlier corruption; the end of the header if there is no
     * frame.
     */
    public static long endOfLastFrame(Disk.File file, SegmentHeader.Found found, long nonZeroEnd) throws IOException {
        FrameCursor cursor = new FrameCursor(file, found.header().key(), found.length(), file.size(), PIECE_BYTES);
        long end = found.length();
        for (Frame frame = cursor.find(nonZeroEnd); frame != null; frame = cursor.find(nonZeroEnd)) {
            end = frame.end();
            cursor.moveTo(end);
        }
        return end;
    }

    /**
     * Searches after invalid data for a frame written after that data was fsynced. Such a frame proves that the data is
     * corrupt rather than torn by a crash.
     */
    public static @Nullable Frame findFrameWrittenAfterSync(Disk.File file, SegmentKey key, long end, long nonZeroEnd)
            throws IOException {
        FrameCursor cursor = new FrameCursor(file, key, end, file.size(), PIECE_BYTES);
        long from = end + FrameHeader.ALIGNMENT;
        while (true) {
            cursor.moveTo(from);
            Frame frame = cursor.find(nonZeroEnd);
            if (frame == null || frame.header().syncMark() > end) {
                return frame;
            }
            from = frame.offset() + FrameHeader.ALIGNMENT;
        }
    }
}
