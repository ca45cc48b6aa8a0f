package dev.pando.testkit.inprocess;

import dev.pando.transport.Address;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The transport of one member or client in an {@link InProcessNetwork}. Called by any thread. */
final class InProcessTransport implements Transport {
    private static final int FIRST_FREE_PORT = 40_000;

    /** Bounds the wait for handlers, which may themselves be waiting for the thread that closes the transport. */
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    final InProcessNetwork network;
    final String host;

    // The fields below are guarded by the network's lock.
    long sentBytes;
    long receivedBytes;
    private final List<Thread> threads = new ArrayList<>();
    private boolean isClosed;

    InProcessTransport(InProcessNetwork network, String host) {
        this.network = network;
        this.host = host;
    }

    @Override
    public Listening listen(String address, Acceptor acceptor) throws IOException {
        Address wanted = parse(address);
        if (!wanted.host().equals(host)) {
            throw new IOException("Can't listen on " + address + ": this transport belongs to the host '" + host
                    + "'. Listen on " + new Address(host, wanted.port()) + ".");
        }
        network.lock.lock();
        try {
            if (isClosed) {
                throw new IOException("Can't listen on " + address + ": the transport is closed.");
            }
            Address bound = wanted.port() == 0 ? freeAddress() : wanted;
            InProcessListener listener = new InProcessListener(this, bound, acceptor);
            if (network.listeners.putIfAbsent(bound, listener) != null) {
                throw new BindException("Can't listen on " + address + ": the port is in use. Choose another port.");
            }
            return listener;
        } finally {
            network.lock.unlock();
        }
    }

    /** An empty host means this transport's host. */
    private Address parse(String address) {
        Address parsed = Address.parse(address);
        return parsed.host().isEmpty() ? new Address(host, parsed.port()) : parsed;
    }

    private Address freeAddress() {
        Address address = new Address(host, FIRST_FREE_PORT);
        while (network.listeners.containsKey(address)) {
            address = address.withPort(address.port() + 1);
        }
        return address;
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        network.lock.lock();
        try {
            InProcessConnection connection = new InProcessConnection(this, address, null);
            if (isClosed) {
                connection.close();
            } else {
                dial(connection, address, hello);
            }
            start(connection, () -> connection.runConnecting(hello, handler));
            return connection;
        } finally {
            network.lock.unlock();
        }
    }

    /** Gives the connection its other end, or fails it. */
    private void dial(InProcessConnection connection, String address, Hello hello) {
        Address target;
        try {
            target = parse(address);
        } catch (IllegalArgumentException e) {
            connection.end(new CloseReason(CloseReason.Kind.UNREACHABLE, String.valueOf(e.getMessage())));
            return;
        }
        InProcessListener listener = network.listeners.get(target);
        if (listener == null || network.isPartitioned(host, target.host())) {
            String problem = listener == null ? "nothing listens there" : "the network is partitioned";
            connection.end(new CloseReason(
                    CloseReason.Kind.UNREACHABLE, "Can't connect to " + address + ": " + problem + "."));
            return;
        }
        InProcessConnection accepting = new InProcessConnection(listener.transport, host, listener);
        connection.link(accepting, hello);
        listener.transport.start(accepting, () -> accepting.runAccepting(listener.acceptor));
    }

    private void start(InProcessConnection connection, Runnable task) {
        Thread thread = Thread.ofPlatform()
                .daemon()
                .name("pando-in-process " + connection)
                .start(task);
        threads.removeIf(earlier -> !earlier.isAlive());
        threads.add(thread);
    }

    @Override
    public Traffic traffic() {
        network.lock.lock();
        try {
            return new Traffic(
                    connections().stream().filter(InProcessConnection::isOpen).count(), sentBytes, receivedBytes);
        } finally {
            network.lock.unlock();
        }
    }

    private List<InProcessConnection> connections() {
        return network.connections.stream()
                .filter(connection -> connection.transport == this)
                .toList();
    }

    /** Also waits for the transport's threads to end, except for the calling one. */
    @Override
    public void close() {
        List<Thread> ending;
        network.lock.lock();
        try {
            isClosed = true;
            network.listeners.values().removeIf(listener -> listener.transport == this);
            connections().forEach(InProcessConnection::close);
            ending = new ArrayList<>(threads);
        } finally {
            network.lock.unlock();
        }
        ending.remove(Thread.currentThread());
        long deadline = System.nanoTime() + CLOSE_TIMEOUT_NANOS;
        try {
            for (Thread thread : ending) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the threads end without being awaited
        }
    }
}
