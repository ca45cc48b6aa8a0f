package dev.pando.storage.wal.repair;

import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Derives the fields of a corrupt segment header from the segment's frames, which also show its format. If the checksum salt is not known from
 * elsewhere, it is computed from the first frame's checksum and confirmed against the second frame.
 *
 * @param key the key under which the segment's frames verify
 * @param first the first frame's header
 * @param offset the first frame's offset, which was the length of the segment header
 */
record HeaderReconstructor(SegmentKey key, FrameHeader first, int offset) {
    private static final int MAX_HEADER_BYTES = 1 << 20;

    /**
     * Finds the first frame. Returns null if it is corrupt too, or if it is the only frame and no candidate salt fits.
     *
     * @param salts candidates for the segment's salt
     */
    static @Nullable HeaderReconstructor in(Disk.File file, long group, long... salts) throws IOException {
        long size = file.size();
        for (int at = SegmentHeader.BLOCK_BYTES;
                at < Math.min(size, MAX_HEADER_BYTES);
                at += SegmentHeader.BLOCK_BYTES) {
            for (SegmentFormat format : SegmentFormat.values()) {
                HeaderReconstructor found = at(file, group, format, at, size, salts);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private static @Nullable HeaderReconstructor at(
            Disk.File file, long group, SegmentFormat format, int at, long size, long[] salts) throws IOException {
        SegmentKey solved = keyAt(file, group, format, at, size);
        if (solved == null) {
            return null; // no frame of this format starts here
        }
        for (long salt : salts) {
            SegmentKey known = new SegmentKey(group, salt, format);
            FrameHeader first = first(file, known, at, size, false);
            if (first != null) {
                return new HeaderReconstructor(known, first, at);
            }
        }
        FrameHeader first = first(file, solved, at, size, true);
        return first == null ? null : new HeaderReconstructor(solved, first, at);
    }

    private static @Nullable SegmentKey keyAt(Disk.File file, long group, SegmentFormat format, int at, long size)
            throws IOException {
        ByteBuffer head = ByteBuffer.allocate(FrameHeader.BYTES);
        if (file.read(head, at) < FrameHeader.BYTES) {
            return null;
        }
        int length = FrameHeader.unverifiedHeadLength(head, 0, format, size - at);
        if (length == 0) {
            return null;
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        return file.read(whole, at) < length
                ? null
                : new SegmentKey(group, FrameHeader.saltOf(whole, 0, group, format, at), format);
    }

    /** Returns the first frame's header if the frame is intact and, where required, the second frame chains to it. */
    private static @Nullable FrameHeader first(Disk.File file, SegmentKey key, int at, long size, boolean needsSecond)
            throws IOException {
        FrameCursor cursor = new FrameCursor(file, key, at, size, 2 * FrameHeader.MAX_SHARED_BYTES);
        try {
            Frame first = cursor.next();
            FrameHeader head = first.header();
            int crc = first.crc();
            boolean isBeginning =
                    head.type() != FrameType.TRUNCATE && first.entries().size() == head.count();
            return isBeginning && (!needsSecond || cursor.next().header().previousCrc() == crc) ? head : null;
        } catch (BadFrameException e) {
            return null;
        }
    }
}
