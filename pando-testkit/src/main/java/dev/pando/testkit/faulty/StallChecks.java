package dev.pando.testkit.faulty;

import dev.pando.Readiness;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a member whose store stalls becomes unready, and then gives up leadership if all others are ready. */
final class StallChecks {
    /** A member tolerates a stall for this long, or for two election timeouts, which are shorter in these runs. */
    private static final long TOLERATED_NANOS = 5_000_000_000L;

    private static final int REACTION_TIMEOUTS = 3;

    private final Deployment deployment;
    private final Site site;
    private final Map<Node, Long> readySinceNanos = new HashMap<>();
    private final Map<Node, Long> leadingSinceNanos = new HashMap<>();

    StallChecks(Deployment deployment) {
        this.deployment = deployment;
        this.site = deployment.site;
    }

    void observe(Node node) {
        LocalMember member = node.serving();
        if (member == null || !deployment.process(node).isKnownToStall() || node.machine.isStalled()) {
            readySinceNanos.remove(node);
            leadingSinceNanos.remove(node);
            return;
        }
        boolean isStuck = member.readiness().state() == Readiness.State.STUCK;
        site.reached.reachedIf(isStuck, Situation.MEMBER_STUCK);
        long reactionNanos = REACTION_TIMEOUTS * site.electionTimeoutNanos;
        long readyNanos = measure(readySinceNanos, node, member.readiness().isReady());
        if (readyNanos > TOLERATED_NANOS + reactionNanos) {
            fail(node + " stays ready");
        }
        long leadingNanos = measure(leadingSinceNanos, node, isStuck && leadsHealthyVoters(node));
        if (leadingNanos > reactionNanos) {
            fail(node + " keeps leading healthy voters");
        }
    }

    private boolean leadsHealthyVoters(Node node) {
        List<Node> others = site.nodes(other -> other != node);
        return site.leader() == node.machine
                && site.isCalmSince(site.world.nowNanos() - site.electionTimeoutNanos)
                && !others.isEmpty()
                && others.stream()
                        .allMatch(other -> HealthChecks.isReady(other)
                                && !deployment.process(other).isKnownToStall());
    }

    /** Returns for how long a condition has held. */
    private long measure(Map<Node, Long> sinceNanos, Node node, boolean holds) {
        if (!holds) {
            sinceNanos.remove(node);
            return 0;
        }
        long startNanos = sinceNanos.computeIfAbsent(node, unused -> site.world.nowNanos());
        return site.world.nowNanos() - startNanos;
    }

    private void fail(String detail) {
        site.violated(OperatorCheck.NO_STUCK_LEADER.violation(detail + ", although its store stalls its writes"));
    }
}
