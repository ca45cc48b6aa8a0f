package dev.pando.transport;

import java.nio.ByteBuffer;

/**
 * A message on a link: a connection to a host, which carries the connections of many Raft groups as numbered channels.
 * A transport carries these like any other packet.
 *
 * @apiNote Extension point.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public sealed interface MuxMessage {
    /** The most bytes of an encoded packet that one message carries. */
    int CHUNK_BYTES = 64 << 10;

    /**
     * States a host's advertised address. From the host with the lower id, it also selects the link for use.
     *
     * @hidden
     */
    record Announce(String address) implements MuxMessage {}

    /**
     * Opens a channel.
     *
     * @param channel odd if the sender dialled the link, otherwise even; higher than any that the sender used before
     * @param group the group's name; empty for requests to the host itself
     * @param hello the encoded {@link Hello}
     * @hidden
     */
    record Open(long channel, String group, ByteBuffer hello) implements MuxMessage {}

    /**
     * Accepts or rejects a channel.
     *
     * @param verdict the encoded {@link Verdict}
     * @hidden
     */
    record OpenResponse(long channel, ByteBuffer verdict) implements MuxMessage {}

    /**
     * A whole packet, which is not itself a {@link Packet.Mux}.
     *
     * @param bytes the length of the packet's frame, at most {@link #CHUNK_BYTES}
     * @hidden
     */
    record Data(long channel, long group, Packet packet, int bytes) implements MuxMessage {}

    /**
     * The next part of a packet's frame that is too long for {@link Data}.
     *
     * @param bytes {@link #CHUNK_BYTES}, except in the last chunk
     * @hidden
     */
    record Chunk(long channel, int totalBytes, ByteBuffer bytes) implements MuxMessage {}

    /**
     * Ends a channel in both directions.
     *
     * @hidden
     */
    record Close(long channel) implements MuxMessage {}

    /**
     * Allows the receiver to send this many more bytes on a channel.
     *
     * @hidden
     */
    record Credit(long channel, long bytes) implements MuxMessage {}

    /**
     * Requests an {@link Ack} with the same position, which counts the packet bytes sent on the link so far.
     *
     * @hidden
     */
    record Mark(long position) implements MuxMessage {}

    /**
     * Confirms that everything before a {@link Mark} has arrived.
     *
     * @hidden
     */
    record Ack(long position) implements MuxMessage {}

    /**
     * Shows that a host's Raft threads are running.
     *
     * @hidden
     */
    record Heartbeat(boolean isDiskStalled) implements MuxMessage {}
}
