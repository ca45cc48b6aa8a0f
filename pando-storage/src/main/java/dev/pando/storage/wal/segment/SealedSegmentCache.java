package dev.pando.storage.wal.segment;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Notices;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentScanner;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU cache of open sealed segments and their indexes, so that memory and file handles do not grow with the log.
 * Thread-safe.
 */
public final class SealedSegmentCache implements AutoCloseable {
    private static final int KEPT_OPEN = 8;

    private final Disk disk;
    private final Notices notices;
    private final Map<Long, Open> open = new LinkedHashMap<>(16, 0.75f, true); // guarded by this
    private boolean closed; // guarded by this

    /**
     * An open segment.
     *
     * @param file the open file, which the caller must release
     * @param isIntact whether the segment is intact; if not, the index may point to replaced or corrupt entries
     */
    record Open(RefCountedFile file, SegmentIndex index, boolean isIntact) {}

    public SealedSegmentCache(Disk disk, Notices notices) {
        this.disk = disk;
        this.notices = notices;
    }

    /**
     * Returns an open segment, opening it if necessary.
     *
     * @throws NoSuchFileException if the segment has been deleted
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
                writeIndexFile(disk, segment, index, notices);
            }
            return new Open(new RefCountedFile(file), index, true);
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private void evict() throws IOException {
        Iterator<Open> eldest = open.values().iterator();
        while (open.size() > KEPT_OPEN) {
            Open evicted = eldest.next();
            eldest.remove();
            evicted.file().release();
        }
    }

    /** Deletes a corrupt segment's index file, so that the next start scans the segment and finds the corruption. */
    public void markCorrupt(SealedSegment segment) throws IOException {
        disk.delete(segment.indexFile());
    }

    /**
     * Installs the index from a corruption scan, so that the segment's intact entries stay readable.
     *
     * @param isIntact whether the segment is intact; if not, no index file is written, so that the next start can find
     *     the corruption
     */
    public synchronized void install(SealedSegment segment, SegmentIndex index, boolean isIntact) throws IOException {
        invalidate(segment);
        if (closed) {
            return;
        }
        if (isIntact) {
            writeIndexFile(disk, segment, index, notices);
        }
        RefCountedFile file = new RefCountedFile(SegmentFile.open(disk, segment.path()));
        open.put(segment.sequence(), new Open(file, index, isIntact));
        evict();
    }

    /** Evicts a segment that was removed from the log. */
    public synchronized void invalidate(SealedSegment segment) throws IOException {
        Open evicted = open.remove(segment.sequence());
        if (evicted != null) {
            evicted.file().release();
        }
    }

    /** Evicts all segments whose indexes can be loaded again. */
    public synchronized void releaseIntact() throws IOException {
        for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
            Open segment = all.next();
            if (segment.isIntact()) {
                all.remove();
                segment.file().release();
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (Open evicted : open.values()) {
            evicted.file().release();
        }
        open.clear();
        closed = true;
    }

    /**
     * Rebuilds a sealed segment's index by scanning the whole segment.
     *
     * @throws CorruptLogException if any part of the segment is corrupt
     */
    public static SegmentIndex rebuild(Disk.File file, SealedSegment segment) throws IOException {
        SegmentScanner scan = new SegmentScanner(file, segment.readHeader(file), segment.end());
        BadFrameException problem = scan.run();
        if (problem != null) {
            throw new CorruptLogException(
                    segment.path(),
                    problem.offset(),
                    problem.index() > 0 ? problem.index() : scan.index().end().index() + 1,
                    "in a sealed segment, " + problem.what());
        }
        segment.checkLastCrc(scan.lastCrc());
        return scan.index();
    }

    /** Writes an index file. A failure is harmless, because the index is rebuilt when needed. */
    public static void writeIndexFile(Disk disk, SealedSegment segment, SegmentIndex index, Notices notices) {
        try {
            IndexFile.write(disk, segment, index);
        } catch (IOException e) {
            notices.info(
                    "Could not write the index file {}: {}. It will be rebuilt when needed.",
                    segment.indexFile(),
                    e.toString());
        }
    }
}
