package dev.pando.testkit.inprocess;

import dev.pando.transport.Address;
import dev.pando.transport.Transport;
import java.util.List;

/** A bound address of an {@link InProcessNetwork}. Called by any thread. */
final class InProcessListener implements Transport.Listening {
    final InProcessTransport transport;
    final Transport.Acceptor acceptor;
    private final Address address;

    InProcessListener(InProcessTransport transport, Address address, Transport.Acceptor acceptor) {
        this.transport = transport;
        this.address = address;
        this.acceptor = acceptor;
    }

    @Override
    public int port() {
        return address.port();
    }

    @Override
    public void close() {
        InProcessNetwork network = transport.network;
        network.lock.lock();
        try {
            network.listeners.remove(address, this);
            List.copyOf(network.connections).stream()
                    .filter(connection -> connection.wasAcceptedBy(this))
                    .forEach(InProcessConnection::close);
        } finally {
            network.lock.unlock();
        }
    }
}
