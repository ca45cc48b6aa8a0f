package dev.pando.lab.chaos.proxy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * One direction of a proxied connection. Buffers data read from the source until it is written to the target, and
 * passes on the source's close or reset after all data. Never blocks. Not thread-safe.
 */
final class Flow {
    /** The buffer limit. Beyond it, TCP flow control pushes back on the source. */
    static final int MAX_BYTES = 256 << 10;

    private final SocketChannel source;
    private final SocketChannel target;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    /** The total size of all chunks, counting partly written chunks in full. */
    private int bytes;

    private End end = End.OPEN;
    /** When the latest data or the end of stream is due. Never decreases, which preserves order. */
    private long lastDueNs = System.nanoTime();

    private boolean isTargetFull;
    private boolean isFinished;

    /** How the source's stream ended. */
    private enum End {
        OPEN,
        CLOSED,
        BROKEN
    }

    private record Chunk(ByteBuffer bytes, long dueNs) {}

    Flow(SocketChannel source, SocketChannel target) {
        this.source = source;
        this.target = target;
    }

    /** Whether the buffer has space and the source may send more. */
    boolean canRead() {
        return !isFinished && end == End.OPEN && bytes < MAX_BYTES;
    }

    /**
     * Reads from the source, up to the buffer limit.
     *
     * @param scratch a temporary read buffer
     * @param delayNs how long to hold the data back; it is never forwarded before earlier data
     */
    void read(ByteBuffer scratch, long delayNs) {
        scratch.clear().limit(Math.min(scratch.capacity(), MAX_BYTES - bytes));
        try {
            if (source.read(scratch) < 0) {
                end = End.CLOSED;
            }
        } catch (IOException e) {
            end = End.BROKEN;
        }
        // The delay starts after the read, because more bytes can arrive until the read returns.
        long dueNs = System.nanoTime() + delayNs;
        if (dueNs - lastDueNs > 0) {
            lastDueNs = dueNs;
        }
        scratch.flip();
        if (scratch.hasRemaining()) {
            bytes += scratch.remaining();
            ByteBuffer copy = ByteBuffer.allocate(scratch.remaining()).put(scratch);
            chunks.add(new Chunk(copy.flip(), lastDueNs));
        }
    }

    /** Whether the source's stream has ended. */
    boolean hasEnded() {
        return end != End.OPEN;
    }

    /** Returns all data read so far. Valid only before the first write. */
    byte[] kept() {
        ByteArrayOutputStream all = new ByteArrayOutputStream(bytes);
        for (Chunk chunk : chunks) {
            all.write(chunk.bytes().array(), 0, chunk.bytes().limit());
        }
        return all.toByteArray();
    }

    /** Marks the source as broken, because the opposite flow failed to write to it. */
    void markSourceBroken() {
        end = end == End.OPEN ? End.BROKEN : end;
    }

    /** Time until there is something to write: 0 or less for now, {@link Long#MAX_VALUE} if nothing is pending. */
    long dueInNs(long nowNs) {
        Chunk next = chunks.peek();
        if (next != null) {
            return next.dueNs() - nowNs;
        }
        return end == End.OPEN || isFinished ? Long.MAX_VALUE : lastDueNs - nowNs;
    }

    /**
     * Writes as much due data as the target accepts.
     *
     * @return false if the target is gone, in which case the remaining data is discarded
     */
    boolean write(long nowNs) {
        try {
            while (!isTargetFull && dueInNs(nowNs) <= 0) {
                writeNext();
            }
            return true;
        } catch (IOException e) {
            chunks.clear();
            isFinished = true;
            return false;
        }
    }

    private void writeNext() throws IOException {
        Chunk next = chunks.peek();
        if (next == null) {
            isFinished = true;
            if (end == End.CLOSED) {
                target.shutdownOutput();
            }
            return;
        }
        target.write(next.bytes());
        isTargetFull = next.bytes().hasRemaining();
        if (!isTargetFull) {
            chunks.remove();
            bytes -= next.bytes().limit();
        }
    }

    /** Whether the last write was partial and the target has not become writable since. */
    boolean isTargetFull() {
        return isTargetFull;
    }

    void onTargetWritable() {
        isTargetFull = false;
    }

    /** Whether all data and the end of stream have been forwarded, or the target is gone. */
    boolean isFinished() {
        return isFinished;
    }

    /** Whether the flow ended because its source broke, which the target must see as a reset. */
    boolean isAborted() {
        return isFinished && end == End.BROKEN;
    }
}
