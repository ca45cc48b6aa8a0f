package dev.pando.archive;

import dev.pando.ArchiveStore;
import dev.pando.backup.BackupWriter;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Streams one base from a member to the store. One thread at a time uses it. */
final class BaseUpload implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final LogReader reader;
    private final ArchivedLog.State state;
    private final SnapshotPoint snapshot;
    private final Piece.Last last;

    private BaseUpload(LogReader reader, ArchivedLog.State state, SnapshotPoint snapshot, Piece.Last last) {
        this.reader = reader;
        this.state = state;
        this.snapshot = snapshot;
        this.last = last;
    }

    /**
     * Opens the member's snapshot.
     *
     * @param minIndex an applied index. The base ends there, unless the snapshot covers more
     */
    static BaseUpload open(ArchivedLog log, Archiver.Waiter waiter, ArchivedLog.State state, long minIndex)
            throws IOException {
        LogReader reader = new LogReader(log, waiter);
        try (LogReader probe = new LogReader(log, waiter)) {
            SnapshotPoint snapshot = reader.openSnapshot();
            long index = Math.max(minIndex, snapshot.index());
            List<LogEntry> found = probe.entries(index, index);
            if (found.isEmpty() && index > snapshot.index()) {
                throw compacted(index);
            }
            long timeMs = found.isEmpty() ? snapshot.timeMs() : found.getFirst().timeMs();
            int crc = found.isEmpty() ? 0 : found.getFirst().crc();
            Piece.Last last = new Piece.Last(index, log.dates().dateOf(index, timeMs), timeMs, crc);
            return new BaseUpload(reader, state, snapshot, last);
        } catch (IOException | RuntimeException | Error e) {
            reader.close();
            throw e;
        }
    }

    private static IOException compacted(long index) {
        return new IOException("The member had to compact entry " + index + " during the upload of a full copy.");
    }

    /** @param onRead receives the sizes of what is read from the member */
    Piece putInto(ArchiveStore store, Piece.Kind kind, LongConsumer onRead) throws IOException {
        AtomicLong bytes = new AtomicLong();
        store.put(Piece.base(kind, state.cluster(), last, 0).name(), out -> bytes.set(writeTo(out, onRead)));
        return Piece.base(kind, state.cluster(), last, bytes.get());
    }

    /** Returns the number of bytes written. */
    private long writeTo(OutputStream target, LongConsumer onRead) throws IOException {
        QuickGzip gzip = new QuickGzip(target);
        try {
            OutputStream out = new BufferedOutputStream(gzip, BUFFER_BYTES);
            BackupWriter writer = new BackupWriter(
                    out, state.cluster(), snapshot, new CountingStream(reader.snapshotContent(), onRead));
            while (writer.lastIndex() < last.index()) {
                copyBatch(writer, onRead);
            }
            writer.finish(state.isPolicyEnforced());
            gzip.finish();
            return gzip.compressedBytes();
        } finally {
            gzip.free();
        }
    }

    private void copyBatch(BackupWriter writer, LongConsumer onRead) throws IOException {
        List<LogEntry> entries = reader.entries(writer.lastIndex() + 1, last.index());
        if (entries.isEmpty()) {
            throw compacted(writer.lastIndex() + 1);
        }
        for (LogEntry entry : entries) {
            writer.write(entry);
            onRead.accept(entry.length());
        }
    }

    @Override
    public void close() {
        reader.close();
    }

    /** Compresses at the fastest level, because a base is large and the member also serves. Never closes its target. */
    private static final class QuickGzip extends GZIPOutputStream {
        private static final int HEADER_AND_TRAILER_BYTES = 18;

        QuickGzip(OutputStream target) throws IOException {
            super(target, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }

        long compressedBytes() {
            return def.getBytesWritten() + HEADER_AND_TRAILER_BYTES;
        }

        void free() {
            def.end();
        }
    }
}
