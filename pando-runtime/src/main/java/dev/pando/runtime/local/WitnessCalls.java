package dev.pando.runtime.local;

import dev.pando.runtime.context.NodeContext;

/**
 * A witness votes and stores the log, but serves no application. This class rejects the calls that need a full member,
 * which is any member that is not a witness. Called by any thread.
 */
final class WitnessCalls {
    private WitnessCalls() {}

    /** @param action completes the phrase "it cannot" */
    static void requireFullMember(NodeContext node, String action) {
        if (node.config().isWitness()) {
            throw new IllegalStateException("The member at " + node.advertised() + " is a witness, so it cannot "
                    + action + ". Use a full member, or a PandoClient.");
        }
    }
}
