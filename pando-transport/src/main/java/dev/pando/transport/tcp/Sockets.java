package dev.pando.transport.tcp;

import dev.pando.transport.Address;
import dev.pando.transport.internal.Failures;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** Creates and configures the transport's sockets. Stateless and thread-safe. */
class Sockets {
    /** Holds a burst of new connections. The system may cap it. */
    private static final int BACKLOG = 4_096;

    /** A socket that is not connected yet. */
    Socket unconnected() throws IOException {
        return SocketChannel.open().socket();
    }

    /** Returns the next connection, or null if none is waiting. */
    @Nullable SocketChannel accept(ServerSocketChannel server) throws IOException {
        return server.accept();
    }

    /** The budget that accepted sockets count against. */
    DescriptorBudget descriptors() {
        return DescriptorBudget.ofProcess();
    }

    /** The resolver for the hosts that are dialled. */
    NameResolver resolver() {
        return NameResolver.SYSTEM;
    }

    /** Sets the socket options for either end of a connection. */
    static void tune(Socket socket) throws SocketException {
        socket.setTcpNoDelay(true); // the writer does its own batching
        socket.setKeepAlive(true);
    }

    /**
     * Binds a server socket.
     *
     * @throws BindException if the port is in use
     * @throws IOException if the address does not resolve, is not local, or may not be bound
     */
    ServerSocketChannel listen(Address address) throws IOException {
        InetAddress host = address.resolve().get(0);
        if (!isLocal(host)) {
            throw new IOException("Can't listen on " + address + ": " + host.getHostAddress()
                    + " is not an address of this host. Listen on a local address, or on 0.0.0.0 for all of"
                    + " them, and advertise the address that others connect to.");
        }
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            server.bind(new InetSocketAddress(host, address.port()), BACKLOG);
            return server;
        } catch (IOException e) {
            server.close();
            throw explain(address, e);
        }
    }

    private static boolean isLocal(InetAddress host) throws SocketException {
        return host.isAnyLocalAddress() || host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null;
    }

    private static IOException explain(Address address, IOException e) {
        String cause = Failures.messageOf(e);
        // The JDK throws BindException for other causes too, so only the system's message identifies a port in use.
        boolean isInUse = e instanceof BindException && (cause.contains("in use") || isTranslationOfInUse(cause));
        if (!isInUse) {
            return new IOException("Can't listen on " + address + ": " + cause + ". Choose another port.", e);
        }
        BindException explained = new BindException("Can't listen on " + address + ": port " + address.port()
                + " is in use by a running member or another program. Stop it or choose another port.");
        explained.initCause(e);
        return explained;
    }

    /** The system's messages follow the locale, so this method obtains the message by binding a free port twice. */
    private static boolean isTranslationOfInUse(String message) {
        try (ServerSocketChannel first = ServerSocketChannel.open();
                ServerSocketChannel second = ServerSocketChannel.open()) {
            first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            second.bind(first.getLocalAddress());
            return false;
        } catch (IOException e) {
            return message.equals(Failures.messageOf(e));
        }
    }
}
