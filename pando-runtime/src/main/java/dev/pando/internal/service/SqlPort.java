package dev.pando.internal.service;

import dev.pando.access.Caller;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;

/** Lets the JDBC driver serve its clients on a member's port. A member implements it. Thread-safe. */
public interface SqlPort {
    /** Passes all later {@link Packet.Sql} frames to a server, which checks the callers' roles itself. */
    void serveSql(Server server);

    /** Called by the transport's threads, which must not block. */
    interface Server {
        /** Called before the first SQL frame of a connection. */
        Client accept(Connection connection, Caller caller);
    }

    /** Receives the events of one connection, one at a time. Its methods must not block. */
    interface Client {
        void received(Packet.Sql frame);

        void closed();
    }
}
