package dev.pando.campaigns.faulty;

import dev.pando.Readiness;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks how a member reacts when its state machine reports that its store has stalled its writes. The member must
 * become unready in time. If it leads, it must then give up the leadership, provided that all other members are
 * healthy. {@link HealthChecks} polls each node through {@link #observe}, on the simulation's thread.
 */
final class StallChecks {
    /** How long a member tolerates a stall. Its other limit, two election timeouts, is shorter in these runs. */
    private static final long TOLERATED_NANOS = 5_000_000_000L;

    /** How long a voter counts as slow after a stall, and so does not take over from a stuck leader. */
    private static final long SLOW_NANOS = 30_000_000_000L;

    /** How many election timeouts a member gets for each reaction. */
    private static final int REACTION_TIMEOUTS = 3;

    private final Deployment deployment;
    private final Site site;

    /** Since when each node has been ready despite its stall. */
    private final Map<Node, Long> readySinceNanos = new HashMap<>();

    /** Since when each node has been leading healthy voters although it is stuck. */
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
        long readyNanos = updateTimer(readySinceNanos, node, member.readiness().isReady());
        if (readyNanos > TOLERATED_NANOS + reactionNanos) {
            fail(node + " stays ready");
        }
        long leadingNanos = updateTimer(leadingSinceNanos, node, isStuck && leadsHealthyVoters(node));
        if (leadingNanos > reactionNanos) {
            fail(node + " keeps leading healthy voters");
        }
    }

    private boolean leadsHealthyVoters(Node node) {
        List<Node> others = site.nodes(other -> other != node);
        return site.leader() == node.machine
                && site.isCalmSince(site.world.nowNanos() - site.electionTimeoutNanos)
                && !others.isEmpty()
                && others.stream().allMatch(this::isHealthy);
    }

    private boolean isHealthy(Node node) {
        boolean mayBeSlow = deployment.process(node).hasStalledAfter(site.world.nowNanos() - SLOW_NANOS);
        return HealthChecks.isReady(node) && !mayBeSlow;
    }

    /** Starts or resets a node's timer for a condition, and returns for how long the condition has held. */
    private long updateTimer(Map<Node, Long> sinceNanos, Node node, boolean holds) {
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
