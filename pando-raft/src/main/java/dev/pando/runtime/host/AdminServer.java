package dev.pando.runtime.host;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.internal.EventLoop;
import dev.pando.mux.Multiplexer;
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
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves a host's admin channels, each of which carries one request. Like the admin operations of a member, they are for
 * clients, whom the transport has authenticated. Called on the transport's threads.
 */
final class AdminServer implements Transport.Acceptor {
    /** Beyond this, the channel of a request is closed, and its client retries. */
    private static final int MAX_QUEUED = 256;

    private final Verdict.Welcome welcome;
    private final ReplicaReports reports;
    private final OperationTable operations;
    private final Uploads uploads;
    private final EventLoop loop;
    private final EventLoop uploadLoop;

    /** Separate from Raft's threads, because a listing is long and may call the application. */
    private final EventLoop listingLoop;

    private final AtomicInteger queued = new AtomicInteger();

    AdminServer(HostRuntime host) {
        HostResources resources = host.resources;
        this.welcome = new Verdict.Welcome(
                ProtocolLevel.HIGHEST,
                ClusterId.UNKNOWN,
                resources.directory.id(),
                resources.options.maxEntryBytes(),
                resources.environment.random(),
                0,
                resources.options.electionTimeoutMs());
        this.loop = resources.loop(LoopKind.RAFT, "pando-host-admin");
        this.listingLoop = resources.loop(LoopKind.NOTIFIER, "pando-host-listing");
        this.reports = new ReplicaReports(resources, host.replicas);
        this.uploadLoop = resources.loop(LoopKind.DISK, "pando-host-upload-reader");
        this.uploads = new Uploads(uploadLoop, resources.environment.disk(), resources.directory.path(), resources.log);
        this.operations = new OperationTable(loop, resources.address, new ReplicaOperations(host, uploads)::run);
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
            enqueue(loop, channel, () -> respond(channel, reports.locate(locate.group())));
        } else if (packet instanceof HostPacket.ListReplicas list) {
            enqueue(listingLoop, channel, () -> respond(channel, reports.pageAfter(list.after())));
        } else if (packet instanceof HostPacket.Operate operate) {
            enqueue(loop, channel, () -> operations.submit(operate, outcome -> respond(channel, outcome)));
        } else if (packet instanceof HostPacket.Upload upload
                && upload.bytes().remaining() <= HostPacket.Upload.MAX_BYTES) {
            enqueue(uploadLoop, channel, () -> respond(channel, uploads.write(upload)));
        } else {
            channel.close();
        }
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
}
