package dev.pando.internal.command;

import dev.pando.internal.limit.LeavingCallers;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet.Append.Timeouts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sheds load: drops a session's service commands whose callers would not get the result in time. While there is a
 * backlog, a periodic <em>sweep</em> does three things:
 *
 * <ul>
 *   <li>It fails the unsent commands that the {@link OverloadRule} finds late. That costs no log entry.
 *   <li>It tells the leader of the sent commands whose callers have given up.
 *   <li>It reorders the commands that allow it, while callers leave earlier than they have stated, as HTTP clients do.
 *       {@link LeavingCallers} has the order.
 * </ul>
 *
 * <p>Runs on the event loop of the client or member that sends the commands, except where a method says otherwise.
 */
public final class CallShedder<T extends InflightWindow.Item> {
    private final EventLoop loop;
    private final InflightWindow<T> window;
    private final PacedWindow pace;
    private final Sender<T> sender;
    private final OverloadRule rule = new OverloadRule();
    private final LeavingCallers leaving = new LeavingCallers();
    private final AtomicBoolean isWithdrawalQueued = new AtomicBoolean();

    private boolean isSweepScheduled;

    /** Whether commands have waited to be sent since {@link #sampleStartNanos}. */
    private boolean isSampling;

    private long sampleStartNanos;
    private int completedInSample;

    /** The client or member that sends the session's commands to the leader. */
    public interface Sender<T extends InflightWindow.Item> {
        SendQueue<T> unsent();

        /** Fails commands that were removed from the queue as not done, unless their callers have withdrawn them. */
        void reject(List<T> commands, String reason);

        /** Sends the leader new timeouts of commands in flight, once. */
        void update(Timeouts timeouts);
    }

    public CallShedder(EventLoop loop, InflightWindow<T> window, PacedWindow pace, Sender<T> sender) {
        this.pace = pace;
        this.loop = loop;
        this.window = window;
        this.sender = sender;
    }

    /** Starts the timeout of a service's command. Called on the caller's thread. */
    public void start(InflightWindow.Item command, long timeoutNanos) {
        CallTimes times = command.times();
        if (times != null) {
            times.start(this);
            times.limitTo(timeoutNanos);
        }
    }

    /** Called by any thread. */
    long nanoTime() {
        return loop.nanoTime();
    }

    /** Called by any thread. */
    void withdrawSoon() {
        boolean wasQueued = isWithdrawalQueued.getAndSet(true);
        if (!wasQueued) {
            loop.execute(() -> {
                isWithdrawalQueued.set(false);
                withdrawSent();
            });
        }
    }

    /** Notes that a service's command has joined the queue. */
    public void queued() {
        if (!isSweepScheduled) {
            isSweepScheduled = true;
            loop.schedule(OverloadRule.SWEEP_NANOS, this::sweep);
        }
    }

    /** Counts commands that the leader has run. */
    public void completed(int commands) {
        completedInSample += commands;
    }

    /** Notes that the leader has rejected a command as late. */
    public void rejectedByLeader(T command) {
        CallTimes times = command.times();
        if (times != null && times.timeoutNanos() != CallTimes.NO_TIMEOUT && !rule.isOverloaded()) {
            rule.defeated(times.timeoutNanos(), loop.nanoTime());
        }
    }

    public boolean isOverloaded() {
        return rule.isOverloaded();
    }

    private void sweep() {
        isSweepScheduled = false;
        long nowNanos = loop.nanoTime();
        SendQueue<T> unsent = sender.unsent();
        sample(nowNanos, /* isBacklogged= */ !unsent.isEmpty());
        withdrawSent();
        if (leaving.areLeaving(nowNanos)) {
            reorder(unsent, nowNanos);
        }
        shed(unsent, nowNanos);
        if (unsent.isEmpty() && window.isEmpty()) {
            rule.reset();
        } else {
            queued();
        }
    }

    private void sample(long nowNanos, boolean isBacklogged) {
        if (isSampling && isBacklogged && completedInSample == 0) {
            return; // the sample continues until a command completes
        }
        if (pace.isBottleneck()) {
            rule.forgetRate(); // the rate is that of the growing window, and not of the service
        } else if (isSampling && isBacklogged) {
            rule.sample(completedInSample, nowNanos - sampleStartNanos);
        }
        isSampling = isBacklogged;
        sampleStartNanos = nowNanos;
        completedInSample = 0;
    }

    private void withdrawSent() {
        List<Integer> remainingMs = new ArrayList<>();
        boolean hasNews = false;
        for (long sequence = window.first(); sequence < window.first() + window.size(); sequence++) {
            T append = window.get(sequence);
            CallTimes times = append == null ? null : append.times();
            remainingMs.add(times == null ? Timeouts.NONE : times.remainingMs());
            if (times != null && times.isGivenUp() && !times.isWithdrawn) {
                noteLeaving(times);
                hasNews = true;
            }
        }
        if (hasNews) {
            sender.update(new Timeouts(window.first(), remainingMs));
        }
    }

    private void noteLeaving(CallTimes times) {
        times.isWithdrawn = true;
        if (times.mayReorder()) {
            long nowNanos = loop.nanoTime();
            leaving.noteLeaving(times.waitedNanos(nowNanos), nowNanos);
        }
    }

    private void reorder(SendQueue<T> unsent, long nowNanos) {
        Comparator<T> order = Comparator.comparing(append -> waitedNanos(append, nowNanos), leaving::compareWaits);
        unsent.sort(CallShedder::mayReorder, order);
    }

    private static boolean mayReorder(InflightWindow.Item append) {
        CallTimes times = append.times();
        return times != null && times.mayReorder();
    }

    private void shed(SendQueue<T> unsent, long nowNanos) {
        rule.beginSweep(nowNanos, longestWaitNanos(unsent, nowNanos));
        List<T> givenUp = new ArrayList<>();
        List<T> late = new ArrayList<>();
        int ahead = window.size();
        for (T append : unsent) {
            CallTimes times = append.times();
            if (times == null) {
                continue;
            }
            if (times.isGivenUp()) {
                noteLeaving(times);
                givenUp.add(append);
                continue;
            }
            boolean isLate = rule.judgeLate(ahead, times.waitedNanos(nowNanos), times.timeoutNanos());
            if (isLate) {
                late.add(append);
            } else {
                ahead++;
            }
        }
        reject(unsent, givenUp, OverloadRule.GIVEN_UP);
        reject(unsent, late, OverloadRule.LATE);
    }

    private void reject(SendQueue<T> unsent, List<T> commands, String reason) {
        if (!commands.isEmpty()) {
            Set<T> removed = Collections.newSetFromMap(new IdentityHashMap<>());
            removed.addAll(commands);
            unsent.removeIf(removed::contains);
            sender.reject(commands, reason);
        }
    }

    private long longestWaitNanos(SendQueue<T> unsent, long nowNanos) {
        long longestNanos =
                window.isEmpty() ? 0 : waitedNanos(Objects.requireNonNull(window.get(window.first())), nowNanos);
        for (T append : unsent) {
            longestNanos = Math.max(longestNanos, waitedNanos(append, nowNanos));
        }
        return longestNanos;
    }

    private static long waitedNanos(InflightWindow.Item append, long nowNanos) {
        CallTimes times = append.times();
        return times == null ? 0 : times.waitedNanos(nowNanos);
    }
}
