package dev.pando.client;

import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.testing.ManualScheduler;

/** A loop on virtual time. */
public final class VirtualLoop implements EventLoop {
    private final ManualScheduler scheduler;
    private boolean closed;

    public VirtualLoop(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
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
    public void afterTasks(Runnable hook) {
        throw new UnsupportedOperationException("This loop runs no batches.");
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        boolean[] cancelled = {false};
        scheduler.schedule(delayNanos, () -> {
            if (!cancelled[0] && !closed) {
                task.run();
            }
        });
        return () -> cancelled[0] = true;
    }

    @Override
    public long nanoTime() {
        return scheduler.nowNanos();
    }

    @Override
    public void close() {
        closed = true;
    }
}
