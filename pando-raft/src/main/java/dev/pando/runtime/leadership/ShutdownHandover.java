package dev.pando.runtime.leadership;

import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.node.RaftNode;
import dev.pando.transport.Packet;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A leader whose owner closes it finishes its own appends and hands leadership over (§3.10), so that the others need no election. It does not
 * wait for longer than one would take, nor where nobody can take over. Owned by the node's loop.
 */
public final class ShutdownHandover {
    private final RaftNode node;
    private int ticksLeft;
    private boolean isHandingOver;

    public ShutdownHandover(RaftNode node) {
        this.node = node;
        this.ticksLeft = node.electionTicks();
    }

    /** Stops the node, now or soon. */
    public void begin() {
        if (successor() != null) {
            node.own().refuseMore("The member is closing.");
        }
        proceed();
    }

    public void tick() {
        if (--ticksLeft > 0) {
            proceed();
        } else {
            node.stop(null);
        }
    }

    private void proceed() {
        MemberId successor = isHandingOver ? node.core().transferTarget() : successor();
        boolean isLost = successor != null && !node.links().isOpen(successor);
        if (isLost || (successor == null && !isHandingOver)) {
            node.stop(null);
        } else if (!isHandingOver && node.own().isIdle()) {
            isHandingOver = true;
            Packet.Transfer request = new Packet.Transfer(node.nextRequestId(), successor, false);
            node.requests().handle(request, answer -> node.stop(null)); // when it leads, or does not
        }
    }

    /** The voter that is connected and has most of the log; null if this member does not lead, or there is none. */
    private @Nullable MemberId successor() {
        return !node.leads()
                ? null
                : node.core().followers().stream()
                        .filter(follower -> node.configuration().isVoter(follower.member())
                                && node.links().isOpen(follower.member()))
                        .max(Comparator.comparingLong(FollowerStatus::matchIndex))
                        .map(FollowerStatus::member)
                        .orElse(null);
    }
}
