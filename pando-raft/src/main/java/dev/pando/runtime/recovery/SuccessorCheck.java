package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.peer.AddressProbe;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * While this member was away, an operator may have {@linkplain dev.pando.runtime.recovery recovered} a new cluster, the
 * successor, from another member's data. This class stops this member when it meets that successor.
 *
 * <p>If the recovered member started at a new address, its data may be just a copy, as in a rehearsal. This member then
 * first looks in its own cluster for the original, the member whose data was used. If the original still runs, this
 * member only logs a warning. Runs on the node's event loop.
 */
public final class SuccessorCheck {
    /** The number of probes, spread over one election timeout, sent to a process that is still starting. */
    private static final int ATTEMPTS = 10;

    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final PeerLinks peers;
    private final LogThrottle throttle;
    private final Set<String> addressesBeingInspected = new HashSet<>();
    private final Set<MemberId> originalsBeingSought = new HashSet<>();

    public SuccessorCheck(NodeContext node, NodeResources resources, PeerDialer dialer, PeerLinks peers) {
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.peers = peers;
        this.throttle = new LogThrottle(node.loop());
    }

    /** Finds out whether the cluster that has rejected this member at an address is a successor. */
    public void inspect(String address) {
        boolean isNew = addressesBeingInspected.add(address);
        if (!isNew) {
            return;
        }
        AddressSweep.Listener listener = new AddressSweep.Listener() {
            @Override
            public void onMember(String at, Verdict.Welcome welcome) {
                met(welcome.cluster(), welcome.descent());
            }

            @Override
            public void onDone() {
                addressesBeingInspected.remove(address);
            }
        };
        long timeoutNanos = node.config().electionTimeoutNanos();
        AddressSweep sweep =
                new AddressSweep(node.loop(), resources.environment().transport(), timeoutNanos, listener);
        sweep.visit(List.of(address));
    }

    /** Handles the list of predecessors in the handshake of another cluster's member. */
    public void met(ClusterId other, Descent descent) {
        if (!descent.includes(node.cluster())) {
            return;
        }
        MemberId original = descent.originals().get(node.cluster());
        if (original == null) { // the recovered data cannot be a copy
            Displacement.stop(node, resources, other);
        } else if (original.equals(node.self())) {
            warnOfCopy(other, original);
        } else if (!originalsBeingSought.contains(original)
                && node.configuration().contains(node.self())) {
            // A member that is still joining decides nothing, because it may not know the original yet.
            seek(original, other, ATTEMPTS);
        }
    }

    private void seek(MemberId original, ClusterId other, int attemptsLeft) {
        Server server = node.configuration().server(original).orElse(null);
        if (server == null) {
            Displacement.stop(node, resources, other);
            return;
        }
        originalsBeingSought.add(original);
        dialer.probe(server, answer -> onProbed(original, other, attemptsLeft, answer));
    }

    private void onProbed(MemberId original, ClusterId other, int attemptsLeft, AddressProbe.Answer answer) {
        boolean isRunning = answer.incarnation() != null || peers.isOpen(original);
        if (isRunning) {
            originalsBeingSought.remove(original);
            warnOfCopy(other, original);
        } else if (answer.isOnlyStarting() && attemptsLeft > 1) {
            long delayNanos = node.config().electionTimeoutNanos() / ATTEMPTS;
            node.loop().schedule(delayNanos, () -> seek(original, other, attemptsLeft - 1));
        } else {
            Displacement.stop(node, resources, other);
        }
    }

    private void warnOfCopy(ClusterId other, MemberId original) {
        if (throttle.isDue()) {
            node.log()
                    .warn(
                            "Cluster {} was recovered from a copy of member {}, which still runs in this cluster. That"
                                    + " cluster stops once this one has a quorum. To keep it instead, stop that member.",
                            other,
                            original.brief());
        }
    }
}
