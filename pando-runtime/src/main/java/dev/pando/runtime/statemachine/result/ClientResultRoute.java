package dev.pando.runtime.statemachine.result;

import dev.pando.transport.Packet;

/**
 * Sends the results of commands to the remote client that owns a session. {@code SessionWiring} connects it to
 * {@code AppendRouter}. Called on the node's event loop.
 */
public interface ClientResultRoute {
    void toClient(long session, Packet results);
}
