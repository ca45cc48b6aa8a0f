package dev.pando.runtime.snapshot;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.log.DiskFullBackoff;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import dev.pando.transport.Packet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the snapshot that this member needs in chunks, with several requests in flight. Resumes an interrupted
 * transfer after a lost connection, a leader change or a crash. {@link SnapshotSourceSelector} chooses the member to
 * fetch from. Runs on the node's event loop; disk writes run on the snapshot loop.
 */
final class SnapshotFetcher {
    /** The maximum number of chunks requested but not yet received. */
    private static final int WINDOW = 4;

    /**
     * Election timeouts without a chunk before a retry, which goes to another member if the source has sent nothing.
     */
    private static final int RETRY_ELECTION_TIMEOUTS = 2;

    /**
     * Election timeouts without a chunk before abandoning a source that has sent part of its snapshot. This is longer
     * because another member's snapshot must be fetched from the start.
     */
    private static final int PARTIAL_ELECTION_TIMEOUTS = 6;

    private final NodeContext node;
    private final SnapshotListener listener;
    private final NodeResources resources;
    private final SnapshotSourceSelector sources = new SnapshotSourceSelector();
    private final DiskFullBackoff diskFull = DiskFullBackoff.askedSeldom();
    private final LogThrottle logThrottle;

    /** The member being fetched from; null if no fetch is in progress. */
    private @Nullable MemberId source;

    private @Nullable String lastRejection;

    private long minIndex;
    private long requestId;

    /** Whether the snapshot query has been sent. */
    private boolean isQuerySent;

    /** The snapshot that the source offered; null until the offer arrives. */
    private Packet.@Nullable SnapshotOffer offer;

    private SnapshotStore.@Nullable Transfer transfer;

    /** The offset of the next chunk to request. */
    private long requestedTo;

    /** The offset of the next chunk to write. */
    private long receivedTo;

    /** Whether all chunks have arrived, so that the snapshot is being verified or installed. */
    private boolean isComplete;

    /**
     * Ticks since the source last sent data. Ticks do not count while this member waits for its own disk or is itself
     * partitioned from the cluster.
     */
    private int silentTicks;

    /** The number of pending tasks on this member's disk. */
    private int diskTasks;

    SnapshotFetcher(NodeContext node, NodeResources resources, SnapshotListener listener) {
        this.node = node;
        this.listener = listener;
        this.resources = resources;
        this.logThrottle = new LogThrottle(node.loop());
    }

    /** Starts or continues a fetch. Called repeatedly for as long as the Raft core needs a snapshot. */
    void fetch(Ready.Fetch wanted) {
        minIndex = wanted.minIndex();
        MemberId current = source;
        if (current == null
                && diskFull.isLacking()
                && !diskFull.mayBeThere(node.loop().nanoTime())) {
            return;
        }
        if (current == null) {
            begin(sources.choose(wanted.source(), node.core().leader()));
        } else if (isOutdated()) {
            // The leader has taken a newer snapshot in the meantime, and its own snapshot stays usable longest.
            sources.abandonSource(current, node.core().leader());
            begin(sources.choose(current, node.core().leader()));
        }
    }

    /** Returns whether the snapshot being fetched no longer reaches the required index. */
    private boolean isOutdated() {
        return offer != null && offer.point().index() < minIndex && !isComplete;
    }

    private void begin(MemberId from) {
        end();
        source = from;
        sendQuery(from);
    }

    /** Sends a snapshot query. The transfer resumes after any part received earlier. */
    private void sendQuery(MemberId from) {
        cancelRequest();
        requestId = node.nextRequestId();
        isQuerySent = node.sendTo(from, new Packet.SnapshotQuery(requestId, minIndex));
    }

    /** Stops fetching. The part received so far stays on disk. */
    private void end() {
        cancelRequest();
        source = null;
        silentTicks = 0;
    }

    /** Cancels the current request, so that late responses to it are ignored. */
    private void cancelRequest() {
        SnapshotStore.Transfer open = transfer;
        if (open != null) {
            onDisk(open::close);
        }
        offer = null;
        transfer = null;
        isQuerySent = false;
        isComplete = false;
        requestId = 0;
    }

    /** Abandons a source that has no usable snapshot. The next source is the leader, or a member that it names. */
    private void abandonSource() {
        MemberId current = source;
        end();
        if (current != null) {
            sources.abandonSource(current, node.core().leader());
            fallBackToLeader(current);
        }
    }

    /** Fetches from the leader, unless the leader was the failed source: then its next heartbeat names a source. */
    private void fallBackToLeader(MemberId asked) {
        MemberId leader = node.core().leader();
        if (leader != null && !leader.equals(asked)) {
            begin(leader);
        }
    }

    void offered(MemberId from, Packet.SnapshotOffer offered) {
        if (!from.equals(source) || offered.requestId() != requestId || offer != null) {
            return;
        }
        if (offered.point().index() < minIndex) {
            abandonSource(); // older than the snapshot that was requested
            return;
        }
        offer = offered;
        long id = requestId;
        onDisk(() -> {
            SnapshotStore.Transfer begun = resources
                    .store()
                    .snapshots()
                    .receive(new SnapshotStore.Snapshot(offered.point(), offered.snapshot(), offered.fileBytes()));
            long received = begun.received();
            node.loop().execute(() -> begun(id, from, offered, begun, received));
        });
    }

    private void begun(
            long id, MemberId from, Packet.SnapshotOffer offered, SnapshotStore.Transfer begun, long received) {
        sources.has(from, received > 0);
        if (requestId != id) {
            onDisk(begun::close);
            return;
        }
        transfer = begun;
        requestedTo = received;
        receivedTo = received;
        if (received > 0) {
            node.log()
                    .info(
                            "Resuming the transfer of the snapshot up to index {} at byte {} of {}.",
                            offered.point().index(),
                            received,
                            offered.fileBytes());
        }
        requestChunks();
    }

    void chunkReceived(MemberId from, Packet.SnapshotPiece chunk) {
        Packet.SnapshotOffer fetched = offer;
        SnapshotStore.Transfer open = transfer;
        if (!from.equals(source)
                || fetched == null
                || open == null
                || chunk.requestId() != requestId
                || chunk.snapshot() != fetched.snapshot()
                || chunk.position() != receivedTo
                || isComplete) {
            return;
        }
        int bytes = chunk.bytes().remaining();
        if (bytes == 0 || receivedTo + bytes > fetched.fileBytes()) {
            node.log().warn("Received a snapshot chunk of invalid size ({} bytes); retrying the transfer.", bytes);
            abandonSource();
            return;
        }
        silentTicks = 0;
        long position = receivedTo;
        receivedTo += bytes;
        long id = requestId;
        onDisk(() -> {
            if (open.received() != position) {
                return; // an earlier chunk did not fit on the disk
            }
            open.append(chunk.bytes().duplicate());
            node.loop().execute(() -> {
                if (requestId == id) {
                    sources.has(from, true);
                    silentTicks = 0;
                    requestChunks();
                }
            });
        });
        if (receivedTo == fetched.fileBytes()) {
            complete(from, open, fetched, id);
        }
    }

    /** Requests more chunks. Called as chunks are written, which bounds the data waiting in memory. */
    private void requestChunks() {
        Packet.SnapshotOffer fetched = offer;
        SnapshotStore.Transfer open = transfer;
        MemberId from = source;
        if (fetched == null || open == null || from == null || isComplete) {
            return;
        }
        if (receivedTo == fetched.fileBytes()) {
            complete(from, open, fetched, requestId);
            return;
        }
        long most = Packet.SnapshotRead.MAX_BYTES;
        while (requestedTo < fetched.fileBytes() && requestedTo < receivedTo + WINDOW * most) {
            node.sendTo(from, new Packet.SnapshotRead(requestId, fetched.snapshot(), requestedTo, (int) most));
            requestedTo += most;
        }
    }

    private void complete(MemberId from, SnapshotStore.Transfer open, Packet.SnapshotOffer fetched, long id) {
        if (isComplete) {
            return;
        }
        isComplete = true;
        onDisk(() -> {
            if (open.received() < fetched.fileBytes()) {
                return; // part of the snapshot did not fit on the disk
            }
            SnapshotPoint point = open.complete();
            node.loop().execute(() -> {
                if (requestId == id && !node.isStopped()) {
                    node.log().info("Received the snapshot up to index {}.", point.index());
                    sources.reset();
                    diskFull.isThere();
                    listener.fetched(from, point);
                    end();
                }
            });
        });
    }

    /** Handles a rejection from another member. Returns whether it was for this fetcher's current request. */
    boolean refused(MemberId from, Packet.Refused refused) {
        boolean isOurs = from.equals(source) && refused.requestId() == requestId;
        if (isOurs) {
            String message = "Member " + from.brief() + " rejected a snapshot request: "
                    + refused.refusal().detail();
            if (!message.equals(lastRejection)) { // the request is retried repeatedly
                node.log().info(message);
                lastRejection = message;
            }
            if (offer == null) {
                abandonSource();
            } else {
                cancelRequest(); // the source restarted or expired the transfer: retry at the next tick
            }
        }
        return isOurs;
    }

    void tick() {
        MemberId current = source;
        if (current == null || isComplete || diskTasks > 0) {
            return;
        }
        if (node.core().commitIndex() >= minIndex) {
            sources.reset();
            end(); // this member has caught up through log replication
            return;
        }
        if (!node.core().canCommit()) {
            return; // no other member is known to be reachable
        }
        silentTicks++;
        int timeoutTicks = RETRY_ELECTION_TIMEOUTS * node.config().electionTicks();
        if (silentTicks
                >= (sources.hasPartOf(current)
                        ? PARTIAL_ELECTION_TIMEOUTS * node.config().electionTicks()
                        : timeoutTicks)) {
            end();
            sources.abandonSource(current, node.core().leader());
            fallBackToLeader(current);
        } else if (!isQuerySent || silentTicks % timeoutTicks == 0) {
            sendQuery(current);
        }
    }

    void close() {
        end();
    }

    /** An operation that uses the disk. */
    private interface DiskTask {
        void run() throws IOException;
    }

    private void onDisk(DiskTask task) {
        long id = requestId;
        diskTasks++;
        resources.loops().snapshots.execute(() -> {
            try {
                task.run();
            } catch (StorageFullException e) {
                failed(id, () -> onDiskFull(e));
            } catch (CorruptLogException e) {
                failed(id, () -> {
                    node.log().warn("Received a corrupt snapshot; fetching it again: {}", e.getMessage());
                    abandonSource();
                });
            } catch (IOException e) {
                node.loop().execute(() -> node.storageFailed(e));
            } finally {
                node.loop().execute(() -> diskTasks--);
            }
        });
    }

    private void failed(long id, Runnable then) {
        node.loop().execute(() -> {
            if (requestId == id) {
                then.run();
            }
        });
    }

    private void onDiskFull(StorageFullException cause) {
        diskFull.lacks(cause, node.loop().nanoTime());
        if (logThrottle.isDue()) {
            node.log().warn("Not enough disk space for the snapshot that this member needs: {}", cause.getMessage());
        }
        end();
    }
}
