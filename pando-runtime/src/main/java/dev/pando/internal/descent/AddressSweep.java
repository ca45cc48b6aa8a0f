package dev.pando.internal.descent;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ProbeConnection;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds out which clusters run at a set of addresses. A recovery creates a cluster with a new id, while members of the
 * old cluster may still be running. Callers such as {@link ClusterChoice} use a sweep to look for both.
 *
 * <p>The sweep connects once to each address, in parallel and as a client. It reports each handshake to a
 * {@link Listener}, and requests the member's status if the listener wants it. Runs on the given event loop, as does
 * the listener.
 */
public final class AddressSweep {
    private static final int MAX_ADDRESSES = 100;

    /** Marked as forwarded, so that the member responds without asking its leader. */
    private static final Packet STATUS = new Packet.Status(/* requestId= */ 1, /* forwarded= */ true);

    private final EventLoop loop;
    private final Transport transport;
    private final Hello hello;
    private final long timeoutNanos;
    private final Listener listener;
    private final Set<String> visited = new HashSet<>();
    private final Set<Probe> probes = new LinkedHashSet<>();
    private boolean isOver;

    /** Receives the results. It may add addresses, or cancel the sweep. */
    public interface Listener {
        /** Called for each member that belongs to a cluster. */
        default void onMember(String address, Verdict.Welcome welcome) {}

        /** Returns whether to request the status of this cluster's members, for {@link #onStatus}. */
        default boolean wantsStatusOf(ClusterId cluster) {
            return false;
        }

        default void onStatus(String address, Packet.StatusReply status) {}

        /** Called when every address has responded, failed or timed out. */
        void onDone();
    }

    /** @param timeoutNanos how long to wait for each address */
    public AddressSweep(EventLoop loop, Transport transport, long timeoutNanos, Listener listener) {
        this(loop, transport, Hello.client(ClusterId.UNKNOWN), timeoutNanos, listener);
    }

    /** @param hello the handshake of a client */
    public AddressSweep(EventLoop loop, Transport transport, Hello hello, long timeoutNanos, Listener listener) {
        this.hello = hello;
        this.loop = loop;
        this.transport = transport;
        this.timeoutNanos = timeoutNanos;
        this.listener = listener;
    }

    /** Probes the addresses that are new to this sweep. If nothing is left to wait for, the sweep ends at once. */
    public void visit(Collection<String> addresses) {
        for (String address : addresses) {
            boolean acceptsMore = !isOver && visited.size() < MAX_ADDRESSES;
            if (acceptsMore && !visited.contains(address) && !UnknownAddress.is(address)) {
                visited.add(address);
                probes.add(new Probe(address));
            }
        }
        finishIfIdle();
    }

    /** Ends the sweep without further callbacks. */
    public void cancel() {
        isOver = true;
        List.copyOf(probes).forEach(Probe::end);
    }

    private void finishIfIdle() {
        if (probes.isEmpty() && !isOver) {
            isOver = true;
            listener.onDone();
        }
    }

    /** The connection to one address. Creating a probe starts the connection and its timeout. */
    private final class Probe implements ConnectionHandler {
        private final String address;
        private final ProbeConnection connection;

        Probe(String address) {
            this.address = address;
            this.connection = new ProbeConnection(loop, transport, address, hello, this, timeoutNanos, this::onEnded);
        }

        void end() {
            connection.finish(this::onEnded);
        }

        private void onEnded() {
            probes.remove(this);
            finishIfIdle();
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            onLoopUnlessEnded(() -> onHandshake(opened, welcome));
        }

        private void onHandshake(Connection opened, Verdict.Welcome welcome) {
            if (!welcome.cluster().equals(ClusterId.UNKNOWN)) {
                listener.onMember(address, welcome);
            }
            if (listener.wantsStatusOf(welcome.cluster())) {
                opened.send(/* group= */ 0, STATUS);
            } else {
                end();
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            onLoopUnlessEnded(() -> {
                if (packet instanceof Packet.StatusReply status) {
                    listener.onStatus(address, status);
                }
                end();
            });
        }

        @Override
        public void closed(Connection closed, ConnectionHandler.CloseReason reason) {
            onLoopUnlessEnded(this::end);
        }

        private void onLoopUnlessEnded(Runnable task) {
            loop.execute(() -> {
                if (probes.contains(this)) {
                    task.run();
                }
            });
        }
    }
}
