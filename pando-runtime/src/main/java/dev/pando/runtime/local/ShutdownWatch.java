package dev.pando.runtime.local;

import dev.pando.OutcomeUnknownException;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.env.MemberLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A member cannot finish stopping while application code, such as a state machine, blocks one of its loops. Once
 * {@link MemberCloser} has started it, this class checks the loops periodically, and interrupts such code. If that does
 * not help, it fails the callers that wait for the stop.
 *
 * <p>The shutdown itself keeps waiting, with the data directory locked, so that a call that wakes up later cannot touch
 * a successor's files. Called by any thread. The checks run on the reader loop, which runs no application callbacks.
 */
final class ShutdownWatch {
    private static final long CHECK_NANOS = 500_000_000;
    private static final long INTERRUPT_NANOS = 1_000_000_000;

    /** A call that began after the stop is a cleanup, such as {@code close()}, and may have much to write. */
    private static final long INTERRUPT_CLEANUP_NANOS = 5_000_000_000L;

    private static final long GIVE_UP_NANOS = 10_000_000_000L;

    private final MemberLoops loops;
    private final MemberLogger log;
    private final @Nullable String group;
    private final CompletableFuture<Void> closed;

    // Guarded by this.
    private final List<CompletableFuture<Void>> waiters = new ArrayList<>();
    private boolean isStarted;

    /** Null until the node has stopped. The member's other loops stop after the node. */
    private volatile @Nullable Stop stop;

    private final Probe deliveryProbe = new Probe();
    private final Probe machinesProbe = new Probe();
    private boolean hasLoggedInterrupt;
    private boolean hasLoggedBlocker;

    /**
     * @param lastCall the number of the last call on the state machine loop that began before the node stopped
     * @param wasStuck whether the state machines were stuck. Only then is their loop probed, because on a host a
     *     healthy loop may also wait for long, behind other groups that are closing
     */
    private record Stop(long nanos, long lastCall, boolean wasStuck) {}

    /** Finds out whether a loop still runs tasks. */
    private static final class Probe {
        private volatile boolean isQueued;
        private long waitedNanos;

        void send(EventLoop loop) {
            if (isQueued) {
                waitedNanos += CHECK_NANOS;
            } else {
                waitedNanos = 0;
                isQueued = true;
                loop.execute(() -> isQueued = false);
            }
        }
    }

    ShutdownWatch(NodeResources resources, CompletableFuture<Void> closed) {
        this.loops = resources.loops();
        this.log = resources.log();
        this.group = resources.environment().groupName();
        this.closed = closed;
    }

    /** Notes that the member is to stop. Until its node has, only a codec on the node's loop is interrupted. */
    synchronized void start() {
        if (!isStarted) {
            isStarted = true;
            loops.reader.schedule(CHECK_NANOS, this::check);
        }
    }

    void nodeStopped(boolean wasStuck) {
        stop = new Stop(loops.reader.nanoTime(), loops.machineCalls.number(), wasStuck);
        start();
    }

    /** Returns a future that completes when the member has stopped for any reason, and fails if a call prevents that. */
    CompletableFuture<Void> stopped() {
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        synchronized (this) {
            waiters.add(waiter);
        }
        closed.whenComplete((done, cause) -> waiter.complete(null));
        return waiter;
    }

    private void check() {
        loops.reader.schedule(CHECK_NANOS, this::check); // ends when the loop is closed
        Stop stopped = stop;
        List<CallTracker> trackers = stopped == null ? List.of(loops.codecCalls) : loops.trackers();
        for (CallTracker tracker : trackers) {
            checkCall(tracker, stopped);
        }
        deliveryProbe.send(loops.callbacks);
        if (deliveryProbe.waitedNanos > GIVE_UP_NANOS) {
            giveUp("A future's continuation or a subscriber holds the delivery thread.");
        }
        if (stopped != null && stopped.wasStuck) {
            machinesProbe.send(loops.machines);
        }
        if (machinesProbe.waitedNanos > GIVE_UP_NANOS && loops.describeCalls().isEmpty()) {
            giveUp("The state machines of other groups hold all of the host's threads.");
        }
    }

    private void checkCall(CallTracker tracker, @Nullable Stop stopped) {
        long now = loops.reader.nanoTime();
        CallTracker.Running call = tracker.observe(now);
        if (call == null) {
            return;
        }
        boolean isCleanup = stopped != null && tracker.equals(loops.machineCalls) && call.number() > stopped.lastCall;
        long allowedNanos = isCleanup ? INTERRUPT_CLEANUP_NANOS : INTERRUPT_NANOS;
        if (call.nanos() >= allowedNanos) {
            if (!hasLoggedInterrupt) {
                hasLoggedInterrupt = true;
                log.warn("Interrupting a call that keeps this member from stopping. {}", call.describe());
            }
            tracker.interrupt(call.number());
        }
        boolean hasJustStopped = stopped != null && now - stopped.nanos < GIVE_UP_NANOS;
        if (call.nanos() >= GIVE_UP_NANOS && !hasJustStopped) {
            giveUp(call.describe() + " The call ignores interrupts.");
        }
    }

    private void giveUp(String blocker) {
        String member = group == null ? "The member" : "The member of group '" + group + "'";
        String message = member + " has not finished stopping. " + blocker
                + " Its data directory stays locked until that code returns or the process ends.";
        if (!hasLoggedBlocker) {
            hasLoggedBlocker = true;
            log.warn("{}", message);
        }
        List<CompletableFuture<Void>> released;
        synchronized (this) {
            released = List.copyOf(waiters);
            waiters.clear();
        }
        released.forEach(waiter -> waiter.completeExceptionally(new OutcomeUnknownException(message)));
    }
}
