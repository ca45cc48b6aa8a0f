package dev.pando.testkit.guard;

import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.testing.ManualScheduler;
import java.util.ArrayDeque;

/**
 * An event loop in virtual time. As in production, its thread sleeps while idle and must be woken, unless the caller
 * runs one turn itself. Tasks take no time, and a task that throws fails the test.
 */
final class CountedLoop implements EventLoop {
    /** The delay until a woken thread runs. */
    private static final long WAKE_NANOS = 50_000;

    private final ManualScheduler time;
    private final Tally tally;

    /** The duration of each turn of the thread; 0 if it is negligible. */
    private final long turnNanos;

    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private Runnable hook = () -> {};

    /** Whether a turn is running further up the stack. */
    private boolean running;

    /** Whether the thread is awake and about to run the queued tasks. */
    private boolean awake;

    private boolean isNextTurnInstant;
    private boolean closed;

    CountedLoop(ManualScheduler time, Tally tally, long turnNanos) {
        this.time = time;
        this.tally = tally;
        this.turnNanos = turnNanos;
    }

    @Override
    public void execute(Runnable task) {
        if (!closed) {
            queue.add(task);
            wakeIfNeeded();
        }
    }

    @Override
    public void executeHere(Runnable task) {
        if (!closed) {
            queue.add(task);
            if (!running) {
                turn();
            }
            wakeIfNeeded();
        }
    }

    /** A caller that finds the thread idle gives it a task that does not use the disk. */
    @Override
    public boolean hasIdleThread() {
        isNextTurnInstant = !running && !awake;
        return isNextTurnInstant;
    }

    @Override
    public void gather(long bytes, Runnable task) {
        queue.add(task);
    }

    @Override
    public void flush() {
        if (!running && !queue.isEmpty()) {
            turn();
            wakeIfNeeded();
        }
    }

    @Override
    public void admit(long bytes, Runnable task) {
        executeHere(task);
    }

    private void wakeIfNeeded() {
        if (!running && !awake && !queue.isEmpty()) {
            tally.wakeUps++;
            scheduleTurn(WAKE_NANOS + (isNextTurnInstant ? 0 : turnNanos));
            isNextTurnInstant = false;
        }
    }

    private void scheduleTurn(long nanos) {
        awake = true;
        time.schedule(nanos, this::run);
    }

    /** Runs one turn on the loop's own simulated thread. */
    private void run() {
        awake = false;
        if (!queue.isEmpty()) {
            turn();
        }
        if (!queue.isEmpty()) {
            scheduleTurn(turnNanos);
        }
    }

    private void turn() {
        running = true;
        for (int left = queue.size(); left > 0 && !closed; left--) {
            tally.tasks++;
            queue.remove().run();
        }
        hook.run();
        running = false;
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        Alarm alarm = new Alarm(task);
        time.schedule(delayNanos, alarm);
        return alarm;
    }

    @Override
    public void afterTasks(Runnable afterwards) {
        hook = afterwards;
    }

    @Override
    public long nanoTime() {
        return time.nowNanos();
    }

    @Override
    public void close() {
        closed = true;
        queue.clear();
    }

    private final class Alarm implements Timer, Runnable {
        private final Runnable task;
        private boolean cancelled;

        Alarm(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!cancelled) {
                execute(task);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
        }
    }
}
