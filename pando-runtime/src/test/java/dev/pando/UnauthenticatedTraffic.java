package dev.pando;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Opens unauthenticated connections to a loopback port that send garbage or stay idle. */
final class UnauthenticatedTraffic {
    /** Prefixes that get garbage past the first check: none, Pando's magic number, and a TLS record header. */
    private static final byte[][] PREFIXES = {{}, {'P', 'A', 'N', 'D', 'O', '\r', '\n', 0}, {0x16, 3, 1, 2, 0, 1}};

    private final int port;

    UnauthenticatedTraffic(int port) {
        this.port = port;
    }

    /** Sends this many bytes in total, and reconnects whenever the connection is closed. */
    void sendGarbage(long bytes) {
        SplittableRandom random = new SplittableRandom(1);
        byte[] garbage = new byte[64 << 10];
        random.nextBytes(garbage);
        long sent = 0;
        for (int i = 0; sent < bytes; i++) {
            try (Socket socket = connect()) {
                byte[] prefix = PREFIXES[i % PREFIXES.length];
                socket.getOutputStream()
                        .write(ByteBuffer.wrap(garbage).put(prefix).array());
                sent += garbage.length;
                while (sent < bytes) {
                    socket.getOutputStream().write(garbage);
                    sent += garbage.length;
                }
            } catch (IOException closed) {
                sent += garbage.length; // counts the partial write
            }
        }
    }

    /** Opens this many connections and leaves them open. */
    List<Socket> openIdleConnections(int count) throws IOException {
        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            idle.add(connect());
        }
        return idle;
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }
}
