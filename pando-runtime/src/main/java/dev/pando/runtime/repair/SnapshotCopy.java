package dev.pando.runtime.repair;

import dev.pando.core.RaftCore;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.DiskTask;
import dev.pando.runtime.snapshot.SnapshotReceiver;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.StorageFullException;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to replace this member's snapshot by another member's. A member needs that if its own snapshot is
 * corrupt, or if it cannot take one. Unlike Raft's snapshot installation, a copy keeps the local log, so the snapshot
 * must end at an entry of that log.
 *
 * <p>The constructor connects to the source. The attempt then asks for an offer, downloads the missing byte ranges in
 * chunks, waits for {@linkplain #approveUpTo approval} if its owner requires that, and makes the snapshot the current
 * one. Runs on the node's event loop; the snapshot is written on the snapshot loop.
 */
final class SnapshotCopy implements RepairConnection.Handler {
    private final NodeContext node;
    private final NodeResources resources;
    private final long minIndex;
    private final LongSupplier maxIndex;
    private final Consumer<Result> onResult;
    private final RepairConnection connection;

    /** Null until the member offers a usable snapshot. */
    private @Nullable SnapshotReceiver receiver;

    /** A throttled source serves one request in several chunks. Only the last write may continue the transfer. */
    private int pendingWrites;

    /** The highest index of a snapshot that may become the current one. */
    private long approvedIndex = Long.MAX_VALUE;

    /** The download, while it is complete and waits for approval. */
    private @Nullable SnapshotReceiver unapproved;

    private boolean isEnded;

    enum Result {
        COPIED,
        /** The transfer failed, or the snapshot will become usable. */
        RETRY,
        /** The source offers no snapshot from which the local log continues. */
        UNUSABLE,
        NO_RESPONSE
    }

    /** @param maxIndex supplies the highest index that the snapshot may cover, which must be committed */
    SnapshotCopy(
            NodeContext node,
            NodeResources resources,
            PeerDialer dialer,
            Server source,
            long minIndex,
            LongSupplier maxIndex,
            Consumer<Result> onResult) {
        this.node = node;
        this.resources = resources;
        this.minIndex = minIndex;
        this.maxIndex = maxIndex;
        this.onResult = onResult;
        this.connection = RepairConnection.open(node, dialer, source, this);
    }

    @Override
    public void opened(Verdict.Welcome welcome) {
        connection.send(id -> new Packet.SnapshotQuery(id, minIndex));
    }

    @Override
    public void received(Packet packet) {
        SnapshotReceiver download = receiver;
        if (download == null) {
            receiveOffer(packet);
        } else {
            receiveChunk(download, packet);
        }
    }

    private void receiveOffer(Packet packet) {
        if (!(packet instanceof Packet.SnapshotOffer offer)) {
            finish(Result.UNUSABLE);
            return;
        }
        if (!isUsable(offer.point())) {
            boolean mayBecomeUsable = isInLog(offer.point()) || isAhead(offer.point());
            finish(mayBecomeUsable ? Result.RETRY : Result.UNUSABLE);
            return;
        }
        SnapshotReceiver download = new SnapshotReceiver(offer, SnapshotReceiver.ONE_REQUEST);
        receiver = download;
        // A copy never resumes an earlier download.
        writeThenContinue(download, () -> download.open(resources.store().snapshots()::replace));
    }

    private void receiveChunk(SnapshotReceiver download, Packet packet) {
        if (!(packet instanceof Packet.SnapshotPiece chunk)) {
            finish(Result.RETRY);
            return;
        }
        boolean isExpected = download.accept(chunk);
        if (isExpected) {
            writeThenContinue(download, () -> download.write(chunk));
        } else {
            finish(Result.RETRY);
        }
    }

    /**
     * Returns whether this member will still catch up to the snapshot, through the log or by installing that snapshot.
     * This holds only while it knows a leader, since it may have been removed.
     */
    private boolean isAhead(SnapshotPoint point) {
        return point.index() > node.core().durableIndex() && node.core().leader() != null;
    }

    private boolean isUsable(SnapshotPoint point) {
        return isInLog(point) && point.index() <= maxIndex.getAsLong();
    }

    /** Returns whether the local log continues from the snapshot. */
    private boolean isInLog(SnapshotPoint point) {
        RaftCore core = node.core();
        return point.index() >= core.baseIndex()
                && point.index() <= core.durableIndex()
                && core.termAt(point.index()) == point.term();
    }

    private void writeThenContinue(SnapshotReceiver download, DiskTask write) {
        connection.cancelTimeout(); // local disk time does not count against the other member
        pendingWrites++;
        onDisk(() -> {
            write.run();
            node.loop().execute(() -> onWritten(download));
        });
    }

    private void onWritten(SnapshotReceiver download) {
        pendingWrites--;
        if (pendingWrites == 0) {
            requestNext(download);
        }
    }

    private void requestNext(SnapshotReceiver download) {
        if (isEnded) {
            return;
        }
        if (download.hasAllChunks()) {
            onDisk(() -> {
                SnapshotReceiver.Range range = download.nextRange();
                node.loop().execute(() -> continueWith(download, range));
            });
        } else {
            connection.restartTimeout();
            download.requestChunks(connection::send);
        }
    }

    /** @param range the next bytes to download; null if the download is complete */
    private void continueWith(SnapshotReceiver download, SnapshotReceiver.@Nullable Range range) {
        if (range != null) {
            download.continueWith(range);
            requestNext(download);
        } else if (!isEnded) {
            connection.close();
            unapproved = download;
            completeIfApproved();
        }
    }

    /** Keeps a snapshot beyond an index from becoming the current one, until a later call allows it. */
    void approveUpTo(long index) {
        approvedIndex = index;
        completeIfApproved();
    }

    private void completeIfApproved() {
        SnapshotReceiver download = unapproved;
        if (download != null && !isEnded && download.snapshot().point().index() <= approvedIndex) {
            unapproved = null;
            onDisk(() -> makeCurrent(download));
        }
    }

    private void makeCurrent(SnapshotReceiver download) throws IOException {
        SnapshotPoint stored = download.complete();
        Result result = stored == null ? Result.RETRY : Result.COPIED;
        node.loop().execute(() -> finish(result));
    }

    private void onDisk(DiskTask task) {
        resources.loops().snapshots.execute(() -> {
            try {
                task.run();
            } catch (CorruptLogException | StorageFullException e) {
                node.log().warn("Could not copy another member's snapshot: {}", e.getMessage());
                node.loop().execute(() -> finish(Result.RETRY));
            } catch (IOException e) {
                node.loop().execute(() -> node.storageFailed(e));
            }
        });
    }

    @Override
    public void lost(@Nullable CloseReason reason) {
        finish(receiver == null ? Result.NO_RESPONSE : Result.RETRY);
    }

    private void finish(Result result) {
        if (!isEnded) {
            end();
            onResult.accept(result);
        }
    }

    /** Ends the attempt without a result. */
    void end() {
        isEnded = true;
        connection.close();
        SnapshotReceiver download = receiver;
        if (download != null) {
            resources.loops().snapshots.execute(() -> discard(download));
        }
    }

    private void discard(SnapshotReceiver download) {
        Cleanup.close(download::close, node.log(), "Could not discard a partly received snapshot: {}");
    }
}
