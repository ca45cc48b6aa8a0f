package dev.pando.storage.wal.verify;

import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;

/**
 * Follows a segment's frames from one to the next, and goes on behind whatever is none. A frame is believed by its checksum alone,
 * which begins with the segment's salt: nothing else passes for one, wherever it is looked for.
 */
final class LenientFrameReader {
    private static final int WINDOW_BYTES = 1 << 20;

    private final FrameCursor cursor;
    private final long limit;

    private LenientFrameReader(FrameCursor cursor, long limit) {
        this.cursor = cursor;
        this.limit = limit;
    }

    /** Is told what there is, in the order of the file. */
    interface Visitor {
        /** A frame whose head is right. Its entries may not be. */
        void frame(Frame frame) throws IOException;

        /** Bytes that are no frame, though frames follow or they are not all zeros. */
        void gap(long from, long to, BadFrameException why) throws IOException;
    }

    /**
     * Reads from one offset to another.
     *
     * @param from where a frame begins, if all is well
     * @param limit where the bytes that may be read end
     */
    static void run(Disk.File file, SegmentKey key, long from, long limit, Visitor visitor) throws IOException {
        if (from < limit) {
            new LenientFrameReader(new FrameCursor(file, key, from, limit, WINDOW_BYTES), limit).run(visitor);
        }
    }

    private void run(Visitor visitor) throws IOException {
        while (cursor.position() < limit) {
            Frame frame;
            try {
                frame = cursor.next();
            } catch (BadFrameException e) {
                skip(e, visitor);
                continue;
            }
            visitor.frame(frame);
        }
    }

    /** Goes to the next frame, or to the end if there is none. */
    private void skip(BadFrameException why, Visitor visitor) throws IOException {
        long from = cursor.position();
        long end = from;
        long at = from;
        while (at < limit) {
            cursor.moveTo(at);
            long word = cursor.peek();
            if (at > from && (int) (word >>> 32) == FrameHeader.MAGIC && cursor.tryHead() != null) {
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
