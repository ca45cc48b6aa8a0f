package dev.pando.storage.wal.segment;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.Notices;
import dev.pando.storage.StorageException;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentScanner;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The few sealed segments that were read last, open and with their indexes, so that memory and file handles don't grow
 * with the log. Thread-safe.
 */
public final class SealedSegmentCache implements AutoCloseable {
    private static final int KEPT_OPEN = 8;

    private final Disk disk;
    private final Notices notices;
    private final Map<Long, Open> open = new LinkedHashMap<>(16, 0.75f, true); // guarded by this
    private boolean closed; // guarded by this

    /**
     * A segment that can be read.
     *
     * @param file to be released by whoever asked for it
     * @param isWhole if not, the index may lead to entries that others have taken the place of, and to damage
     */
    record Open(RefCountedFile file, SegmentIndex index, boolean isWhole) {}

    public SealedSegmentCache(Disk disk, Notices notices) {
        this.disk = disk;
        this.notices = notices;
    }

    /**
     * Opens a segment, or finds it open.
     *
     * @throws NoSuchFileException if it was dropped meanwhile
     */
    synchronized Open acquire(SealedSegment segment) throws IOException {
        if (closed) {
            throw new StorageException("The log is closed.");
        }
        Open found = open.get(segment.sequence());
        if (found == null) {
            found = open(segment);
            open.put(segment.sequence(), found);
            evict();
        }
        found.file().retain();
        return found;
    }

    private Open open(SealedSegment segment) throws IOException {
        Disk.File file = SegmentFile.open(disk, segment.path());
        try {
            SegmentIndex index = IndexFile.read(disk, segment);
            if (index == null) {
                index = rebuild(file, segment);
                writeSidecar(disk, segment, index, notices);
            }
            return new Open(new RefCountedFile(file), index, true);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private void evict() throws IOException {
        Iterator<Open> eldest = open.values().iterator();
        while (open.size() > KEPT_OPEN) {
            Open leaving = eldest.next();
            eldest.remove();
            leaving.file().release();
        }
    }

    /** Something in a segment is damaged: without its sidecar the next start reads all of it, and finds out what. */
    public void distrust(SealedSegment segment) throws IOException {
        disk.delete(segment.sidecar());
    }

    /**
     * A segment was examined: this is where its entries are, be they all or not. Those that are there can be read, whatever else is damaged.
     *
     * @param isWhole whether it can be read as a whole; if not, the next start may have to find that out
     */
    public synchronized void become(SealedSegment segment, SegmentIndex index, boolean isWhole) throws IOException {
        forget(segment);
        if (closed) {
            return;
        }
        if (isWhole) {
            writeSidecar(disk, segment, index, notices);
        }
        RefCountedFile file = new RefCountedFile(SegmentFile.open(disk, segment.path()));
        open.put(segment.sequence(), new Open(file, index, isWhole));
        evict();
    }

    /** A segment was dropped from the log. */
    public synchronized void forget(SealedSegment segment) throws IOException {
        Open leaving = open.remove(segment.sequence());
        if (leaving != null) {
            leaving.file().release();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (Open leaving : open.values()) {
            leaving.file().release();
        }
        open.clear();
        closed = true;
    }

    /**
     * Makes a sealed segment's index by reading all of it.
     *
     * @throws CorruptLogException if anything in it is damaged
     */
    public static SegmentIndex rebuild(Disk.File file, SealedSegment segment) throws IOException {
        SegmentHeader.Found found =
                SegmentHeader.read(file, segment.path(), segment.key().group(), segment.sequence());
        SegmentScanner.Result result =
                SegmentScanner.scan(file, found.header(), found.length(), found.crc(), segment.end());
        BadFrameException problem = result.problem();
        if (problem != null) {
            throw new CorruptLogException(
                    segment.path(),
                    problem.offset(),
                    problem.index() > 0 ? problem.index() : result.index().end().index() + 1,
                    "in a segment that was complete, " + problem.what());
        }
        if (result.lastCrc() != segment.lastCrc()) {
            throw new CorruptLogException(
                    segment.path(),
                    segment.end(),
                    0,
                    "the segment is not the one that its successor was made after: its last frame is another.");
        }
        return result.index();
    }

    /** Failing to is no harm: whoever needs it makes it anew. */
    public static void writeSidecar(Disk disk, SealedSegment segment, SegmentIndex index, Notices notices) {
        try {
            IndexFile.write(disk, segment, index);
        } catch (IOException e) {
            notices.info(
                    "Could not write {}: {}. It will be made anew when it is needed.", segment.sidecar(), e.toString());
        }
    }
}
