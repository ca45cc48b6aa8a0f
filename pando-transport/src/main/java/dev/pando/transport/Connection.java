package dev.pando.transport;

import java.util.Optional;

/**
 * A connection that carries packets between two processes. All methods may be called by any thread.
 *
 * @apiNote Extension point.
 */
public interface Connection {

    /**
     * Queues a packet for sending. Never blocks.
     *
     * @param group the Raft group that the packet is for; 0 is the first group
     * @param packet must not change afterwards, nor may any list or array in it
     * @return false if the packet was dropped because the connection is closed or not yet open, or its queue is full
     * @throws IllegalArgumentException if the packet exceeds the frame limit: 8 MiB plus one entry of the maximum size
     */
    boolean send(long group, Packet packet);

    /** Like {@link #send}, but may hold the packet until the next {@link #flush} or {@code send}, to batch several. */
    default boolean gather(long group, Packet packet) {
        return send(group, packet);
    }

    /**
     * Sends the packets queued by {@link #gather}. Never blocks, but may write on the calling thread, which is faster
     * than waking the writer thread. The caller must not hold a lock.
     */
    default void flush() {}

    /** Bytes that are queued and not yet handed to the network. */
    long queuedBytes();

    /**
     * Returns a counter that advances while data crosses a slow link in either direction, even if no packet is complete
     * yet. It stands still on an idle connection, and when the peer stops reading. Only its changes have a meaning.
     */
    default long transferProgress() {
        return 0;
    }

    /** Returns the peer's address, for use in messages. */
    String remoteAddress();

    /**
     * Returns the identity that the peer has proved, or empty if it has proved none. Access control treats such a peer
     * as {@link Principal#ANONYMOUS}. A connection that wraps another must delegate this method.
     */
    default Optional<Principal> principal() {
        return Optional.empty();
    }

    /** Closes the connection after a brief attempt to send the queued packets. Idempotent. */
    void close();
}
