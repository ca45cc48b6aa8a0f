package dev.pando.host.mux;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.net.BindException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The transport of one replica, or of one group's client: the channels that it opened or accepted. Thread-safe. */
final class GroupTransport implements Transport {
    private final String group;
    private final Links links;
    private final GroupAcceptors acceptors;
    private final IntSupplier port;
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();

    // Guarded by this object.
    private final Set<LinkChannel> channels = new LinkedHashSet<>();
    private @Nullable Listening listening;

    /** Changed only under the lock. */
    private volatile boolean isClosed;

    GroupTransport(String group, Links links, GroupAcceptors acceptors, IntSupplier port) {
        this.group = group;
        this.links = links;
        this.acceptors = acceptors;
        this.port = port;
    }

    String group() {
        return group;
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public synchronized Listening listen(String address, Acceptor acceptor) throws IOException {
        if (isClosed || links.isClosed()) {
            throw new IOException("Can't listen for group '" + group + "': the transport is closed.");
        }
        if (!acceptors.add(group, new GroupAcceptors.Registration(this, acceptor))) {
            throw new BindException("Group '" + group + "' is already listening on port " + port.getAsInt() + ".");
        }
        listening = new Listening() {
            @Override
            public int port() {
                return port.getAsInt();
            }

            @Override
            public void close() {
                stopListening(this);
            }
        };
        return listening;
    }

    private void stopListening(Listening stopped) {
        List<LinkChannel> accepted;
        synchronized (this) {
            if (!stopped.equals(listening)) {
                return;
            }
            listening = null;
            acceptors.remove(group);
            accepted = channels.stream().filter(LinkChannel::isAccepted).toList();
        }
        accepted.forEach(LinkChannel::close);
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        LinkChannel channel = LinkChannel.connecting(this, address, hello, handler);
        if (add(channel)) {
            links.open(channel);
        } else {
            channel.close();
        }
        return channel;
    }

    /** Returns false if the transport is closed, or no longer accepts channels and this is an accepted one. */
    synchronized boolean add(LinkChannel channel) {
        return !isClosed && (listening != null || !channel.isAccepted()) && channels.add(channel);
    }

    /** Forgets a channel that has ended. */
    void remove(LinkChannel channel, boolean mayAwaitDial) {
        synchronized (this) {
            channels.remove(channel);
        }
        if (mayAwaitDial) {
            links.cancel(channel);
        }
    }

    void onSent(int bytes) {
        sentBytes.addAndGet(bytes);
    }

    void onReceived(int bytes) {
        receivedBytes.addAndGet(bytes);
    }

    @Override
    public synchronized Traffic traffic() {
        return new Traffic(channels.stream().filter(LinkChannel::isOpen).count(), sentBytes.get(), receivedBytes.get());
    }

    @Override
    public void close() {
        List<LinkChannel> closing;
        synchronized (this) {
            isClosed = true;
            if (listening != null) {
                listening = null;
                acceptors.remove(group);
            }
            closing = List.copyOf(channels);
        }
        closing.forEach(LinkChannel::close);
        links.clientBudgets().release(this);
    }
}
