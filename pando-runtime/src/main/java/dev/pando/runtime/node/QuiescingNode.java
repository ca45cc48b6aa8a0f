package dev.pando.runtime.node;

import dev.pando.Status.Failure;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.channel.Channel;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.env.CoreObserver;
import dev.pando.runtime.env.WakeCause;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.quiescence.Replica;
import dev.pando.transport.Packet;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Says what quiescence means for each of a hosted replica's components. Runs on the node's event loop. */
final class QuiescingNode implements Replica {
    private final RaftNode node;
    private final NodeComponents components;
    private final CoreObserver observer;

    /** The health at the last tick. A change wakes the replica, so that its peers learn of it. */
    private MemberState health = MemberState.OK;

    /** The ongoing failures at the last tick. A change also wakes the replica. */
    private List<Failure> failures = List.of();

    QuiescingNode(RaftNode node, NodeComponents components, CoreObserver observer) {
        this.node = node;
        this.components = components;
        this.observer = observer;
    }

    @Override
    public void tick() {
        health = components.health.state();
        failures = components.monitor.failures().all();
        ComponentCycle.tickAll(node);
    }

    @Override
    public boolean isIdle() {
        return health == components.health.state()
                && failures.equals(components.monitor.failures().all())
                && ComponentCycle.areAllIdle(node);
    }

    /** A leader wakes an election timeout before it would remove a member, so that a live one can still respond. */
    @Override
    public long nanosUntilDeadline(long skippedTicks, long absentTicks) {
        node.core().setClock(node.loop().nanoTime()); // no event advances the clock of a quiescent replica
        long tickMs = node.config().core().tickMs();
        long remainingMs = components.timers == null ? Long.MAX_VALUE : components.timers.msUntilDue();
        long removalTicks = absentTicks < 0
                ? Long.MAX_VALUE
                : components.unresponsiveMembers.ticksUntilDue(skippedTicks, absentTicks);
        if (removalTicks != Long.MAX_VALUE) {
            remainingMs = Math.min(remainingMs, (removalTicks - node.config().electionTicks()) * tickMs);
        }
        return TimeUnit.MILLISECONDS.toNanos(remainingMs); // saturates
    }

    @Override
    public long maintain() {
        components.statusPublisher.refresh();
        components.retention.tick();
        long comparisonNanos = components.divergence == null || components.machines == null
                ? Long.MAX_VALUE
                : components.divergence.maintain(components.machines.appliedIndex());
        return Math.min(comparisonNanos, components.retention.nanosUntilCheck());
    }

    @Override
    public void onPause() {
        if (components.machines != null) {
            components.machines.stuck().pause();
        }
        components.peers.pause();
    }

    @Override
    public void onQuiescent() {
        components.writer.settleNow();
        components.memory.trim();
        observer.onQuiesced(node.core());
    }

    @Override
    public void onResume(long skippedTicks, boolean wasQuiescent, WakeCause cause) {
        if (wasQuiescent) {
            observer.beforeWake(node.core(), cause);
        }
        if (components.machines != null) {
            components.machines.stuck().resume();
        }
        components.peers.resume();
        components.poller.renewReports();
        components.unresponsiveMembers.skip(skippedTicks);
    }

    @Override
    public @Nullable Channel channelTo(MemberId member) {
        return components.peers.openConnection(member) instanceof Channel channel ? channel : null;
    }

    @Override
    public void respond(MemberId member, Packet packet) {
        components.peers.sendInbound(member, packet);
    }

    @Override
    public void pushStatus(Collection<MemberId> members) {
        Packet status = components.statusPublisher.statusReply(StatusPoller.PING_ID);
        members.forEach(member -> respond(member, status));
    }
}
