package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.descent.AddressSweep;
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
 * <p>Unless the operator has given up this cluster, the recovered data may be just a copy, as in a rehearsal. This
 * member therefore first looks in its own cluster for the original, the member whose data was used. If the original
 * runs, or has run since the recovery, this member raises the {@link ConflictAlarm} and continues. Runs on the node's
 * event loop.
 */
public final class SuccessorCheck {
    /** The number of probes, spread over one election timeout, sent to a process that is still starting. */
    private static final int ATTEMPTS = 10;

    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final PeerLinks peers;
    private final ConflictAlarm alarm;
    private final Set<String> addressesBeingInspected = new HashSet<>();
    private final Set<ClusterId> successorsInDoubt = new HashSet<>();

    /** A successor that was met at an address, and the member of this cluster from whose data it was recovered. */
    private record Successor(ClusterId cluster, String address, MemberId original) {}

    public SuccessorCheck(
            NodeContext node, NodeResources resources, PeerDialer dialer, PeerLinks peers, ConflictAlarm alarm) {
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.peers = peers;
        this.alarm = alarm;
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
                met(welcome.cluster(), welcome.descent(), at);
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
    public void met(ClusterId other, Descent descent, String address) {
        if (!descent.includes(node.cluster())) {
            return;
        }
        if (node.core().lastIndex() == 0 && !resources.identity().hasHistory()) {
            Displacement.stopEmptyJoiner(node, resources, other);
            return;
        }
        MemberId original = descent.originals().get(node.cluster());
        if (original == null) { // the operator has given up this cluster
            Displacement.stop(node, resources, other);
        } else if (original.equals(node.self()) || alarm.isRival(other)) {
            alarm.raise(other, original, address);
        } else if (!successorsInDoubt.contains(other) && node.configuration().contains(node.self())) {
            // A member that is still joining decides nothing, because it may not know the original yet.
            seekOriginal(new Successor(other, address, original), ATTEMPTS);
        }
    }

    private void seekOriginal(Successor successor, int attemptsLeft) {
        Server server = node.configuration().server(successor.original()).orElse(null);
        if (server == null) {
            Displacement.stop(node, resources, successor.cluster());
            return;
        }
        successorsInDoubt.add(successor.cluster());
        dialer.probe(server, answer -> onProbed(successor, attemptsLeft, answer));
    }

    private void onProbed(Successor successor, int attemptsLeft, AddressProbe.Answer answer) {
        boolean isRunning = answer.incarnation() != null
                || peers.isOpen(successor.original())
                || alarm.isRival(successor.cluster()); // a peer has found the original meanwhile
        if (isRunning) {
            successorsInDoubt.remove(successor.cluster());
            alarm.raise(successor.cluster(), successor.original(), successor.address());
        } else if (answer.isOnlyStarting() && attemptsLeft > 1) {
            long delayNanos = node.config().electionTimeoutNanos() / ATTEMPTS;
            node.loop().schedule(delayNanos, () -> seekOriginal(successor, attemptsLeft - 1));
        } else {
            Displacement.stop(node, resources, successor.cluster());
        }
    }
}
