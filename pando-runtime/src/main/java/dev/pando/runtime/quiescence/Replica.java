package dev.pando.runtime.quiescence;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.channel.Channel;
import dev.pando.runtime.env.WakeCause;
import dev.pando.transport.Packet;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** What {@link Quiescence} needs of its node's components. Called on the node's loop. */
public interface Replica {
    /** Ticks the Raft core and all components. */
    void tick();

    /** Returns whether no component has work that needs ticks. */
    boolean isIdle();

    /**
     * Returns the time until the replica must tick again although nothing happens; {@code Long.MAX_VALUE} for never.
     *
     * @param skippedTicks the ticks withheld since the last one
     * @param absentTicks for how long the follower that failed first has been unresponsive; -1 if none has failed
     */
    long nanosUntilDeadline(long skippedTicks, long absentTicks);

    /**
     * Does the local work that is due and needs no ticks. Called after each batch of tasks while the ticks are stopped.
     *
     * @return the time until the next call is due; {@code Long.MAX_VALUE} for never
     */
    long maintain();

    /** Called when the ticks stop. A leader has yet to receive its followers' confirmations. */
    void onPause();

    /** Called when the replica has become quiescent. */
    void onQuiescent();

    /**
     * Called when the ticks are about to resume.
     *
     * @param wasQuiescent whether {@link #onQuiescent} was called since {@link #onPause}
     */
    void onResume(long skippedTicks, boolean wasQuiescent, WakeCause cause);

    /** Returns the channel that this replica opened to a member, if it is open. */
    @Nullable Channel channelTo(MemberId member);

    /** Sends over the channel that a member opened, behind this replica's earlier responses to it. */
    void respond(MemberId member, Packet packet);

    /** Sends this replica's status to members that no longer poll for it. */
    void pushStatus(Collection<MemberId> members);
}
