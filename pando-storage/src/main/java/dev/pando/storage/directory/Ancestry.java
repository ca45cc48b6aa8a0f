package dev.pando.storage.directory;

import dev.pando.core.membership.ClusterId;
import java.util.ArrayList;
import java.util.List;

/**
 * The record that a recovery leaves: which clusters a cluster replaces, and which members were given up.
 *
 * @param predecessors the replaced clusters, oldest first; only the latest {@value #MAX_PREDECESSORS} are kept
 * @param formerAddress the recovered member's address in the latest predecessor; empty if there was no recovery
 * @param lostAddresses the addresses of the members that were declared lost
 * @hidden Internal.
 * @since 0.4
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record Ancestry(List<ClusterId> predecessors, String formerAddress, List<String> lostAddresses) {
    public static final int MAX_PREDECESSORS = 16;

    /** The ancestry of a cluster that was not created by a recovery. */
    public static final Ancestry NONE = new Ancestry(List.of(), "", List.of());

    public Ancestry {
        int excess = Math.max(0, predecessors.size() - MAX_PREDECESSORS);
        predecessors = List.copyOf(predecessors.subList(excess, predecessors.size()));
        lostAddresses = List.copyOf(lostAddresses);
        lostAddresses.forEach(Identity::checkLine);
        if (!formerAddress.isEmpty()) {
            Identity.checkLine(formerAddress);
        }
    }

    /** Returns whether the cluster was created by a recovery. */
    public boolean isRecovered() {
        return !predecessors.isEmpty();
    }

    /** Returns the ancestry of a cluster that is recovered from {@code cluster}, which has this ancestry. */
    public Ancestry afterRecoveryOf(ClusterId cluster, String address, List<String> lost) {
        List<ClusterId> longer = new ArrayList<>(predecessors);
        longer.add(cluster);
        return new Ancestry(longer, address, lost);
    }
}
