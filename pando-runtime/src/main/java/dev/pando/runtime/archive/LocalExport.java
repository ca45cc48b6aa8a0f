package dev.pando.runtime.archive;

import dev.pando.ClosedException;
import dev.pando.archive.ArchivedLog;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.channel.ClientShare;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.snapshot.ExportServer;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Lets the archiver use the {@link ExportServer} like a client that takes a backup. Thread-safe. */
final class LocalExport implements ArchivedLog.Export {
    private final NodeContext node;
    private final ExportServer server;
    private final PendingCalls untilStop;
    private final Connection connection = new Responses();

    private volatile CompletableFuture<Packet> pending = new CompletableFuture<>();
    private volatile boolean isClosed;

    LocalExport(NodeContext node, ExportServer server, PendingCalls untilStop) {
        this.node = node;
        this.server = server;
        this.untilStop = untilStop;
    }

    @Override
    public CompletableFuture<Packet> call(LongFunction<Packet> request) {
        CompletableFuture<Packet> response = new CompletableFuture<>();
        pending = response;
        untilStop.add(response, connection::close);
        node.executeUnlessStopped(() -> {
            if (isClosed) {
                connection.close();
            } else {
                server.received(connection, ClientShare.UNLIMITED, request.apply(node.nextRequestId()));
            }
        });
        return response;
    }

    @Override
    public void close() {
        isClosed = true;
        node.executeUnlessStopped(() -> server.connectionClosed(connection));
    }

    private final class Responses implements Connection {
        @Override
        public boolean send(long group, Packet packet) {
            pending.complete(packet);
            return true;
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "the archive";
        }

        @Override
        public void close() {
            isClosed = true;
            pending.completeExceptionally(new ClosedException("The member has stopped, or its disk is full."));
        }
    }
}
