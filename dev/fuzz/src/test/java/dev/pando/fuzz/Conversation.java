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
 * What a stranger says to a member, out of a fuzzer's bytes. A first byte says whether it greets as a client does; if not, all that
 * follows is sent as it is. If so, frames follow: a type, two bytes of length, and the body; so that a mutation stays within its frame.
 */
final class Conversation {
    private static final int STATUS = 64;
    private static final int STATUS_REPLY = 65;

    /** Join, and reconfigure: a member asks who is at the addresses in them, and these could be anybody's. */
    private static final Set<Integer> WITH_ADDRESSES = Set.of(48, 50);

    private static final int GREETING_BYTES = 4 << 10;
    private static final int MAX_FRAME_BYTES = 32 << 20;

    /** What the last question is known by. */
    private static final long LAST_REQUEST = 0x1a57;

    /** A member that says nothing for so long hangs. */
    private static final int TIMEOUT_MS = 20_000;

    private Conversation() {}

    /**
     * Holds it, to its end: until the member has answered what was asked last, or has closed the connection.
     *
     * @throws java.net.SocketTimeoutException if it does neither
     */
    static void hold(int port, byte[] said) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            try {
                if (said.length == 0 || (said[0] & 1) == 0) {
                    greet(socket, in);
                    socket.getOutputStream().write(frames(said));
                    awaitAnswer(in);
                } else {
                    socket.getOutputStream().write(noise(said));
                    socket.shutdownOutput();
                    in.readAllBytes();
                }
            } catch (EOFException | SocketException expected) {
                // the member has closed the connection, as it may
            }
            socket.setSoLinger(true, 0); // so many connections would leave no port to the next
        }
    }

    private static void greet(Socket socket, DataInputStream in) throws IOException {
        socket.getOutputStream().write(Handshake.encode(Hello.client(ClusterId.UNKNOWN)));
        in.readNBytes(Handshake.magic().length);
        in.readNBytes(length(in, GREETING_BYTES));
    }

    private static int length(DataInputStream in, int most) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > most) {
            throw new AssertionError("The member sent a frame that claims " + length + " bytes.");
        }
        return length;
    }

    /** Nobody greets by accident, and has the member take the rest for frames. */
    private static byte[] noise(byte[] said) {
        byte[] noise = said.clone();
        noise[0] = 'X';
        return noise;
    }

    private static byte[] frames(byte[] said) {
        ByteBuffer out = ByteBuffer.allocate(said.length * 5 + 64);
        int at = 1;
        while (at + 3 <= said.length) {
            int type = Byte.toUnsignedInt(said[at]);
            int length = Math.min(said.length - at - 3, ((said[at + 1] & 0xff) << 8) | (said[at + 2] & 0xff));
            if (!WITH_ADDRESSES.contains(type)) {
                out.putInt(Long.BYTES + 1 + length).putLong(0).put((byte) type).put(said, at + 3, length);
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

    private static void awaitAnswer(DataInputStream in) throws IOException {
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
