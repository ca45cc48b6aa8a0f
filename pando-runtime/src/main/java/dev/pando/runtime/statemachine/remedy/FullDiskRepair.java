package dev.pando.runtime.statemachine.remedy;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Ends the halts that a full disk has caused. The log still has every command, so the state machine continues from its
 * last intact state, or is rebuilt from its checkpoint. Only an attempt shows whether the free space suffices, so a
 * state machine that halts again is retried with a back-off. Runs on the state machine loop.
 */
public final class FullDiskRepair {
    private static final long FIRST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final EventLoop loop;
    private final DiskBudget disk;
    private final HostedMachines machines;
    private final HaltController halts;
    private final Runnable recover;

    private State state = State.IDLE;

    /** The back-off before the latest attempt. */
    private long delayNanos;

    private long attemptStartNanos;

    private enum State {
        /** No state machine is halted by a full disk. */
        IDLE,
        /** The next attempt is scheduled. */
        WAITING,
        /** The halts have ended, and their state machines are catching up. */
        ATTEMPTING
    }

    /** @param recover rebuilds the discarded state machines, and feeds the log to those that are behind */
    public FullDiskRepair(NodeResources resources, HostedMachines machines, HaltController halts, Runnable recover) {
        this.loop = resources.loops().machines;
        this.disk = resources.diskBudget();
        this.machines = machines;
        this.halts = halts;
        this.recover = recover;
    }

    /** Called after each batch. */
    public void check() {
        boolean isHalted = !halts.isEmpty() && halts.all().stream().anyMatch(Halt::isCausedByFullDisk);
        if (isHalted && state != State.WAITING) {
            backOff();
        } else if (state == State.ATTEMPTING && machines.isCaughtUp()) {
            state = State.IDLE;
            halts.reportRepair("The store has continued after a full disk.");
        }
    }

    /** A rebuild delays the other state machines, so the wait is at least as long as the attempt that has failed. */
    private void backOff() {
        boolean hasFailed = state == State.ATTEMPTING;
        long attemptNanos = hasFailed ? loop.nanoTime() - attemptStartNanos : 0;
        delayNanos = hasFailed ? Math.min(2 * delayNanos, MAX_DELAY_NANOS) : FIRST_DELAY_NANOS;
        state = State.WAITING;
        loop.schedule(Math.max(delayNanos, attemptNanos), this::attempt);
    }

    private void attempt() {
        if (machines.isStopped()) {
            return;
        }
        if (disk.isFull() || !machines.isCaughtUp()) { // an instance that is being rebuilt has not reached its halt
            loop.schedule(FIRST_DELAY_NANOS, this::attempt);
            return;
        }
        List<Halt> ended = halts.end(Halt::isCausedByFullDisk);
        if (ended.isEmpty()) {
            state = State.IDLE; // a snapshot or an operator has ended the halts
            return;
        }
        state = State.ATTEMPTING;
        attemptStartNanos = loop.nanoTime();
        ended.forEach(this::restart);
        recover.run();
    }

    private void restart(Halt halt) {
        if (halt.isFailureAtEntry()) {
            machines.resume(halt.machine(), halt.index());
        } else {
            machines.discard(halt.machine());
        }
    }
}
