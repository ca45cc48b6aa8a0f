package dev.pando.runtime.statemachine.overdue;

import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.Evaluation;
import dev.pando.runtime.env.MemberLoops;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of the transactional handler that the state machine loop is running. The node's loop watches it. Called
 * on the state machine loop, except where a method says otherwise.
 */
public final class CallTimeout {
    /** How long a handler may delay the end of a member that has stopped. */
    private static final long AFTER_STOP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemberLoops loops;
    private final EventLoop loop;
    private final CallTracker calls;
    private final AbandonedRuns abandoned;

    /** Null while no handler runs. */
    private volatile @Nullable TimedRun current;

    public CallTimeout(MemberLoops loops, AbandonedRuns abandoned) {
        this.loops = loops;
        this.loop = loops.machines;
        this.calls = loops.machineCalls;
        this.abandoned = abandoned;
    }

    /**
     * Starts a run within the tracked call that is running, and makes it the thread's current one.
     *
     * @param onAbandoned see {@link TimedRun}
     */
    public AbandonableRun start(String machine, TimedRun.Kind kind, long timeoutNanos, Runnable onAbandoned) {
        stop();
        AbandonableRun run = abandoned.newRun(machine);
        AbandonableRun.swapCurrent(run);
        current = new TimedRun(
                run, machine, kind, loop, calls, calls.number(), loop.nanoTime(), timeoutNanos, onAbandoned);
        return run;
    }

    /** Starts a new tracked call, so that an interrupt meant for the previous call cannot reach later code. */
    public void endCall(String machine) {
        calls.exit();
        calls.enter(machine, MachineCall.EVALUATE);
    }

    public void stop() {
        TimedRun ended = current;
        if (ended != null) {
            ended.run().end();
            current = null;
            AbandonableRun.swapCurrent(null);
        }
    }

    /** Called by any thread. */
    public boolean hasExpired() {
        TimedRun run = current;
        return run != null && run.isOverdue();
    }

    /**
     * Returns whether a call is within its timeout. The member is then not stuck: if it gave up its leadership, the
     * call would start again on each new leader, and never end. Called by any thread.
     */
    public boolean isRunning() {
        TimedRun run = current;
        return run != null && !run.isOverdue();
    }

    /** Stops an expired run. Called on the node's loop. */
    public void tick() {
        TimedRun run = current;
        if (run != null && run.isOverdue()) {
            abandoned.stop(run);
        }
    }

    /** Stops the runs that delay the end of a stopped member, which gets no more ticks. Called by any thread. */
    public void memberStopped() {
        loops.reader.schedule(AFTER_STOP_NANOS, () -> {
            TimedRun run = current;
            if (run != null && run.timeoutNanos() != Evaluation.NO_TIMEOUT) {
                abandoned.stop(run);
            }
            memberStopped(); // ends when the loop is closed
        });
    }
}
