package dev.pando.runtime.recovery;

import dev.pando.core.membership.Descent;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;

/**
 * Reacts to handshakes with unexpected peers. {@linkplain dev.pando.runtime.recovery Recovery} turns one member's data
 * into a new cluster, the <i>successor</i>, while members of the old one, the <i>predecessor</i>, may still return. A
 * cluster's {@link Descent} lists its predecessors.
 *
 * <p>A possible predecessor is reported to {@link PredecessorWatch}, a possible successor to {@link SuccessorCheck},
 * and a different member at a peer's address to {@link RemovalInquiry}.
 *
 * <p>Only a standalone member has a guard. In a fleet of multi-group hosts, the fleet decides which cluster owns a
 * group's name. Runs on the node's event loop, except where noted.
 */
public final class RecoveryGuard {
    private final NodeContext node;
    private final NodeResources resources;
    private final PredecessorWatch predecessors;
    private final SuccessorCheck successors;
    private final RemovalInquiry removal;

    public RecoveryGuard(
            NodeContext node, NodeResources resources, PeerDialer dialer, PeerLinks peers, ConflictAlarm alarm) {
        this.node = node;
        this.resources = resources;
        this.predecessors = new PredecessorWatch(node, resources, dialer, alarm);
        this.successors = new SuccessorCheck(node, resources, dialer, peers, alarm);
        this.removal = new RemovalInquiry(node, resources.environment().transport(), dialer);
    }

    public void start() {
        predecessors.start();
    }

    /**
     * Handles an inbound handshake, unless it is a client's. With TLS, a client cannot pose as a member. Any thread.
     */
    public void received(Hello hello) {
        if (!hello.isOfMember()) {
            return;
        }
        Descent descent = hello.descent();
        boolean isFromPredecessor = resources.descent().includes(hello.cluster());
        boolean isFromSuccessor = descent.includes(node.cluster());
        if (isFromPredecessor) {
            node.executeUnlessStopped(() -> predecessors.suspect(hello.address()));
        } else if (isFromSuccessor) {
            node.executeUnlessStopped(() -> successors.met(hello.cluster(), descent, hello.address()));
        } else if (!descent.isEmpty() && hello.cluster().equals(node.cluster())) {
            // A peer in this cluster may know more about the predecessors than this member does.
            node.executeUnlessStopped(() -> predecessors.adopt(descent));
        }
    }

    /** Handles the rejection of a connection to a peer. */
    public void rejectedAt(String address, Verdict.Code code) {
        boolean isOtherCluster = code == Verdict.Code.OTHER_CLUSTER || code == Verdict.Code.SUPERSEDED;
        if (isOtherCluster) {
            successors.inspect(address);
        }
        if (isOtherCluster || code == Verdict.Code.OTHER_MEMBER) {
            predecessors.suspect(address);
        }
        if (code == Verdict.Code.OTHER_MEMBER) {
            removal.askAt(address);
        }
    }
}
