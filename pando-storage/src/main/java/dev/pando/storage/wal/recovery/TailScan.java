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
 * What the newest segment holds, and where it ends: at zeros, or at something that a crash left half written.
 *
 * @param scan all good frames
 * @param durableUpTo below this everything is known to have been synced
 * @param garbageEnd where the last byte stands, plus one, that is not zero; not above the end if there is no garbage
 */
public record TailScan(SegmentScanner.Result scan, long durableUpTo, long garbageEnd) {
    private static final int PIECE_BYTES = 1 << 20;

    /**
     * Reads the newest segment.
     *
     * @param durableUpTo below this everything is known to have been synced, 0 if that is not known
     * @throws CorruptLogException if what is damaged there had been durable
     */
    static TailScan read(Disk.File file, Path path, SegmentHeader.Found found, long durableUpTo) throws IOException {
        SegmentHeader header = found.header();
        long size = header.segmentBytes();
        SegmentScanner.Result scan = SegmentScanner.scan(file, header, found.length(), found.crc(), size);
        long end = scan.index().endOffset();
        BadFrameException problem = scan.problem();
        long garbageEnd = end;
        if (problem != null) {
            if (end < durableUpTo) {
                throw rot(path, scan, problem, "The file with term and vote says that the log");
            }
            if (SegmentFile.isMadeUp(file, end)) {
                throw new CorruptLogException(
                        path,
                        end,
                        scan.index().end().index() + 1,
                        "the disk could not read what was there, and it was not put back yet.");
            }
            garbageEnd = garbageEnd(file, end, size);
            Frame witness = laterWitness(file, header.key(), end, garbageEnd);
            if (witness != null) {
                throw rot(path, scan, problem, "A later frame, at offset " + witness.offset() + ", says that this");
            }
        }
        return new TailScan(scan, scan.startOfFrame(Math.max(durableUpTo, scan.durableUpTo())), garbageEnd);
    }

    public SegmentIndex index() {
        return scan.index();
    }

    /** Where the last good frame ends. */
    long end() {
        return scan.index().endOffset();
    }

    boolean hasGarbage() {
        return garbageEnd > end();
    }

    public static long garbageEnd(Disk.File file, long from, long size) throws IOException {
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

    private static CorruptLogException rot(
            Path path, SegmentScanner.Result scan, BadFrameException problem, String witness) {
        long index = problem.index() > 0 ? problem.index() : scan.index().end().index() + 1;
        return new CorruptLogException(
                path,
                problem.offset(),
                index,
                problem.what() + " " + witness + " had been durable up to beyond it, so no crash can have done it.");
    }

    /** Where the last frame ends that can be read, whatever is before it; where the header does if there is none. */
    public static long endOfLastFrame(Disk.File file, SegmentHeader.Found found, long garbageEnd) throws IOException {
        FrameCursor cursor = new FrameCursor(file, found.header().key(), found.length(), file.size(), PIECE_BYTES);
        long end = found.length();
        for (Frame frame = cursor.find(garbageEnd); frame != null; frame = cursor.find(garbageEnd)) {
            end = frame.end();
            cursor.moveTo(end);
        }
        return end;
    }

    /**
     * Looks behind the damage for a frame that was written after the damaged place had been synced. Where there is one,
     * a crash can't be the reason.
     */
    public static @Nullable Frame laterWitness(Disk.File file, SegmentKey key, long end, long garbageEnd)
            throws IOException {
        FrameCursor cursor = new FrameCursor(file, key, end, file.size(), PIECE_BYTES);
        long from = end + FrameHeader.ALIGNMENT;
        while (true) {
            cursor.moveTo(from);
            Frame frame = cursor.find(garbageEnd);
            if (frame == null || frame.header().syncMark() > end) {
                return frame;
            }
            from = frame.offset() + FrameHeader.ALIGNMENT;
        }
    }
}
