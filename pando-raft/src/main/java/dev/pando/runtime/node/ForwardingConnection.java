package dev.pando.runtime.node;

import dev.pando.transport.Connection;
import dev.pando.transport.Principal;
import java.util.Optional;

/** The base of the connections that rewrite outgoing packets for an older peer. */
abstract class ForwardingConnection implements Connection {
    final Connection connection;

    ForwardingConnection(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void flush() {
        connection.flush();
    }

    @Override
    public long queuedBytes() {
        return connection.queuedBytes();
    }

    @Override
    public long transferProgress() {
        return connection.transferProgress();
    }

    @Override
    public String remoteAddress() {
        return connection.remoteAddress();
    }

    @Override
    public Optional<Principal> principal() {
        return connection.principal();
    }

    @Override
    public void close() {
        connection.close();
    }
}
