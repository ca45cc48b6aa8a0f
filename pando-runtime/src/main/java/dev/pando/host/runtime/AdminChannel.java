package dev.pando.host.runtime;

import dev.pando.access.Caller;
import dev.pando.access.HostCaller;
import dev.pando.client.hosts.HostRequests;
import dev.pando.internal.channel.Channel;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Principal;
import java.util.concurrent.CompletableFuture;

/**
 * The host's end of an admin channel, which carries one request and its response. It identifies the caller for
 * {@link AdminServer}. Thread-safe.
 */
record AdminChannel(Connection connection, HostCaller caller) {

    static AdminChannel of(HostResources host, Connection connection, Hello hello) {
        return new AdminChannel(connection, callerOf(host, connection, hello));
    }

    /**
     * Identifies the caller. Another host has all rights. It normally uses a link between hosts, but may also
     * <em>probe</em> over a client's link, and then marks its handshake. That mark needs a member certificate, except
     * over plain TCP, where any process can claim to be a host anyway.
     */
    private static HostCaller callerOf(HostResources host, Connection connection, Hello hello) {
        Principal principal = connection.principal().orElse(Principal.ANONYMOUS);
        boolean isPlainTcp = host.options.tls() == null && host.options.transport() == null;
        boolean isProbe = hello.cluster().equals(HostRequests.FROM_HOST) && (isPlainTcp || principal.isMember());
        boolean isHost = isProbe || (connection instanceof Channel channel && channel.isPeerHost());
        if (isHost && !host.access.isWithdrawn(principal)) {
            return HostCaller.HOST;
        }
        return new HostCaller(host.access, new Caller(principal, connection.remoteAddress()));
    }

    void respond(HostPacket response) {
        boolean isQueued = connection.send(/* group= */ 0, response);
        if (!isQueued) {
            close();
        }
    }

    void respond(CompletableFuture<? extends HostPacket> response) {
        response.whenComplete((packet, failure) -> respond(failure == null ? packet : OperationTable.outcome(failure)));
    }

    void fail(RuntimeException failure) {
        respond(OperationTable.outcome(failure));
    }

    void close() {
        connection.close();
    }
}
