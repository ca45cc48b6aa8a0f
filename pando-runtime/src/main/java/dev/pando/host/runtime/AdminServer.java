package dev.pando.host.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.access.HostCaller;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.Descent;
import dev.pando.host.agent.FleetAgent;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.metadata.RecordCodec;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.LoopKind;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.HostPacket;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves the requests that go to a host rather than to one of its groups: lookups, listings, operations on replicas,
 * uploads of backups, and the fleet's requests. Clients and other hosts open one {@link AdminChannel} for each.
 *
 * <p>A request arrives on a transport thread, where {@link HostRules} checks the caller's role. It then moves to one of
 * three loops, so that listings and uploads do not delay the other requests.
 */
final class AdminServer implements Transport.Acceptor {
    /** Beyond this, the channel of a request is closed, and its client retries. */
    private static final int MAX_QUEUED = 256;

    final ReplicaReports reports;
    final Uploads uploads;
    final ReplicaOperations steps;

    private final HostResources resources;
    private final HostRules rules;
    private final FleetAgent fleet;
    private final Verdict.Welcome welcome;

    private final OperationTable operations;

    private final EventLoop loop;
    private final EventLoop uploadLoop;

    /** Separate from Raft's threads, because a listing is long and may call the application. */
    private final EventLoop listingLoop;

    /** The requests that wait in any of the three loops. */
    private final AtomicInteger queued = new AtomicInteger();

    /** The {@code Inspect} requests that were decoded, and now wait in the listing loop. */
    private final AtomicInteger inspections = new AtomicInteger();

    /** The open channels that have requested an operation, with its group. */
    private final Map<AdminChannel, String> waiting = new ConcurrentHashMap<>();

    AdminServer(HostRuntime host) {
        this.resources = host.resources;
        long incarnation = resources.environment.random(); // lets a client notice a restart
        this.welcome = new Verdict.Welcome(
                ProtocolLevel.HIGHEST,
                HostPacket.SUPPORTS_FLEETS,
                resources.directory.id(),
                MetadataGroup.MAX_BYTES,
                incarnation,
                /* priority= */ 0,
                resources.options.electionTimeoutMs(),
                Descent.NONE,
                MetadataGroup.MAX_BYTES,
                Optional.empty());
        this.loop = resources.loop(LoopKind.RAFT, "pando-host-admin");
        this.listingLoop = resources.loop(LoopKind.NOTIFIER, "pando-host-listing");
        this.reports = new ReplicaReports(resources, host.replicas);
        this.uploadLoop = resources.loop(LoopKind.DISK, "pando-host-upload-reader");
        this.uploads = new Uploads(uploadLoop, resources.environment.disk(), resources.directory.path(), resources.log);
        this.fleet = resources.fleet;
        this.steps = new ReplicaOperations(host, uploads);
        this.operations = new OperationTable(loop, resources.address, steps::run);
        this.rules = new HostRules(fleet::state, reports::isKnownHost);
    }

    /** Accepts channels until the multiplexer closes. */
    void listen(Multiplexer mux) {
        resources.access.register(this::endWithdrawnWaits);
        try {
            Transport.Listening unused = mux.channels(Multiplexer.ADMIN).listen(":0", this);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // no socket is involved, and the name is free
        }
    }

    void close() {
        loop.close();
        listingLoop.close();
        uploadLoop.close();
    }

    @Override
    public Verdict greet(Hello hello) {
        return hello.isOfMember()
                ? new Verdict.Refusal(Verdict.Code.OPTIONS, "Only clients may send admin requests to a host.")
                : welcome;
    }

    @Override
    public ConnectionHandler accepted(Connection connection, Hello hello) {
        AdminChannel channel = AdminChannel.of(resources, connection, hello);
        return new ConnectionHandler() {
            private boolean hasRequest;

            @Override
            public void opened(Connection opened, Verdict.Welcome unused) {
                // Called only on the side that initiated the connection.
            }

            @Override
            public void received(Connection from, long group, Packet packet) {
                if (hasRequest) {
                    channel.close();
                } else {
                    hasRequest = true;
                    admit(channel, packet);
                }
            }

            @Override
            public void closed(Connection closed, CloseReason reason) {
                waiting.remove(channel); // an operation continues, and a retry finds its outcome
            }
        };
    }

    /** Checks a request before it is queued, so that the queue holds no large packet of a denied caller. */
    private void admit(AdminChannel channel, Packet packet) {
        if (!(packet instanceof HostPacket request) || isInvalid(request)) {
            channel.close();
            return;
        }
        try {
            rules.check(channel.caller(), request);
        } catch (AccessDeniedException denial) {
            channel.fail(denial);
            return;
        }
        dispatch(channel, request);
    }

    /** Returns whether a packet is a response, or an oversized chunk of an upload. */
    private static boolean isInvalid(HostPacket packet) {
        return packet instanceof HostPacket.Operated
                || (packet instanceof HostPacket.Upload upload
                        && upload.bytes().remaining() > HostPacket.Upload.MAX_BYTES);
    }

    private void dispatch(AdminChannel channel, HostPacket packet) {
        HostCaller caller = channel.caller();
        if (packet instanceof HostPacket.FleetMessage message) {
            enqueue(loop, channel, () -> respondToFleetMessage(channel, message));
        } else if (packet instanceof HostPacket.Operate operate) {
            waiting.put(channel, operate.group());
            enqueue(loop, channel, () -> operations.submit(operate, caller, channel::respond));
        } else if (packet instanceof HostPacket.Upload upload) {
            enqueue(uploadLoop, channel, () -> channel.respond(uploads.write(upload)));
        } else {
            channel.close();
        }
    }

    private void respondToFleetMessage(AdminChannel channel, HostPacket.FleetMessage message) {
        CompletableFuture<HostPacket> response =
                Async.start(() -> serveEncoded(Request.decode(message.bytes()), channel));
        channel.respond(response);
    }

    /** After a change of the access policy, disconnects the waiting callers that have lost their role. */
    private void endWithdrawnWaits() {
        waiting.forEach((channel, group) -> {
            if (!channel.caller().mayAdminister(group)) {
                channel.fail(new OutcomeUnknownException("Access denied: the role 'admin' on " + group
                        + "/* was withdrawn. The operation had been accepted, and may still take effect."));
                channel.close();
            }
        });
    }

    private <T> CompletableFuture<HostPacket> serveEncoded(Request<T> request, AdminChannel channel) {
        HostCaller caller = channel.caller();
        rules.check(caller, request);
        return serve(request, caller)
                .thenApply(response -> new HostPacket.FleetMessage(
                        ByteBuffer.wrap(new RecordCodec<>(request.responseType()).encode(response))));
    }

    /** Serves a decoded request whose caller has been checked. Called by any thread. */
    <T> CompletableFuture<T> serve(Request<T> request, HostCaller caller) {
        CompletableFuture<?> response;
        if (request instanceof Request.Inspect inspect) {
            int waitingInspections = inspections.incrementAndGet();
            if (waitingInspections > MAX_QUEUED) {
                inspections.decrementAndGet();
                return failedFuture(new OverloadedException("The host is busy with other listings. Retry later."));
            }
            response = CompletableFuture.supplyAsync(
                    () -> {
                        inspections.decrementAndGet();
                        return reports.inspect(inspect, caller);
                    },
                    listingLoop);
        } else if (request instanceof Request.Keep keep) {
            response = CompletableFuture.supplyAsync(() -> uploads.keep(keep.upload()), uploadLoop);
        } else if (request instanceof Request.Find find && fleet.isStandalone()) {
            response = completedFuture(reports.locateWithoutFleet(find.group()));
        } else {
            response = fleet.serve(request, caller);
        }
        return response.thenApply(request.responseType()::cast);
    }

    private void enqueue(EventLoop target, AdminChannel channel, Runnable task) {
        int queueLength = queued.incrementAndGet();
        if (queueLength > MAX_QUEUED) {
            queued.decrementAndGet();
            channel.close();
            return;
        }
        target.execute(() -> {
            queued.decrementAndGet();
            try {
                task.run();
            } catch (AccessDeniedException denial) {
                channel.fail(denial);
            }
        });
    }
}
