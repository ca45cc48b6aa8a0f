package dev.pando.lab.sim;

import dev.pando.testkit.SimulationResult;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one simulation per random seed on its own worker threads and returns the results in seed order, whichever
 * finishes first. Internally, a seed is identified by its position in the range, from 0.
 */
final class Seeds implements AutoCloseable {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final SeedRange range;
    private final BooleanSupplier mayStart;
    private final LongFunction<SimulationResult> run;
    private final Map<Long, SimulationResult> results = new HashMap<>();
    /** The number of seeds started, which is also the position of the next one. */
    private long started;
    /** The number of results returned, which is also the position of the next one. */
    private long returned;
    /** True once no more seeds will be started. */
    private boolean isStopped;

    /**
     * @param mayStart checked before each seed except the first; once it returns false, no more are started
     * @param run runs a seed, on any thread; must not throw
     */
    Seeds(SeedRange range, int threads, BooleanSupplier mayStart, LongFunction<SimulationResult> run) {
        this.range = range;
        this.mayStart = mayStart;
        this.run = run;
        for (int i = 0; i < Math.min(threads, range.count()); i++) {
            Thread thread = new Thread(this::work, "seeds-" + i);
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Waits for the next seed's result; returns null if there are no more. Call from one thread only. */
    @Nullable SimulationResult next() throws InterruptedException {
        lock.lock();
        try {
            while (!results.containsKey(returned)) {
                if (isStopped && returned == started) {
                    return null;
                }
                changed.await();
            }
            return results.remove(returned++);
        } finally {
            lock.unlock();
        }
    }

    /** Stops starting seeds. Running seeds are abandoned and their results ignored. */
    @Override
    public void close() {
        lock.lock();
        try {
            isStopped = true;
        } finally {
            lock.unlock();
        }
    }

    private void work() {
        for (long index = begin(); index >= 0; index = begin()) {
            SimulationResult result = run.apply(range.first() + index);
            lock.lock();
            try {
                results.put(index, result);
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Claims the next position to run, or returns -1 if there is none. */
    private long begin() {
        lock.lock();
        try {
            isStopped = isStopped || started == range.count() || (started > 0 && !mayStart.getAsBoolean());
            if (isStopped) {
                changed.signalAll();
                return -1;
            }
            return started++;
        } finally {
            lock.unlock();
        }
    }
}
