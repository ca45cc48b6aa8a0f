package dev.pando.storage.wal.recovery;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.Notices;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Makes what was found at the log's end safe to build on. May be interrupted by a crash at any point, and begin anew. */
public final class TornWriteCleaner {
    private static final int PIECE_BYTES = 1 << 20;

    private TornWriteCleaner() {}

    /**
     * Overwrites what a crash left half written with zeros, so that it can't be taken for something later; and writes
     * once more what nothing says was synced: it may be nowhere but in the system's cache, which calls it clean if the
     * sync for it had failed. One sync, before anything else is written; none after a clean close.
     */
    public static void mend(Disk.File file, Path path, SegmentKey key, TailScan tail, Notices notices)
            throws IOException {
        long from = tail.durableUpTo();
        if (tail.hasGarbage()) {
            notices.warn(
                    "{}: cut off {} bytes at offset {} that a crash had left half written. They were never acknowledged;"
                            + " the log goes on after entry {}.",
                    path,
                    tail.garbageEnd() - tail.end(),
                    tail.end(),
                    tail.index().end().index());
        } else if (from == tail.end()) {
            return;
        }
        rewrite(file, path, new FrameCursor(file, key, from, tail.end(), PIECE_BYTES), tail.end());
        clear(file, tail.end(), tail.garbageEnd());
        file.sync();
    }

    /** Nothing is written that is not known to be right: a bit may flip on the way from the disk. */
    private static void rewrite(Disk.File file, Path path, FrameCursor frames, long to) throws IOException {
        try {
            while (frames.position() < to) {
                Frame frame = frames.next();
                frame.entries();
                file.write(frame.window().slice(frame.at(), frame.header().length()), frame.offset());
            }
        } catch (BadFrameException e) {
            throw new CorruptLogException(
                    path, e.offset(), e.index(), e.what() + " It was right when it was read before.");
        }
    }

    private static void clear(Disk.File file, long from, long to) throws IOException {
        for (long at = from; at < to; at += PIECE_BYTES) {
            file.write(ByteBuffer.allocate((int) Math.min(PIECE_BYTES, to - at)), at);
        }
    }
}
