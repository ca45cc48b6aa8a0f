package dev.pando.runtime.read;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines the read index on the leader. The leadership is confirmed by the follower that sent the request, by the
 * leader lease (§6.4.1), or else by a quorum round of the Raft core (§6.4). Runs on the node's event loop.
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

    /**
     * @param sender the member that has forwarded the request; null for this member's own
     * @param reply receives {@link Packet.ReadIndexReply} or {@link Packet.Refused}
     */
    public void read(@Nullable MemberId sender, Packet.ReadIndex read, Consumer<Packet> reply) {
        long nowNanos = node.loop().nanoTime();
        if (sender != null && node.core().isConfirmedBy(sender, read.term())) {
            readConfirmed(read.requestId(), reply);
        } else if (read.leaseSuffices() && node.core().mayHoldLease() && lease.isValid(scope(), nowNanos)) {
            node.servesByLease();
            readConfirmed(read.requestId(), reply);
            renewIfDue(nowNanos);
        } else {
            confirmWithQuorum(read.requestId(), read.leaseSuffices(), reply);
        }
    }

    private void readConfirmed(long requestId, Consumer<Packet> reply) {
        node.request(Event.ConfirmedRead::new, outcome -> respond(requestId, outcome, reply));
    }

    private void renewIfDue(long nowNanos) {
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
            if (takesLease && outcome instanceof Outcome.ReadIndex) {
                lease.limitTo(
                        node.electionTimeouts().shortestMs() / node.config().electionTicks());
                lease.extend(roundScope, roundStartNanos);
            }
            respond(requestId, outcome, reply);
        });
    }

    private void respond(long requestId, Outcome outcome, Consumer<Packet> reply) {
        if (outcome instanceof Outcome.ReadIndex read) {
            node.flushCommitIndex();
            reply.accept(new Packet.ReadIndexReply(requestId, read.index()));
        } else if (outcome instanceof Outcome.Refused refused) {
            reply.accept(new Packet.Refused(requestId, node.rejections().of(refused)));
        }
    }
}
