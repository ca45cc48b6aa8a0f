package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.transport.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The predecessor's side of a recovery: stops this member when it meets a cluster that was recovered from its own.
 *
 * <p>A recovered member that started at a new address may be a copy. This member then first looks for the original in
 * its own cluster, and goes on if the original runs.
 *
 * <p>Runs on the node's event loop.
 */
public final class SuccessorCheck {
    /** The number of probes, spread over one election timeout, sent to a process that is still starting. */
    private static final int ATTEMPTS = 10;

    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final Predicate<MemberId> isConnected;
    private final LogThrottle throttle;
    private final Set<String> inspecting = new HashSet<>();
    private final Set<MemberId> sought = new HashSet<>();

    public SuccessorCheck(
            NodeContext node, NodeResources resources, PeerDialer dialer, Predicate<MemberId> isConnected) {
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.isConnected = isConnected;
        this.throttle = new LogThrottle(node.loop());
    }

    /** Fetches the record of the other cluster that has rejected this member at an address. */
    public void inspect(String address) {
        boolean isNew = inspecting.add(address);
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
                inspecting.remove(address);
            }
        };
        new AddressSweep(
                        node.loop(),
                        resources.environment().transport(),
                        node.config().electionTimeoutNanos(),
                        listener)
                .visit(List.of(address));
    }

    /** Handles the record in the handshake of another cluster's member. */
    public void met(ClusterId other, Descent descent) {
        if (!descent.includes(node.cluster())) {
            return;
        }
        MemberId original = descent.originals().get(node.cluster());
        if (original == null) {
            Displacement.stop(node, resources, other);
        } else if (original.equals(node.self())) {
            warnOfCopy(other, original);
        } else if (!sought.contains(original) && node.configuration().contains(node.self())) {
            seek(original, other, ATTEMPTS); // a member that is still joining may not know the original yet
        }
    }

    private void seek(MemberId original, ClusterId other, int attempts) {
        Server server = node.configuration().server(original).orElse(null);
        if (server == null) {
            Displacement.stop(node, resources, other);
            return;
        }
        sought.add(original);
        dialer.probe(server, answer -> {
            if (answer.incarnation() != null || isConnected.test(original)) {
                sought.remove(original);
                warnOfCopy(other, original);
            } else if (answer.isOnlyStarting() && attempts > 1) {
                node.loop()
                        .schedule(
                                node.config().electionTimeoutNanos() / ATTEMPTS,
                                () -> seek(original, other, attempts - 1));
            } else {
                Displacement.stop(node, resources, other);
            }
        });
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
