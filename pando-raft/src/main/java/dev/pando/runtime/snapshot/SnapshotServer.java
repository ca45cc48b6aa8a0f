package dev.pando.runtime.snapshot;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.SnapshotStore;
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
 * snapshot that it started, even if a newer one becomes current. Under a rate limit, chunks are smaller and members are
 * served round-robin, so that none of them times out. Runs on the node's event loop; disk reads run on the reader loop.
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
    private static final int CHECKED_BYTES = 1 << 20;

    private final NodeContext node;
    private final CorruptionListener corruption;
    private final NodeResources resources;
    private final long bytesPerSecond;
    private final Map<MemberId, Served> served = new TreeMap<>();
    private long now;

    /** The round-robin order of members with queued requests. Each member appears at most once. */
    private final Deque<MemberId> turns = new ArrayDeque<>();

    /** Whether a snapshot is being verified because a member appears to have received it corrupt. */
    private boolean isChecking;

    /** Whether the rate limit is delaying the next chunk. */
    private boolean isThrottled;

    /** The state of one member's transfer. */
    private static final class Served {
        final SnapshotStore.Reader reader;
        final Deque<PendingRead> pending = new ArrayDeque<>();
        long untilTick;

        /**
         * Whether the last chunk was requested. A member that then requests the first chunk has discarded its copy, and
         * should fetch the current snapshot instead.
         */
        boolean isReadToEnd;

        Served(SnapshotStore.Reader reader, long untilTick) {
            this.reader = reader;
            this.untilTick = untilTick;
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
        Served begun = served.get(from);
        if (begun != null && begun.reader.snapshot().point().index() >= query.minIndex()) {
            begun.pending.clear();
            offer(query, begun, reply); // the member may already have part of this snapshot
            return;
        }
        end(from);
        if (resources.store().snapshots().isDamaged()) {
            corruption.isSnapshotWanted();
            reply.accept(refused(query.requestId(), "This member's snapshot is corrupt."));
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
            reply.accept(refused(query.requestId(), "This member has no snapshot."));
            return;
        }
        SnapshotStore.Snapshot snapshot = reader.snapshot();
        end(from); // in case the member sent the query twice
        if (node.isStopped() || snapshot.point().index() < query.minIndex()) {
            onReader(() -> close(reader));
            reply.accept(refused(
                    query.requestId(),
                    "This member's snapshot only covers the log up to index "
                            + snapshot.point().index() + "."));
            return;
        }
        Served begun = new Served(reader, now + idleTimeoutTicks());
        served.put(from, begun);
        offer(query, begun, reply);
    }

    private void end(MemberId member) {
        Served ended = served.remove(member);
        if (ended != null) {
            onReader(() -> close(ended.reader));
        }
    }

    private void offer(Packet.SnapshotQuery query, Served begun, Consumer<Packet> reply) {
        begun.untilTick = now + idleTimeoutTicks();
        SnapshotStore.Snapshot snapshot = begun.reader.snapshot();
        reply.accept(
                new Packet.SnapshotOffer(query.requestId(), snapshot.point(), snapshot.id(), snapshot.fileBytes()));
    }

    void read(MemberId from, Packet.SnapshotRead read, Consumer<Packet> reply) {
        Served reading = served.get(from);
        if (reading != null && reading.isReadToEnd && read.position() == 0) {
            served.remove(from);
            check(reading.reader);
            reading = null;
        }
        if (reading == null || reading.reader.snapshot().id() != read.snapshot()) {
            reply.accept(
                    refused(read.requestId(), "This snapshot is no longer being served; request the current one."));
            return;
        }
        if (read.position() > reading.reader.snapshot().fileBytes()) {
            reply.accept(refused(read.requestId(), "Offset " + read.position() + " is past the end of the snapshot."));
            return;
        }
        reading.untilTick = now + idleTimeoutTicks();
        long left = reading.reader.snapshot().fileBytes() - read.position();
        int bytes = (int) Math.min(left, Math.min(read.maxBytes(), Packet.SnapshotRead.MAX_BYTES));
        reading.isReadToEnd |= bytes == left;
        PendingRead pending = new PendingRead(read.requestId(), read.position(), bytes, reply);
        if (bytesPerSecond == 0) {
            serveChunk(reading, pending, bytes);
        } else if (reading.pending.size() == MAX_PENDING_READS) {
            reply.accept(refused(read.requestId(), "Too many snapshot chunk requests are pending; retry later."));
        } else {
            reading.pending.add(pending);
            if (!turns.contains(from)) {
                turns.add(from);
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
    private void check(SnapshotStore.Reader reader) {
        if (isChecking) {
            onReader(() -> close(reader));
            return;
        }
        isChecking = true;
        verifyNext(reader, ByteBuffer.allocate(64 << 10));
    }

    /** Verifies the snapshot in steps, so that other reads can run in between. */
    private void verifyNext(SnapshotStore.Reader reader, ByteBuffer content) {
        onReader(() -> {
            boolean isOver = true;
            try {
                isOver = !verifyPart(reader, content) || node.isStopped();
            } finally {
                if (isOver) {
                    close(reader);
                    node.loop().execute(() -> isChecking = false);
                } else {
                    node.loop().execute(() -> verifyNext(reader, content));
                }
            }
        });
    }

    /** Reads and verifies the next part of the snapshot. Returns false at the end. */
    private static boolean verifyPart(SnapshotStore.Reader reader, ByteBuffer content) throws IOException {
        int more = 0;
        for (long bytes = 0; more >= 0 && bytes < CHECKED_BYTES; bytes += more) {
            more = reader.read(content.clear());
        }
        return more >= 0;
    }

    private void serveChunk(Served reading, PendingRead pending, int bytes) {
        long snapshot = reading.reader.snapshot().id();
        onReader(() -> {
            Packet answer;
            try {
                ByteBuffer chunk = reading.reader.piece(pending.position, bytes);
                answer = new Packet.SnapshotPiece(pending.requestId, snapshot, pending.position, chunk);
            } catch (IOException e) {
                corruption.found(e, CorruptionListener.NO_RETRY);
                answer = refused(pending.requestId, "This member's snapshot is corrupt.");
            }
            Packet response = answer;
            node.loop().execute(() -> {
                if (response instanceof Packet.Refused) {
                    drop(reading); // a replacement snapshot may be available soon
                }
                pending.reply.accept(response);
            });
        });
    }

    private void drop(Served corrupt) {
        if (served.values().remove(corrupt)) {
            onReader(() -> close(corrupt.reader));
        }
    }

    /** Serves a chunk to the next member in turn, and schedules the following chunk according to the rate limit. */
    private void serveNext() {
        isThrottled = false;
        while (!turns.isEmpty() && !isThrottled) {
            MemberId member = turns.remove();
            Served reading = served.get(member);
            PendingRead pending = reading == null ? null : reading.pending.poll();
            if (reading == null || pending == null) {
                continue; // the member has since requested another snapshot, or its transfer has expired
            }
            int bytes = Math.min(pending.bytes, chunkBytes());
            serveChunk(reading, pending, bytes);
            if (bytes < pending.bytes) {
                reading.pending.addFirst(new PendingRead(
                        pending.requestId, pending.position + bytes, pending.bytes - bytes, pending.reply));
            }
            if (!reading.pending.isEmpty()) {
                turns.add(member);
            }
            reading.untilTick = now + idleTimeoutTicks();
            isThrottled = true;
            node.loop().schedule(bytes * 1_000_000_000L / bytesPerSecond, this::serveNext);
        }
    }

    private int chunkBytes() {
        double timeoutSeconds = node.config().electionTimeoutNanos() / 1e9;
        return (int) Math.max(
                MIN_CHUNK_BYTES,
                Math.min(Packet.SnapshotRead.MAX_BYTES, bytesPerSecond * timeoutSeconds / CHUNKS_PER_TIMEOUT));
    }

    void tick() {
        now++;
        served.values().removeIf(reading -> {
            boolean isOver = reading.untilTick <= now;
            if (isOver) {
                onReader(() -> close(reading.reader));
            }
            return isOver;
        });
    }

    /** Closes all transfers. Called when the member has stopped. */
    void close() {
        served.values().forEach(reading -> onReader(() -> close(reading.reader)));
        served.clear();
    }

    private long idleTimeoutTicks() {
        return (long) IDLE_ELECTION_TIMEOUTS * node.config().electionTicks();
    }

    private static Packet refused(long requestId, String detail) {
        return new Packet.Refused(requestId, new Packet.Refusal(Packet.Refusal.Code.INVALID, null, detail));
    }

    /** An operation that uses the disk. */
    private interface DiskTask {
        void run() throws IOException;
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

    private void close(SnapshotStore.Reader reader) {
        try {
            reader.close();
        } catch (IOException e) {
            node.log().info("Could not close a snapshot after reading it: {}", e.toString());
        }
    }
}
