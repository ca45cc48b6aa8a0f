package dev.pando.runtime.read;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.function.Consumer;

/**
 * Determines the read index on the leader, either through a quorum round of the Raft core (§6.4) or from the leader
 * lease (§6.4.1). Runs on the node's event loop.
 */
public final class ReadIndexHandler {
    private final NodeContext node;
    private final LeaderLease lease;

    /** Whether a quorum round to renew the lease is in flight. */
    private boolean isRenewing;

    public ReadIndexHandler(NodeContext node) {
        this.node = node;
        lease = new LeaderLease(
                node.config().electionTicks(), node.config().core().tickMs());
    }

    /** @param reply receives {@link Packet.ReadIndexReply} or {@link Packet.Refused} */
    public void read(Packet.ReadIndex read, Consumer<Packet> reply) {
        long index = node.commitIndex();
        long nowNanos = node.loop().nanoTime(); // read the time last: the lease must have been valid for the index
        if (!read.leaseSuffices() || !node.core().mayHoldLease() || !lease.isValid(scope(), nowNanos)) {
            confirmWithQuorum(read.requestId(), read.leaseSuffices(), reply);
            return;
        }
        node.servesByLease();
        node.flushCommitIndex();
        reply.accept(new Packet.ReadIndexReply(read.requestId(), index));
        if (lease.needsRenewal(nowNanos) && !isRenewing) {
            isRenewing = true;
            confirmWithQuorum(0, true, response -> isRenewing = false);
        }
    }

    private LeaderLease.Scope scope() {
        return new LeaderLease.Scope(node.term(), node.core().configuration().index());
    }

    /** @param takesLease whether the round grants a lease. A lease delays a failover, so only lease reads take one */
    private void confirmWithQuorum(long requestId, boolean takesLease, Consumer<Packet> reply) {
        LeaderLease.Scope roundScope = scope();
        long roundStartNanos = node.loop().nanoTime();
        node.request(id -> new Event.Read(id, takesLease), outcome -> {
            if (outcome instanceof Outcome.ReadIndex read) {
                if (takesLease) {
                    lease.limitTo(
                            node.electionTimeouts().shortestMs() / node.config().electionTicks());
                    lease.extend(roundScope, roundStartNanos);
                }
                node.flushCommitIndex();
                reply.accept(new Packet.ReadIndexReply(requestId, read.index()));
            } else if (outcome instanceof Outcome.Refused refused) {
                reply.accept(new Packet.Refused(requestId, node.rejections().of(refused)));
            }
        });
    }
}
