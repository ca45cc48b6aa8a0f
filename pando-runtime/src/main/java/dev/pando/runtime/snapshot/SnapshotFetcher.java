package dev.pando.runtime.snapshot;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.limit.Permits.Permit;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.log.DiskFullBackoff;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.StorageFullException;
import dev.pando.transport.Packet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the snapshot that this member needs in chunks, with several requests in flight. Resumes an interrupted
 * transfer after a lost connection, a leader change or a crash. {@link SnapshotSourceFailover} chooses the member to
 * fetch from. Runs on the node's event loop; disk writes run on the snapshot loop.
 */
final class SnapshotFetcher {
    private static final long WINDOW_BYTES = 4L * Packet.SnapshotRead.MAX_BYTES;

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
    private final SnapshotSourceFailover sources = new SnapshotSourceFailover();
    private final DiskFullBackoff diskFull = DiskFullBackoff.exponential();
    private final LogThrottle logThrottle;

    /** The member being fetched from; null if no fetch is in progress. */
    private @Nullable MemberId source;

    /** Counts the fetch against the limit of the host; null if there is no fetch or no host. */
    private @Nullable Permit permit;

    private @Nullable String lastRejection;

    private long minIndex;
    private long requestId;

    private State state = State.IDLE;

    /** Downloads the snapshot that the source offered; null until the offer arrives. */
    private @Nullable SnapshotReceiver receiver;

    /**
     * Ticks since the source last sent data. Ticks do not count while this member waits for its own disk or a slow link,
     * or is itself partitioned from the cluster.
     */
    private int idleTicks;

    /** The number of pending tasks on this member's disk. */
    private int diskTasks;

    private enum State {
        /** No query has been sent. If there is a source, the next tick sends one. */
        IDLE,
        AWAITING_OFFER,
        OPENING_FILE,
        RECEIVING,
        /** All chunks of a range have arrived, and the next range is being chosen or the snapshot verified. */
        COMPLETING
    }

    SnapshotFetcher(NodeContext node, NodeResources resources, SnapshotListener listener) {
        this.node = node;
        this.listener = listener;
        this.resources = resources;
        this.logThrottle = new LogThrottle(node.loop());
    }

    /** Starts or continues a fetch. Called repeatedly for as long as the Raft core needs a snapshot. */
    void fetch(Ready.Fetch request) {
        minIndex = request.minIndex();
        MemberId current = source;
        if (current == null
                && diskFull.isFull()
                && !diskFull.isRetryDue(node.loop().nanoTime())) {
            return;
        }
        if (current == null) {
            begin(sources.choose(request.source(), node.core().leader()));
        } else if (isOutdated()) {
            // The leader has taken a newer snapshot in the meantime, and its own snapshot stays usable longest.
            sources.abandonSource(current, node.core().leader());
            begin(sources.choose(current, node.core().leader()));
        }
    }

    /** Returns whether the snapshot being fetched no longer reaches the required index. */
    private boolean isOutdated() {
        return receiver != null && receiver.snapshot().point().index() < minIndex && state != State.COMPLETING;
    }

    private void begin(MemberId from) {
        end();
        HostBudgets host = node.budgets().host();
        if (host != null) {
            permit = host.tryStartFetch();
            if (permit == null) {
                return; // the Raft core repeats its request
            }
        }
        source = from;
        sendQuery(from);
    }

    /** Sends a snapshot query. The transfer resumes after any part received earlier. */
    private void sendQuery(MemberId from) {
        cancelRequest();
        requestId = node.nextRequestId();
        if (node.sendTo(from, new Packet.SnapshotQuery(requestId, minIndex))) {
            state = State.AWAITING_OFFER;
        }
    }

    /** Stops fetching. The part received so far stays on disk. */
    void end() {
        cancelRequest();
        source = null;
        idleTicks = 0;
        if (permit != null) {
            permit.release();
            permit = null;
        }
    }

    /** Cancels the current request, so that late responses to it are ignored. */
    private void cancelRequest() {
        if (receiver != null && state != State.OPENING_FILE) { // opened() closes a file that is still being opened
            onDisk(receiver::close);
        }
        receiver = null;
        state = State.IDLE;
        requestId = 0;
    }

    /**
     * Abandons a source that has no usable snapshot or has timed out, and fetches from the leader. If the leader was
     * that source, its next heartbeat names another.
     */
    private void abandonSource() {
        MemberId failed = source;
        end();
        if (failed != null) {
            MemberId leader = node.core().leader();
            sources.abandonSource(failed, leader);
            if (leader != null && !leader.equals(failed)) {
                begin(leader);
            }
        }
    }

    void offered(MemberId from, Packet.SnapshotOffer offer) {
        if (!from.equals(source) || offer.requestId() != requestId || receiver != null) {
            return;
        }
        if (offer.point().index() < minIndex) {
            abandonSource(); // older than the snapshot that was requested
            return;
        }
        SnapshotReceiver download = new SnapshotReceiver(offer, WINDOW_BYTES);
        receiver = download;
        state = State.OPENING_FILE;
        onDisk(() -> {
            long offset = download.open(resources.store().snapshots()::receive);
            node.loop().execute(() -> opened(from, download, offset));
        });
    }

    private void opened(MemberId from, SnapshotReceiver download, long offset) {
        sources.recordPartial(from, offset > 0);
        if (receiver != download) {
            onDisk(download::close);
            return;
        }
        state = State.RECEIVING;
        download.resumeAt(offset);
        if (offset > 0) {
            node.log()
                    .info(
                            "Resuming the transfer of the snapshot up to index {} at byte {}.",
                            download.snapshot().point().index(),
                            offset);
        }
        if (download.hasAllChunks()) {
            complete(from, download);
        } else {
            requestChunks(from, download);
        }
    }

    void chunkReceived(MemberId from, Packet.SnapshotPiece chunk) {
        SnapshotReceiver download = receiver;
        if (download == null
                || state != State.RECEIVING
                || !from.equals(source)
                || chunk.requestId() != requestId
                || !download.isNext(chunk)) {
            return;
        }
        if (!download.accept(chunk)) {
            int bytes = chunk.bytes().remaining();
            node.log().warn("Received a snapshot chunk of invalid size ({} bytes); retrying the transfer.", bytes);
            abandonSource();
            return;
        }
        idleTicks = 0;
        onDisk(() -> {
            if (download.write(chunk)) {
                node.loop().execute(() -> chunkWritten(from, download));
            }
        });
        if (download.hasAllChunks()) {
            complete(from, download);
        }
    }

    /** Requests more chunks only as earlier ones are written, which bounds the data waiting in memory. */
    private void chunkWritten(MemberId from, SnapshotReceiver download) {
        if (receiver == download) {
            sources.recordPartial(from, true);
            idleTicks = 0;
            if (state == State.RECEIVING) {
                requestChunks(from, download);
            }
        }
    }

    private void requestChunks(MemberId from, SnapshotReceiver download) {
        download.requestChunks(request -> node.sendTo(from, request.apply(requestId)));
    }

    private void complete(MemberId from, SnapshotReceiver download) {
        state = State.COMPLETING;
        onDisk(() -> {
            SnapshotReceiver.Range range = download.nextRange();
            if (range != null) {
                node.loop().execute(() -> {
                    if (receiver == download) {
                        state = State.RECEIVING;
                        download.continueWith(range);
                        requestChunks(from, download);
                    }
                });
                return;
            }
            SnapshotPoint point = download.complete();
            if (point == null) {
                return; // the write that failed has reported the full disk
            }
            node.loop().execute(() -> {
                if (receiver == download && !node.isStopped()) {
                    node.log().info("Received the snapshot up to index {}.", point.index());
                    sources.reset();
                    diskFull.recordSpaceAvailable();
                    listener.fetched(from, point);
                    end();
                }
            });
        });
    }

    /** Handles a rejection from another member. Returns whether it was for this fetcher's current request. */
    boolean rejected(MemberId from, Packet.Refused refused) {
        boolean isCurrent = from.equals(source) && refused.requestId() == requestId;
        if (isCurrent) {
            String message = "Member " + from.brief() + " rejected a snapshot request: "
                    + refused.refusal().detail();
            if (!message.equals(lastRejection)) { // the request is retried repeatedly
                node.log().info(message);
                lastRejection = message;
            }
            if (receiver == null) {
                abandonSource();
            } else {
                cancelRequest(); // the source restarted or expired the transfer: retry at the next tick
            }
        }
        return isCurrent;
    }

    boolean isIdle() {
        return source == null;
    }

    void tick(PeerLinks peers) {
        MemberId current = source;
        if (current == null || state == State.COMPLETING || diskTasks > 0) {
            return;
        }
        if (node.core().commitIndex() >= minIndex) {
            sources.reset();
            end(); // this member has caught up through log replication
            return;
        }
        if (!node.core().canCommit()) {
            if (permit != null) {
                end(); // lets another replica of the host fetch; this one resumes when a leader asks again
            }
            return; // no other member is known to be reachable
        }
        if (state != State.IDLE && peers.isInTransit(current)) {
            return; // the response may be crossing a slow link
        }
        idleTicks++;
        int timeoutTicks = RETRY_ELECTION_TIMEOUTS * node.config().electionTicks();
        if (idleTicks
                >= (sources.hasPartialFrom(current)
                        ? PARTIAL_ELECTION_TIMEOUTS * node.config().electionTicks()
                        : timeoutTicks)) {
            abandonSource();
        } else if (state == State.IDLE || idleTicks % timeoutTicks == 0) {
            sendQuery(current);
        }
    }

    private void onDisk(DiskTask task) {
        long id = requestId;
        diskTasks++;
        resources.loops().snapshots.execute(() -> {
            try {
                task.run();
            } catch (StorageFullException e) {
                ifCurrent(id, () -> onDiskFull(e));
            } catch (CorruptLogException e) {
                ifCurrent(id, () -> {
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

    private void ifCurrent(long id, Runnable task) {
        node.loop().execute(() -> {
            if (requestId == id) {
                task.run();
            }
        });
    }

    private void onDiskFull(StorageFullException cause) {
        diskFull.recordFailure(cause, node.loop().nanoTime());
        if (logThrottle.isDue()) {
            node.log().warn("Not enough disk space for the snapshot that this member needs: {}", cause.getMessage());
        }
        end();
    }
}
