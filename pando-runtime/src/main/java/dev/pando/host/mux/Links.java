package dev.pando.host.mux;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.MuxMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one link per host process, and finds the link for an address. Thread-safe.
 *
 * <p>Only a dial binds an address to a host. An announced address does not, because a copy of a host announces the
 * same one, and replicas tell a copy from the original by who responds at the address.
 *
 * <p>Of two hosts, the one with the lower id selects a connection by announcing itself on it, and closes the others.
 * Channels wait for the selection, so a redundant connection never carries one.
 */
final class Links {
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final MuxContext context;
    private final ClientMemory clientMemory;
    private final ClientBudgets clientBudgets = new ClientBudgets();

    // Guarded by this object.
    private final Set<Link> all = new LinkedHashSet<>();
    private final Map<HostProcess, Link> selected = new LinkedHashMap<>();
    private final Map<String, Link> routes = new LinkedHashMap<>();
    private final Map<String, Dial> dials = new LinkedHashMap<>();

    /** Changed only under the lock. */
    private volatile boolean isClosed;

    Links(MuxContext context) {
        this.context = context;
        this.clientMemory = new ClientMemory(context.loop(), ClientMemory.defaultLimit());
    }

    ClientMemory clientMemory() {
        return clientMemory;
    }

    ClientBudgets clientBudgets() {
        return clientBudgets;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Opens a channel on the link for its address, after dialling if there is none. */
    void open(LinkChannel channel) {
        Link link;
        do {
            link = routeOrDial(channel);
        } while (link != null && !link.open(channel));
    }

    /** Returns null if the channel now waits for a dial, or has ended. */
    private @Nullable Link routeOrDial(LinkChannel channel) {
        String address = channel.remoteAddress();
        Dial started = null;
        synchronized (this) {
            Link link = routes.get(address);
            if (link != null) {
                return link;
            }
            if (!isClosed) {
                Dial dial = dials.get(address);
                if (dial != null) {
                    dial.waiting.add(channel);
                    return null;
                }
                started = new Dial(context, this, address);
                started.waiting.add(channel);
                dials.put(address, started);
            }
        }
        if (started == null) {
            channel.close();
        } else {
            started.start();
        }
        return null;
    }

    /** See {@link Multiplexer#redial}. */
    void redial(String address) {
        Dial spare = new Dial(context, this, address);
        Dial previous;
        synchronized (this) {
            Dial pending = dials.get(address);
            if (pending == null || pending.peer() != null) {
                return;
            }
            previous = pending.spare;
            pending.spare = spare;
        }
        if (previous != null && previous.peer() == null) {
            previous.abandon();
        }
        spare.start();
    }

    /** Forgets a channel that has ended. Its dial continues, because the peer may already have selected it. */
    synchronized void cancel(LinkChannel channel) {
        Dial dial = dials.get(channel.remoteAddress());
        if (dial != null) {
            dial.waiting.remove(channel);
        }
    }

    /** Ends a dial and returns its channels; none if it has already ended. */
    private synchronized List<LinkChannel> take(Dial dial) {
        List<LinkChannel> waiting = List.copyOf(dial.waiting);
        dial.waiting.clear();
        dials.remove(dial.address, dial);
        return waiting;
    }

    void fail(Dial dial, CloseReason reason) {
        take(dial).forEach(channel -> channel.end(reason));
    }

    /** Moves a dial's channels to the link to the host that it found. Returns false if none is selected yet. */
    boolean complete(Dial dial) {
        List<LinkChannel> waiting;
        synchronized (this) {
            if (!dial.equals(dials.get(dial.address))) {
                return true;
            }
            Link link = selected.get(dial.peer());
            if (link == null) {
                return false;
            }
            routes.put(dial.address, link);
            waiting = take(dial);
        }
        waiting.forEach(this::open);
        return true;
    }

    ConnectionHandler accepted(Connection connection, Hello hello) {
        MemberId sender = hello.sender();
        HostProcess peer = sender == null ? null : new HostProcess(sender, hello.incarnation());
        Link link = new Link(context, this, connection, peer, false, hello.electionTimeoutMs());
        add(link);
        return new LinkReader(context, this, link, false);
    }

    /** Registers a link whose handshake has completed. */
    void add(Link link) {
        boolean isAdded;
        synchronized (this) {
            isAdded = !isClosed && all.add(link);
        }
        HostProcess peer = link.peer();
        if (!isAdded) {
            link.end(LinkChannel.CLOSED_HERE);
        } else if (peer == null) {
            announce(link);
        } else {
            link.monitor().start();
            if (context.handshake().selectsLinkTo(peer)) {
                select(link, peer, false);
            }
        }
    }

    private void announce(Link link) {
        if (context.handshake().isHost()) {
            link.outbox().send(new MuxMessage.Announce(context.handshake().advertised()));
        }
    }

    void announced(Link link, String address) {
        HostProcess peer = Objects.requireNonNull(link.peer());
        if (!context.handshake().selectsLinkTo(peer)) {
            select(link, peer, true);
        }
        Dial dial;
        synchronized (this) {
            dial = dials.get(address);
        }
        long staleNanos = LinkMonitor.QUIET_TICKS * link.monitor().tickNanos();
        if (dial != null && dial.peer() == null && context.loop().nanoTime() - dial.startedNanos > staleNanos) {
            List<LinkChannel> waiting = take(dial); // it began during the outage, and would wait for its timeout
            dial.abandon();
            waiting.forEach(this::open);
        }
    }

    /** Keeps either this link or the earlier one to the same process. */
    private void select(Link link, HostProcess peer, boolean isPeersChoice) {
        Link dropped;
        List<Dial> pending;
        List<Link> namesakes = new ArrayList<>();
        synchronized (this) {
            if (!all.contains(link)) {
                return;
            }
            Link earlier = selected.get(peer);
            if (earlier == null || isPeersChoice || earlier.monitor().isQuiet()) {
                dropped = earlier;
                announce(link);
                selected.put(peer, link);
                routes.replaceAll((address, routed) -> routed.equals(earlier) ? link : routed);
                selected.forEach((process, other) -> {
                    if (process.id().equals(peer.id()) && !process.equals(peer)) {
                        namesakes.add(other);
                    }
                });
            } else {
                dropped = link;
            }
            pending = dials.values().stream()
                    .filter(dial -> peer.equals(dial.peer()))
                    .toList();
        }
        pending.forEach(this::complete);
        if (dropped != null) {
            dropped.lose("The connection to " + dropped.remoteAddress() + " was replaced by another.");
        }
        namesakes.forEach(old -> checkRestart(old, link, peer.id()));
    }

    /** Ends the link to a host's previous process. One that still responds is the original of a copy, and stays. */
    private void checkRestart(Link old, Link newer, MemberId id) {
        if (!endIfQuiet(old)) {
            context.loop()
                    .schedule((LinkMonitor.QUIET_TICKS + 2) * old.monitor().tickNanos(), () -> {
                        if (!endIfQuiet(old) && !old.isEnded() && !newer.isEnded()) {
                            LOG.warn(
                                    "The processes at {} and {} both run as host {}. A data directory must not be copied.",
                                    old.remoteAddress(),
                                    newer.remoteAddress(),
                                    id);
                        }
                    });
        }
    }

    private static boolean endIfQuiet(Link old) {
        boolean isQuiet = old.monitor().isQuiet();
        if (isQuiet) {
            old.lose("The host at " + old.remoteAddress() + " has restarted.");
        }
        return isQuiet;
    }

    /** Makes the next channel dial again unless the address is the host's own: it may be a name for several hosts. */
    synchronized void rejected(Link link, String address) {
        if (!address.equals(link.announced())) {
            routes.remove(address, link);
        }
    }

    synchronized void remove(Link link) {
        if (all.remove(link) && link.peer() != null) {
            selected.remove(link.peer(), link);
            routes.values().removeIf(link::equals);
        }
    }

    synchronized List<String> connectedHosts() {
        return selected.values().stream()
                .map(link -> Objects.requireNonNullElse(link.announced(), ""))
                .filter(address -> !address.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    void close() {
        List<Link> open;
        List<Dial> pending;
        synchronized (this) {
            isClosed = true;
            routes.clear();
            open = List.copyOf(all);
            pending = List.copyOf(dials.values());
        }
        for (Dial dial : pending) {
            fail(dial, LinkChannel.CLOSED_HERE);
            dial.abandon();
        }
        open.forEach(link -> link.end(LinkChannel.CLOSED_HERE));
    }
}
