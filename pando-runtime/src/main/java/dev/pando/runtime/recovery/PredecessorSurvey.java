package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.internal.descent.Statuses;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.Collection;

/**
 * One search for running members of the clusters from which this cluster was {@linkplain dev.pando.runtime.recovery
 * recovered}, its predecessors. The survey requests the status at the given addresses, and then at every address that a
 * predecessor's member lists. Its {@link Observer} decides what follows from the responses. Runs on the node's event
 * loop.
 */
final class PredecessorSurvey implements AddressSweep.Listener {
    private final Descent descent;
    private final Observer observer;
    private final AddressSweep sweep;
    private final Statuses found = new Statuses();

    interface Observer {
        /** Called for each member of a predecessor, once the survey includes that member. */
        void onFound(PredecessorSurvey survey, String address, Packet.StatusReply status);

        /** Called once every address has responded, failed or timed out. */
        void onSurveyed();
    }

    PredecessorSurvey(NodeContext node, Transport transport, Descent descent, Observer observer) {
        this.descent = descent;
        this.observer = observer;
        this.sweep = new AddressSweep(node.loop(), transport, node.config().electionTimeoutNanos(), this);
    }

    void start(Collection<String> addresses) {
        sweep.visit(addresses);
    }

    /** Returns whether the member that was recovered also runs in the predecessor. */
    boolean hasOriginal(ClusterId predecessor) {
        MemberId original = descent.originals().get(predecessor);
        return original != null && found.hasMember(predecessor, original);
    }

    Statuses statuses() {
        return found;
    }

    @Override
    public boolean wantsStatusOf(ClusterId cluster) {
        return descent.includes(cluster);
    }

    @Override
    public void onStatus(String address, Packet.StatusReply status) {
        found.add(status);
        sweep.visit(status.members().stream().map(Packet.MemberStatus::address).toList());
        observer.onFound(this, address, status);
    }

    @Override
    public void onDone() {
        observer.onSurveyed();
    }
}
