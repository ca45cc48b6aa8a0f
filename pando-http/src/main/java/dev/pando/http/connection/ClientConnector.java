package dev.pando.http.connection;

import dev.pando.transport.tcp.DescriptorBudget;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/** The HTTP server's Jetty connector, which creates a {@link ClientEndPoint} for each connection. */
public final class ClientConnector extends ServerConnector {
    private final Connections connections;
    private final DescriptorGate gate;

    public ClientConnector(
            Server server,
            Connections connections,
            DescriptorBudget.Share descriptors,
            ConnectionFactory... protocols) {
        super(server, 1, 1, protocols);
        this.connections = connections;
        this.gate = new DescriptorGate(connections, descriptors);
        getSelectorManager().addEventListener(gate);
    }

    /** Gives the shutdown idle timeout only to the connections whose request waits for the client to send or read. */
    public void timeOutStalledClients() {
        for (EndPoint each : getConnectedEndPoints()) {
            if (each instanceof ClientEndPoint client && connections.hasRequest(client)) {
                boolean waitsForClient =
                        client.isFillInterested() || client.getWriteFlusher().isPending();
                client.setIdleTimeout(waitsForClient ? getShutdownIdleTimeout() : getIdleTimeout());
            }
        }
    }

    /** Early releases of Jetty 12.0 do not report a closed channel to the gate. */
    @Override
    protected void onEndPointClosed(EndPoint endPoint) {
        super.onEndPointClosed(endPoint);
        if (endPoint instanceof ClientEndPoint client) {
            gate.onClosed(client.getChannel());
        }
    }

    @Override
    protected void doStop() throws Exception {
        try {
            super.doStop();
        } finally {
            gate.releaseAll();
        }
    }

    @Override
    protected SocketChannelEndPoint newEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key)
            throws IOException {
        ClientEndPoint client = new ClientEndPoint(channel, selector, key, getScheduler(), connections);
        client.setIdleTimeout(getIdleTimeout());
        return client;
    }
}
