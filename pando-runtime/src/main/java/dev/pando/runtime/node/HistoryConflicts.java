package dev.pando.runtime.node;

import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Quarantines;

/** Acts on a contradicted commit: a proof stops the member, and a suspicion is logged. Runs on the node's loop. */
final class HistoryConflicts {
    private final NodeContext node;
    private final NodeResources resources;
    private boolean hasWarned;

    HistoryConflicts(NodeContext node, NodeResources resources) {
        this.node = node;
        this.resources = resources;
    }

    void check() {
        long index = node.core().conflictIndex();
        if (index < 0) {
            return;
        }
        if (node.core().hasSecondHistory()) {
            Quarantines.stopSecondHistory(node, resources, index);
        } else if (!hasWarned) {
            hasWarned = true;
            String message = "This member ignores a leader whose log lacks the committed"
                    + " entry at index {}. If disks were restored from snapshots, this member may have the newest"
                    + " data: restore the others again, and start this member first.";
            node.log().warn(message, index);
        }
    }
}
