package dev.pando.client.tail;

import dev.pando.InterruptedOperationException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.client.tail.ExportConnection.Response;
import dev.pando.transport.Packet;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The content of a member's snapshot, as a stream that blocks its reader and throws {@link RaftException}. It requests
 * one chunk ahead. After a lost connection it continues if the next member has the same snapshot. Not thread-safe.
 */
public final class SnapshotDownload extends InputStream {
    /** How often the download may reconnect without getting any further. */
    private static final int MAX_ATTEMPTS = 5;

    private final ExportConnection export;
    private final boolean forBackup;
    private final Packet.ExportOpened snapshot;
    private final String address;
    private int connection;
    private @Nullable CompletableFuture<Response> ahead;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long receivedBytes;

    /** The bytes that the current connection will send again. */
    private long duplicateBytes;

    private boolean isAtEnd;

    private SnapshotDownload(
            ExportConnection export, boolean forBackup, Packet.ExportOpened snapshot, Response opened) {
        this.export = export;
        this.forBackup = forBackup;
        this.snapshot = snapshot;
        this.address = opened.peer().address();
        this.connection = opened.connection();
        this.isAtEnd = snapshot.point().index() == 0;
    }

    /** Opens a member's current snapshot, which may be none.  */
    public static SnapshotDownload open(ExportConnection export, boolean forBackup) {
        Response response = await(export.call(id -> new Packet.ExportOpen(id, forBackup), 0));
        if (!(response.packet() instanceof Packet.ExportOpened snapshot)) {
            throw new NotDoneException("The member at " + response.peer().address() + " did not open its snapshot.");
        }
        return new SnapshotDownload(export, forBackup, snapshot, response);
    }

    static Response await(CompletableFuture<Response> response) {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RaftException known ? known : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedOperationException(
                    "The thread was interrupted while waiting for a member's snapshot or entries.", e);
        }
    }

    public Packet.ExportOpened snapshot() {
        return snapshot;
    }

    /** Returns the address of the member that opened the snapshot. */
    public String address() {
        return address;
    }

    @Override
    public int read() {
        return hasMore() ? Byte.toUnsignedInt(chunk.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (length == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        int count = Math.min(length, chunk.remaining());
        chunk.get(target, offset, count);
        return count;
    }

    private boolean hasMore() {
        int attempts = 0;
        while (!chunk.hasRemaining() && !isAtEnd) {
            if (ahead == null) {
                ahead = requestChunk();
            }
            Response response = await(ahead);
            if (response.packet() instanceof Packet.ExportChunk next) {
                accept(next.bytes().duplicate());
            } else {
                reopen(++attempts);
            }
            ahead = isAtEnd ? null : requestChunk();
        }
        return !isAtEnd;
    }

    private CompletableFuture<Response> requestChunk() {
        return export.call(Packet.ExportRead::new, connection);
    }

    private void accept(ByteBuffer bytes) {
        isAtEnd = !bytes.hasRemaining();
        int duplicates = (int) Math.min(duplicateBytes, bytes.remaining());
        duplicateBytes -= duplicates;
        chunk = bytes.position(bytes.position() + duplicates);
        receivedBytes += chunk.remaining();
    }

    private void reopen(int attempts) {
        SnapshotDownload again = attempts > MAX_ATTEMPTS ? null : open(export, forBackup);
        if (again == null
                || again.snapshot.snapshot() != snapshot.snapshot()
                || !again.snapshot.point().equals(snapshot.point())) {
            NotDoneException failure = new NotDoneException("The member at " + address
                    + " stopped sending its snapshot up to index "
                    + snapshot.point().index() + ", and the download could not continue on another connection. "
                    + (forBackup ? "Discard the incomplete backup, and start a new one." : "Start a new replay."));
            export.close(failure);
            throw failure;
        }
        connection = again.connection;
        duplicateBytes = receivedBytes;
    }
}
