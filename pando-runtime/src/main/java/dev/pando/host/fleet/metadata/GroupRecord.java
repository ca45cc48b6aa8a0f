package dev.pando.host.fleet.metadata;

import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.UnknownAddress;
import dev.pando.transport.HostPacket.Role;
import dev.pando.transport.HostPacket.RosterEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fleet's record of one Raft cluster, with the members that its hosts last reported. A group name normally has one
 * cluster. After a recovery it can have several, and those that do not own the name are orphans.
 *
 * @param isOrphan whether its data is kept, but its replicas are stopped
 * @param rosterIndex the index of the committed configuration that lists these members; 0 if none was reported
 * @param leader the leader's host at that time, or empty; a hint for placing new groups
 */
public record GroupRecord(
        String name, ClusterId cluster, boolean isOrphan, long rosterIndex, List<RosterEntry> members, String leader) {

    public static GroupRecord withoutMembers(String name, ClusterId cluster) {
        return new GroupRecord(name, cluster, false, 0, List.of(), "");
    }

    /** Returns the addresses of the members' hosts, as far as they are known. */
    public List<String> hosts() {
        return members.stream()
                .map(member -> member.server().address())
                .filter(address -> !UnknownAddress.is(address))
                .toList();
    }

    public boolean has(@Nullable MemberId id) {
        return members.stream().anyMatch(member -> member.server().id().equals(id));
    }

    public GroupRecord asOrphan(boolean orphan) {
        return new GroupRecord(name, cluster, orphan, rosterIndex, members, leader);
    }

    public static List<RosterEntry> membersOf(Roster roster) {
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
