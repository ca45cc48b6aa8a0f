package dev.pando.runtime.context;

import dev.pando.transport.Connection;
import dev.pando.transport.Principal;
import java.util.Optional;

/** The base of the wrappers that rewrite a connection's outgoing packets. It forwards every other call. */
public abstract class ForwardingConnection implements Connection {
    protected final Connection connection;

    protected ForwardingConnection(Connection connection) {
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
