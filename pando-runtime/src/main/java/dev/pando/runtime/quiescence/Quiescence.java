package dev.pando.runtime.quiescence;

import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.WakeCause;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ticks a hosted replica, and stops the ticks while its group is idle. Runs on the node's loop.
 *
 * <p>A leader that has been idle for a few ticks asks its responsive followers to quiesce. From then on a
 * {@link PeerWatch} replaces the heartbeats. A replica wakes before an event reaches its Raft core, and after any batch
 * of tasks that leaves work pending, so no caller has to know about quiescence. A waking replica wakes the peers that it
 * watched: a follower needs heartbeats again, and a leader may be about to step down.
 *
 * <p>To the Raft core, quiescence is a late timer, which Raft tolerates. A lease (§6.4.1) also needs followers not to
 * count ticks faster than time passes. {@link Event.Woke} reports only ticks that have elapsed, and precedes the message
 * that caused the wake, so it never shortens a promise that this message asks for. A host's heartbeats can only lower
 * the count, which delays a vote. Leases are granted and reads are confirmed by Raft's own rounds alone.
 *
 * <p>A replica without a leader never quiesces, and its pre-votes wake the voters. If all voters that it knows were
 * replaced, its host wakes the present ones. Outside a fleet, it catches up at the group's next request.
 */
public final class Quiescence {
    /** Keeps the arithmetic on times from overflowing. A timer that fires early is set again. */
    private static final long MAX_DELAY_NANOS = TimeUnit.DAYS.toNanos(365);

    /** A leader that is rarely woken quiesces after this fraction of an election timeout. */
    private static final int SHORT_WAIT_DIVISOR = 5;

    private static final int MAX_SKIPPED_COMPONENT_TICKS = 3;
    private static final Event TICK = new Event.Tick();

    private final NodeContext node;
    private final Replica replica;
    private final PeerWatch watch;
    private final long tickNanos;
    private final int electionTicks;

    /** The followers that were asked to quiesce and have not responded. */
    private final Set<MemberId> unconfirmed = new TreeSet<>();

    /** Read by any thread. */
    private volatile State state = State.STOPPED;

    /** The replica's only timer: the next tick or, while the ticks are stopped, the next deadline. Null for none. */
    private EventLoop.@Nullable Timer timer;

    private long timerDueNanos;

    /** The time up to which the Raft core has counted ticks. */
    private long countedNanos;

    /** Ticks since the last request or message other than a heartbeat's response, capped at an election timeout. */
    private int quietTicks;
    /**
     * The quiet ticks after which a leader quiesces. Few, because a host's failure or restart wakes thousands of groups
     * at once; but an election timeout if the last pause was shorter than that, so that a group in use stays awake.
     */
    private int requiredQuietTicks;

    /** Whether this leader could have quiesced before the last tick, which therefore saw all that it had to do. */
    private boolean wasIdle;

    private int skippedComponentTicks;

    /** The request to answer once the messages that came before it are processed; null if there is none. */
    private @Nullable Request request;

    private record Request(MemberId sender, Packet.Quiesce packet) {}

    private enum State {
        AWAKE,
        /** A leader has stopped ticking, so that no heartbeat wakes its followers, and waits for their responses. */
        ASKING,
        QUIESCENT,
        /** The node has not started, or has stopped. */
        STOPPED
    }

    public Quiescence(NodeContext node, Replica replica) {
        this.node = node;
        this.replica = replica;
        this.tickNanos = node.config().tickNanos();
        this.electionTicks = node.config().electionTicks();
        this.requiredQuietTicks = electionTicks / SHORT_WAIT_DIVISOR;
        this.watch = new PeerWatch(node.loop(), replica::channelTo, tickNanos, electionTicks);
    }

    public void start() {
        if (!node.isStopped()) {
            state = State.AWAKE;
            countedNanos = node.loop().nanoTime();
            setTimer(tickNanos, this::tick);
        }
    }

    public void stop() {
        state = State.STOPPED;
        request = null;
        watch.stop();
        cancelTimer();
    }

    /** Called by any thread. */
    public boolean isQuiescent() {
        return state == State.QUIESCENT;
    }

    /** Returns for how long a follower has been unresponsive, including the ticks that the Raft core has not counted. */
    public int silentTicks(FollowerStatus follower) {
        return isPaused() ? elapsed().silentTicksOf(follower.member(), follower.silentTicks()) : follower.silentTicks();
    }

    // Quiescing

    private void tick() {
        boolean isIdle = quietTicks >= requiredQuietTicks && node.isLeader() && isIdle();
        if (isIdle && wasIdle && askFollowers()) {
            return;
        }
        wasIdle = isIdle;
        quietTicks = Math.min(quietTicks + 1, electionTicks);
        countedNanos = node.loop().nanoTime();
        setTimer(tickNanos, this::tick);
        if (!isIdle && maySkipComponents()) {
            skippedComponentTicks++;
            node.step(TICK);
        } else {
            skippedComponentTicks = 0;
            replica.tick();
        }
    }

    /**
     * On a busy host, only the Raft core gets every tick, because the others would take more CPU than the appends. The
     * other components' timers are then late.
     */
    private boolean maySkipComponents() {
        return skippedComponentTicks < MAX_SKIPPED_COMPONENT_TICKS
                && node.loop().isPoolBusy();
    }

    private boolean isIdle() {
        return Conditions.isAtRest(node.core()) && replica.isIdle();
    }

    /** Returns whether the ticks have stopped. They do not for a deadline within an election timeout. */
    private boolean askFollowers() {
        List<MemberId> followers = Conditions.followersToAsk(node.core(), electionTicks);
        if (followers == null || !watch.start(followers)) {
            return false;
        }
        if (nanosUntilDeadline() <= electionTicks * tickNanos) {
            watch.stop();
            return false;
        }
        pause(State.ASKING);
        unconfirmed.addAll(followers);
        replica.pushStatus(followers);
        Packet quiesce = new Packet.Quiesce(node.term(), node.commitIndex());
        followers.forEach(follower -> node.sendTo(follower, quiesce));
        return true;
    }

    private void answer(MemberId leader, Packet.Quiesce quiesce) {
        if (!Conditions.matches(node.core(), leader, quiesce)
                || !replica.isIdle()
                || !(isPaused() || watch.start(List.of(leader)))) {
            replica.respond(leader, new Packet.Wake());
            return;
        }
        if (!isPaused()) {
            pause(State.QUIESCENT);
            replica.onQuiescent();
        }
        replica.pushStatus(List.of(leader));
        replica.respond(leader, new Packet.Quiesced(quiesce.term(), quiesce.index()));
    }

    private void pause(State next) {
        state = next;
        cancelTimer();
        replica.onPause();
    }

    private boolean isPaused() {
        State current = state;
        return current == State.ASKING || current == State.QUIESCENT;
    }

    // Reasons to wake

    /** Returns whether the packet is one of those with which replicas quiesce and wake. */
    public static boolean isOwn(Packet packet) {
        return packet instanceof Packet.Quiesce || packet instanceof Packet.Quiesced || packet instanceof Packet.Wake;
    }

    /** Handles a member's packet other than a Raft message. Returns whether it {@linkplain #isOwn ends here}. */
    public boolean received(MemberId sender, Packet packet) {
        if (packet instanceof Packet.Quiesce quiesce) {
            request = state == State.STOPPED ? null : new Request(sender, quiesce);
        } else if (packet instanceof Packet.Quiesced quiesced) {
            confirmed(sender, quiesced);
        } else if (needsTicks(packet)) {
            wake(WakeCause.PEER);
        }
        return isOwn(packet);
    }

    private static boolean needsTicks(Packet packet) {
        return !(packet instanceof Packet.Status
                || packet instanceof Packet.StatusReply
                || packet instanceof Packet.Checksums);
    }

    private void confirmed(MemberId follower, Packet.Quiesced quiesced) {
        boolean isCurrent = quiesced.term() == node.term() && quiesced.index() == node.commitIndex();
        if (isCurrent && watch.isAlive(follower)) {
            unconfirmed.remove(follower);
        } else {
            node.sendTo(follower, new Packet.Wake()); // it relies on a request that no longer holds
        }
    }

    /** Called before this follower sends its leader a request, which needs an election if the leader does not respond. */
    public void beforeForwarding(Packet packet) {
        if (!(packet instanceof Packet.Status)) {
            wake(WakeCause.REQUEST);
        }
    }

    /** Called before each event of the Raft core. {@link #afterTasks} decides whether a closed channel matters. */
    public void beforeStep(Event event) {
        boolean isRoutine = event instanceof Event.Received received
                ? isExpectedResponse(received.message())
                : event instanceof Event.Tick
                        || event instanceof Event.InTransit
                        || event instanceof Event.Unreachable
                        || event instanceof Event.Woke;
        if (!isRoutine) {
            wake(event instanceof Event.Received ? WakeCause.MESSAGE : WakeCause.REQUEST);
        }
    }

    /** A follower's responses to the last heartbeats arrive before its confirmation. */
    private boolean isExpectedResponse(Message message) {
        return message instanceof Message.AppendResponse response
                && response.success()
                && response.term() == node.term()
                && (!isPaused() || unconfirmed.contains(response.from()));
    }

    /**
     * Called after each batch of tasks, once the Raft core's output is processed.
     *
     * @return whether the Raft core may have new output
     */
    public boolean afterTasks() {
        Request asked = request;
        if (asked != null) {
            request = null;
            answer(asked.sender(), asked.packet());
        }
        if (!isPaused()) {
            return false;
        }
        watch.takeLost().forEach(this::lost);
        long maintenanceNanos = isPaused() ? replica.maintain() : 0;
        long remainingNanos = isPaused() && isIdle() ? Math.min(nanosUntilDeadline(), nanosUntilRetry()) : 0;
        if (remainingNanos <= 0) {
            wake(WakeCause.PENDING_WORK);
            return true;
        }
        if (state == State.ASKING && unconfirmed.isEmpty()) {
            state = State.QUIESCENT;
            cancelTimer();
            replica.onQuiescent();
        }
        checkAgainIn(Math.min(remainingNanos, maintenanceNanos));
        return false;
    }

    /** A leader stays quiescent while it has a quorum, so that a host's failure wakes only the groups that it led. */
    private void lost(MemberId peer) {
        unconfirmed.remove(peer);
        node.sendTo(peer, new Packet.Wake()); // if the peer is alive or returns, its response wakes this replica
        if (!node.isLeader()) {
            wake(watch.isHostSilent(peer) ? WakeCause.SILENT_HOST : WakeCause.CLOSED_CHANNEL);
        } else if (!Quorum.isQuorum(node.configuration(), id -> id.equals(node.self()) || watch.isAlive(id))) {
            wake(WakeCause.LOST_QUORUM);
        } else if (isPaused()) {
            long ticksUntilUnreachable =
                    electionTicks + 1L - watch.silentTicks().getOrDefault(peer, 0);
            node.loop().schedule(ticksUntilUnreachable * tickNanos, () -> {
                if (isPaused()) {
                    replica.pushStatus(watch.alive());
                }
            });
        }
    }

    /** A follower that has missed the request must get a heartbeat well before its election timeout. */
    private long nanosUntilRetry() {
        return unconfirmed.isEmpty()
                ? Long.MAX_VALUE
                : countedNanos + electionTicks / 2 * tickNanos - node.loop().nanoTime();
    }

    private long nanosUntilDeadline() {
        Event.Woke elapsed = elapsed();
        long absentTicks = -1;
        for (FollowerStatus follower : node.core().followers()) {
            if (!watch.isAlive(follower.member())) {
                absentTicks = Math.max(absentTicks, elapsed.silentTicksOf(follower.member(), follower.silentTicks()));
            }
        }
        return replica.nanosUntilDeadline(elapsed.ticks(), absentTicks);
    }

    /** The timer's task has nothing to do but to cause a call of {@link #afterTasks}. */
    private void checkAgainIn(long delayNanos) {
        boolean isSet = timer != null && timerDueNanos - node.loop().nanoTime() <= delayNanos;
        if (delayNanos != Long.MAX_VALUE && !isSet) {
            cancelTimer();
            setTimer(Math.min(Math.max(0, delayNanos), MAX_DELAY_NANOS), () -> timer = null);
        }
    }

    // Waking

    /** Resumes the ticks if they have stopped, and restarts the wait for quiescence. */
    private void wake(WakeCause cause) {
        quietTicks = 0;
        request = null;
        if (!isPaused()) {
            return;
        }
        boolean wasQuiescent = state == State.QUIESCENT;
        Event.Woke woke = elapsed();
        requiredQuietTicks = woke.ticks() < electionTicks ? electionTicks : electionTicks / SHORT_WAIT_DIVISOR;
        List<MemberId> peers = watch.alive();
        state = State.AWAKE;
        watch.stop();
        unconfirmed.clear();
        countedNanos += woke.ticks() * tickNanos;
        cancelTimer();
        setTimer(Math.max(0, countedNanos + tickNanos - node.loop().nanoTime()), this::tick);
        replica.onResume(woke.ticks(), wasQuiescent, cause);
        node.step(woke);
        peers.forEach(peer -> node.sendTo(peer, new Packet.Wake()));
    }

    /** Returns the time that the Raft core has not counted. */
    private Event.Woke elapsed() {
        return new Event.Woke((node.loop().nanoTime() - countedNanos) / tickNanos, watch.silentTicks());
    }

    private void setTimer(long delayNanos, Runnable task) {
        timerDueNanos = node.loop().nanoTime() + delayNanos;
        timer = node.loop().schedule(delayNanos, task);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
