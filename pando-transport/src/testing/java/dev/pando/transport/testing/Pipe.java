package dev.pando.transport.testing;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * One direction of an in-memory connection. Frames are delivered in order, each after its transmission at the link's
 * bandwidth and at least the link's delay. While the link is cut, nothing is delivered and nothing is lost, as with
 * TCP.
 */
final class Pipe {
    private final MemoryNetwork network;
    private final Link link;
    private final MemoryConnection receiver;

    /** The frames that wait for the link's bandwidth. */
    private final Deque<Item> unsent = new ArrayDeque<>();

    /** The bytes of {@link #unsent} that are not transmitted yet, and those of its first frame that are. */
    private long unsentBytes;

    private long partBytes;

    /** The frames that are transmitted and wait for the link's delay. */
    private final Deque<Item> items = new ArrayDeque<>();

    private long queuedBytes;

    /** Deliveries that were due while the link was cut. */
    private int owed;

    private boolean done;

    /** The packet number for a frame that no tap has seen. */
    static final long UNSEEN = -1;

    /** A frame or, without bytes, the end of the stream. */
    private static final class Item {
        private final byte @Nullable [] bytes;
        private final long number;

        Item(byte @Nullable [] bytes, long number) {
            this.bytes = bytes;
            this.number = number;
        }

        int length() {
            return bytes == null ? 0 : bytes.length;
        }
    }

    Pipe(MemoryNetwork network, Link link, MemoryConnection receiver) {
        this.network = network;
        this.link = link;
        this.receiver = receiver;
        link.add(this);
        if (link.isCut()) {
            linkWasCut();
        }
    }

    long queuedBytes() {
        return queuedBytes;
    }

    void put(byte[] bytes, long number) {
        put(new Item(bytes, number));
    }

    /** Delivers a frame late and out of order, unless the link is cut by then. */
    void putLate(byte[] bytes, long number) {
        long lateness = PacketFaults.LATENESS * delayNanos();
        network.scheduler().schedule(lateness, () -> {
            if (!done && !link.isCut()) {
                arrive(bytes, number);
            }
        });
    }

    /** Ends the stream after all earlier frames are delivered. */
    void end() {
        put(new Item(null, UNSEEN));
    }

    /** Ends the stream and drops the frames in flight. */
    void reset() {
        unsent.clear();
        unsentBytes = 0;
        partBytes = 0;
        items.clear();
        queuedBytes = 0;
        end();
    }

    private void put(Item item) {
        queuedBytes += item.length();
        if (unsent.isEmpty() && !link.bandwidth().isLimited()) {
            transmitted(item);
        } else {
            unsent.add(item);
            unsentBytes += item.length();
            link.bandwidth().enqueue(this);
        }
    }

    long unsentBytes() {
        return unsentBytes;
    }

    /** Transmits a slice of the waiting frames. Returns whether more are waiting. */
    boolean transmit(long maxBytes) {
        long bytes = done ? unsentBytes : Math.min(maxBytes, unsentBytes);
        unsentBytes -= bytes;
        partBytes += bytes;
        while (!unsent.isEmpty() && unsent.element().length() <= partBytes) {
            Item item = unsent.remove();
            partBytes -= item.length();
            transmitted(item);
        }
        if (partBytes > 0) {
            network.scheduler().schedule(delayNanos(), () -> {
                if (!done && !link.isCut()) {
                    receiver.partArrived();
                }
            });
        }
        return !unsent.isEmpty();
    }

    private void transmitted(Item item) {
        items.add(item);
        network.scheduler().schedule(delayNanos(), this::deliver);
    }

    /** Tells this pipe's receiver that part of one of its own frames has arrived at the other end. */
    void reportPart() {
        network.scheduler().schedule(delayNanos(), () -> {
            if (!done && !link.isCut()) {
                receiver.partAcknowledged();
            }
        });
    }

    private void deliver() {
        if (link.isCut()) {
            owed++;
            return;
        }
        Item item = items.poll();
        if (item == null || done) {
            return; // a reset left more scheduled deliveries than items
        }
        queuedBytes -= item.length();
        if (item.bytes == null) {
            close();
            receiver.otherEndClosed();
        } else {
            arrive(item.bytes, item.number);
        }
    }

    private void arrive(byte[] bytes, long number) {
        NetworkTap tap = network.tap();
        if (tap != null && number != UNSEEN) {
            tap.arrived(number);
        }
        receiver.arrived(bytes);
    }

    private long delayNanos() {
        return link.delayNanos() * network.packetFaults().slowness();
    }

    /** Stops all further deliveries. */
    void close() {
        done = true;
        link.remove(this);
    }

    void linkWasCut() {
        long number = link.cutNumber();
        network.scheduler().schedule(network.options().peerTimeoutNanos(), () -> {
            if (!done && link.isStillCut(number)) {
                receiver.onPeerTimeout();
            }
        });
    }

    void linkWasHealed() {
        for (; owed > 0; owed--) {
            network.scheduler().schedule(delayNanos(), this::deliver);
        }
    }
}
