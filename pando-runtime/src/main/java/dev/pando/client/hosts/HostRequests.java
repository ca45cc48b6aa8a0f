package dev.pando.client.hosts;

import dev.pando.ClosedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.client.groups.HostAccess;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.RecordCodec;
import dev.pando.host.fleet.protocol.Ownership;
import dev.pando.host.fleet.protocol.ReportedConflict;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.loop.ApplicationLoop;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to hosts over their admin channels. Any thread may call it. The futures complete on the loop,
 * with an unwrapped exception: {@link dev.pando.NoLeaderException} if the host does not respond.
 */
public final class HostRequests implements HostAccess {
    /** The cluster id in the handshake of an admin channel that a host opens on a client's link. */
    public static final ClusterId FROM_HOST = new ClusterId(0, 2);

    /** A single-group member has no groups, so it must not keep one from being reported as unknown. */
    private static final Request.Location NO_REPLICA =
            new Request.Location(new HostPacket.Located(ClusterId.UNKNOWN, false, List.of()), false, Optional.empty());

    private final Transport transport;
    private final Hello hello;
    private final EventLoop loop;
    private final BlockingGuard guard;
    private final AtomicInteger electionTimeoutMs = new AtomicInteger();

    private final PendingCalls calls = new PendingCalls();

    /** Set before the calls are failed. */
    private volatile String closeMessage = "";

    /**
     * What one host knows of a group.
     *
     * @param cluster null if the host has no running replica
     * @param hasReplica whether it has a replica in any state
     * @param otherHosts the hosts in that replica's roster, then the other hosts of its fleet or that it is connected to
     * @param recorded the name's clusters, if the host's fleet has confirmed them
     */
    public record Located(
            @Nullable ClusterId cluster,
            boolean hasReplica,
            List<String> otherHosts,
            boolean isInFleet,
            @Nullable List<ClusterId> recorded,
            Ownership ownership,
            Optional<ReportedConflict> conflict) {
        /** Creates the response of a host that reports no ownership. */
        public Located(
                @Nullable ClusterId cluster,
                boolean hasReplica,
                List<String> otherHosts,
                boolean isInFleet,
                @Nullable List<ClusterId> recorded) {
            this(cluster, hasReplica, otherHosts, isInFleet, recorded, Ownership.NONE, Optional.empty());
        }

        /** Creates the response of a standalone host. */
        public Located(@Nullable ClusterId cluster, boolean hasReplica, List<String> otherHosts) {
            this(cluster, hasReplica, otherHosts, false, null);
        }
    }

    public HostRequests(Transport adminTransport, EventLoop loop) {
        this(adminTransport, loop, ClusterId.UNKNOWN);
    }

    /** @param mark {@link #FROM_HOST} or {@link ClusterId#UNKNOWN} */
    public HostRequests(Transport adminTransport, EventLoop loop, ClusterId mark) {
        this.hello = Hello.client(mark);
        this.transport = adminTransport;
        this.loop = loop;
        this.guard = BlockingGuard.NONE
                .rejecting(loop::needsCurrentThread, "code on one of this client's event loops")
                .rejecting(ApplicationLoop::isSharedByGroups, "a state machine or a future's continuation on a host");
    }

    @Override
    public void checkMayBlock() {
        guard.check();
    }

    public CompletableFuture<Located> locate(String hostAddress, String group) {
        return Async.start(() -> call(hostAddress, new Request.Find(group)).thenApply(found -> {
            HostPacket.Located replica = found.replica();
            return new Located(
                    replica.cluster().equals(ClusterId.UNKNOWN) ? null : replica.cluster(),
                    replica.hasReplica(),
                    replica.otherHosts(),
                    found.isInFleet(),
                    found.clusters().orElse(null),
                    found.ownership().orElse(Ownership.NONE),
                    ReportedConflict.of(found.conflict()));
        }));
    }

    @Override
    public <T> CompletableFuture<T> call(String address, Request<T> request) {
        HostCall.Kind kind = request instanceof Request.Query ? HostCall.Kind.QUERY : HostCall.Kind.ONCE;
        Class<T> type = request.responseType();
        T ofSingleMember = request instanceof Request.Find ? type.cast(NO_REPLICA) : null;
        HostPacket packet = new HostPacket.FleetMessage(request.encode());
        return send(
                address,
                new HostCall.Exchange<>(kind, packet, ofSingleMember, response -> decode(address, response, type)));
    }

    private static <T> T decode(String address, Packet response, Class<T> type) {
        if (response instanceof HostPacket.FleetMessage message) {
            return new RecordCodec<>(type).decode(message.bytes());
        }
        return type.cast(check(address, (HostPacket.Operated) response));
    }

    @Override
    public CompletableFuture<HostPacket.Operated> operate(String hostAddress, HostPacket.Operate request) {
        return sendForOutcome(hostAddress, HostCall.Kind.OPERATION, request);
    }

    @Override
    public CompletableFuture<HostPacket.Operated> upload(String hostAddress, HostPacket.Upload chunk) {
        return sendForOutcome(hostAddress, HostCall.Kind.QUERY, chunk);
    }

    private CompletableFuture<HostPacket.Operated> sendForOutcome(
            String address, HostCall.Kind kind, HostPacket request) {
        return send(
                address,
                new HostCall.Exchange<>(
                        kind,
                        request,
                        /* ofSingleMember= */ null,
                        response -> check(address, (HostPacket.Operated) response)));
    }

    /** A host that is closing must not look like a closed client. */
    private static HostPacket.Operated check(String address, HostPacket.Operated outcome) {
        if (outcome.exception().equals(ClosedException.class.getName())) {
            throw new OutcomeUnknownException(
                    "Host " + address + " did not complete the request: " + outcome.message());
        } else if (!outcome.exception().isEmpty()) {
            throw QueryFailures.recreate("Host " + address, outcome.exception(), outcome.message(), 0);
        }
        return outcome;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> run(Supplier<CompletableFuture<T>> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        calls.add(result, () -> result.completeExceptionally(new ClosedException(closeMessage)));
        loop.execute(() -> {
            if (!result.isDone()) {
                Async.forward(action, result);
            }
        });
        return result;
    }

    /** Fails all pending and later actions of {@link #run}. The transport and the loop stay open. */
    public void close(String message) {
        closeMessage = message;
        calls.failAll();
    }

    private <T> CompletableFuture<T> send(String address, HostCall.Exchange<T> exchange) {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(new HostCall<>(transport, hello, loop, electionTimeoutMs, address, exchange, result)::connect);
        return result;
    }
}
