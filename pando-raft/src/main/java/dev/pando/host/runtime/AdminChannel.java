package dev.pando.host.runtime;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.access.Caller;
import dev.pando.access.HostCaller;
import dev.pando.client.hosts.HostRequests;
import dev.pando.internal.channel.Channel;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Principal;
import java.util.concurrent.CompletableFuture;

/** One admin channel on a host, with the caller that has opened it. Thread-safe. */
record AdminChannel(Connection connection, HostCaller caller, boolean knowsDenials) {
    /** The first protocol level whose clients can recreate an {@link AccessDeniedException}. */
    private static final int DENIALS_LEVEL = 4;

    static AdminChannel of(HostResources host, Connection connection, Hello hello) {
        return new AdminChannel(connection, callerOf(host, connection, hello), hello.maxLevel() >= DENIALS_LEVEL);
    }

    /** Over TCP without TLS, any process can claim to be a host, with a link of either kind. */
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

    /** An older client would take a filtered listing as complete, and could report that a host is safe to stop. */
    void checkListing() {
        if (!knowsDenials) {
            caller.requireQuietly("list groups with a client older than 0.4", HostCaller.FLEET_MONITOR);
        }
    }

    void respond(HostPacket response) {
        boolean isQueued = connection.send(0, knowsDenials ? response : forOlderClient(response));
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

    private static HostPacket forOlderClient(HostPacket response) {
        if (response instanceof HostPacket.Operated outcome
                && outcome.exception().equals(AccessDeniedException.class.getName())) {
            return OperationTable.outcome(new NotDoneException(outcome.message()));
        }
        return response;
    }
}
