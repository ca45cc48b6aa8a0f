package dev.pando.runtime.snapshot;

import dev.pando.CompactedException;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.channel.ClientShare.Resource;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves clients the verified content of this member's snapshot and, for backups, the entries after it. A connection
 * has one export with one request in flight, which bounds the memory that it uses. Runs on the node's event loop; the
 * snapshot is read on the reader loop.
 */
public final class ExportServer {
    private final NodeContext node;
    private final EventLoop readerLoop;
    private final FileSnapshotStore snapshots;
    private final CorruptionListener corruption;
    private final EntryDispatcher dispatcher;
    private final BackupRetention retention;

    /** Brings the snapshot up to date for a backup, and then runs a task. */
    private final Consumer<Runnable> beforeBackup;

    private final Map<Connection, Export> exports = new LinkedHashMap<>();

    public ExportServer(
            NodeContext node,
            NodeResources resources,
            CorruptionListener corruption,
            EntryDispatcher dispatcher,
            BackupRetention retention,
            Consumer<Runnable> beforeBackup) {
        this.node = node;
        this.readerLoop = resources.loops().reader;
        this.snapshots = FileSnapshotStore.of(resources.store());
        this.corruption = corruption;
        this.dispatcher = dispatcher;
        this.retention = retention;
        this.beforeBackup = beforeBackup;
    }

    /** Handles a client's packet. Returns whether it belonged to an export. */
    public boolean received(Connection connection, ClientShare share, Packet packet) {
        if (!(packet instanceof Packet.ExportOpen
                || packet instanceof Packet.ExportRead
                || packet instanceof Packet.ExportEntries)) {
            return false;
        }
        Export export = exports.get(connection);
        if (export == null) {
            if (!share.hasCapacity(Resource.EXPORTS)) {
                String detail = "The host serves too many backups and snapshots; close some, or retry.";
                node.respond(connection, Rejections.response(requestIdOf(packet), Refusal.Code.BUSY, detail));
                return true;
            }
            share.add(Resource.EXPORTS, 1);
            export = new Export(connection, share);
            exports.put(connection, export);
        }
        if (export.isBusy) {
            connection.close(); // a second request in flight violates the protocol
            return true;
        }
        export.isBusy = true;
        export.latestRequest = packet;
        if (packet instanceof Packet.ExportOpen open) {
            export.open(open);
        } else if (packet instanceof Packet.ExportRead read) {
            export.read(read);
        } else if (packet instanceof Packet.ExportEntries entries) {
            export.entries(entries);
        }
        return true;
    }

    private static long requestIdOf(Packet request) {
        if (request instanceof Packet.ExportOpen open) {
            return open.requestId();
        }
        return request instanceof Packet.ExportRead read
                ? read.requestId()
                : ((Packet.ExportEntries) request).requestId();
    }

    /** Disconnects the clients that keep an obsolete snapshot's file from being deleted, if the disk is full. */
    public void tick(boolean isDiskFull) {
        SnapshotStore.Snapshot current = isDiskFull ? snapshots.current() : null;
        if (current == null) {
            return;
        }
        for (Export export : List.copyOf(exports.values())) {
            if (export.openIndex > 0 && export.openIndex < current.point().index()) {
                node.log()
                        .warn(
                                "Disconnecting the client at {}, which is reading an obsolete snapshot: this member's"
                                        + " disk is full.",
                                export.connection.remoteAddress());
                connectionClosed(export.connection);
                export.connection.close();
            }
        }
    }

    /** Returns the latest request of the connection's export; empty if it has no export. */
    public Optional<Packet> latestRequest(Connection connection) {
        Export export = exports.get(connection);
        return Optional.ofNullable(export == null ? null : export.latestRequest);
    }

    public void connectionClosed(Connection connection) {
        Export export = exports.remove(connection);
        if (export != null) {
            export.close();
        }
    }

    public void close() {
        List.copyOf(exports.keySet()).forEach(this::connectionClosed);
    }

    private interface SnapshotRead {
        Packet respond() throws IOException;
    }

    private final class Export {
        private final Connection connection;
        private final ClientShare share;
        private boolean isBusy;
        private @Nullable Packet latestRequest;

        /** The last index that this client does not need from the log; -1 unless it is making a backup. */
        private long heldAfter = -1;

        /** The last index that the open snapshot covers; 0 if none is open. */
        private long openIndex;

        private EntryDispatcher.@Nullable Feed feed;

        // Used only on the reader loop.
        private SnapshotStore.@Nullable Reader reader;
        private @Nullable InputStream content;

        Export(Connection connection, ClientShare share) {
            this.connection = connection;
            this.share = share;
        }

        void open(Packet.ExportOpen request) {
            if (request.forBackup()) {
                beforeBackup.accept(() -> openCurrent(request));
            } else {
                openCurrent(request);
            }
        }

        private void openCurrent(Packet.ExportOpen request) {
            if (exports.get(connection) != this) {
                return; // the client has left
            }
            if (snapshots.isDamaged()) {
                respond(Rejections.response(request.requestId(), Refusal.Code.CLOSED, "Its snapshot is corrupt."));
                return;
            }
            // A compaction that is already queued deletes only what the snapshot to be opened covers.
            hold(request.forBackup() ? 0 : -1);
            onReaderLoop(request.requestId(), () -> openSnapshot(request));
        }

        private Packet openSnapshot(Packet.ExportOpen request) throws IOException {
            closeSnapshot();
            FileSnapshotReader opened = snapshots.open();
            reader = opened;
            if (opened == null) {
                return new Packet.ExportOpened(request.requestId(), SnapshotPoint.NONE, 0, false);
            }
            boolean hasStateMachines = false;
            if (request.forBackup()) {
                content = SnapshotCodec.stream(opened.asArchive());
            } else {
                SnapshotCodec.Input in = new SnapshotCodec.Input(opened);
                in.sessions();
                hasStateMachines = in.hasStateMachines();
                content = in.rest();
            }
            SnapshotStore.Snapshot snapshot = opened.snapshot();
            return new Packet.ExportOpened(request.requestId(), snapshot.point(), snapshot.id(), hasStateMachines);
        }

        void read(Packet.ExportRead request) {
            onReaderLoop(request.requestId(), () -> {
                if (content == null) {
                    return Rejections.response(request.requestId(), Refusal.Code.INVALID, "No snapshot is open.");
                }
                byte[] chunk = new byte[Packet.ExportChunk.MAX_BYTES];
                int length = content.readNBytes(chunk, 0, chunk.length);
                if (length == 0) {
                    closeSnapshot();
                }
                return new Packet.ExportChunk(request.requestId(), ByteBuffer.wrap(chunk, 0, length));
            });
        }

        private void onReaderLoop(long requestId, SnapshotRead read) {
            readerLoop.execute(() -> {
                try {
                    respondLater(read.respond());
                } catch (IOException e) {
                    closeSnapshot();
                    corruption.found(e, CorruptionListener.NO_RETRY);
                    String detail = "Its snapshot cannot be read: " + Failures.messageOf(e);
                    // CLOSED makes the client try another member.
                    respondLater(Rejections.response(requestId, Refusal.Code.CLOSED, detail));
                }
            });
        }

        void entries(Packet.ExportEntries request) {
            if (request.fromIndex() < 1 || request.toIndex() < request.fromIndex()) {
                String detail = "Indexes " + request.fromIndex() + " to " + request.toIndex() + " are not a range.";
                respond(Rejections.response(request.requestId(), Refusal.Code.INVALID, detail));
                return;
            }
            hold(request.fromIndex() - 1);
            feed = dispatcher.feed(request.fromIndex(), request.toIndex(), new Batch(this, request.requestId()));
            feed.credit(Packet.ExportChunk.MAX_BYTES);
        }

        private void hold(long index) {
            heldAfter = index;
            if (index < 0) {
                retention.release(connection);
            } else {
                retention.hold(connection, index);
            }
        }

        /** Called by any thread. */
        void respondLater(Packet response) {
            node.loop().execute(() -> respond(response));
        }

        private void respond(Packet response) {
            if (exports.get(connection) != this) {
                return;
            }
            isBusy = false;
            closeFeed();
            if (response instanceof Packet.ExportOpened opened) {
                openIndex = opened.point().index();
            } else if (response instanceof Packet.ExportChunk chunk
                    && !chunk.bytes().hasRemaining()) {
                openIndex = 0;
            }
            hold(heldAfter >= 0 && response instanceof Packet.ExportOpened ? openIndex : heldAfter);
            if (!connection.send(node.group(), response)) {
                connection.close(); // the client continues over a new connection
            }
        }

        private void closeFeed() {
            if (feed != null) {
                feed.close();
                feed = null;
            }
        }

        private void closeSnapshot() {
            SnapshotStore.Reader open = reader;
            reader = null;
            content = null;
            if (open != null) {
                Cleanup.close(open::close, node.log(), "Could not close a snapshot after reading it: {}");
            }
        }

        void close() {
            share.add(Resource.EXPORTS, -1);
            retention.release(connection);
            closeFeed();
            readerLoop.execute(this::closeSnapshot);
        }
    }

    /** Collects the entries of one response. Called on the callback loop. */
    private static final class Batch implements EntryDispatcher.Sink {
        private final Export export;
        private final long requestId;
        private final List<LogEntry> entries = new ArrayList<>();
        private long bytes;
        private boolean isSent;

        Batch(Export export, long requestId) {
            this.export = export;
            this.requestId = requestId;
        }

        @Override
        public void accept(List<LogEntry> delivered) {
            for (int i = 0; i < delivered.size() && !isSent; i++) { // a delivery may exceed the size of a frame
                LogEntry entry = delivered.get(i);
                entries.add(entry);
                bytes += entry.length();
                if (bytes >= Packet.ExportChunk.MAX_BYTES) {
                    send(new Packet.TailEntries(requestId, entries));
                }
            }
        }

        @Override
        public void ended(@Nullable Throwable cause) {
            if (cause == null) {
                send(new Packet.TailEntries(requestId, entries));
            } else if (cause instanceof CompactedException compacted) {
                send(new Packet.Compacted(requestId, compacted.snapshotIndex(), Failures.messageOf(cause)));
            } else {
                send(Rejections.response(requestId, Refusal.Code.CLOSED, Failures.messageOf(cause)));
            }
        }

        private void send(Packet response) {
            if (!isSent) {
                isSent = true;
                export.respondLater(response);
            }
        }
    }
}
