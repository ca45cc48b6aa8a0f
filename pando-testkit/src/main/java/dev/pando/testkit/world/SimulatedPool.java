package dev.pando.testkit.world;

import dev.pando.internal.loop.QueueDelay;
import dev.pando.transport.testing.ManualScheduler;
import java.util.ArrayDeque;

/** A fixed thread pool on virtual time. A batch occupies a thread for its whole delay, and the others wait in order. */
final class SimulatedPool implements SimulatedLoop.Threads {
    private final ManualScheduler scheduler;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final QueueDelay queueDelay = new QueueDelay();
    private int idleThreads;

    private record Waiting(LatencyModel pace, Runnable batch, long sinceNanos) {}

    SimulatedPool(ManualScheduler scheduler, int threads) {
        this.scheduler = scheduler;
        this.idleThreads = threads;
    }

    @Override
    public void run(LatencyModel pace, Runnable batch) {
        waiting.add(new Waiting(pace, batch, scheduler.nowNanos()));
        startNext();
    }

    @Override
    public long batchingDelayNanos(long usualNanos) {
        return queueDelay.batchingDelayNanos(usualNanos);
    }

    @Override
    public void addThread() {
        idleThreads++;
        startNext();
    }

    @Override
    public void removeThread() {
        idleThreads--;
    }

    private void startNext() {
        if (idleThreads > 0 && !waiting.isEmpty()) {
            Waiting next = waiting.remove();
            queueDelay.record(next.sinceNanos(), scheduler.nowNanos());
            idleThreads--;
            scheduler.schedule(next.pace().delayNanos(), () -> {
                next.batch().run();
                idleThreads++;
                startNext();
            });
        }
    }
}
