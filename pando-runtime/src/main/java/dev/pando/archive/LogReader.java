package dev.pando.archive;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongFunction;

/** Reads a member's snapshot and entries through one export, and blocks while it does. Not thread-safe. */
final class LogReader implements AutoCloseable {
    private final ArchivedLog.Export export;
    private final Archiver.Waiter waiter;

    LogReader(ArchivedLog log, Archiver.Waiter waiter) {
        this.export = log.export();
        this.waiter = waiter;
    }

    /** Returns some entries from the start of a range of applied ones; none if the first is compacted. */
    List<LogEntry> entries(long fromIndex, long toIndex) throws IOException {
        Packet response = call(id -> new Packet.ExportEntries(id, fromIndex, toIndex));
        return response instanceof Packet.TailEntries batch ? batch.entries() : List.of();
    }

    /** Opens the snapshot, whose index is 0 if the member has none. */
    SnapshotPoint openSnapshot() throws IOException {
        return ((Packet.ExportOpened) call(id -> new Packet.ExportOpen(id, /* forBackup= */ true))).point();
    }

    /** Returns the content of the open snapshot. */
    InputStream snapshotContent() {
        return new InputStream() {
            private ByteBuffer chunk = ByteBuffer.allocate(0);
            private boolean isAtEnd;

            @Override
            public int read() throws IOException {
                return hasMore() ? Byte.toUnsignedInt(chunk.get()) : -1;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (!hasMore()) {
                    return -1;
                }
                int count = Math.min(length, chunk.remaining());
                chunk.get(target, offset, count);
                return count;
            }

            private boolean hasMore() throws IOException {
                if (!chunk.hasRemaining() && !isAtEnd) {
                    chunk = ((Packet.ExportChunk) call(Packet.ExportRead::new)).bytes();
                    isAtEnd = !chunk.hasRemaining();
                }
                return !isAtEnd;
            }
        };
    }

    private Packet call(LongFunction<Packet> request) throws IOException {
        Packet response = waiter.await(export.call(request));
        if (response instanceof Packet.Refused refused) {
            throw new IOException(
                    "The member could not read its data. " + refused.refusal().detail());
        }
        return response;
    }

    @Override
    public void close() {
        export.close();
    }
}
