package dev.pando.runtime.context;

import dev.pando.InvalidDataException;
import dev.pando.internal.FailureCause;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.directory.Identity;
import java.nio.file.Path;

/** Stops a member whose data must not serve but may be the newest, and records the {@link Quarantine}. */
public final class Quarantines {
    private Quarantines() {}

    /**
     * Stops a member because another process runs as the same member. Called on the node's event loop.
     *
     * @param evidence a sentence that says where that process runs
     */
    public static void stopDuplicate(NodeContext node, NodeResources resources, String evidence) {
        if (resources.environment().fencesCopies()) {
            String detail = " A data directory must not be used twice or copied. `pando groups list` gives the remedy.";
            node.fail(FailureCause.invalidData(FailureCause.Kind.DUPLICATE, evidence + detail));
        } else {
            stop(node, resources, Quarantine.DUPLICATE, evidence);
        }
    }

    /** Stops a member whose log differs from its cluster's at a committed index. Called on the node's event loop. */
    public static void stopSecondHistory(NodeContext node, NodeResources resources, long index) {
        String evidence = "This member and the leader have committed different entries at index " + index + ".";
        stop(node, resources, Quarantine.SECOND_HISTORY, evidence);
    }

    private static void stop(NodeContext node, NodeResources resources, Quarantine reason, String evidence) {
        if (!node.isStopped()) {
            Identity marked = resources.identity().quarantine(reason);
            String message = evidence + " " + marked.refusal(resources.dataDirectory());
            node.fail(FailureCause.invalidData(kindOf(reason), message));
        }
    }

    /** Returns the failure of each later start. */
    public static InvalidDataException failure(Identity marked, Path directory) {
        return FailureCause.invalidData(kindOf(marked.quarantine()), String.valueOf(marked.refusal(directory)));
    }

    private static FailureCause.Kind kindOf(Quarantine reason) {
        return reason == Quarantine.DUPLICATE ? FailureCause.Kind.DUPLICATE : FailureCause.Kind.SECOND_HISTORY;
    }
}
