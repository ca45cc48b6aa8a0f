package dev.pando.cli.groups;

import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the one-word status that {@code pando groups list} shows for each Raft cluster.
 *
 * <p>After a recovery, several clusters can have the same group name. One that does not own the name is an
 * {@code orphan}, or {@code pending} if it is a recovered cluster that waits to take the name over. Any other cluster
 * is {@code ok} or has {@code trouble} while it can serve. If it cannot, it is {@code down}, unless the listing has a
 * more exact reason: {@code conflict} or {@code lost}.
 */
final class GroupStatuses {
    private final Map<String, String> outageByGroupName = new HashMap<>();
    private final Set<ClusterId> pendingRecoveries = new HashSet<>();

    GroupStatuses(GroupListing listing) {
        for (Trouble trouble : listing.troubles()) {
            switch (trouble.kind()) {
                case GROUP_CONFLICT -> outageByGroupName.put(trouble.group(), "conflict");
                case GROUP_LOST -> outageByGroupName.put(trouble.group(), "lost");
                case RECOVERY_PENDING -> trouble.cluster().ifPresent(pendingRecoveries::add);
                default -> {}
            }
        }
    }

    String of(GroupListing.Group group) {
        if (group.isOrphan()) {
            boolean isPending =
                    group.cluster().filter(pendingRecoveries::contains).isPresent();
            return isPending ? "pending" : "orphan";
        }
        if (!group.canServe()) {
            return outageByGroupName.getOrDefault(group.name(), "down");
        }
        return group.trouble().isEmpty() ? "ok" : "trouble";
    }
}
