package dev.pando.jdbc;

import dev.pando.transport.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Relays one connection to a member on this machine, a few bytes at a time until it is widened. */
final class NarrowRelay implements AutoCloseable {
    private static final int WIDE_BYTES = 64 << 10;

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private volatile int width = 4;

    NarrowRelay(String memberAddress) throws IOException {
        int port = Address.parsePeer(memberAddress).port();
        var _ = Sql.elsewhere(() -> {
            try (Socket client = server.accept();
                    Socket member = new Socket(InetAddress.getLoopbackAddress(), port)) {
                var _ = Sql.elsewhere(() -> member.getInputStream().transferTo(client.getOutputStream()));
                forward(client, member);
                return true;
            }
        });
    }

    private void forward(Socket from, Socket to) throws IOException {
        byte[] block = new byte[WIDE_BYTES];
        int count = from.getInputStream().read(block, 0, width);
        while (count > 0) {
            to.getOutputStream().write(block, 0, count);
            count = from.getInputStream().read(block, 0, width);
        }
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    void widen() {
        width = WIDE_BYTES;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
