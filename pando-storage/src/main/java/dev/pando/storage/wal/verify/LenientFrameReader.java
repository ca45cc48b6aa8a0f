package dev.pando.storage.wal.verify;

import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;

/**
 * Reads a segment's frames in order, skipping over invalid bytes. The checksum alone identifies a frame: it is seeded
 * with the segment's salt, so no other data passes as a frame at any offset. Stateless.
 */
final class LenientFrameReader {

    private LenientFrameReader() {}

    /** Receives the frames and gaps in file order. */
    interface Visitor {
        /** Reports a frame whose header is valid. Its entries may still be corrupt. */
        void frame(Frame frame) throws IOException;

        /** Reports bytes that are not a frame and are not just the trailing zeros of the segment. */
        void gap(long from, long to, BadFrameException why) throws IOException;
    }

    /**
     * Reads a range of the file.
     *
     * @param from the expected offset of a frame
     * @param limit the file offset at which reading stops
     */
    static void run(Disk.File file, SegmentKey key, long from, long limit, Visitor visitor) throws IOException {
        FrameCursor cursor = new FrameCursor(file, key, from, limit);
        while (cursor.position() < limit) {
            Frame frame;
            try {
                frame = cursor.next();
            } catch (BadFrameException e) {
                skip(cursor, key, limit, e, visitor);
                continue;
            }
            visitor.frame(frame);
        }
    }

    /** Advances to the next valid frame, or to the end if there is none. */
    private static void skip(FrameCursor cursor, SegmentKey key, long limit, BadFrameException why, Visitor visitor)
            throws IOException {
        long from = cursor.position();
        long end = from;
        long at = from;
        while (at < limit) {
            cursor.moveTo(at);
            long word = cursor.peek();
            if (at > from && (int) (word >>> 32) == key.format().frameMagic() && cursor.tryHead() != null) {
                end = at;
                break;
            }
            at += FrameHeader.ALIGNMENT;
            end = word == 0 ? end : at;
        }
        cursor.moveTo(at);
        if (end > from) {
            visitor.gap(from, Math.min(end, limit), why);
        }
    }
}
