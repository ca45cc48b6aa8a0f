package dev.pando.runtime.repair;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Chooses the member that {@link StartupRepair} requests data from, round-robin, and counts the members that could not
 * supply it. Runs on the repair's event loop.
 */
final class RepairPeerSelector {
    private final MemberId self;
    private final List<String> addresses;

    /** The position in {@link #addresses} of the current peer. */
    private int position;

    /** The number of consecutive peers that could not help. */
    private int failures;

    /** The number of responses, since the last progress, saying that the missing entries were compacted. */
    private int compactedResponses;

    RepairPeerSelector(MemberId self, List<String> addresses) {
        this.self = self;
        this.addresses = new ArrayList<>(addresses);
    }

    List<String> addresses() {
        return List.copyOf(addresses);
    }

    /** Adds the servers that another member knows, because the repair may need the leader. */
    void addAll(Collection<Server> servers) {
        for (Server server : servers) {
            if (!server.id().equals(self) && !addresses.contains(server.address())) {
                addresses.add(server.address());
            }
        }
    }

    String current() {
        return addresses.get(position);
    }

    /** Moves on to the next peer, because the current one could not help. */
    void advance() {
        failures++;
        position = (position + 1) % addresses.size();
    }

    boolean haveAllFailed() {
        return failures >= addresses.size();
    }

    void resetFailures() {
        failures = 0;
    }

    /** Counts a response that the entries were compacted. Returns whether such responses now outnumber the peers. */
    boolean recordCompacted() {
        compactedResponses++;
        return compactedResponses > addresses.size();
    }

    void resetCompacted() {
        compactedResponses = 0;
    }
}
