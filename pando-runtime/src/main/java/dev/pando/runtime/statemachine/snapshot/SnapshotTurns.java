package dev.pando.runtime.statemachine.snapshot;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.service.BlockingSnapshots;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.status.PeerReport;
import dev.pando.status.SnapshotGrant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the members take snapshots that block commands one after the other. All members reach their snapshot size at
 * the same entry, so no member could otherwise serve clients during a snapshot.
 *
 * <p>Each member requests a <em>turn</em> in its status report, and the leader's {@link TurnGranter} grants one at a
 * time. A turn lasts until the member has written its state and applied the entries that arrived meanwhile. Clients see
 * the turn in the same report, and move to another member.
 *
 * <p>Turns affect only availability, so overlapping ones are safe. Runs on the node's event loop, except where a method
 * says otherwise.
 *
 * <p>Different thresholds would not keep the snapshots apart, because their duration is unknown. The leader stays the
 * leader in its own turn, because an election would interrupt all clients.
 */
public final class SnapshotTurns {
    /** A turn ends after this time, so that a snapshot that hangs does not hold up the other members. */
    private static final long MAX_TURN_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** After this time, a member starts its turn without a grant. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final NodeContext node;
    private final StatusPoller poller;
    private final ClusterHealth health;
    private final TurnGranter granter;

    /** Sends this member's report to another member. If it is lost, the next poll replaces it. */
    private final Consumer<MemberId> pushReport;

    private @Nullable Request waiting;
    private @Nullable Turn current;

    /** The request that this member grants as the leader. */
    private @Nullable SnapshotGrant granted;

    private record Request(long dueIndex, long sinceNanos, Runnable onTurn) {}

    private record Turn(long dueIndex, long sinceNanos) {}

    public SnapshotTurns(NodeContext node, StatusPoller poller, ClusterHealth health, Consumer<MemberId> pushReport) {
        this.node = node;
        this.poller = poller;
        this.health = health;
        this.granter = new TurnGranter(node, poller);
        this.pushReport = pushReport;
    }

    /** Returns whether a member with these options takes turns. */
    public static boolean areNeeded(NodeOptions options) {
        return options.machines().stream().anyMatch(machine -> machine.factory() instanceof BlockingSnapshots);
    }

    /**
     * Requests a turn. The caller must {@link #finish} it before it requests another. Called by any thread.
     *
     * @param dueIndex the applied index at which the snapshot became due
     * @param onTurn runs on the node's event loop when the turn starts
     */
    void request(long dueIndex, Runnable onTurn) {
        node.executeUnlessStopped(() -> {
            waiting = new Request(dueIndex, node.loop().nanoTime(), onTurn);
            update();
            reportToLeader();
        });
    }

    /** Ends a turn once the state machines have caught up. Called by any thread. */
    void finish(long dueIndex) {
        node.executeUnlessStopped(() -> health.whenChecked(node.appliedIndex(), () -> onCaughtUp(dueIndex)));
    }

    private void onCaughtUp(long dueIndex) {
        if (node.isStopped() || current == null || current.dueIndex() != dueIndex) {
            return;
        }
        current = null;
        update();
        reportToLeader();
    }

    /** Grants and starts turns. Called on each tick, and when a member's report arrives. */
    public void update() {
        long nowNanos = node.loop().nanoTime();
        if (current != null && nowNanos - current.sinceNanos() >= MAX_TURN_NANOS) {
            current = null;
        }
        updateGrant();
        Request request = waiting;
        if (request == null || current != null) {
            return;
        }
        boolean isOverdue = nowNanos - request.sinceNanos() >= MAX_WAIT_NANOS;
        if (isOverdue || isGranted(request)) {
            waiting = null;
            current = new Turn(request.dueIndex(), nowNanos);
            request.onTurn().run();
        }
    }

    private void updateGrant() {
        SnapshotGrant previous = granted;
        SnapshotGrant next = granter.next(previous, dueIndex(), current != null);
        granted = next;
        if (next != null && !next.equals(previous) && !next.member().equals(node.self())) {
            pushReport.accept(next.member());
        }
    }

    private boolean isGranted(Request request) {
        SnapshotGrant needed = new SnapshotGrant(node.self(), request.dueIndex());
        if (node.isLeader()) {
            return needed.equals(granted);
        }
        PeerReport leader = poller.ofLeader();
        if (leader == null) {
            return false;
        }
        boolean grantsTurns = leader.has(PeerReport.SNAPSHOT_DUE_INDEX);
        return !grantsTurns || leader.get(PeerReport.SNAPSHOT_GRANT).contains(needed);
    }

    private void reportToLeader() {
        MemberId leader = node.core().leader();
        if (leader != null && !node.isLeader()) {
            pushReport.accept(leader);
        }
    }

    private long dueIndex() {
        return waiting == null ? 0 : waiting.dueIndex();
    }

    /** Adds this member's request, turn and grant to its report. */
    public void addTo(PeerReport.Builder report) {
        report.set(PeerReport.SNAPSHOT_DUE_INDEX, dueIndex());
        if (current != null) {
            long turnNanos = node.loop().nanoTime() - current.sinceNanos();
            report.set(PeerReport.SNAPSHOT_TURN_MS, TimeUnit.NANOSECONDS.toMillis(turnNanos));
        }
        if (granted != null && node.isLeader()) {
            report.set(PeerReport.SNAPSHOT_GRANT, List.of(granted));
        }
    }

    /** Returns whether the ticks may stop. A member that waits for a turn, or takes one, keeps its group awake. */
    public boolean isIdle() {
        return waiting == null && current == null;
    }
}
