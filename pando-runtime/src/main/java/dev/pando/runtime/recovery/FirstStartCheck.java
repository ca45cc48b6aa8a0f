package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;

/**
 * An operator may {@linkplain dev.pando.runtime.recovery recover} a new cluster from a member's data although the old
 * cluster, its predecessor, still works. Before the recovered member serves for the first time, it therefore looks for
 * the predecessor. It stops if a majority runs there, or if the original member from which its data was copied does.
 * That loses nothing, because the new cluster has no writes yet. Runs on the node's event loop.
 */
public final class FirstStartCheck {
    private FirstStartCheck() {}

    /** Runs {@code onSuccess}, unless the check stops the member. */
    public static void run(NodeContext node, NodeResources resources, Ancestry ancestry, Runnable onSuccess) {
        List<String> addresses = new ArrayList<>();
        if (!hasServed(node)) {
            addresses.addAll(ancestry.descent().addresses());
            addresses.addAll(resources.hints());
            addresses.removeIf(node.advertised()::equals);
        }
        // A survey without addresses finds nothing, so the check passes.
        Decision decision = new Decision(node, resources, ancestry, onSuccess);
        new PredecessorSurvey(node, resources.environment().transport(), ancestry.descent(), decision).start(addresses);
    }

    private record Decision(NodeContext node, NodeResources resources, Ancestry ancestry, Runnable onSuccess)
            implements PredecessorSurvey.Observer {
        @Override
        public void onFound(PredecessorSurvey survey, String address, Packet.StatusReply status) {
            ClusterId predecessor = status.cluster();
            // Only the recoveries since this member last ran count. Their predecessors are the "unchecked" ones.
            if (isAlive(survey, predecessor) && ancestry.uncheckedPredecessors().contains(predecessor)) {
                Displacement.stop(node, resources, predecessor);
            }
        }

        private boolean isAlive(PredecessorSurvey survey, ClusterId predecessor) {
            if (survey.statuses().hasMajority(predecessor) || survey.hasOriginal(predecessor)) {
                return true;
            }
            // One member's report of a quorum can be an election timeout old. It counts only if this member has a new
            // address, which suggests that its data is a copy.
            boolean mayBeCopy = !node.advertised().equalsIgnoreCase(ancestry.formerAddress());
            return mayBeCopy && survey.statuses().canCommit(predecessor);
        }

        @Override
        public void onSurveyed() {
            if (!node.isStopped()) {
                resources.identity().setAncestry(ancestry.checked(), onSuccess);
            }
        }
    }

    /**
     * Returns whether the new cluster already has entries or further members, so that it is too late for the check.
     * That happens if an older release ran the member first, because it does not record the first start.
     */
    private static boolean hasServed(NodeContext node) {
        return node.core().configuration().index() < node.core().lastIndex()
                || node.configuration().servers().size() > 1;
    }
}
