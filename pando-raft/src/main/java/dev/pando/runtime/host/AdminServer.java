package dev.pando.runtime.host;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.OverloadedException;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.fleet.metadata.MetadataGroup;
import dev.pando.fleet.metadata.RecordCodec;
import dev.pando.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.EventLoop;
import dev.pando.mux.Multiplexer;
import dev.pando.runtime.env.LoopKind;
import dev.pando.runtime.fleet.FleetAgent;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves a host's admin channels, each of which carries one request. Like the admin operations of a member, they are for
 * clients, whom the transport has authenticated. Called on the transport's threads.
 */
final class AdminServer implements Transport.Acceptor {
    /** Beyond this, the channel of a request is closed, and its client retries. */
    private static final int MAX_QUEUED = 256;

    final ReplicaReports reports;
    final Uploads uploads;
    final ReplicaOperations steps;

    private final FleetAgent fleet;
    private final Verdict.Welcome welcome;

    private final OperationTable operations;

    private final EventLoop loop;
    private final EventLoop uploadLoop;

    /** Separate from Raft's threads, because a listing is long and may call the application. */
    private final EventLoop listingLoop;

    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicInteger inspections = new AtomicInteger();

    AdminServer(HostRuntime host) {
        HostResources resources = host.resources;
        this.welcome = new Verdict.Welcome(
                ProtocolLevel.HIGHEST,
                HostPacket.SUPPORTS_FLEETS,
                resources.directory.id(),
                MetadataGroup.MAX_BYTES,
                resources.environment.random(),
                0,
                resources.options.electionTimeoutMs());
        this.loop = resources.loop(LoopKind.RAFT, "pando-host-admin");
        this.listingLoop = resources.loop(LoopKind.NOTIFIER, "pando-host-listing");
        this.reports = new ReplicaReports(resources, host.replicas);
        this.uploadLoop = resources.loop(LoopKind.DISK, "pando-host-upload-reader");
        this.uploads = new Uploads(uploadLoop, resources.environment.disk(), resources.directory.path(), resources.log);
        this.fleet = resources.fleet;
        this.steps = new ReplicaOperations(host, uploads);
        this.operations = new OperationTable(loop, resources.address, steps::run);
    }

    /** Accepts channels until the multiplexer closes. */
    void listen(Multiplexer mux) {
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
    public ConnectionHandler accepted(Connection channel, Hello hello) {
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
                    dispatch(channel, packet);
                }
            }

            @Override
            public void closed(Connection closed, CloseReason reason) {
                // An operation continues, and a retry finds its outcome.
            }
        };
    }

    private void dispatch(Connection channel, Packet packet) {
        if (packet instanceof HostPacket.Locate locate) {
            enqueue(
                    loop,
                    channel,
                    () -> respond(
                            channel, serve(new Request.Find(locate.group())).thenApply(Request.Location::replica)));
        } else if (packet instanceof HostPacket.FleetMessage message) {
            enqueue(
                    loop,
                    channel,
                    () -> respond(
                            channel, Async.<HostPacket>start(() -> serveEncoded(Request.decode(message.bytes())))));
        } else if (packet instanceof HostPacket.ListReplicas list) {
            enqueue(listingLoop, channel, () -> respond(channel, reports.pageAfter(list.after(), List.of())));
        } else if (packet instanceof HostPacket.Operate operate) {
            enqueue(loop, channel, () -> operations.submit(operate, outcome -> respond(channel, outcome)));
        } else if (packet instanceof HostPacket.Upload upload
                && upload.bytes().remaining() <= HostPacket.Upload.MAX_BYTES) {
            enqueue(uploadLoop, channel, () -> respond(channel, uploads.write(upload)));
        } else {
            channel.close();
        }
    }

    private <T> CompletableFuture<HostPacket> serveEncoded(Request<T> request) {
        return serve(request)
                .thenApply(response -> new HostPacket.FleetMessage(
                        ByteBuffer.wrap(new RecordCodec<>(request.responseType()).encode(response))));
    }

    <T> CompletableFuture<T> serve(Request<T> request) {
        CompletableFuture<?> response;
        if (request instanceof Request.Inspect inspect) {
            if (inspections.incrementAndGet() > MAX_QUEUED) {
                inspections.decrementAndGet();
                return failedFuture(new OverloadedException("The host is busy with other listings. Retry later."));
            }
            response = CompletableFuture.supplyAsync(
                    () -> {
                        inspections.decrementAndGet();
                        return reports.pageAfter(inspect.after(), inspect.groups());
                    },
                    listingLoop);
        } else if (request instanceof Request.Keep keep) {
            response = CompletableFuture.supplyAsync(() -> uploads.keep(keep.upload()), uploadLoop);
        } else if (request instanceof Request.Find find && fleet.isStandalone()) {
            response = completedFuture(reports.locateWithoutFleet(find.group()));
        } else {
            response = fleet.serve(request);
        }
        return response.thenApply(request.responseType()::cast);
    }

    private void enqueue(EventLoop target, Connection channel, Runnable task) {
        if (queued.incrementAndGet() > MAX_QUEUED) {
            queued.decrementAndGet();
            channel.close();
            return;
        }
        target.execute(() -> {
            queued.decrementAndGet();
            task.run();
        });
    }

    private static void respond(Connection channel, HostPacket response) {
        if (!channel.send(0, response)) {
            channel.close();
        }
    }

    private static void respond(Connection channel, CompletableFuture<? extends HostPacket> response) {
        response.whenComplete(
                (packet, failure) -> respond(channel, failure == null ? packet : OperationTable.outcome(failure)));
    }
}
