package dev.pando.lab.sim;

import dev.pando.testkit.SimulationResult;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one simulation per random seed on its own worker threads and returns the results in seed order, whichever
 * finishes first. Internally, a seed is identified by its position in the range, from 0.
 */
final class Seeds implements AutoCloseable {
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
            Thread.ofPlatform().daemon().name("seeds-" + i).start(this::work);
        }
    }

    /** Waits for the next seed's result; returns null if there are no more. Call from one thread only. */
    synchronized @Nullable SimulationResult next() throws InterruptedException {
        while (!results.containsKey(returned)) {
            if (isStopped && returned == started) {
                return null;
            }
            wait();
        }
        return results.remove(returned++);
    }

    /** Stops starting seeds. Running seeds are abandoned and their results ignored. */
    @Override
    public synchronized void close() {
        isStopped = true;
    }

    private void work() {
        for (long index = begin(); index >= 0; index = begin()) {
            SimulationResult result = run.apply(range.first() + index);
            synchronized (this) {
                results.put(index, result);
                notifyAll();
            }
        }
    }

    /** Claims the next position to run, or returns -1 if there is none. */
    private synchronized long begin() {
        isStopped = isStopped || started == range.count() || (started > 0 && !mayStart.getAsBoolean());
        if (isStopped) {
            notifyAll();
            return -1;
        }
        return started++;
    }
}
