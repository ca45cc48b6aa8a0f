package dev.pando.lab.chaos.proxy;

import dev.pando.transport.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy that injects network faults in front of one member, which advertises the proxy's address. Either of two
 * members may open a connection to the other, so partitioning them requires holding back traffic at both proxies.
 *
 * <p>A fault applies from when its method returns, to existing and new connections, and affects data, end of stream and
 * resets alike. One daemon thread forwards all traffic; any thread may call the methods. If the forwarding thread
 * fails, for example by running out of sockets, it resets all connections, and every method except {@link #close} and
 * {@link #address} throws {@link IllegalStateException}.
 */
public final class FaultProxy implements AutoCloseable {
    private static final int BACKLOG = 256;
    private static final int READ_BYTES = 64 << 10;

    private final Selector selector;
    private final ServerSocketChannel server;
    private final int port;
    private final Thread thread;

    /** Guards the fields below. Fair, because under heavy traffic the forwarding thread reacquires it immediately. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final Faults faults;
    private final Set<ProxiedConnection> connections = new LinkedHashSet<>();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(READ_BYTES);
    /** The member's address; null until {@link #forwardTo} is called. */
    private @Nullable InetSocketAddress member;

    private boolean isClosed;
    /** The error that stopped the forwarding thread, or null. */
    private @Nullable Throwable failure;

    /**
     * Listens on a free loopback port.
     *
     * @param random the random source for jitter and loss
     * @throws IOException if the port cannot be opened
     */
    public FaultProxy(Random random) throws IOException {
        faults = new Faults(random);
        selector = Selector.open();
        server = ServerSocketChannel.open();
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
        server.configureBlocking(false);
        server.register(selector, SelectionKey.OP_ACCEPT);
        port = server.socket().getLocalPort();
        thread = Thread.ofPlatform().daemon().name("relay-" + port).unstarted(this::run);
        thread.start();
    }

    /** The proxy's address, which the member advertises. Never changes. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    /**
     * Forwards new connections to this address; existing ones are unaffected. Before the first call, and while nothing
     * listens at the address, new connections are reset immediately.
     *
     * @param privateAddress the member's listen address
     */
    public void forwardTo(String privateAddress) {
        Address parsed = Address.parse(privateAddress);
        InetSocketAddress resolved = new InetSocketAddress(parsed.host(), parsed.port());
        change(() -> member = resolved);
    }

    /**
     * Holds back traffic in one direction, as if every packet were lost. Connections stay open. Once the buffers are
     * full, TCP flow control blocks the sender.
     */
    public void hold(Caller caller, Direction direction) {
        change(() -> faults.hold(caller, direction));
    }

    /** Ends a hold and delivers the traffic that was held back. */
    public void release(Caller caller, Direction direction) {
        change(() -> faults.release(caller, direction));
    }

    /**
     * Delays all further traffic in both directions, preserving its order. Connection setup is not delayed. At most
     * {@value Flow#MAX_BYTES} bytes are in flight in each direction of a connection.
     *
     * @param delay the base delay; zero for none
     * @param jitter the maximum additional delay, chosen randomly for each read
     * @param lossPercent the percentage of reads that are delayed by another 200 ms, together with all later data, to
     *     simulate TCP retransmission
     * @throws IllegalArgumentException if a duration is negative or the percentage is not 0 to 100
     */
    public void delay(Duration delay, Duration jitter, int lossPercent) {
        change(() -> faults.delay(delay, jitter, lossPercent));
    }

    /**
     * Resets all of the caller's connections, whether held or not. The caller may reconnect immediately.
     *
     * @return the number of connections reset
     */
    public int cut(Caller caller) throws IOException {
        lock.lock();
        try {
            checkNotFailed();
            int before = connections.size();
            for (ProxiedConnection connection : connections) {
                if (connection.caller().equals(caller)) {
                    connection.reset();
                }
            }
            connections.removeIf(connection -> !connection.isOpen());
            selector.wakeup(); // the sockets are only released by the next select
            return before - connections.size();
        } finally {
            lock.unlock();
        }
    }

    /** The number of connections being forwarded. */
    public int connections() {
        lock.lock();
        try {
            checkNotFailed();
            return connections.size();
        } finally {
            lock.unlock();
        }
    }

    /** Resets all connections and waits for the forwarding thread. An interrupt ends the wait and stays set. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            selector.wakeup();
        } finally {
            lock.unlock();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @throws IllegalStateException if the proxy has failed */
    private void change(Runnable change) {
        lock.lock();
        try {
            checkNotFailed();
            change.run();
            selector.wakeup();
        } finally {
            lock.unlock();
        }
    }

    private void checkNotFailed() {
        if (failure != null) {
            throw new IllegalStateException("The proxy at " + address() + " has failed.", failure);
        }
    }

    private void run() {
        try {
            forwardUntilClosed();
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        lock.lock();
        try (selector;
                server) {
            for (ProxiedConnection connection : connections) {
                connection.reset();
            }
        } catch (IOException e) {
            fail(e);
        } finally {
            connections.clear();
            lock.unlock();
        }
    }

    private void fail(Exception e) {
        lock.lock();
        try {
            failure = failure == null ? e : failure;
        } finally {
            lock.unlock();
        }
    }

    private void forwardUntilClosed() throws IOException {
        long waitMs = 0;
        while (true) {
            selector.select(waitMs);
            lock.lock();
            try {
                if (isClosed) {
                    return;
                }
                serveReady();
                waitMs = forward();
            } finally {
                lock.unlock();
            }
        }
    }

    private void serveReady() throws IOException {
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.attachment() instanceof ProxiedConnection connection) {
                connection.ready(key, scratch, faults);
            } else {
                accept();
            }
        }
        selector.selectedKeys().clear();
    }

    private void accept() throws IOException {
        SocketChannel caller = server.accept();
        if (caller == null) { // the caller has already disconnected
            return;
        }
        if (member == null) {
            ProxiedConnection.reset(caller);
            return;
        }
        try {
            connections.add(new ProxiedConnection(caller, member, selector));
        } catch (ConnectException e) {
            ProxiedConnection.reset(caller);
        }
    }

    /** @return milliseconds until more data is due; 0 if none is pending */
    private long forward() throws IOException {
        long nowNs = System.nanoTime();
        long dueInNs = Long.MAX_VALUE;
        for (ProxiedConnection connection : connections) {
            dueInNs = Math.min(dueInNs, connection.forward(faults, nowNs));
        }
        connections.removeIf(connection -> !connection.isOpen());
        return dueInNs == Long.MAX_VALUE ? 0 : TimeUnit.NANOSECONDS.toMillis(Math.max(0, dueInNs)) + 1;
    }
}
