package dev.pando.runtime.repair;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.statemachine.StateMachineRunner;
import org.jspecify.annotations.Nullable;

/**
 * A follower whose state machine has halted on an entry can take no snapshots, so its log would grow without limit.
 * This class copies a healthy leader's snapshot instead, and compacts the log with it. A state machine that failed
 * stays halted until the member restarts, because the cause remains. {@link StateRepair} relies on the same copy to
 * replace a wrong state. Runs on the node's event loop.
 */
public final class HaltedCompaction {
    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final ClusterHealth health;
    private final LogCompactor compactor;

    /** The copy in progress, or null. */
    private @Nullable SnapshotCopy copy;

    public HaltedCompaction(
            NodeContext node,
            NodeResources resources,
            PeerDialer dialer,
            ClusterHealth health,
            LogCompactor compactor) {
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.health = health;
        this.compactor = compactor;
    }

    /** Tries once to copy a snapshot that covers an index. */
    public void copy(long minIndex, StateMachineRunner machines) {
        MemberId leader = node.core().leader();
        if (copy != null || leader == null || node.isStopped()) {
            return;
        }
        Server source = node.configuration().server(leader).orElse(null);
        if (source == null || !health.isFitToLead(leader, minIndex)) {
            return;
        }
        if (resources.store().snapshots().isDamaged()) {
            return; // the repair of the corrupt snapshot makes a copy of its own
        }
        copy = new SnapshotCopy(
                node,
                resources,
                dialer,
                source,
                minIndex,
                machines::appliedIndex,
                result -> finished(source, machines, result));
    }

    private void finished(Server source, StateMachineRunner machines, SnapshotCopy.Result result) {
        copy = null;
        if (result == SnapshotCopy.Result.COPIED) {
            compactor.copied(source.id());
            machines.copied();
        }
    }

    public void close() {
        if (copy != null) {
            copy.end();
        }
    }
}
