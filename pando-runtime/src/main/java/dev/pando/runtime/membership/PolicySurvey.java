package dev.pando.runtime.membership;

import dev.pando.core.membership.ClusterId;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.runtime.peer.StatusProbe;
import dev.pando.status.AccessReports;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds out whether a cluster's members all enforce an access policy, before a member without one requests to join.
 * It reads their statuses. A member that does not respond, such as the one being
 * replaced, does not count. Runs on the node's event loop.
 */
final class PolicySurvey implements AddressSweep.Listener {
    /** The timeout of each address. The first member and then the others must fit into one attempt to join. */
    private static final int ELECTION_TIMEOUTS = 4;

    private final NodeContext node;
    private final ClusterId cluster;
    private final Consumer<Result> onResult;
    private final AddressSweep sweep;

    private boolean hasResponse;

    enum Result {
        ALL_ENFORCE,
        NOT_ALL_ENFORCE,
        NO_RESPONSE
    }

    PolicySurvey(NodeContext node, NodeResources resources, ClusterId cluster, Consumer<Result> onResult) {
        this.node = node;
        this.cluster = cluster;
        this.onResult = onResult;
        this.sweep = new AddressSweep(
                node.loop(),
                resources.environment().transport(),
                StatusProbe.hello(resources.incarnation()),
                ELECTION_TIMEOUTS * node.config().electionTimeoutNanos(),
                this);
    }

    /** A member with entries has been admitted already, and a fleet's host was checked when it entered the fleet. */
    static boolean isNeeded(NodeContext node, NodeResources resources) {
        return PolicyRequirement.isOmitted(
                        resources.access().status(), node.config().options())
                && node.core().lastIndex() == 0
                && !resources.environment().isInFleet();
    }

    void start(String address) {
        sweep.visit(List.of(address));
    }

    void cancel() {
        sweep.cancel();
    }

    @Override
    public boolean wantsStatusOf(ClusterId other) {
        return other.equals(cluster);
    }

    @Override
    public void onStatus(String address, Packet.StatusReply status) {
        if (!PolicyRequirement.enforces(AccessReports.ofSender(status))) {
            sweep.cancel();
            onResult.accept(Result.NOT_ALL_ENFORCE);
            return;
        }
        hasResponse = true;
        sweep.visit(status.members().stream()
                .map(Packet.MemberStatus::address)
                .filter(other -> !other.equalsIgnoreCase(node.advertised()))
                .toList());
    }

    @Override
    public void onDone() {
        onResult.accept(hasResponse ? Result.ALL_ENFORCE : Result.NO_RESPONSE);
    }
}
