package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.ancestry.Ancestry;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a recovery from displacing a cluster that works. Before the recovered member serves for the first time, it looks
 * for the old cluster. If a majority or the member's own original runs there, the recovered member stops. That loses
 * nothing, because the new cluster has no writes yet. Runs on the node's event loop.
 */
public final class FirstStartCheck {
    private FirstStartCheck() {}

    /** Runs {@code onSuccess}, unless the check stops the member. */
    public static void run(NodeContext node, NodeResources resources, Ancestry ancestry, Runnable onSuccess) {
        // One member's report of a quorum can be an election timeout old, so it stops only a possible copy.
        boolean mayBeCopy = !node.advertised().equalsIgnoreCase(ancestry.formerAddress());
        PredecessorSurvey.Observer observer = new PredecessorSurvey.Observer() {
            @Override
            public void onFound(PredecessorSurvey survey, String address, ClusterId predecessor) {
                boolean isAlive = survey.hasMajority(predecessor)
                        || survey.hasOriginal(predecessor)
                        || (mayBeCopy && survey.canCommit(predecessor));
                if (isAlive && ancestry.uncheckedPredecessors().contains(predecessor)) {
                    Displacement.stop(node, resources, predecessor);
                }
            }

            @Override
            public void onSurveyed() {
                if (!node.isStopped()) {
                    resources.identity().setAncestry(ancestry.startedAt(node.advertised()), onSuccess);
                }
            }
        };
        List<String> addresses = new ArrayList<>();
        if (!hasServed(node)) {
            addresses.addAll(ancestry.descent().addresses());
            addresses.addAll(resources.hints());
            addresses.removeIf(node.advertised()::equals);
        }
        new PredecessorSurvey(node, resources.environment().transport(), ancestry.descent(), observer).start(addresses);
    }

    /** An older version may have run the member, and left the record as it was. */
    private static boolean hasServed(NodeContext node) {
        return node.core().configuration().index() < node.core().lastIndex()
                || node.configuration().servers().size() > 1;
    }
}
