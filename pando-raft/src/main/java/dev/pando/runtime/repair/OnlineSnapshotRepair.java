package dev.pando.runtime.repair;

import dev.pando.MemberEvent;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Quorum;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a corrupt snapshot while the member runs. Either the state machines take a new snapshot, or this class
 * copies one from another member, provided that the local log continues from it. Readers of the snapshot wait. Runs on
 * the node's event loop; snapshots are written on the snapshot loop.
 */
final class OnlineSnapshotRepair {
    /** The number of consecutive rounds in which no other member has a usable snapshot before waiting readers fail. */
    private static final int MAX_ROUNDS = 5;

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
    private final List<Runnable> waiting = new ArrayList<>();

    private boolean isApplicationWaiting;

    /** The corruption being repaired; null if there is none. */
    private @Nullable CorruptLogException found;

    private int backoff;

    /** The timer for the next round; null while a member is being asked. */
    private EventLoop.@Nullable Timer next;

    /** The number of consecutive rounds in which all other members, or a quorum, had no usable snapshot. */
    private int rounds;

    /** The members that responded in this round. */
    private final Set<MemberId> answered = new TreeSet<>();

    /** Whether some member has a snapshot that could not be copied in this round, or that will become usable. */
    private boolean mayGetSnapshot;

    /** The members not yet asked in this round. */
    private List<Server> others = List.of();

    private @Nullable Copy copy;

    /** Whether another member has requested the snapshot. */
    private boolean isWanted;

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
        this.nextTransferNanos = node.loop().nanoTime();
    }

    void found(CorruptLogException corruption, Runnable retry) {
        if (!store.isDamaged()) {
            retry.run(); // the snapshot has already been replaced
            return;
        }
        if (retry == CorruptionListener.APPLICATION_RETRIES) {
            isApplicationWaiting = true;
        } else if (retry != CorruptionListener.NO_RETRY) {
            waiting.add(retry);
        }
        if (found == null) {
            found = corruption;
            backoff = 1;
            rounds = 0;
            roundsUntilRecheck = MAX_ROUNDS;
            monitor.note(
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
            if (corruption.equals(found)) {
                proceed();
            }
        }));
    }

    /**
     * Transfers leadership, because another member needs the snapshot and this member cannot serve it. Another leader
     * can use its own log or snapshot.
     */
    void isWanted() {
        isWanted = true;
        long now = node.loop().nanoTime();
        if (node.leads() && now - nextTransferNanos >= 0) {
            nextTransferNanos = now + TRANSFER_INTERVAL * node.config().electionTimeoutNanos();
            node.log().info("Transferring leadership: another member needs this member's snapshot, which is corrupt.");
            node.ask(id -> new Event.Transfer(id, null), outcome -> {
                if (outcome instanceof Outcome.Refused refused) {
                    node.log().info("Could not transfer leadership: {}", refused.detail());
                }
            });
        }
    }

    /** Finishes the repair if the new current snapshot is intact. */
    void onNewSnapshot() {
        if (found == null || store.isDamaged()) {
            return;
        }
        if (copy != null) {
            copy.end();
            copy = null;
        }
        proceed();
    }

    private void proceed() {
        if (node.isStopped() || found == null) {
            return;
        }
        if (next != null) {
            next.cancel();
            next = null;
        }
        if (!store.isDamaged()) {
            found = null;
            isApplicationWaiting = false;
            monitor.mended("Replaced the corrupt snapshot.");
            List<Runnable> all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(Runnable::run);
            return;
        }
        StateMachineRunner machines = runner.get();
        long covered = Objects.requireNonNull(store.current()).point().index();
        if (machines != null && machines.snapshots().request(covered)) {
            proceedLater();
            return;
        }
        answered.clear();
        mayGetSnapshot = false;
        others = others();
        askNext();
    }

    private List<Server> others() {
        return node.core().acquaintances().stream()
                .filter(server -> !server.id().equals(node.self()))
                .toList();
    }

    private void proceedLater() {
        next = node.loop().schedule(backoff * node.config().electionTimeoutNanos(), this::proceed);
        backoff = Math.min(MAX_BACKOFF, 2 * backoff);
    }

    private void askNext() {
        copy = null;
        if (node.isStopped() || found == null) {
            return;
        }
        if (others.isEmpty()) {
            endRound();
            return;
        }
        Server server = others.get(0);
        others = others.subList(1, others.size());
        copy = new Copy(server);
    }

    private void endRound() {
        if (!store.isDamaged()) {
            proceed();
            return;
        }
        Configuration configuration = node.configuration();
        boolean areAllThere = others().stream().allMatch(server -> answered.contains(server.id()));
        // An unreachable member may have a snapshot, and stopping this member might cost the cluster its quorum.
        boolean isUnsuccessful = !mayGetSnapshot && (areAllThere || Quorum.isQuorum(configuration, answered::contains));
        backoff = isUnsuccessful && rounds == 0 ? 1 : backoff; // it may have grown while no member was reachable
        rounds = isUnsuccessful ? rounds + 1 : 0;
        CorruptLogException corruption = found;
        boolean mayOthersHelp = others().stream().anyMatch(server -> configuration.isVoter(server.id()));
        boolean isNeeded = !waiting.isEmpty() || (isApplicationWaiting && mayOthersHelp);
        if (rounds >= MAX_ROUNDS && isNeeded && corruption != null) {
            resources.loops().snapshots.execute(() -> giveUp(corruption, mayOthersHelp));
        } else if (rounds >= roundsUntilRecheck && isWanted) {
            isWanted = false; // set again by the next request
            roundsUntilRecheck *= 2;
            resources.loops().snapshots.execute(this::recheck);
        } else {
            proceedLater();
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
        node.loop().execute(this::proceedLater);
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

    void close() {
        if (copy != null) {
            copy.end();
        }
        waiting.clear();
    }

    /** A transfer of another member's snapshot. */
    private final class Copy implements RepairConnection.Handler {
        private final Server server;
        private final RepairConnection connection;
        private Packet.@Nullable SnapshotOffer offer;
        private SnapshotStore.@Nullable Transfer transfer;

        /** The offset of the next chunk. */
        private long position;

        /** The end of the requested range, which may arrive in several chunks. */
        private long requestedTo;

        Copy(Server server) {
            this.server = server;
            this.connection = new RepairConnection(node, dialer, server, this);
        }

        @Override
        public void opened() {
            connection.ask(id ->
                    new Packet.SnapshotQuery(id, Math.max(1, resources.store().baseIndex())));
        }

        @Override
        public void answered(Packet packet) {
            answered.add(server.id());
            if (packet instanceof Packet.SnapshotOffer offered && offer == null && isUsable(offered.point())) {
                offer = offered;
                onDisk(() -> transfer = store.replace(
                        new SnapshotStore.Snapshot(offered.point(), offered.snapshot(), offered.fileBytes())));
            } else if (packet instanceof Packet.SnapshotPiece chunk
                    && offer != null
                    && chunk.position() == position
                    && chunk.bytes().hasRemaining()) {
                position += chunk.bytes().remaining();
                onDisk(() -> opened(transfer).append(chunk.bytes().duplicate()));
            } else {
                mayGetSnapshot |= offer != null
                        || (packet instanceof Packet.SnapshotOffer offered
                                && (isInLog(offered.point()) || isAhead(offered.point())));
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

        private static SnapshotStore.Transfer opened(SnapshotStore.@Nullable Transfer transfer) {
            return Objects.requireNonNull(transfer, "No snapshot has been offered yet.");
        }

        /** An operation that uses the disk. The next chunk is requested when it completes. */
        private interface DiskTask {
            void run() throws IOException;
        }

        private void onDisk(DiskTask task) {
            connection.cancelTimeout(); // local disk time does not count against the other member
            resources.loops().snapshots.execute(() -> {
                try {
                    task.run();
                    node.loop().execute(this::requestNext);
                } catch (CorruptLogException | StorageFullException e) {
                    copyFailed(e);
                    node.loop().execute(this::fail);
                } catch (IOException e) {
                    node.loop().execute(() -> node.storageFailed(e));
                }
            });
        }

        private void requestNext() {
            Packet.SnapshotOffer offered = offer;
            if (copy != this || offered == null) {
                return;
            }
            if (position == offered.fileBytes()) {
                complete();
            } else if (position < requestedTo) {
                connection.startTimeout();
            } else {
                requestedTo = Math.min(offered.fileBytes(), position + Packet.SnapshotRead.MAX_BYTES);
                connection.ask(
                        id -> new Packet.SnapshotRead(id, offered.snapshot(), position, Packet.SnapshotRead.MAX_BYTES));
            }
        }

        private void complete() {
            connection.end();
            copy = null;
            SnapshotStore.Transfer whole = transfer;
            resources.loops().snapshots.execute(() -> {
                try (SnapshotStore.Transfer closing = opened(whole)) {
                    closing.complete();
                    node.loop().execute(OnlineSnapshotRepair.this::proceed);
                } catch (CorruptLogException | StorageFullException e) {
                    copyFailed(e);
                    node.loop().execute(OnlineSnapshotRepair.this::askNext);
                } catch (IOException e) {
                    node.loop().execute(() -> node.storageFailed(e));
                }
            });
        }

        /** Records a failure that may be transient: disk space may be freed, or the next copy may arrive intact. */
        private void copyFailed(IOException why) {
            node.log().warn("Could not replace the corrupt snapshot: {}", why.getMessage());
            node.loop().execute(() -> mayGetSnapshot = true);
        }

        private void fail() {
            if (copy == this) {
                end();
                askNext();
            }
        }

        @Override
        public void lost() {
            mayGetSnapshot |= offer != null; // the transfer was interrupted
            fail();
        }

        void end() {
            connection.end();
            resources.loops().snapshots.execute(() -> {
                if (transfer != null) {
                    try {
                        transfer.close();
                    } catch (IOException e) {
                        node.log().info("Could not discard a partly received snapshot: {}", e.toString());
                    }
                }
            });
        }
    }
}
