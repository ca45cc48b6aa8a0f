package dev.pando.transport.tcp;

import dev.pando.transport.Packet;
import dev.pando.transport.codec.BufferedOutput;
import dev.pando.transport.codec.FrameCodec;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A connection's outgoing packets, limited in bytes. Any thread may add. One consumer at a time takes all items and
 * reports when it is done: either the writer, which is a thread that blocks for items or a selector thread that is
 * called back, or a thread that has queued a small batch and writes it itself.
 */
final class SendQueue {

    /**
     * One frame to send.
     *
     * @param packet the packet, or null for a keepalive
     * @param bytes the size of the frame
     */
    record Item(long group, @Nullable Packet packet, long bytes) {
        void writeTo(BufferedOutput out) throws IOException {
            if (packet == null) {
                FrameCodec.writeKeepalive(out);
                return;
            }
            long before = out.written();
            FrameCodec.write(group, packet, bytes, out);
            if (out.written() - before != bytes) {
                // The length is already written, so the peer would misread everything that follows.
                throw new IllegalStateException("A packet was modified while it was queued: " + packet.getClass());
            }
        }
    }

    private static final Item KEEPALIVE = new Item(0, null, 0);

    /** The estimated heap that an item and its packet take besides the frame's bytes. */
    private static final int ITEM_OVERHEAD_BYTES = 64;

    private long maxBytes;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasWork = lock.newCondition();

    // The fields below are guarded by the lock.
    private Queue<Item> items = new ArrayDeque<>();

    /** Swapped with {@link #items} when a consumer takes them. */
    private Queue<Item> spare = new ArrayDeque<>();

    private Runnable wakeAction = hasWork::signal;
    private boolean isWriterWaiting;

    /** Whether a consumer has taken items and is not done yet. */
    private boolean taken;

    /** Whether the last consumer left bytes unwritten. */
    private boolean hasUnwrittenBytes;

    private boolean finished;
    private boolean aborted;
    /** The size of {@link #items} plus the taken items not yet reported as sent. */
    private long queuedBytes;

    /** How many items the current consumer took. */
    private int takenItems;

    /** The limit that this queue shares with other clients' queues; null unless it sends to a client. */
    private volatile @Nullable SendMemory memory;

    /** Changed only under the lock. */
    private volatile long countedBytes;

    SendQueue(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Makes the queue, which must still be empty, count toward a shared limit. */
    void countIn(SendMemory shared) {
        memory = shared;
    }

    /** Returns the bytes that the shared limit counts for this queue. */
    long countedBytes() {
        return countedBytes;
    }

    private void recount() {
        SendMemory shared = memory;
        if (shared == null) {
            return;
        }
        long held = aborted ? 0 : queuedBytes + (long) ITEM_OVERHEAD_BYTES * (items.size() + takenItems);
        long counted = held > SendMemory.FREE_BYTES ? held : 0;
        if (counted != countedBytes) {
            shared.add(counted - countedBytes);
            countedBytes = counted;
        }
    }

    /**
     * Adds a packet without waking the writer. Exceeding the shared limit closes clients, possibly this queue's own.
     *
     * @return false if the queue is finished or full; an empty queue accepts one packet of any size
     */
    boolean offer(long group, Packet packet, long bytes) {
        lock.lock();
        try {
            if (finished || (queuedBytes > 0 && queuedBytes + bytes > maxBytes)) {
                return false;
            }
            queuedBytes += bytes;
            items.add(new Item(group, packet, bytes));
            recount();
        } finally {
            lock.unlock();
        }
        SendMemory shared = memory;
        if (shared != null && countedBytes > 0) {
            shared.enforce();
        }
        return true;
    }

    /** Raises the limit on queued bytes, unless it is already that high. */
    void growTo(long bytes) {
        lock.lock();
        try {
            maxBytes = Math.max(maxBytes, bytes);
        } finally {
            lock.unlock();
        }
    }

    /** Adds a keepalive and wakes the writer, unless something is queued anyway. */
    void offerKeepalive() {
        if (gatherKeepalive()) {
            wakeWriter();
        }
    }

    /** Adds a keepalive without waking the writer, unless something is queued anyway. Returns whether it did. */
    boolean gatherKeepalive() {
        lock.lock();
        try {
            return !finished && items.isEmpty() && items.add(KEEPALIVE);
        } finally {
            lock.unlock();
        }
    }

    /** Makes the queue run an action that does not block, instead of waking a thread. {@link #poll} must follow it. */
    void wakeWith(Runnable action) {
        lock.lock();
        try {
            wakeAction = action;
            isWriterWaiting = true;
        } finally {
            lock.unlock();
        }
    }

    /** Wakes the writer to send the queued items. */
    void wakeWriter() {
        lock.lock();
        try {
            wake();
        } finally {
            lock.unlock();
        }
    }

    private void wake() {
        if (isWriterWaiting && !taken) {
            isWriterWaiting = false;
            wakeAction.run();
        }
    }

    /**
     * Takes all queued items for the writer, blocking until there is work.
     *
     * @return null if the queue is finished and drained; empty if only unwritten bytes of an earlier batch remain
     */
    @Nullable Queue<Item> take() {
        lock.lock();
        try {
            while (taken || (items.isEmpty() && !hasUnwrittenBytes && !finished)) {
                isWriterWaiting = true;
                hasWork.awaitUninterruptibly();
            }
            isWriterWaiting = false;
            return items.isEmpty() && !hasUnwrittenBytes ? null : takeAll();
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #take}, but returns null instead of blocking. */
    @Nullable Queue<Item> poll() {
        lock.lock();
        try {
            isWriterWaiting = true;
            return taken || (items.isEmpty() && !hasUnwrittenBytes) ? null : takeAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the queue has finished gracefully and everything in it was written. */
    boolean isDrained() {
        lock.lock();
        try {
            return finished && !aborted && !taken && items.isEmpty() && !hasUnwrittenBytes;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes all queued items if they total at most {@code limitBytes} and no other consumer is active. Otherwise leaves
     * them to the writer.
     *
     * @return null if the caller has nothing to write
     */
    @Nullable Queue<Item> takeIfSmall(long limitBytes) {
        lock.lock();
        try {
            if (taken || items.isEmpty()) {
                return null;
            }
            if (hasUnwrittenBytes || finished || queuedBytes > limitBytes) {
                wake();
                return null;
            }
            return takeAll();
        } finally {
            lock.unlock();
        }
    }

    private Queue<Item> takeAll() {
        taken = true;
        hasUnwrittenBytes = false;
        takenItems = items.size();
        Queue<Item> all = items;
        items = spare;
        spare = all;
        return all;
    }

    /** Records that this many of the taken bytes were sent. */
    void sent(long bytes) {
        lock.lock();
        try {
            queuedBytes -= aborted ? 0 : bytes;
            recount();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reports that the consumer has emptied the items it took.
     *
     * @param hasLeftover whether some bytes remain unwritten, which the writer then sends
     */
    void done(boolean hasLeftover) {
        lock.lock();
        try {
            taken = false;
            takenItems = 0;
            recount();
            hasUnwrittenBytes = hasLeftover && !aborted;
            if (hasUnwrittenBytes || !items.isEmpty() || finished) {
                wake();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Stops accepting items. Those already queued can still be taken. */
    void finish() {
        lock.lock();
        try {
            finished = true;
            wake();
        } finally {
            lock.unlock();
        }
    }

    /** Stops accepting items and discards those queued. */
    void abort() {
        lock.lock();
        try {
            finished = true;
            aborted = true;
            hasUnwrittenBytes = false;
            items.clear();
            queuedBytes = 0;
            recount();
            wake();
        } finally {
            lock.unlock();
        }
    }

    long queuedBytes() {
        lock.lock();
        try {
            return queuedBytes;
        } finally {
            lock.unlock();
        }
    }
}
