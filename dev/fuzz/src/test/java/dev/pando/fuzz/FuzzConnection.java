package dev.pando.fuzz;

import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Hello;
import dev.pando.transport.codec.Handshake;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Sends a fuzzer's input to a member over one connection. The first byte selects whether to complete a client's
 * handshake. Without a handshake, the rest is sent unchanged. With one, the rest is read as frames (a type, a two-byte
 * length and a body), so that a mutation stays within its frame.
 */
final class FuzzConnection {
    private static final int STATUS = 64;
    private static final int STATUS_REPLY = 65;

    /** Join and Reconfigure are never sent, because the member would connect to the arbitrary addresses in them. */
    private static final Set<Integer> WITH_ADDRESSES = Set.of(48, 50);

    private static final int HANDSHAKE_BYTES = 4 << 10;
    private static final int MAX_FRAME_BYTES = 32 << 20;

    /** The id of the final status request. */
    private static final long LAST_REQUEST = 0x1a57;

    /** A member that is unresponsive for this long counts as hung. */
    private static final int TIMEOUT_MS = 20_000;

    private FuzzConnection() {}

    /**
     * Sends the input, and waits until the member responds to the final request or closes the connection.
     *
     * @throws java.net.SocketTimeoutException if the member does neither
     */
    static void exchange(int port, byte[] input) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            try {
                if (input.length == 0 || (input[0] & 1) == 0) {
                    handshake(socket, in);
                    socket.getOutputStream().write(frames(input));
                    awaitResponse(in);
                } else {
                    socket.getOutputStream().write(noise(input));
                    socket.shutdownOutput();
                    in.readAllBytes();
                }
            } catch (EOFException | SocketException expected) {
                // the member may close the connection
            }
            socket.setSoLinger(true, 0); // sockets in TIME_WAIT would exhaust the ports
        }
    }

    private static void handshake(Socket socket, DataInputStream in) throws IOException {
        socket.getOutputStream().write(Handshake.encode(Hello.client(ClusterId.UNKNOWN)));
        in.readNBytes(Handshake.magic().length);
        in.readNBytes(length(in, HANDSHAKE_BYTES));
    }

    private static int length(DataInputStream in, int maxBytes) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > maxBytes) {
            throw new AssertionError("The member sent a frame that claims " + length + " bytes.");
        }
        return length;
    }

    /** Overwrites the first byte, so that the input cannot start with a valid handshake. */
    private static byte[] noise(byte[] input) {
        byte[] noise = input.clone();
        noise[0] = 'X';
        return noise;
    }

    private static byte[] frames(byte[] input) {
        ByteBuffer out = ByteBuffer.allocate(input.length * 5 + 64);
        int at = 1;
        while (at + 3 <= input.length) {
            int type = Byte.toUnsignedInt(input[at]);
            int length = Math.min(input.length - at - 3, ((input[at + 1] & 0xff) << 8) | (input[at + 2] & 0xff));
            if (!WITH_ADDRESSES.contains(type)) {
                out.putInt(Long.BYTES + 1 + length).putLong(0).put((byte) type).put(input, at + 3, length);
            }
            at += 3 + length;
        }
        out.putInt(2 * Long.BYTES + 2)
                .putLong(0)
                .put((byte) STATUS)
                .putLong(LAST_REQUEST)
                .put((byte) 0);
        byte[] bytes = new byte[out.position()];
        out.flip().get(bytes);
        return bytes;
    }

    private static void awaitResponse(DataInputStream in) throws IOException {
        while (true) {
            int length = length(in, MAX_FRAME_BYTES);
            ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(length));
            if (frame.capacity() < length) {
                throw new EOFException();
            }
            if (frame.get(Long.BYTES) == STATUS_REPLY && frame.getLong(Long.BYTES + 1) == LAST_REQUEST) {
                return;
            }
        }
    }
}
