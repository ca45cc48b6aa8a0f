package dev.pando.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Loopback ports for a test that needs an address while no member listens on it. Each port stays bound to a socket that
 * does not listen, so the system gives it to no other process, connections are refused, and a member can still listen
 * on it. Only Linux lets two sockets share a port like this; elsewhere the port is released at once.
 */
public final class ReservedPorts implements AfterEachCallback {
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    /** Returns a new address, which is reserved until the test ends. */
    public String address() {
        try {
            Socket socket = new Socket();
            sockets.add(socket);
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
            String address = "127.0.0.1:" + socket.getLocalPort();
            if (!OS.LINUX.isCurrentOs()) {
                socket.close();
            }
            return address;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
