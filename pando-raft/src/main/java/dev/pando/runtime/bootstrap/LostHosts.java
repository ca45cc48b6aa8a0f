package dev.pando.runtime.bootstrap;

import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import java.util.List;

/** The hosts that an operator has declared permanently lost, and what their loss means for a group. */
record LostHosts(List<String> addresses) {
    boolean contains(Server server) {
        return addresses.stream().anyMatch(server.address()::equalsIgnoreCase);
    }

    /** Returns whether the group can never elect a leader. A joint configuration needs both of its majorities. */
    boolean breakQuorumOf(Configuration group) {
        return breakMajorityOf(group.voters()) || (group.isJoint() && breakMajorityOf(group.outgoing()));
    }

    private boolean breakMajorityOf(List<Server> voters) {
        return 2 * voters.stream().filter(this::contains).count() >= voters.size();
    }

    /** Returns the sorted addresses to recover from: the surviving voters, or else the other surviving members. */
    List<String> candidatesIn(Configuration group) {
        List<Server> survivors = survivorsIn(group);
        List<Server> voters =
                survivors.stream().filter(server -> group.isVoter(server.id())).toList();
        return (voters.isEmpty() ? survivors : voters)
                .stream().map(Server::address).distinct().sorted().toList();
    }

    /** Returns the lost hosts, each spelled as the group's configuration does if it has a member there. */
    List<String> spelledAsIn(Configuration group) {
        return addresses.stream()
                .map(given -> group.servers().stream()
                        .map(Server::address)
                        .filter(given::equalsIgnoreCase)
                        .findFirst()
                        .orElse(given))
                .distinct()
                .toList();
    }

    private List<Server> survivorsIn(Configuration group) {
        return group.servers().stream().filter(server -> !contains(server)).toList();
    }
}
