package dev.pando.storage.wal.recovery;

import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Notices;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes the end of a recovered log safe to append to, by erasing a write that a crash tore. Runs on the thread that
 * opens the log, and can be run again after a crash at any point.
 */
public final class TornWriteCleaner {

    private TornWriteCleaner() {}

    /**
     * Overwrites a torn write with zeros, so that it is never mistaken for valid data. Also rewrites the frames that
     * are not known to be fsynced: after a failed fsync they may exist only in the page cache, marked as clean. Takes
     * one fsync before any other write, or none after a clean shutdown.
     */
    public static void clean(Disk.File file, Path path, SegmentKey key, TailScan tail, Notices notices)
            throws IOException {
        long from = tail.durableUpTo();
        if (tail.hasTornWrite()) {
            notices.warn(
                    "{}: discarded {} bytes at offset {} that a crash left partially written. They were never"
                            + " acknowledged, unless the disk corrupted them afterwards. The log continues after"
                            + " entry {}.",
                    path,
                    tail.nonZeroEnd() - tail.end(),
                    tail.end(),
                    tail.index().end().index());
        } else if (from == tail.end()) {
            return;
        }
        rewrite(file, path, new FrameCursor(file, key, from, tail.end()), tail.end());
        SegmentFile.writeZeros(file, tail.end(), tail.nonZeroEnd());
        file.sync();
    }

    /** Rewrites frames, verifying each again first, because a bit may flip during the read. */
    private static void rewrite(Disk.File file, Path path, FrameCursor frames, long to) throws IOException {
        try {
            while (frames.position() < to) {
                Frame frame = frames.next();
                frame.entries();
                file.write(frame.window().slice(frame.at(), frame.header().length()), frame.offset());
            }
        } catch (BadFrameException e) {
            throw new CorruptLogException(
                    path, e.offset(), e.index(), e.what() + " The same data was valid when it was read earlier.");
        }
    }
}
