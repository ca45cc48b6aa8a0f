package dev.pando.runtime.catalog;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import java.util.function.Supplier;

/**
 * Holds a declared version back until the members have shown that their code runs. A member whose new code halts in its
 * replay must be able to roll back, which an active version prevents. Runs on the node's event loop.
 */
public final class ActivationCheck {
    /** For how many election timeouts a command waits for other members' replays. Later commands wait behind it. */
    private static final int WAIT_TIMEOUTS = 3;

    private final NodeContext node;
    private final LogUsage usage;
    private final Supplier<ClusterHealth> health;

    /** The commit index at the first check since any member's code may have changed; 0 before that check. */
    private long replayIndex;

    /** The commit index when a command began to wait, or 0; and the time from which its timeout counts. */
    private long waitIndex;

    private long waitStartNanos;

    public ActivationCheck(NodeContext node, LogUsage usage, Supplier<ClusterHealth> health) {
        this.node = node;
        this.usage = usage;
        this.health = health;
    }

    /** Notes that a member has stated its state machines, and so may have restarted. */
    public void onRegistration() {
        replayIndex = 0;
        waitIndex = 0;
    }

    /** Notes that a command waits for a version that all members declare. Returns whether it may keep waiting. */
    boolean continueWait() {
        long now = node.loop().nanoTime();
        if (waitIndex == 0) {
            waitIndex = node.commitIndex();
            waitStartNanos = now;
        } else if (!health.get().hasRunTo(node.self(), waitIndex)) {
            waitStartNanos = now; // every command waits for this member's own replay
        }
        return now - waitStartNanos < WAIT_TIMEOUTS * node.config().electionTimeoutNanos();
    }

    boolean isHalted(MemberId member) {
        return health.get().isKnownHalted(member);
    }

    /** Returns whether all members have replayed a state machine's commands, if it has any. Called on the leader. */
    boolean haveAllReplayed(String name) {
        if (usage.coversSnapshot() && !usage.isUsed(MachineIds.of(name))) {
            return true;
        }
        if (!node.hasAppliedOwnTerm()) {
            return false;
        }
        if (replayIndex == 0) {
            replayIndex = node.commitIndex();
        }
        return node.configuration().fullMembers().stream()
                .allMatch(server -> health.get().hasRunTo(server.id(), replayIndex));
    }
}
