package dev.pando.runtime.recovery;

import dev.pando.InvalidDataException;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.FailureCause;
import dev.pando.internal.MemberRemedy;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.directory.Identity;
import java.nio.file.Path;

/**
 * A cluster and another that was {@linkplain dev.pando.runtime.recovery recovered} from it must not both serve. This
 * class stops a member of the cluster that gives way, and marks its identity so that it cannot start again. The log and
 * snapshot stay as they are.
 */
public final class Displacement {
    private Displacement() {}

    /** Called on the node's event loop. */
    static void stop(NodeContext node, NodeResources resources, ClusterId other) {
        if (!node.isStopped()) {
            Identity displaced = resources.identity().displacedBy(other);
            node.fail(failure(displaced, resources.dataDirectory()));
        }
    }

    /**
     * Stops a joining member that has received no entry, and so has nothing to lose. Its next join starts with a new
     * member id, and chooses the cluster again. Called on the node's event loop.
     */
    static void stopEmptyJoiner(NodeContext node, NodeResources resources, ClusterId other) {
        if (!node.isStopped()) {
            Identity unused = resources.identity().displacedBy(other);
            node.fail(FailureCause.invalidData(
                    FailureCause.Kind.DISPLACED,
                    "This member began to join cluster " + node.cluster() + ", from which cluster " + other
                            + " has since been recovered. It has no data, and must begin its join again."));
        }
    }

    /** Returns the failure with which the member stops, and with which each later start fails. */
    public static InvalidDataException failure(Identity displaced, Path directory) {
        Ancestry ancestry = displaced.ancestry();
        boolean hasMetPredecessor = ancestry.predecessors().contains(ancestry.displacedBy());
        String alternative = hasMetPredecessor
                ? " To keep this data instead, run `pando recover` on the directory again: with --clone for a"
                        + " rehearsal, or with --give-up-old to stop the other cluster."
                : " But if the other cluster is the wrong one, such as a rehearsal on a copy, keep the directory: stop"
                        + " that cluster's members, and run `pando recover` on this cluster's member with the latest log.";
        return FailureCause.invalidData(
                FailureCause.Kind.DISPLACED,
                displaced.refusal(directory) + " " + MemberRemedy.REJOIN.text() + alternative);
    }
}
