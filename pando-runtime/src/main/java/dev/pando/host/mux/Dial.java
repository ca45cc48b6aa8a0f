package dev.pando.host.mux;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to find the host at an address, which all channels to that address share. It remains the handler of the
 * connection that it opens. Called by the network transport's threads.
 */
final class Dial implements ConnectionHandler {
    final String address;
    final long startedNanos;

    /** Guarded by {@link Links}. */
    final Set<LinkChannel> waiting = new LinkedHashSet<>();

    /**
     * The latest further attempt while this one had no response, or null. It has no channels: if it finds the host,
     * that host's announcement ends this attempt. Guarded by {@link Links}.
     */
    @Nullable Dial spare;

    private final MuxContext context;
    private final Links links;
    private volatile @Nullable Connection connection;

    // Null until a host has accepted the handshake.
    private volatile @Nullable Link link;
    private volatile @Nullable LinkReader reader;

    Dial(MuxContext context, Links links, String address) {
        this.context = context;
        this.links = links;
        this.address = address;
        this.startedNanos = context.loop().nanoTime();
    }

    void start() {
        try {
            connection = context.network().connect(address, context.handshake().hello(), this);
        } catch (RuntimeException e) { // the other channels must not wait forever
            links.fail(this, new CloseReason(CloseReason.Kind.UNREACHABLE, "Can't connect to " + address + ": " + e));
        }
    }

    void abandon() {
        Connection started = connection;
        if (started != null) {
            started.close();
        }
    }

    /** Returns the host that has responded at the address, if any. */
    @Nullable HostProcess peer() {
        Link opened = link;
        return opened == null ? null : opened.peer();
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        if (!welcome.cluster().equals(LinkHandshake.CLUSTER)) {
            links.fail(this, LinkHandshake.notAHost(address));
            opened.close();
            return;
        }
        HostProcess peer = new HostProcess(welcome.member(), welcome.incarnation());
        Link created = new Link(context, links, opened, peer, true, welcome.electionTimeoutMs());
        reader = new LinkReader(context, links, created, true);
        link = created;
        links.add(created);
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        gather(from, group, packet);
        flush();
    }

    @Override
    public void gather(Connection from, long group, Packet packet) {
        LinkReader current = reader;
        if (current != null) {
            current.gather(from, group, packet);
        }
    }

    @Override
    public void flush() {
        LinkReader current = reader;
        if (current != null) {
            current.flush();
        }
    }

    @Override
    public void closed(Connection old, CloseReason reason) {
        Link opened = link;
        LinkReader current = reader;
        if (opened == null || current == null) {
            links.fail(this, LinkHandshake.explain(address, reason));
            return;
        }
        current.closed(old, reason);
        if (!links.complete(this)) {
            // The peer has selected another connection, and its announcement on that one has yet to arrive.
            CloseReason busy = CloseReason.refused(new Verdict.Refusal(
                    Verdict.Code.BUSY, "The host at " + address + " did not keep the connection. Retry shortly."));
            context.loop().schedule(opened.monitor().tickNanos(), () -> links.fail(this, busy));
        }
    }
}
