package dev.pando.host.mux;

import dev.pando.transport.Address;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;

/**
 * One group's channels as a transport for the contract tests. Listening also binds the host's address, which a group's
 * transport leaves to the host.
 */
final class ContractTransport implements Transport {
    private final Transport network;
    private final Multiplexer mux;
    private final Transport channels;
    private volatile int port;

    ContractTransport(Transport network, Multiplexer mux) {
        this.network = network;
        this.mux = mux;
        this.channels = mux.channels("group");
    }

    @Override
    public Listening listen(String address, Acceptor acceptor) throws IOException {
        if (port == 0) {
            port = mux.listen(address);
            mux.advertise(Address.parse(address).host() + ":" + port);
        }
        return channels.listen(address, acceptor);
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        return channels.connect(address, hello, handler);
    }

    @Override
    public void close() {
        channels.close();
        mux.close();
        network.close();
    }
}
