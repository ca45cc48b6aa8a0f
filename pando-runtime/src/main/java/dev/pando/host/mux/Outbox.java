package dev.pando.host.mux;

import dev.pando.internal.LongMap;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Decides what a link sends next. Control messages go at once. So do packets, while the {@link SendWindow} is open;
 * otherwise they wait in their channels' lanes, which take turns of about one chunk. Thread-safe.
 */
final class Outbox {
    /** A lane rejects packets once it holds this much. */
    static final long MAX_LANE_BYTES = Math.min(64 << 20, HeapLimit.LINK_QUEUE.bytes() / 2);

    /** What a lane may hold even if the link's limit is reached, so that its heartbeats are not rejected. */
    private static final long FREE_LANE_BYTES = 1 << 10;

    /** The longest Raft message that may exceed the window. Votes, heartbeats and responses are shorter. */
    private static final int URGENT_BYTES = 128;

    /** A closed lane sends its queue for this many periods at most, and stops after one without credit. */
    private static final int LINGER_PERIODS = 10;

    private static final long LINGER_PERIOD_NANOS = 1_000_000_000;

    private final Connection connection;
    private final EventLoop loop;
    private final long maxBytes;
    private final LongConsumer memory;
    private final Runnable onBroken;

    // Guarded by this object.
    private final SendWindow window = new SendWindow();
    private final LongMap<SendLane> lanes = new LongMap<>();

    /** The lanes that wait for a turn. Empty whenever the window is open. */
    private final ArrayDeque<SendLane> ready = new ArrayDeque<>();

    /** The lanes that wait for {@link #chunkedBytes} to fall. */
    private final ArrayDeque<SendLane> deferred = new ArrayDeque<>();

    /** The total length of the chunked packets that have begun and not finished. */
    private long chunkedBytes;

    private long queuedBytes;
    private boolean isEnded;

    /**
     * @param maxBytes how much all lanes together may hold
     * @param memory receives each change in the queued bytes
     * @param onBroken run on the loop if the connection rejects a message
     */
    Outbox(Connection connection, EventLoop loop, long maxBytes, LongConsumer memory, Runnable onBroken) {
        this.connection = connection;
        this.loop = loop;
        this.maxBytes = maxBytes;
        this.memory = memory;
        this.onBroken = onBroken;
    }

    synchronized void add(SendLane lane) {
        lanes.put(lane.channel, lane);
    }

    /** Sends a control message, ahead of the lanes. */
    synchronized void send(MuxMessage message) {
        write(message, true);
    }

    /** Requests an acknowledgement, if something was sent since the last request or {@code always} is set. */
    synchronized void mark(boolean always) {
        if (always || window.hasUnmarked()) {
            write(new MuxMessage.Mark(window.mark(loop.nanoTime())), true);
        }
    }

    /** Returns false if the lane is closed or full. */
    boolean offer(SendLane lane, long group, Packet packet, int bytes, boolean sendsNow) {
        SendLane.Item item = new SendLane.Item(lane.channel, group, packet, bytes);
        long cost = FlowLimits.cost(bytes);
        boolean isUrgent = bytes <= URGENT_BYTES && packet instanceof Packet.Raft;
        synchronized (this) {
            if (lane.isClosed || isEnded) {
                return false;
            }
            boolean isNext = lane.first() == null && lane.hasCredit();
            if (item.whole != null && isNext && (isUrgent ? window.hasReserve() : window.isOpen())) {
                lane.outstandingBytes += cost;
                writeCounted(item.whole, bytes, sendsNow);
                lane.endPosition = isUrgent ? lane.endPosition : window.position();
                return !isEnded;
            }
            if (lane.queuedBytes >= MAX_LANE_BYTES
                    || (queuedBytes >= maxBytes && lane.queuedBytes + cost > FREE_LANE_BYTES)) {
                return false;
            }
            lane.add(item);
            count(lane, cost);
            schedule(lane);
            drain(false);
        }
        if (sendsNow) {
            connection.flush();
        }
        return true;
    }

    void onAck(long position) throws ProtocolException {
        boolean hasWritten;
        synchronized (this) {
            window.onAck(position, loop.nanoTime());
            if (window.needsMark()) { // the window has shrunk
                mark(true);
            }
            hasWritten = drain(true);
        }
        if (hasWritten) {
            connection.flush();
        }
    }

    void onCredit(long channel, long bytes) throws ProtocolException {
        synchronized (this) {
            SendLane lane = lanes.get(channel);
            if (lane == null) {
                return;
            }
            if (bytes > lane.outstandingBytes) {
                throw new ProtocolException("Channel " + channel + " was given more credit than it had used.");
            }
            lane.outstandingBytes -= bytes;
            schedule(lane);
            if (!drain(false)) {
                return;
            }
        }
        connection.flush();
    }

    /** Closes a lane locally. The peer is told once the queue is sent, or that has taken too long. */
    synchronized void close(SendLane lane) {
        if (!lane.isClosed && !isEnded) {
            lane.isClosed = true;
            if (lane.first() == null) {
                finish(lane);
            } else {
                linger(lane, LINGER_PERIODS);
            }
        }
    }

    private void linger(SendLane lane, int periods) {
        loop.schedule(LINGER_PERIOD_NANOS, () -> {
            synchronized (this) {
                if (lane.canSend() && periods > 1) {
                    linger(lane, periods - 1);
                } else if (lane.first() != null) {
                    finish(lane);
                    drain(false);
                }
            }
            connection.flush();
        });
    }

    private void finish(SendLane lane) {
        discard(lane);
        write(new MuxMessage.Close(lane.channel), true);
    }

    /** Drops the lane of a channel that the peer has closed or rejected. */
    void reset(long channel) {
        synchronized (this) {
            SendLane lane = lanes.get(channel);
            if (lane != null) {
                discard(lane);
            }
            if (!drain(false)) {
                return;
            }
        }
        connection.flush();
    }

    /** Drops everything that is queued, and sends nothing more. */
    synchronized void end() {
        isEnded = true;
        lanes.values().forEach(this::discard);
        ready.clear();
        deferred.clear();
    }

    private void discard(SendLane lane) {
        SendLane.Item first = lane.first();
        if (first != null && first.offset > 0) {
            onChunkedEnded(first);
        }
        lane.isClosed = true;
        lane.clear();
        count(lane, -lane.queuedBytes);
        lanes.remove(lane.channel);
        // A peer that acknowledges nothing gives no lane the turn in which it would leave these queues.
        if (ready.size() + deferred.size() > 2 * lanes.size()) {
            ready.removeIf(SendLane::isFinished);
            deferred.removeIf(SendLane::isFinished);
        }
    }

    private void onChunkedEnded(SendLane.Item item) {
        chunkedBytes -= item.bytes;
        while (!deferred.isEmpty()) {
            ready.addFirst(deferred.removeLast());
        }
    }

    private void count(SendLane lane, long bytes) {
        lane.queuedBytes += bytes;
        queuedBytes += bytes;
        memory.accept(bytes);
    }

    private void schedule(SendLane lane) {
        if (!lane.isScheduled && lane.canSend()) {
            lane.isScheduled = true;
            ready.add(lane);
        }
    }

    /** Gives lanes their turns while the window is open. Returns whether the connection needs a flush. */
    private boolean drain(boolean isProgress) {
        long before = window.position();
        while (window.isOpen() && !ready.isEmpty()) {
            SendLane lane = ready.remove();
            lane.progress += isProgress ? 1 : 0;
            if (takeTurn(lane)) {
                lane.isScheduled = false;
                schedule(lane);
            } else {
                deferred.add(lane);
            }
        }
        return window.position() != before;
    }

    /** Returns false if the lane must wait for other chunked packets to finish. */
    private boolean takeTurn(SendLane lane) {
        long end = window.position() + MuxMessage.CHUNK_BYTES;
        while (window.position() < end && lane.canSend()) {
            SendLane.Item item = Objects.requireNonNull(lane.first());
            if (item.whole == null && item.offset == 0) {
                if (chunkedBytes >= FlowLimits.CHUNKED_BYTES) {
                    return false;
                }
                chunkedBytes += item.bytes;
            }
            writeNext(lane, item);
        }
        return true;
    }

    private void writeNext(SendLane lane, SendLane.Item item) {
        if (item.whole != null) {
            writeCounted(item.whole, item.bytes, false);
        } else {
            MuxMessage.Chunk chunk = item.nextChunk(lane.channel);
            writeCounted(chunk, chunk.bytes().remaining(), false);
        }
        lane.endPosition = window.position();
        if (item.offset == item.bytes) {
            onChunkedEnded(item);
        } else if (item.whole == null) {
            return;
        }
        lane.removeFirst();
        lane.outstandingBytes += FlowLimits.cost(item.bytes);
        count(lane, -FlowLimits.cost(item.bytes));
        if (lane.isClosed && lane.first() == null) {
            finish(lane);
        }
    }

    private void writeCounted(MuxMessage message, int bytes, boolean sendsNow) {
        write(message, sendsNow);
        window.onSent(bytes);
        if (window.needsMark()) {
            write(new MuxMessage.Mark(window.mark(loop.nanoTime())), sendsNow);
        }
    }

    /** Nothing may follow a rejected message, because a channel would have a gap. */
    private void write(MuxMessage message, boolean sendsNow) {
        Packet packet = new Packet.Mux(message);
        if (!isEnded && !(sendsNow ? connection.send(0, packet) : connection.gather(0, packet))) {
            isEnded = true;
            loop.execute(onBroken);
        }
    }

    synchronized long queuedBytes(SendLane lane) {
        return lane.queuedBytes;
    }

    /**
     * Returns the lane's transfer progress. The link's progress counts only while it delays this channel, so that a
     * busy group is no sign of life for another.
     *
     * @param awaitsLink whether data for the channel may be arriving slowly
     */
    synchronized long progress(SendLane lane, long linkProgress, boolean awaitsLink) {
        if (linkProgress != lane.linkProgress
                && (awaitsLink || lane.isScheduled || !window.isAcknowledged(lane.endPosition))) {
            lane.progress++;
        }
        lane.linkProgress = linkProgress;
        return lane.progress;
    }
}
