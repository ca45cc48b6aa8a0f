package dev.pando.runtime.offline;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Server;
import java.util.List;

/**
 * The hosts that an operator has declared permanently lost. {@link HostRecovery} asks what their loss means for each
 * Raft group. Addresses are compared without regard to case.
 */
record LostHosts(List<String> addresses) {
    boolean contains(Server server) {
        return addresses.stream().anyMatch(server.address()::equalsIgnoreCase);
    }

    /** Returns whether the group can never elect a leader. A joint configuration needs both of its majorities. */
    boolean breakQuorumOf(Configuration group) {
        return breakMajorityOf(group.voters()) || (group.isJoint() && breakMajorityOf(group.outgoing()));
    }

    private boolean breakMajorityOf(List<Server> voters) {
        long lostVoters = voters.stream().filter(this::contains).count();
        return 2 * lostVoters >= voters.size();
    }

    /** Returns the sorted addresses to recover from: the surviving voters, or else the other surviving members. */
    List<String> candidatesIn(Configuration group) {
        List<Server> survivors = survivorsIn(group);
        List<Server> voters =
                survivors.stream().filter(server -> group.isVoter(server.id())).toList();
        List<Server> candidates = voters.isEmpty() ? survivors : voters;
        return candidates.stream().map(Server::address).distinct().sorted().toList();
    }

    /** Returns the lost addresses. Those that occur in a group's configuration get its upper and lower case. */
    List<String> spelledAsIn(Configuration group) {
        return addresses.stream()
                .map(address -> spellingOf(address, group))
                .distinct()
                .toList();
    }

    private static String spellingOf(String address, Configuration group) {
        return group.servers().stream()
                .map(Server::address)
                .filter(address::equalsIgnoreCase)
                .findFirst()
                .orElse(address);
    }

    private List<Server> survivorsIn(Configuration group) {
        return group.servers().stream().filter(server -> !contains(server)).toList();
    }
}
