package dev.pando.runtime.repair;

import static dev.pando.runtime.repair.RepairRounds.MAX_ROUNDS;

import dev.pando.MemberEvent;
import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.MachinesLookup;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
    private final MachinesLookup<StateMachineRunner> runner;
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

    private @Nullable SnapshotCopy copy;

    /** Whether another member has requested the snapshot, or this one can take no other. */
    private boolean isRecheckUseful;

    /** The number of rounds after which the snapshot is verified again. It doubles each time. */
    private int roundsUntilRecheck;

    /** The earliest time for the next leadership transfer. */
    private long nextTransferNanos;

    OnlineSnapshotRepair(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            PeerDialer dialer,
            MachinesLookup<StateMachineRunner> runner) {
        this.node = node;
        this.monitor = monitor;
        this.dialer = dialer;
        this.runner = runner;
        this.resources = resources;
        this.store = resources.store().snapshots();
        this.rounds = new RepairRounds(node);
        this.nextTransferNanos = node.loop().nanoTime();
    }

    @SuppressWarnings("ReferenceEquality")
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
        resources
                .loops()
                .writer
                .execute(() -> node.loop().execute(() -> {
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
        isRecheckUseful = true;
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

    /** Takes a snapshot for a peer, which may be unable to replace its corrupt one. An idle cluster would never take one. */
    void onNewerRequestedByPeer(long index) {
        StateMachineRunner machines = runner.find();
        if (machines != null && machines.canSnapshot()) {
            machines.snapshots().request(index);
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
        StateMachineRunner machines = runner.find();
        if (!store.isDamaged()) {
            activeCorruption = null;
            isApplicationWaiting = false;
            monitor.repaired("Replaced the corrupt snapshot.");
            List<Runnable> all = List.copyOf(readers);
            readers.clear();
            all.forEach(Runnable::run);
            if (machines != null) {
                machines.snapshotRepaired();
            }
            return;
        }
        long covered = Objects.requireNonNull(store.current()).point().index();
        if (machines != null && machines.snapshots().request(covered)) {
            retryLater();
            return;
        }
        isRecheckUseful |= machines != null && machines.hasCorruptFile();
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
            long minIndex = Math.max(1, resources.store().baseIndex());
            copy = new SnapshotCopy(
                    node, resources, dialer, server, minIndex, node::commitIndex, result -> copied(server, result));
        }
    }

    private void copied(Server source, SnapshotCopy.Result result) {
        copy = null;
        if (result != SnapshotCopy.Result.NO_RESPONSE) {
            rounds.recordResponse(source);
        }
        mayGetSnapshot |= result == SnapshotCopy.Result.RETRY;
        if (result == SnapshotCopy.Result.COPIED) {
            proceed();
        } else {
            tryNextPeer();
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
        } else if (conclusiveRounds >= roundsUntilRecheck && isRecheckUseful) {
            isRecheckUseful = false; // set again by the next request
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
}
