package dev.pando.runtime.host;

import dev.pando.HostedGroup;
import dev.pando.Peer;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.local.LocalMember;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.ReplicaPage;
import dev.pando.transport.HostPacket.Role;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes a host's replicas to clients. It reads only what the members have published, so idle groups stay idle.
 * Thread-safe.
 */
final class ReplicaReports {
    /** Ends a page early, so that large rosters do not make it exceed a frame. */
    private static final int MAX_PAGE_ROSTER_ENTRIES = 2_048;

    private final HostResources host;
    private final ReplicaTable replicas;

    ReplicaReports(HostResources host, ReplicaTable replicas) {
        this.host = host;
        this.replicas = replicas;
    }

    HostPacket.Located locate(String group) {
        ReplicaView view = replicas.view(group);
        LocalMember member = view == null ? null : view.member();
        Stream<String> inRoster = member == null
                ? Stream.empty()
                : entries(member.roster()).stream().map(entry -> entry.server().address());
        return new HostPacket.Located(
                view == null || member == null ? ClusterId.UNKNOWN : view.cluster(),
                view != null,
                otherHosts(inRoster));
    }

    ReplicaPage pageAfter(String group) {
        List<HostPacket.Replica> page = new ArrayList<>();
        int rosterEntries = 0;
        Iterator<ReplicaView> views = replicas.viewsAfter(group).iterator();
        while (views.hasNext() && page.size() < ReplicaPage.MAX_REPLICAS && rosterEntries < MAX_PAGE_ROSTER_ENTRIES) {
            HostPacket.Replica report = report(views.next());
            page.add(report);
            rosterEntries += report.roster().size();
        }
        return new ReplicaPage(host.address, otherHosts(Stream.empty()), page, !views.hasNext());
    }

    private List<String> otherHosts(Stream<String> first) {
        return Stream.concat(first, host.mux.connectedHosts().stream())
                .filter(address -> !address.equals(host.address))
                .distinct()
                .limit(HostPacket.MAX_HOSTS)
                .toList();
    }

    private HostPacket.Replica report(ReplicaView view) {
        HostPacket.State state = HostPacket.State.valueOf(view.state().name());
        LocalMember member = view.member();
        if (member == null) {
            boolean wantsNoVote = view.state() != HostedGroup.State.STARTING && wantsNoVote(view.group());
            return new HostPacket.Replica(
                    view.group(),
                    state,
                    view.problem(),
                    view.cluster(),
                    view.id(),
                    wantsNoVote,
                    0,
                    0,
                    null,
                    List.of(),
                    view.launch());
        }
        Status status = member.status();
        Roster roster = member.roster();
        return new HostPacket.Replica(
                view.group(),
                state,
                problemOf(member),
                view.cluster(),
                view.id(),
                !roster.replicas().isEmpty() && wantsNoVote(view.group()),
                status.term(),
                status.commitIndex(),
                status.leader().orElse(null),
                entries(roster),
                view.launch());
    }

    /** Returns why a running replica is unhealthy; empty if it is healthy. */
    static String problemOf(LocalMember member) {
        Readiness readiness = member.readiness();
        return readiness.state() == Readiness.State.HALTED || readiness.state() == Readiness.State.DISK_UNWRITABLE
                ? readiness.reason()
                : "";
    }

    /** Asks the application, because a member that joined for a move has modified options. */
    private boolean wantsNoVote(String group) {
        try {
            return replicas.optionsOf(group).isReadReplica();
        } catch (RuntimeException e) {
            return true; // the answer with which a rebalance leaves the replica alone
        }
    }

    private static List<RosterEntry> entries(Roster roster) {
        List<RosterEntry> entries = new ArrayList<>();
        add(roster.voters(), Role.VOTER, entries);
        add(roster.learners(), Role.LEARNER, entries);
        add(roster.replicas(), Role.READ_REPLICA, entries);
        return entries;
    }

    private static void add(List<Peer> peers, Role role, List<RosterEntry> entries) {
        peers.forEach(peer -> entries.add(new RosterEntry(new Server(peer.id(), peer.address()), role)));
    }
}
