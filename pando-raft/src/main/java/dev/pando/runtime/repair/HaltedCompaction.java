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
 * Compacts the log of a halted follower, which cannot take snapshots, with copies of a healthy leader's. The state
 * machine stays halted until the member restarts, because the cause of its failure remains. Runs on the node's event
 * loop.
 */
public final class HaltedCompaction {
    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final ClusterHealth health;
    private final LogCompactor compactor;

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

    /** Tries once to copy a snapshot that covers an index. A corrupt snapshot is left to its repair. */
    public void copy(long minIndex, StateMachineRunner machines) {
        MemberId leader = node.core().leader();
        Server source =
                leader == null ? null : node.configuration().server(leader).orElse(null);
        if (copy != null
                || source == null
                || node.isStopped()
                || !health.isFitToLead(source.id(), minIndex)
                || resources.store().snapshots().isDamaged()) {
            return;
        }
        copy = new SnapshotCopy(node, resources, dialer, source, minIndex, machines::appliedIndex, result -> {
            copy = null;
            if (result == SnapshotCopy.Result.COPIED) {
                compactor.copied(source.id());
                machines.copied();
            }
        });
    }

    public void close() {
        if (copy != null) {
            copy.end();
        }
    }
}
