package dev.pando.runtime.snapshot;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves this member's snapshot to other members in chunks. A member that keeps sending requests can finish the
 * download that it started, even if a newer snapshot becomes current. Under a rate limit, chunks are smaller and
 * members are served round-robin, so that none of them times out. Runs on the node's event loop; disk reads run on the
 * reader loop.
 */
final class SnapshotServer {
    /** A transfer expires after this many election timeouts without a request. */
    private static final int IDLE_ELECTION_TIMEOUTS = 10;

    /** The number of chunks sent per election timeout under a rate limit. */
    private static final int CHUNKS_PER_TIMEOUT = 8;

    private static final int MIN_CHUNK_BYTES = 4 << 10;

    /** The maximum number of queued requests per member. It exceeds the window that any fetcher uses. */
    private static final int MAX_PENDING_READS = 16;

    /** The number of bytes read in one step when a snapshot is verified. */
    private static final int VERIFY_STEP_BYTES = 1 << 20;

    private final NodeContext node;
    private final CorruptionListener corruption;
    private final NodeResources resources;
    private final long bytesPerSecond;
    private final Map<MemberId, Transfer> transfers = new TreeMap<>();
    private long ticks;

    /** The round-robin order of members with queued requests. Each member appears at most once. */
    private final Deque<MemberId> queue = new ArrayDeque<>();

    /** Whether a snapshot is being verified because a member appears to have received it corrupt. */
    private boolean isVerifying;

    /** Whether the rate limit is delaying the next chunk. */
    private boolean isThrottled;

    private static final class Transfer {
        final SnapshotStore.Reader reader;
        final long fileBytes;

        /** The checkpoint files follow the snapshot file. */
        final long totalBytes;

        final Deque<PendingRead> pending = new ArrayDeque<>();
        long expiryTick;

        /**
         * Whether the snapshot file's end was requested. A member that then requests the first chunk has discarded its copy, and
         * should fetch the current snapshot instead.
         */
        boolean isReadToEnd;

        /** Whether data follows the last requested chunk. */
        boolean expectsRequests = true;

        Transfer(SnapshotStore.Reader reader) {
            this.reader = reader;
            this.fileBytes = reader.snapshot().fileBytes();
            this.totalBytes = fileBytes
                    + (reader instanceof FileSnapshotReader files
                            ? files.checkpoints().bytes()
                            : 0);
        }
    }

    /** The part of a read request that has not been served yet. */
    private record PendingRead(long requestId, long position, int bytes, Consumer<Packet> reply) {}

    SnapshotServer(NodeContext node, NodeResources resources, CorruptionListener corruption) {
        this.node = node;
        this.corruption = corruption;
        this.resources = resources;
        this.bytesPerSecond = resources.config().options().snapshotBytesPerSecond();
    }

    void query(MemberId from, Packet.SnapshotQuery query, Consumer<Packet> reply) {
        Transfer transfer = transfers.get(from);
        if (transfer != null && transfer.reader.snapshot().point().index() >= query.minIndex()) {
            transfer.pending.clear();
            offer(query, transfer, reply); // the member may already have part of this snapshot
            return;
        }
        end(from);
        if (resources.store().snapshots().isDamaged()) {
            corruption.onSnapshotRequested();
            reply.accept(rejection(query.requestId(), "This member's snapshot is corrupt."));
            return;
        }
        onReader(() -> {
            SnapshotStore.Reader reader = resources.store().snapshots().open();
            node.loop().execute(() -> opened(from, query, reader, reply));
        });
    }

    private void opened(
            MemberId from, Packet.SnapshotQuery query, SnapshotStore.@Nullable Reader reader, Consumer<Packet> reply) {
        if (reader == null) {
            corruption.onNewerSnapshotRequested(query.minIndex());
            reply.accept(rejection(query.requestId(), "This member has no snapshot."));
            return;
        }
        SnapshotStore.Snapshot snapshot = reader.snapshot();
        end(from); // in case the member sent the query twice
        if (node.isStopped() || snapshot.point().index() < query.minIndex()) {
            closeLater(reader);
            corruption.onNewerSnapshotRequested(query.minIndex());
            reply.accept(rejection(
                    query.requestId(),
                    "This member's snapshot only covers the log up to index "
                            + snapshot.point().index() + "."));
            return;
        }
        Transfer transfer = new Transfer(reader);
        transfers.put(from, transfer);
        offer(query, transfer, reply);
    }

    private void end(MemberId member) {
        Transfer ended = transfers.remove(member);
        if (ended != null) {
            closeLater(ended.reader);
        }
    }

    private void offer(Packet.SnapshotQuery query, Transfer transfer, Consumer<Packet> reply) {
        renew(transfer);
        SnapshotStore.Snapshot snapshot = transfer.reader.snapshot();
        reply.accept(
                new Packet.SnapshotOffer(query.requestId(), snapshot.point(), snapshot.id(), snapshot.fileBytes()));
    }

    void read(MemberId from, Packet.SnapshotRead read, Consumer<Packet> reply) {
        Transfer transfer = transfers.get(from);
        if (transfer != null && transfer.isReadToEnd && read.position() == 0) {
            transfers.remove(from);
            verify(transfer.reader);
            transfer = null;
        }
        if (transfer == null || transfer.reader.snapshot().id() != read.snapshot()) {
            reply.accept(
                    rejection(read.requestId(), "This snapshot is no longer being served; request the current one."));
            return;
        }
        if (read.position() > transfer.totalBytes) {
            reply.accept(
                    rejection(read.requestId(), "Offset " + read.position() + " is past the end of the snapshot."));
            return;
        }
        renew(transfer);
        long remaining =
                (read.position() < transfer.fileBytes ? transfer.fileBytes : transfer.totalBytes) - read.position();
        int bytes = (int) Math.min(remaining, Math.min(read.maxBytes(), Packet.SnapshotRead.MAX_BYTES));
        transfer.isReadToEnd |= read.position() + bytes >= transfer.fileBytes;
        transfer.expectsRequests = read.position() + bytes < transfer.totalBytes;
        PendingRead pending = new PendingRead(read.requestId(), read.position(), bytes, reply);
        if (bytesPerSecond == 0) {
            serveChunk(transfer, pending, bytes);
        } else if (transfer.pending.size() == MAX_PENDING_READS) {
            reply.accept(rejection(read.requestId(), "Too many snapshot chunk requests are pending; retry later."));
        } else {
            transfer.pending.add(pending);
            if (!queue.contains(from)) {
                queue.add(from);
            }
            if (!isThrottled) {
                serveNext();
            }
        }
    }

    /**
     * Verifies a snapshot that a member read completely and then requested again. The member may have found it corrupt,
     * because chunks are served without verification.
     */
    private void verify(SnapshotStore.Reader reader) {
        if (isVerifying) {
            closeLater(reader);
            return;
        }
        isVerifying = true;
        if (reader instanceof FileSnapshotReader files) {
            files.includeFiles();
        }
        verifyNext(reader, ByteBuffer.allocate(64 << 10));
    }

    /** Verifies the snapshot in steps, so that other reads can run in between. */
    private void verifyNext(SnapshotStore.Reader reader, ByteBuffer content) {
        onReader(() -> {
            boolean isDone = true;
            try {
                isDone = !verifyPart(reader, content) || node.isStopped();
            } finally {
                if (isDone) {
                    close(reader);
                    node.loop().execute(() -> isVerifying = false);
                } else {
                    node.loop().execute(() -> verifyNext(reader, content));
                }
            }
        });
    }

    /** Reads and verifies the next part of the snapshot. Returns false at the end. */
    private static boolean verifyPart(SnapshotStore.Reader reader, ByteBuffer content) throws IOException {
        int read = 0;
        for (long bytes = 0; read >= 0 && bytes < VERIFY_STEP_BYTES; bytes += read) {
            read = reader.read(content.clear());
        }
        return read >= 0;
    }

    private void serveChunk(Transfer transfer, PendingRead pending, int bytes) {
        long snapshot = transfer.reader.snapshot().id();
        onReader(() -> {
            try {
                ByteBuffer chunk = transfer.reader.piece(pending.position, bytes);
                Packet response = new Packet.SnapshotPiece(pending.requestId, snapshot, pending.position, chunk);
                node.loop().execute(() -> pending.reply.accept(response));
            } catch (IOException e) {
                corruption.found(e, CorruptionListener.NO_RETRY);
                node.loop().execute(() -> {
                    if (transfers.values().remove(transfer)) { // a replacement snapshot may be available soon
                        closeLater(transfer.reader);
                    }
                    pending.reply.accept(rejection(pending.requestId, "This member's snapshot is corrupt."));
                });
            }
        });
    }

    /** Serves a chunk to the next member in turn, and schedules the following chunk according to the rate limit. */
    private void serveNext() {
        isThrottled = false;
        while (!queue.isEmpty() && !isThrottled) {
            MemberId member = queue.remove();
            Transfer transfer = transfers.get(member);
            PendingRead pending = transfer == null ? null : transfer.pending.poll();
            if (transfer == null || pending == null) {
                continue; // the member has since requested another snapshot, or its transfer has expired
            }
            int bytes = Math.min(pending.bytes, chunkBytes());
            long durationNanos = bytes * 1_000_000_000L / bytesPerSecond;
            long waitNanos = serveInTurn(transfer, pending, bytes, durationNanos);
            if (bytes < pending.bytes) {
                transfer.pending.addFirst(new PendingRead(
                        pending.requestId, pending.position + bytes, pending.bytes - bytes, pending.reply));
            }
            if (!transfer.pending.isEmpty()) {
                queue.add(member);
            }
            renew(transfer);
            isThrottled = true;
            node.loop().schedule(waitNanos + durationNanos, this::serveNext);
        }
    }

    /** Serves a chunk after those that other replicas of the host have reserved time for. Returns that delay. */
    private long serveInTurn(Transfer transfer, PendingRead pending, int bytes, long durationNanos) {
        HostBudgets host = node.budgets().host();
        long waitNanos = host == null ? 0 : host.reserveSnapshotTime(node.loop().nanoTime(), durationNanos);
        if (waitNanos == 0) {
            serveChunk(transfer, pending, bytes);
        } else {
            node.loop().schedule(waitNanos, () -> {
                if (transfers.containsValue(transfer)) { // otherwise its reader is closed
                    serveChunk(transfer, pending, bytes);
                }
            });
        }
        return waitNanos;
    }

    private int chunkBytes() {
        double timeoutSeconds = node.config().electionTimeoutNanos() / 1e9;
        return (int) Math.max(
                MIN_CHUNK_BYTES,
                Math.min(Packet.SnapshotRead.MAX_BYTES, bytesPerSecond * timeoutSeconds / CHUNKS_PER_TIMEOUT));
    }

    boolean isIdle() {
        return transfers.isEmpty();
    }

    void tick(PeerLinks peers) {
        ticks++;
        transfers.forEach((member, transfer) -> {
            if (peers.isInTransit(member) && transfer.expectsRequests) {
                renew(transfer); // the member requests more only when a chunk is complete
            }
        });
        transfers.values().removeIf(transfer -> {
            boolean isExpired = transfer.expiryTick <= ticks;
            if (isExpired) {
                closeLater(transfer.reader);
            }
            return isExpired;
        });
    }

    void close() {
        transfers.values().forEach(transfer -> closeLater(transfer.reader));
        transfers.clear();
    }

    private void renew(Transfer transfer) {
        transfer.expiryTick =
                ticks + (long) IDLE_ELECTION_TIMEOUTS * node.config().electionTicks();
    }

    private static Packet rejection(long requestId, String detail) {
        return Rejections.response(requestId, Packet.Refusal.Code.INVALID, detail);
    }

    private void onReader(DiskTask task) {
        resources.loops().reader.execute(() -> {
            try {
                task.run();
            } catch (IOException e) {
                corruption.found(e, CorruptionListener.NO_RETRY);
            }
        });
    }

    private void closeLater(SnapshotStore.Reader reader) {
        resources.loops().reader.execute(() -> close(reader));
    }

    private void close(SnapshotStore.Reader reader) {
        Cleanup.close(reader::close, node.log(), "Could not close a snapshot after reading it: {}");
    }
}
