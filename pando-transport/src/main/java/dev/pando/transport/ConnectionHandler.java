package dev.pando.transport;

import org.jspecify.annotations.Nullable;

/**
 * Receives a connection's events: {@code opened}, then any number of {@code received}, then {@code closed}. Called by
 * the transport's threads, one call at a time per connection.
 *
 * @apiNote Extension point.
 */
public interface ConnectionHandler {

    /** Called when the peer has accepted the handshake, only on the side that initiated the connection. */
    void opened(Connection connection, Verdict.Welcome welcome);

    void received(Connection connection, long group, Packet packet);

    /**
     * Like {@link #received}, but called by a thread that serves many connections, so it must not block. It may hold
     * the packet until {@link #flush} or {@link #closed}, to batch the packets of several connections.
     */
    default void gather(Connection connection, long group, Packet packet) {
        received(connection, group, packet);
    }

    /** Handles the packets that {@link #gather} holds. */
    default void flush() {}

    /**
     * Applies back-pressure to {@link #gather}: asked before each read from the connection.
     *
     * @param resume if the result is false, the connection stops reading until any thread runs this; it does not block
     */
    default boolean hasCapacity(Runnable resume) {
        return true;
    }

    /** Called exactly once, when the connection has ended or could not be established. */
    void closed(Connection connection, CloseReason reason);

    /**
     * Why a connection ended.
     *
     * @param kind the category of the reason
     * @param detail a human-readable explanation
     * @param refusal the peer's rejection code if the kind is {@link Kind#REFUSED}, otherwise null
     */
    record CloseReason(Kind kind, String detail, Verdict.@Nullable Code refusal) {
        /** Creates a reason of any kind except {@link Kind#REFUSED}. */
        public CloseReason(Kind kind, String detail) {
            this(kind, detail, null);
        }

        /** Returns the reason for a handshake that the peer rejected. */
        public static CloseReason refused(Verdict.Refusal refusal) {
            return new CloseReason(Kind.REFUSED, refusal.reason(), refusal.code());
        }

        /** Returns whether the peer rejected the handshake permanently, not just because it is starting or busy. */
        public boolean isRefusedForGood() {
            return kind == Kind.REFUSED && refusal != Verdict.Code.CLOSED && refusal != Verdict.Code.BUSY;
        }

        /** The category of a close reason. */
        public enum Kind {
            /** This side closed the connection. */
            CLOSED_HERE,
            /** The peer closed the connection, or the network broke it. */
            LOST,
            /** Nothing responds at the address, or the address does not resolve. */
            UNREACHABLE,
            /** The peer rejected the handshake; the detail is its reason. */
            REFUSED,
            /** The peer sent data that violates the protocol or its limits. */
            PROTOCOL
        }
    }
}
