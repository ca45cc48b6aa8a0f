package dev.pando.testkit.world;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;

/** The transport of a simulated process. It reports each attempt to connect to the owner of the process's machine. */
record ObservedTransport(Transport transport, SimulatedMachine machine) implements Transport {
    @Override
    public Listening listen(String address, Acceptor acceptor) throws IOException {
        return transport.listen(address, acceptor);
    }

    @Override
    public Connection connect(String address, Hello hello, ConnectionHandler handler) {
        machine.owner().connecting(machine, address);
        return transport.connect(address, hello, handler);
    }

    @Override
    public void close() {
        transport.close();
    }
}
