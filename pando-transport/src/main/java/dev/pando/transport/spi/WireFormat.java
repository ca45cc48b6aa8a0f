package dev.pando.transport.spi;

import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import java.net.ProtocolException;
import java.util.Arrays;

/**
 * Converts the handshake and packets to and from bytes, for a custom {@link Transport}. The encoding is that of the TCP
 * transport, so different versions of Pando understand each other. Each array is one message without a length prefix
 * or checksum: the transport must delimit messages and deliver them intact.
 *
 * <p>When decoding throws {@link ProtocolException}, close the connection with the reason {@code PROTOCOL}. Stateless
 * and thread-safe.
 *
 * @apiNote Extension point.
 */
public final class WireFormat {
    /** The maximum size of an encoded hello or verdict. */
    public static final int MAX_HANDSHAKE_BYTES = FrameBound.HANDSHAKE_BYTES;

    private static final int HANDSHAKE_PREFIX_BYTES = Handshake.magic().length + FrameCodec.LENGTH_BYTES;

    private WireFormat() {}

    /** A decoded packet and the Raft group that it is for. */
    public record Frame(long group, Packet packet) {
        /** Returns the group and the packet's type, without payloads. */
        @Override
        public String toString() {
            return packet.getClass().getSimpleName() + " for group " + group;
        }
    }

    /** Encodes the connecting side's first message. */
    public static byte[] encodeHello(Hello hello) {
        return skip(HANDSHAKE_PREFIX_BYTES, Handshake.encode(hello));
    }

    /** Decodes the result of {@link #encodeHello}. */
    public static Hello decodeHello(byte[] message) throws ProtocolException {
        try {
            return Handshake.decodeHello(message);
        } catch (WireFormatException e) {
            throw invalid(e);
        }
    }

    /**
     * Returns the verdict on a hello. Call this instead of {@link Transport.Acceptor#greet}: it also agrees on the
     * protocol level, and rejects the hello if the two sides have none in common.
     */
    public static Verdict respond(Hello hello, Transport.Acceptor acceptor) {
        return Handshake.respond(hello, acceptor);
    }

    /** Encodes the accepting side's first message. */
    public static byte[] encodeVerdict(Verdict verdict) {
        return skip(HANDSHAKE_PREFIX_BYTES, Handshake.encode(verdict));
    }

    /**
     * Decodes the result of {@link #encodeVerdict}.
     *
     * @param hello the hello that the verdict responds to
     */
    public static Verdict decodeVerdict(byte[] message, Hello hello) throws ProtocolException {
        try {
            return Handshake.decodeVerdict(hello, message);
        } catch (WireFormatException e) {
            throw invalid(e);
        }
    }

    /**
     * Returns the maximum size of an encoded packet, in both directions, on the connection that the welcome opened: a
     * little over 8 MiB plus the maximum entry size. Check a received length against it before allocating memory.
     */
    public static int maxPacketBytes(Verdict.Welcome welcome) {
        return FrameBound.open(welcome.maxEntryBytes());
    }

    /**
     * Encodes a packet for the connection that the welcome opened.
     *
     * @throws IllegalArgumentException if the result would exceed {@link #maxPacketBytes}
     */
    public static byte[] encodePacket(long group, Packet packet, Verdict.Welcome welcome) {
        long bytes = FrameCodec.length(packet) - FrameCodec.LENGTH_BYTES;
        if (bytes > maxPacketBytes(welcome)) {
            throw new IllegalArgumentException("A packet of " + bytes + " bytes exceeds the connection's limit of "
                    + maxPacketBytes(welcome) + " bytes. Send it in parts.");
        }
        return skip(FrameCodec.LENGTH_BYTES, FrameCodec.encode(group, packet));
    }

    /**
     * Decodes the result of {@link #encodePacket}.
     *
     * @param message must not be changed or reused afterwards, because the packet may refer to it
     */
    public static Frame decodePacket(byte[] message) throws ProtocolException {
        FrameCodec.Frame frame;
        try {
            frame = FrameCodec.decode(message);
        } catch (WireFormatException e) {
            throw invalid(e);
        }
        Packet packet = frame.packet();
        if (packet == null) {
            throw new ProtocolException("The message is a keepalive of the TCP transport, not a packet.");
        }
        return new Frame(frame.group(), packet);
    }

    private static byte[] skip(int prefixBytes, byte[] bytes) {
        return Arrays.copyOfRange(bytes, prefixBytes, bytes.length);
    }

    private static ProtocolException invalid(WireFormatException cause) {
        ProtocolException invalid = new ProtocolException(cause.getMessage());
        invalid.initCause(cause);
        return invalid;
    }
}
