package dev.pando.http.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/** The server side of a client's TCP connection, below TLS. Holds the state that {@link Connections} tracks. */
public final class ClientEndPoint extends SocketChannelEndPoint {
    private static final int NETWORK_BYTES = 8;

    private final ManagedSelector selector;
    private final Connections connections;
    private final InetAddress network;
    private final String address;
    private final AtomicInteger requests = new AtomicInteger();

    // Guarded by the lock of Connections.

    /** Number of authorized requests in flight. Exceeds one if the next request arrives early. */
    int inFlight;

    /** When the connection last became idle. */
    long idleNanos;

    /** Number of requests, authorized or not, whose headers have arrived and that await a response. */
    int unanswered;

    /** Size of the latest read, which may contain the start of the next request. */
    int latestBytes;

    /** Upper bound on the bytes buffered for a request whose headers are incomplete. */
    int headBytes;

    ClientEndPoint(
            SocketChannel channel,
            ManagedSelector selector,
            SelectionKey key,
            Scheduler scheduler,
            Connections connections)
            throws IOException {
        super(channel, selector, key, scheduler);
        this.selector = selector;
        this.connections = connections;
        this.address = String.valueOf(channel.socket().getRemoteSocketAddress()).replaceFirst("^.*/", "");
        this.network = network(((InetSocketAddress) channel.getRemoteAddress()).getAddress());
    }

    /** Returns the connection on which a request arrived. */
    public static ClientEndPoint of(Request request) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        while (endPoint instanceof EndPoint.Wrapper wrapper) {
            endPoint = wrapper.unwrap();
        }
        return (ClientEndPoint) endPoint;
    }

    /**
     * Returns the key for per-client limits: the IPv4 address, or the /64 prefix of an IPv6 address, because one host
     * can use its whole /64.
     */
    public InetAddress network() {
        return network;
    }

    public static InetAddress network(InetAddress address) throws UnknownHostException {
        byte[] bytes = address.getAddress();
        if (bytes.length <= NETWORK_BYTES) {
            return address;
        }
        Arrays.fill(bytes, NETWORK_BYTES, bytes.length, (byte) 0);
        return InetAddress.getByAddress(bytes);
    }

    /** Numbers the connection's requests from 1. The number may overflow. */
    public int nextRequestNumber() {
        return requests.incrementAndGet();
    }

    /** Runs a task on the selector's thread, once that has read from all connections that are ready. */
    public void executeOnSelector(Runnable task) {
        selector.submit(unused -> task.run());
    }

    @Override
    public void onOpen() {
        super.onOpen();
        connections.opened(this);
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        int bytes = super.fill(buffer);
        if (!(getConnection() instanceof SslConnection)) {
            received(bytes);
        }
        return bytes;
    }

    /** @param bytes the number of plaintext bytes received; less than 1 if none */
    void received(int bytes) {
        if (bytes > 0) {
            connections.received(this, bytes);
        }
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        super.onClose(cause);
        connections.closed(this);
    }

    /** Returns the client's address and port, for the audit log. */
    public String address() {
        return address;
    }
}
