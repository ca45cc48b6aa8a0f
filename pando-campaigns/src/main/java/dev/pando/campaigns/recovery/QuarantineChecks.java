package dev.pando.campaigns.recovery;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.FailureCause;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks the members that stop as a duplicate, or because of a second history. The operator must have given a cause
 * ({@code NoNeedlessStop}), and the member must not serve again without an override ({@code NoWayBack}).
 */
final class QuarantineChecks {
    private final Site site;

    /** The machines that have had each member's data. */
    private final Map<MemberId, Set<Node>> holders = new HashMap<>();

    QuarantineChecks(Site site) {
        this.site = site;
    }

    void observe(Node node) {
        if (node.status != null) {
            holders.computeIfAbsent(node.status.self(), member -> new HashSet<>())
                    .add(node);
        }
        if (node.quarantinedIn != null && node.quarantinedIn == node.generation && node.serving() != null) {
            site.oracle.fail(OperatorCheck.NO_WAY_BACK, node + " was in quarantine, but serves again");
        }
    }

    void stopped(Node node, Throwable cause) {
        Generation generation = node.generation;
        if (generation == null || node.quarantinedIn == generation) {
            return;
        }
        if (FailureCause.is(cause, FailureCause.Kind.DUPLICATE)) {
            record(node, Situation.DUPLICATE_REFUSED, isHeldElsewhere(node), cause);
        } else if (FailureCause.is(cause, FailureCause.Kind.SECOND_HISTORY)) {
            record(node, Situation.SECOND_HISTORY_FOUND, generation.isCompromised || generation.hasRolledBack, cause);
        }
    }

    private boolean isHeldElsewhere(Node node) {
        return node.status != null
                && holders.getOrDefault(node.status.self(), Set.of()).stream().anyMatch(other -> other != node);
    }

    private void record(Node node, Situation situation, boolean hasCause, Throwable failure) {
        node.quarantinedIn = Objects.requireNonNull(node.generation);
        site.reached.reached(situation);
        if (!hasCause) {
            site.oracle.fail(
                    OperatorCheck.NO_NEEDLESS_STOP,
                    node + " has stopped although no directory was copied: " + failure.getMessage());
        }
    }
}
