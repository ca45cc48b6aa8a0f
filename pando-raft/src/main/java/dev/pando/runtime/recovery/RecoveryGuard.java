package dev.pando.runtime.recovery;

import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import java.util.function.Predicate;

/**
 * Passes what handshakes reveal to {@link PredecessorWatch}, {@link SuccessorCheck} and {@link RemovalInquiry}. A
 * host's replica has no guard, because its fleet decides which cluster owns a name. Runs on the node's event loop,
 * except where noted.
 */
public final class RecoveryGuard {
    private final NodeContext node;
    private final NodeResources resources;
    private final PredecessorWatch predecessors;
    private final SuccessorCheck successors;
    private final RemovalInquiry removal;

    public RecoveryGuard(
            NodeContext node, NodeResources resources, PeerDialer dialer, Predicate<MemberId> isConnected) {
        this.node = node;
        this.resources = resources;
        this.predecessors = new PredecessorWatch(node, resources, dialer);
        this.successors = new SuccessorCheck(node, resources, dialer, isConnected);
        this.removal = new RemovalInquiry(node, resources.environment().transport(), dialer);
    }

    public void start() {
        predecessors.start();
    }

    /** Handles an inbound handshake. Only members are believed, which TLS tells from clients. Any thread. */
    public void received(Hello hello) {
        if (!hello.isOfMember()) {
            return;
        }
        Descent descent = hello.descent();
        if (resources.descent().includes(hello.cluster())) {
            node.executeUnlessStopped(() -> predecessors.suspect(hello.address()));
        } else if (descent.includes(node.cluster())) {
            node.executeUnlessStopped(() -> successors.met(hello.cluster(), descent));
        } else if (!descent.isEmpty() && hello.cluster().equals(node.cluster())) {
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
