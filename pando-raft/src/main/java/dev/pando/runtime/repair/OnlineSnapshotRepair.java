package dev.pando.runtime.repair;

import static dev.pando.runtime.repair.RepairRounds.MAX_ROUNDS;

import dev.pando.MemberEvent;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.DiskTask;
import dev.pando.runtime.snapshot.SnapshotReceiver;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a corrupt snapshot while the member runs. Either the state machines take a new snapshot, or this class
 * copies one from another member, provided that the local log holds all entries after that copy. Readers of the
 * snapshot wait. Runs on the node's event loop; snapshots are written on the snapshot loop.
 */
final class OnlineSnapshotRepair {
    /** The maximum back-off between two rounds, in election timeouts. */
    private static final int MAX_BACKOFF = 4;

    /** The minimum interval between two attempts to transfer leadership, in election timeouts. */
    private static final int TRANSFER_INTERVAL = 10;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final PeerDialer dialer;
    private final Supplier<@Nullable StateMachineRunner> runner;
    private final NodeResources resources;
    private final SnapshotStore store;
    private final RepairRounds rounds;
    private final List<Runnable> readers = new ArrayList<>();

    private boolean isApplicationWaiting;

    /** The corruption being repaired; null if there is none. */
    private @Nullable CorruptLogException activeCorruption;

    /** The number of consecutive rounds in which all other members, or a quorum, had no usable snapshot. */
    private int conclusiveRounds;

    /** Whether some member has a snapshot that could not be copied in this round, or that will become usable. */
    private boolean mayGetSnapshot;

    private @Nullable Copy copy;

    /** Whether another member has requested the snapshot. */
    private boolean isRequestedByPeer;

    /** The number of rounds after which the snapshot is verified again. It doubles each time. */
    private int roundsUntilRecheck;

    /** The earliest time for the next leadership transfer. */
    private long nextTransferNanos;

    OnlineSnapshotRepair(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            PeerDialer dialer,
            Supplier<@Nullable StateMachineRunner> runner) {
        this.node = node;
        this.monitor = monitor;
        this.dialer = dialer;
        this.runner = runner;
        this.resources = resources;
        this.store = resources.store().snapshots();
        this.rounds = new RepairRounds(node);
        this.nextTransferNanos = node.loop().nanoTime();
    }

    void onCorruption(CorruptLogException corruption, Runnable retry) {
        if (!store.isDamaged()) {
            retry.run(); // the snapshot has already been replaced
            return;
        }
        if (retry == CorruptionListener.APPLICATION_RETRIES) {
            isApplicationWaiting = true;
        } else if (retry != CorruptionListener.NO_RETRY) {
            readers.add(retry);
        }
        if (activeCorruption == null) {
            activeCorruption = corruption;
            rounds.resetBackoff();
            conclusiveRounds = 0;
            roundsUntilRecheck = MAX_ROUNDS;
            monitor.record(
                    MemberEvent.Kind.DAMAGED,
                    null,
                    "The snapshot is corrupt and will be replaced: " + corruption.file() + " at offset "
                            + corruption.offset() + ".");
            beginAfterWriter(corruption);
        }
    }

    /**
     * Starts the repair after any compaction that the log writer is running. From then on the log's base index, which a
     * copied snapshot must reach, does not change.
     */
    private void beginAfterWriter(CorruptLogException corruption) {
        resources.loops().writer.execute(() -> node.loop().execute(() -> {
            if (corruption.equals(activeCorruption)) {
                proceed();
            }
        }));
    }

    /**
     * Transfers leadership, because another member needs the snapshot and this member cannot serve it. Another leader
     * can use its own log or snapshot.
     */
    void onRequestedByPeer() {
        isRequestedByPeer = true;
        long now = node.loop().nanoTime();
        if (node.isLeader() && now - nextTransferNanos >= 0) {
            nextTransferNanos = now + TRANSFER_INTERVAL * node.config().electionTimeoutNanos();
            node.log()
                    .info("Transferring leadership: another member needs a snapshot, and this member's snapshot is"
                            + " corrupt. This member replaces it by itself.");
            node.request(id -> new Event.Transfer(id, null), outcome -> {
                if (outcome instanceof Outcome.Refused refused) {
                    node.log().info("Could not transfer leadership: {}", refused.detail());
                }
            });
        }
    }

    /** Finishes the repair if the new current snapshot is intact. */
    void onNewSnapshot() {
        if (activeCorruption == null || store.isDamaged()) {
            return;
        }
        if (copy != null) {
            copy.end();
            copy = null;
        }
        proceed();
    }

    private void proceed() {
        if (node.isStopped() || activeCorruption == null) {
            return;
        }
        rounds.cancelRetry();
        if (!store.isDamaged()) {
            activeCorruption = null;
            isApplicationWaiting = false;
            monitor.repaired("Replaced the corrupt snapshot.");
            List<Runnable> all = List.copyOf(readers);
            readers.clear();
            all.forEach(Runnable::run);
            return;
        }
        StateMachineRunner machines = runner.get();
        long covered = Objects.requireNonNull(store.current()).point().index();
        if (machines != null && machines.snapshots().request(covered)) {
            retryLater();
            return;
        }
        mayGetSnapshot = false;
        rounds.startRound();
        tryNextPeer();
    }

    private void retryLater() {
        rounds.scheduleRetry(MAX_BACKOFF, this::proceed);
    }

    private void tryNextPeer() {
        copy = null;
        if (node.isStopped() || activeCorruption == null) {
            return;
        }
        Server server = rounds.nextPeer();
        if (server == null) {
            endRound();
        } else {
            copy = new Copy(server);
        }
    }

    private void endRound() {
        if (!store.isDamaged()) {
            proceed();
            return;
        }
        Configuration configuration = node.configuration();
        // An unreachable member may have a snapshot, and stopping this member might cost the cluster its quorum.
        boolean isConclusive = !mayGetSnapshot && rounds.isConclusive();
        conclusiveRounds = isConclusive ? conclusiveRounds + 1 : 0;
        if (conclusiveRounds == 1) {
            rounds.resetBackoff(); // it may have grown while no member was reachable
        }
        CorruptLogException corruption = activeCorruption;
        boolean mayOthersHelp = rounds.peers().stream().anyMatch(server -> configuration.isVoter(server.id()));
        boolean isNeeded = !readers.isEmpty() || (isApplicationWaiting && mayOthersHelp);
        if (conclusiveRounds >= MAX_ROUNDS && isNeeded && corruption != null) {
            resources.loops().snapshots.execute(() -> giveUp(corruption, mayOthersHelp));
        } else if (conclusiveRounds >= roundsUntilRecheck && isRequestedByPeer) {
            isRequestedByPeer = false; // set again by the next request
            roundsUntilRecheck *= 2;
            resources.loops().snapshots.execute(this::recheck);
        } else {
            retryLater();
        }
    }

    /**
     * Verifies the snapshot again, because another member needs it and no replacement exists. This member does not need
     * the snapshot itself, so it keeps running.
     */
    private void recheck() {
        try {
            store.checkAgain();
        } catch (IOException e) {
            node.log().info("Could not re-read the corrupt snapshot: {}", e.toString());
        }
        node.loop().execute(this::retryLater);
    }

    /**
     * Stops the member, unless the snapshot turns out to be readable. The other members' snapshots may end before this
     * log begins, and only startup repair can fetch the entries in between.
     */
    private void giveUp(CorruptLogException corruption, boolean mayOthersHelp) {
        try {
            store.checkAgain();
            if (mayOthersHelp) {
                store.setAside();
            }
        } catch (IOException e) {
            corruption.addSuppressed(e); // the next start will attempt the same repair
        }
        node.loop().execute(() -> {
            if (store.isDamaged()) {
                node.storageFailed(corruption);
            } else {
                proceed(); // the snapshot is readable after all, or has been replaced
            }
        });
    }

    boolean isRepairing() {
        return activeCorruption != null;
    }

    void close() {
        if (copy != null) {
            copy.end();
        }
        readers.clear();
    }

    private final class Copy implements RepairConnection.Handler {
        private final Server server;
        private final RepairConnection connection;

        /** Null until the member offers a usable snapshot. */
        private @Nullable SnapshotReceiver receiver;

        Copy(Server server) {
            this.server = server;
            this.connection = RepairConnection.open(node, dialer, server, this);
        }

        @Override
        public void opened(Verdict.Welcome welcome) {
            connection.send(id ->
                    new Packet.SnapshotQuery(id, Math.max(1, resources.store().baseIndex())));
        }

        @Override
        public void received(Packet packet) {
            rounds.recordResponse(server);
            SnapshotReceiver download = receiver;
            if (packet instanceof Packet.SnapshotOffer offer && download == null && isUsable(offer.point())) {
                SnapshotReceiver created = new SnapshotReceiver(offer, SnapshotReceiver.ONE_REQUEST);
                receiver = created;
                writeThenContinue(created, () -> created.open(store::replace)); // a replacement never resumes
            } else if (packet instanceof Packet.SnapshotPiece chunk && download != null && download.accept(chunk)) {
                writeThenContinue(download, () -> download.write(chunk));
            } else {
                mayGetSnapshot |= download != null
                        || (packet instanceof Packet.SnapshotOffer offer
                                && (isInLog(offer.point()) || isAhead(offer.point())));
                fail();
            }
        }

        /**
         * Returns whether this member will still catch up to the snapshot, through the log or by installing that
         * snapshot. This holds only while it knows a leader, since it may have been removed.
         */
        private boolean isAhead(SnapshotPoint point) {
            return point.index() > node.core().durableIndex() && node.core().leader() != null;
        }

        /**
         * Returns whether the snapshot can be used. The entries that it covers are compacted and count as applied, so
         * the Raft core must know that they are committed.
         */
        private boolean isUsable(SnapshotPoint point) {
            return isInLog(point) && point.index() <= node.core().commitIndex();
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
            onDisk(this::fail, () -> {
                write.run();
                node.loop().execute(() -> requestNext(download));
            });
        }

        private void requestNext(SnapshotReceiver download) {
            if (copy != this) {
                return;
            }
            if (download.hasAllChunks()) {
                complete(download);
            } else {
                connection.restartTimeout();
                download.requestChunks(connection::send);
            }
        }

        private void complete(SnapshotReceiver download) {
            connection.close();
            copy = null;
            Runnable onFailure = OnlineSnapshotRepair.this::tryNextPeer;
            onDisk(onFailure, () -> {
                try (download) {
                    boolean isComplete = download.complete() != null;
                    node.loop().execute(isComplete ? OnlineSnapshotRepair.this::proceed : onFailure);
                }
            });
        }

        /**
         * Runs a task on the snapshot loop.
         *
         * @param onFailure runs on the node's event loop after a failure that may be transient: disk space may be
         *     freed, or the next copy may arrive intact
         */
        private void onDisk(Runnable onFailure, DiskTask task) {
            resources.loops().snapshots.execute(() -> {
                try {
                    task.run();
                } catch (CorruptLogException | StorageFullException e) {
                    node.log().warn("Could not replace the corrupt snapshot: {}", e.getMessage());
                    node.loop().execute(() -> {
                        mayGetSnapshot = true;
                        onFailure.run();
                    });
                } catch (IOException e) {
                    node.loop().execute(() -> node.storageFailed(e));
                }
            });
        }

        private void fail() {
            if (copy == this) {
                end();
                tryNextPeer();
            }
        }

        @Override
        public void lost(@Nullable CloseReason reason) {
            mayGetSnapshot |= receiver != null; // the transfer was interrupted
            fail();
        }

        void end() {
            connection.close();
            SnapshotReceiver download = receiver;
            resources.loops().snapshots.execute(() -> {
                if (download != null) {
                    try {
                        download.close();
                    } catch (IOException e) {
                        node.log().info("Could not discard a partly received snapshot: {}", e.toString());
                    }
                }
            });
        }
    }
}
