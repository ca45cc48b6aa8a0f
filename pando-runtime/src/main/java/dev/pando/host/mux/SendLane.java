package dev.pando.host.mux;

import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sending state of one channel. Guarded by its {@link Outbox}. */
final class SendLane {

    /** A packet to send: whole if it is short, otherwise encoded and in chunks. */
    static final class Item {
        final int bytes;
        final MuxMessage.@Nullable Data whole;
        private final byte @Nullable [] encoded;

        /** How many of the encoded bytes were sent. */
        int offset;

        Item(long channel, long group, Packet packet, int bytes) {
            this.bytes = bytes;
            if (bytes <= MuxMessage.CHUNK_BYTES) {
                this.whole = new MuxMessage.Data(channel, group, packet, bytes);
                this.encoded = null;
            } else {
                this.whole = null;
                this.encoded = new byte[bytes];
                FrameCodec.encodeContent(group, packet, encoded);
            }
        }

        MuxMessage.Chunk nextChunk(long channel) {
            int length = Math.min(MuxMessage.CHUNK_BYTES, bytes - offset);
            ByteBuffer chunk = ByteBuffer.wrap(Objects.requireNonNull(encoded), offset, length);
            offset += length;
            return new MuxMessage.Chunk(channel, bytes, chunk);
        }
    }

    final long channel;

    /** Null while empty, so that an idle channel stays small. */
    private @Nullable ArrayDeque<Item> queue;

    /** The cost of the queued items. */
    long queuedBytes;

    /** The cost of the sent packets for which the peer has not returned credit. */
    long outstandingBytes;

    /** The link's position after this lane's last packet that was subject to the window. */
    long endPosition;

    /** Whether the lane waits for a turn, or for other lanes' chunked packets to finish. */
    boolean isScheduled;

    /** Whether the lane accepts no more packets. */
    boolean isClosed;

    /** The channel's transfer progress, and the link's when that was last asked for. */
    long progress;

    long linkProgress;

    SendLane(long channel) {
        this.channel = channel;
    }

    boolean hasCredit() {
        return outstandingBytes < FlowLimits.CREDIT_BYTES;
    }

    @Nullable Item first() {
        return queue == null ? null : queue.peek();
    }

    /** Whether there is something to send. A packet that has begun needs no further credit. */
    boolean canSend() {
        Item first = first();
        return first != null && (first.offset > 0 || hasCredit());
    }

    /** Whether the lane will never send again. */
    boolean isFinished() {
        return isClosed && queue == null;
    }

    void add(Item item) {
        if (queue == null) {
            queue = new ArrayDeque<>();
        }
        queue.add(item);
    }

    void removeFirst() {
        if (queue != null) {
            queue.remove();
            queue = queue.isEmpty() ? null : queue;
        }
    }

    void clear() {
        queue = null;
    }
}
