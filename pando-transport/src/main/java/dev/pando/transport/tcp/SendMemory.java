package dev.pando.transport.tcp;

import dev.pando.transport.ConnectionHandler.CloseReason;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that the send queues of one listener's clients hold together. Above the limit, it closes the
 * clients that have left the most unread for the longest time. Thread-safe.
 */
final class SendMemory {
    /** A queue that holds at most this much is not counted, so that small responses touch no shared state. */
    static final int FREE_BYTES = 2 << 10;

    private final long limitBytes;
    private final RateLimitedLog log;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Set<TcpConnection> clients = ConcurrentHashMap.newKeySet();

    /** A client's rank at one moment, which does not change during sorting. */
    private record Holder(TcpConnection connection, double weight) {
        static Holder of(TcpConnection connection) {
            return new Holder(connection, connection.queue().countedBytes() * (1.0 + connection.blockedNanos()));
        }
    }

    SendMemory(long limitBytes, RateLimitedLog log) {
        this.limitBytes = limitBytes;
        this.log = log;
    }

    /** Returns an eighth of the heap, or up to a quarter if one client's full queue needs it. */
    static long limitFor(long sendQueueBytes, long heapBytes) {
        return (long) Math.max(Math.min(1.5 * sendQueueBytes, heapBytes / 4.0), heapBytes / 8.0);
    }

    long limitBytes() {
        return limitBytes;
    }

    long usedBytes() {
        return usedBytes.get();
    }

    /** Starts counting a client's queue. Called before the connection opens. */
    void register(TcpConnection connection) {
        clients.add(connection);
        connection.queue().countIn(this);
    }

    void unregister(TcpConnection connection) {
        clients.remove(connection);
    }

    /** Records a change in the memory that a queue holds. */
    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /** Closes clients if the limit is exceeded. The caller must not hold a queue's lock. */
    void enforce() {
        if (usedBytes.get() <= limitBytes) {
            return;
        }
        List<Holder> worstFirst = clients.stream()
                .map(Holder::of)
                .filter(holder -> holder.weight > 0)
                .sorted(Comparator.comparingDouble(Holder::weight).reversed())
                .toList();
        for (Holder holder : worstFirst) {
            if (usedBytes.get() <= limitBytes / 16 * 15) { // the margin keeps these scans rare
                return;
            }
            close(holder.connection);
        }
    }

    private void close(TcpConnection connection) {
        String detail = connection.remoteAddress() + " was disconnected with " + connection.queuedBytes()
                + " bytes unread, because the data queued for all clients exceeded " + limitBytes
                + " bytes. Make the client read faster, or give the member a larger heap.";
        log.info(RateLimitedLog.Topic.SLOW_CLIENT, detail);
        connection.end(CloseReason.Kind.LOST, detail);
    }
}
