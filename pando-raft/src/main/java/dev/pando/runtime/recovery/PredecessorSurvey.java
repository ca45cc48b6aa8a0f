package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.internal.format.Roles;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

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
    private final List<Packet.StatusReply> found = new ArrayList<>();

    interface Observer {
        /** Called for each member of a predecessor, once the survey includes that member. */
        void onFound(PredecessorSurvey survey, String address, ClusterId predecessor);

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
        return statusesFrom(predecessor).anyMatch(status -> descent.isOriginal(predecessor, status.self()));
    }

    boolean canCommit(ClusterId predecessor) {
        return statusesFrom(predecessor).anyMatch(Packet.StatusReply::canCommit);
    }

    /** Returns whether a majority of the voters in the latest configuration has responded. It may lack a leader yet. */
    boolean hasMajority(ClusterId predecessor) {
        List<MemberId> voters = latestVoters(predecessor);
        long responding = statusesFrom(predecessor)
                .map(Packet.StatusReply::self)
                .distinct()
                .filter(voters::contains)
                .count();
        return responding > voters.size() / 2;
    }

    private List<MemberId> latestVoters(ClusterId predecessor) {
        List<Packet.MemberStatus> latestMembers = statusesFrom(predecessor)
                .max(Comparator.comparingLong(Packet.StatusReply::configurationIndex))
                .map(Packet.StatusReply::members)
                .orElse(List.of());
        return latestMembers.stream()
                .filter(member -> Roles.isVoter(member.role()))
                .map(Packet.MemberStatus::id)
                .toList();
    }

    private Stream<Packet.StatusReply> statusesFrom(ClusterId cluster) {
        return found.stream().filter(status -> status.cluster().equals(cluster));
    }

    @Override
    public boolean wantsStatusOf(ClusterId cluster) {
        return descent.includes(cluster);
    }

    @Override
    public void onStatus(String address, Packet.StatusReply status) {
        found.add(status);
        sweep.visit(status.members().stream().map(Packet.MemberStatus::address).toList());
        observer.onFound(this, address, status.cluster());
    }

    @Override
    public void onDone() {
        observer.onSurveyed();
    }
}
