package dev.pando.host.mux;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.MuxMessage;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles a link's chunked packets and returns credit. Packets go to their handlers at once, even to full ones,
 * whose channels then get no credit. The link's reader therefore never waits for a group. Thread-safe.
 */
final class Inbox {
    /** How much may be passed to full handlers before further packets for them reset their channels. */
    static final long MAX_EXCESS_BYTES = HeapLimit.EXCESS_PACKETS.bytes();

    private static final long RETURN_BYTES = FlowLimits.CREDIT_BYTES / 4;

    private final Outbox outbox;
    private final EventLoop loop;
    private final AtomicLong excessBytes;
    private final LongConsumer memory;

    /** The total length of the chunked packets that have begun and not finished. Guarded by this object. */
    private long chunkedBytes;

    /**
     * @param excessBytes counts what was passed to handlers that are still full; may be shared between links
     * @param memory receives each change in the bytes held for reassembly
     */
    Inbox(Outbox outbox, EventLoop loop, AtomicLong excessBytes, LongConsumer memory) {
        this.outbox = outbox;
        this.loop = loop;
        this.excessBytes = excessBytes;
        this.memory = memory;
    }

    Lane newLane(long channel) {
        return new Lane(channel);
    }

    /** The receiving state of one channel. Guarded by the inbox. */
    final class Lane implements Runnable {
        private final long channel;

        /** The cost of the packets for which no credit was returned yet. */
        private long outstandingBytes;

        /** 1 while the handler is full. Briefly -1 if the handler resumes before its being full is recorded. */
        private volatile int pauses;

        /** This lane's part of {@link #excessBytes}. */
        private long ownExcessBytes;

        /** The chunks of an unfinished packet; null if there is none. */
        private @Nullable List<ByteBuffer> chunks;

        private int totalBytes;
        private int receivedBytes;
        private long progress;
        private boolean isClosed;

        private Lane(long channel) {
            this.channel = channel;
        }

        /** Accounts for a complete packet. Returns false if it must not be passed to the handler. */
        boolean admit(int bytes, ConnectionHandler handler) throws ProtocolException {
            boolean hasFilled = pauses == 0 && !handler.hasCapacity(this);
            long cost = FlowLimits.cost(bytes);
            long credit;
            synchronized (Inbox.this) {
                if (outstandingBytes >= FlowLimits.CREDIT_BYTES || chunks != null) {
                    throw new ProtocolException(
                            "A packet on channel " + channel + " has no credit, or interrupts a chunked one.");
                }
                outstandingBytes += cost;
                addPauses(hasFilled ? 1 : 0);
                if (pauses > 0) {
                    if (excessBytes.get() >= MAX_EXCESS_BYTES) {
                        return false;
                    }
                    ownExcessBytes += cost;
                    excessBytes.addAndGet(cost);
                }
                credit = takeCredit();
            }
            send(credit);
            return true;
        }

        private void addPauses(int count) {
            if (count != 0) {
                int sum = pauses + count;
                pauses = sum;
            }
        }

        /** Called when the handler has capacity again, possibly under the lock of its loop. */
        @Override
        public void run() {
            loop.execute(this::resume);
        }

        private void resume() {
            long credit;
            synchronized (Inbox.this) {
                addPauses(-1);
                excessBytes.addAndGet(-ownExcessBytes);
                ownExcessBytes = 0;
                credit = takeCredit();
            }
            send(credit);
        }

        private long takeCredit() {
            long credit = pauses > 0 || isClosed || outstandingBytes < RETURN_BYTES ? 0 : outstandingBytes;
            outstandingBytes -= credit;
            return credit;
        }

        private void send(long credit) {
            if (credit > 0) {
                outbox.send(new MuxMessage.Credit(channel, credit));
            }
        }

        /** Returns the packet's frame if this chunk completes it. Holds no more memory than has arrived. */
        byte @Nullable [] add(MuxMessage.Chunk chunk, int maxPacketBytes) throws ProtocolException {
            List<ByteBuffer> complete;
            synchronized (Inbox.this) {
                if (isClosed) {
                    return null;
                }
                complete = chunks == null ? begin(chunk.totalBytes(), maxPacketBytes) : chunks;
                int length = chunk.bytes().remaining();
                if (chunk.totalBytes() != totalBytes
                        || length != Math.min(MuxMessage.CHUNK_BYTES, totalBytes - receivedBytes)) {
                    throw new ProtocolException("A chunk on channel " + channel + " does not continue its packet.");
                }
                complete.add(chunk.bytes());
                receivedBytes += length;
                memory.accept(length);
                if (receivedBytes < totalBytes) {
                    progress++;
                    return null;
                }
                dropChunks();
            }
            ByteBuffer frame = ByteBuffer.allocate(chunk.totalBytes());
            complete.forEach(part -> frame.put(part.duplicate()));
            return frame.array();
        }

        private List<ByteBuffer> begin(int bytes, int maxPacketBytes) throws ProtocolException {
            if (bytes <= MuxMessage.CHUNK_BYTES || bytes > maxPacketBytes) {
                throw new ProtocolException("A chunked packet declares " + bytes + " bytes; from "
                        + (MuxMessage.CHUNK_BYTES + 1) + " to " + maxPacketBytes + " are allowed.");
            }
            if (chunkedBytes >= FlowLimits.CHUNKED_BYTES) {
                throw new ProtocolException("A chunked packet began with " + chunkedBytes + " bytes unfinished.");
            }
            chunkedBytes += bytes;
            totalBytes = bytes;
            chunks = new ArrayList<>();
            return chunks;
        }

        private void dropChunks() {
            chunkedBytes -= totalBytes;
            memory.accept(-receivedBytes);
            chunks = null;
            totalBytes = 0;
            receivedBytes = 0;
        }

        boolean isInPacket() {
            synchronized (Inbox.this) {
                return chunks != null;
            }
        }

        /** Counts the chunks that arrived without completing a packet. */
        long progress() {
            synchronized (Inbox.this) {
                return progress;
            }
        }

        void close() {
            synchronized (Inbox.this) {
                isClosed = true;
                dropChunks();
            }
        }
    }
}
