package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.AddressSweep;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** One search for running members of a recovered cluster's predecessors. Runs on the node's event loop. */
final class PredecessorSurvey implements AddressSweep.Listener {
    private final Descent descent;
    private final Observer observer;
    private final AddressSweep sweep;
    private final List<Packet.StatusReply> found = new ArrayList<>();

    interface Observer {
        /** Called for each member of a predecessor, once the survey includes that member. */
        void onFound(PredecessorSurvey survey, String address, ClusterId predecessor);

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
        return membersOf(predecessor).anyMatch(status -> descent.isOriginal(predecessor, status.self()));
    }

    boolean canCommit(ClusterId predecessor) {
        return membersOf(predecessor).anyMatch(Packet.StatusReply::canCommit);
    }

    /** Returns whether a majority of the voters in the latest configuration has responded. It may lack a leader yet. */
    boolean hasMajority(ClusterId predecessor) {
        List<MemberId> voters =
                membersOf(predecessor).max(Comparator.comparingLong(Packet.StatusReply::configurationIndex)).stream()
                        .flatMap(latest -> latest.members().stream())
                        .filter(member ->
                                member.role().equals("voter") || member.role().equals("leader"))
                        .map(Packet.MemberStatus::id)
                        .toList();
        long responding = membersOf(predecessor)
                .map(Packet.StatusReply::self)
                .distinct()
                .filter(voters::contains)
                .count();
        return responding > voters.size() / 2;
    }

    private Stream<Packet.StatusReply> membersOf(ClusterId cluster) {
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
