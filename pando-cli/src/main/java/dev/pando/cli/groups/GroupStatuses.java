package dev.pando.cli.groups;

import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Gives each cluster of a listing a status of one word. */
final class GroupStatuses {
    private final Map<String, String> byName = new HashMap<>();
    private final Set<ClusterId> pending = new HashSet<>();

    GroupStatuses(GroupListing listing) {
        for (Trouble trouble : listing.troubles()) {
            switch (trouble.kind()) {
                case GROUP_CONFLICT -> byName.put(trouble.group(), "conflict");
                case GROUP_LOST -> byName.put(trouble.group(), "lost");
                case RECOVERY_PENDING -> trouble.cluster().ifPresent(pending::add);
                default -> {}
            }
        }
    }

    String of(GroupListing.Group group) {
        if (group.isOrphan()) {
            return group.cluster().filter(pending::contains).isPresent() ? "pending" : "orphan";
        }
        if (!group.canServe()) {
            return byName.getOrDefault(group.name(), "down");
        }
        return group.trouble().isEmpty() ? "ok" : "trouble";
    }
}
