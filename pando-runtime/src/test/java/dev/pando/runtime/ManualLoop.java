package dev.pando.runtime;

import dev.pando.internal.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;

/** An event loop that runs tasks and due timers only when the test advances its time. */
public final class ManualLoop implements EventLoop {
    private record Due(long atNanos, Runnable task) {}

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<Due> timers = new PriorityQueue<>(Comparator.comparingLong(Due::atNanos));
    private long now;
    private long batchingDelayNanos;

    public void runUntil(long nanos) {
        runTasks();
        while (!timers.isEmpty() && timers.peek().atNanos() <= nanos) {
            Due due = timers.remove();
            now = due.atNanos();
            due.task().run();
            runTasks();
        }
        now = nanos;
    }

    /** Lets time pass while the tasks wait, as they do for a busy pool. */
    public void stall(long nanos) {
        now += nanos;
    }

    /** Returns how many timers are set. */
    public int timers() {
        return timers.size();
    }

    /** Makes this a loop of a pool whose queue calls for this batching delay. */
    public void setBatchingDelayNanos(long nanos) {
        batchingDelayNanos = nanos;
    }

    @Override
    public long batchingDelayNanos(long usualNanos) {
        return Math.max(usualNanos, batchingDelayNanos);
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void admit(long bytes, Runnable task) {
        execute(task);
    }

    @Override
    public void executeHere(Runnable task) {
        execute(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        Due due = new Due(now + delayNanos, task);
        timers.add(due);
        return () -> timers.remove(due);
    }

    @Override
    public void afterTasks(Runnable hook) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public void close() {
        tasks.clear();
    }
}
