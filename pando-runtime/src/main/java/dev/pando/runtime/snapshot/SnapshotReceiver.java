package dev.pando.runtime.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one snapshot that another member has offered: requests its chunks, checks and writes them, and verifies the
 * file. The caller chooses the source, and handles timeouts and failures.
 *
 * <p>The methods that throw {@link IOException} run on the loop that the caller uses for disk I/O, and all others on
 * the loop that receives the packets. The two groups share no mutable state.
 */
public final class SnapshotReceiver implements AutoCloseable {
    /** The window that allows a request only when the previous one has been served in full. */
    public static final long ONE_REQUEST = 1;

    private final SnapshotStore.Snapshot snapshot;
    private final long windowBytes;

    /** The offset of the next chunk to request. One request may be served in several chunks. */
    private long requestedTo;

    /** The offset of the next chunk to accept. */
    private long receivedTo;

    /** The end of the current range. The snapshot file is the first, and missing checkpoint files follow. */
    private long end;

    /** Null until {@link #open} succeeds. Used only on the disk loop. */
    private SnapshotStore.@Nullable Transfer transfer;

    /** Where a snapshot is written. */
    public interface Destination {
        SnapshotStore.Transfer open(SnapshotStore.Snapshot snapshot) throws IOException;
    }

    /** @param windowBytes more chunks are requested while fewer than this many bytes are in flight */
    public SnapshotReceiver(Packet.SnapshotOffer offer, long windowBytes) {
        this.snapshot = new SnapshotStore.Snapshot(offer.point(), offer.snapshot(), offer.fileBytes());
        this.windowBytes = windowBytes;
        this.end = snapshot.fileBytes();
    }

    public SnapshotStore.Snapshot snapshot() {
        return snapshot;
    }

    /** Opens the file. Returns the number of bytes that an earlier transfer left in it, for {@link #resumeAt}. */
    public long open(Destination destination) throws IOException {
        transfer = destination.open(snapshot);
        return transfer.received();
    }

    /** Skips the bytes that are already on disk. Call before the first request. */
    public void resumeAt(long offset) {
        requestedTo = offset;
        receivedTo = offset;
    }

    /** Bytes to request. */
    public record Range(long offset, long bytes) {}

    /** Returns what is still missing after all chunks were written, or null if it is time to {@link #complete}. */
    public @Nullable Range nextRange() throws IOException {
        long bytes = transfer().nextRange();
        return bytes == 0 ? null : new Range(transfer().received(), bytes);
    }

    public void continueWith(Range range) {
        resumeAt(range.offset());
        end = range.offset() + range.bytes();
    }

    /**
     * Requests as many chunks as the window allows.
     *
     * @param sender builds each request from a request id, and sends it
     */
    public void requestChunks(Consumer<LongFunction<Packet>> sender) {
        while (requestedTo < end && requestedTo - receivedTo < windowBytes) {
            long offset = requestedTo;
            int bytes = (int) Math.min(Packet.SnapshotRead.MAX_BYTES, end - offset);
            requestedTo += bytes;
            sender.accept(id -> new Packet.SnapshotRead(id, snapshot.id(), offset, bytes));
        }
    }

    /** Returns whether the chunk belongs to this snapshot and directly follows the accepted chunks. */
    boolean isNext(Packet.SnapshotPiece chunk) {
        return chunk.snapshot() == snapshot.id() && chunk.position() == receivedTo;
    }

    /**
     * Counts a chunk as received. The caller must then {@link #write} it.
     *
     * @return false if the chunk is not the next one, is empty, or extends past the end of the range
     */
    public boolean accept(Packet.SnapshotPiece chunk) {
        int bytes = chunk.bytes().remaining();
        if (!isNext(chunk) || bytes == 0 || receivedTo + bytes > end) {
            return false;
        }
        receivedTo += bytes;
        return true;
    }

    public long receivedBytes() {
        return receivedTo;
    }

    /** Returns whether every chunk of the range has been accepted. Some may not be written yet. */
    public boolean hasAllChunks() {
        return receivedTo >= end;
    }

    /** Writes an accepted chunk. Returns false, and writes nothing, if an earlier chunk did not fit on the disk. */
    public boolean write(Packet.SnapshotPiece chunk) throws IOException {
        if (transfer().received() != chunk.position()) {
            return false;
        }
        transfer().append(chunk.bytes().duplicate());
        return true;
    }

    /**
     * Verifies the snapshot and makes it durable.
     *
     * @return the log position that the snapshot covers; null if a chunk did not fit on the disk
     */
    public @Nullable SnapshotPoint complete() throws IOException {
        return transfer().received() < snapshot.fileBytes() ? null : transfer().complete();
    }

    @Override
    public void close() throws IOException {
        if (transfer != null) {
            transfer.close();
        }
    }

    private SnapshotStore.Transfer transfer() {
        return Objects.requireNonNull(transfer, "The snapshot transfer has not been opened.");
    }
}
