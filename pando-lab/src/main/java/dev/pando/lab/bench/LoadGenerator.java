package dev.pando.lab.bench;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.Usage;
import dev.pando.lab.process.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Generates a benchmark's load: starts operations on its own thread until closed. A closed loop keeps a fixed number in
 * flight, so a slow cluster receives fewer requests. An open loop schedules a fixed number per second and measures
 * latency from the scheduled time, so a stall shows in every operation that was due during it, whether started or not.
 */
final class LoadGenerator implements AutoCloseable {
    /** The in-flight limit of an open loop. Further operations start late, which shows in their latency. */
    private static final int MAX_IN_FLIGHT = 1 << 16;

    private static final int SIGNIFICANT_DIGITS = 3;
    private static final int TIMEOUT_S = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(TIMEOUT_S);
    /** Back-off after an immediate failure, to avoid spinning against a cluster that rejects everything. */
    private static final long BACKOFF_NS = 100_000;

    private final Operation operation;
    private final Meter meter;
    private final LongSupplier clockNs;
    private final Semaphore inFlight;
    private final int maxInFlight;
    /** The time between scheduled operations; 0 in a closed loop. */
    private final double nsPerOperation;

    private final Thread thread;
    private volatile boolean isEnding;
    private volatile @Nullable Throwable lastFailure;

    /** The epoch to which operations that are due now belong. */
    private volatile Epoch epoch;

    /** When the next operation is due. No operation due later has been started. */
    private volatile long nextDueNs;

    private Usage usageBefore;

    /** Reads the cumulative resource usage of the system under test. */
    interface Meter {
        Usage read() throws InterruptedException;
    }

    /** The operations that were due in one interval, regardless of when they complete. */
    private static final class Epoch {
        final long beganNs;
        /** The previous epoch; null once all its operations have completed. */
        volatile @Nullable Epoch before;

        final AtomicLong inFlight = new AtomicLong();
        final LongAdder failed = new LongAdder();
        final ConcurrentHistogram latencyNs = new ConcurrentHistogram(SIGNIFICANT_DIGITS);

        Epoch(long beganNs, @Nullable Epoch before) {
            this.beganNs = beganNs;
            this.before = before;
        }
    }

    private LoadGenerator(
            Operation operation, int maxInFlight, double nsPerOperation, Meter meter, LongSupplier clockNs)
            throws InterruptedException {
        this.operation = operation;
        this.meter = meter;
        this.clockNs = clockNs;
        this.maxInFlight = maxInFlight;
        this.nsPerOperation = nsPerOperation;
        this.inFlight = new Semaphore(maxInFlight);
        this.thread = Thread.ofPlatform().daemon().name("bench-generator").unstarted(this::run);
        this.epoch = new Epoch(clockNs.getAsLong(), null);
        this.nextDueNs = epoch.beganNs;
        this.usageBefore = meter.read();
    }

    /** Starts a closed loop with {@code count} operations in flight. */
    static LoadGenerator inFlight(Operation operation, int count, Meter meter) throws InterruptedException {
        return new LoadGenerator(operation, count, 0, meter, System::nanoTime).started();
    }

    /** Starts an open loop with {@code rate} operations per second. */
    static LoadGenerator perSecond(Operation operation, double rate, Meter meter) throws InterruptedException {
        return perSecond(operation, rate, meter, System::nanoTime);
    }

    /** @param clockNs a clock like {@link System#nanoTime} */
    static LoadGenerator perSecond(Operation operation, double rate, Meter meter, LongSupplier clockNs)
            throws InterruptedException {
        return new LoadGenerator(operation, MAX_IN_FLIGHT, 1e9 / rate, meter, clockNs).started();
    }

    private LoadGenerator started() {
        thread.start();
        return this;
    }

    private void run() {
        try {
            long startNs = epoch.beganNs;
            for (long number = 0; !isEnding; number++) {
                long dueNs = startNs + (long) (number * nsPerOperation);
                if (isOpenLoop()) {
                    nextDueNs = dueNs;
                    awaitDue(dueNs);
                }
                inFlight.acquire();
                if (isEnding) {
                    inFlight.release(); // close() ended the wait, but its interrupt has not arrived yet
                    return;
                }
                begin(number, isOpenLoop() ? dueNs : clockNs.getAsLong());
            }
        } catch (InterruptedException e) {
            // closed
        } finally {
            nextDueNs = Long.MAX_VALUE;
        }
    }

    private boolean isOpenLoop() {
        return nsPerOperation != 0;
    }

    private void awaitDue(long dueNs) {
        for (long leftNs = dueNs - clockNs.getAsLong(); leftNs > 0 && !isEnding; leftNs = dueNs - clockNs.getAsLong()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    private void begin(long number, long fromNs) {
        Epoch latest = epoch;
        Epoch before = latest.before;
        Epoch due = isOpenLoop() && before != null && fromNs < latest.beganNs ? before : latest;
        due.inFlight.incrementAndGet();
        CompletableFuture<?> future;
        try {
            future = operation.begin(number);
        } catch (RuntimeException e) {
            future = CompletableFuture.failedFuture(e);
        }
        future.whenComplete((result, failure) -> {
            if (failure == null) {
                due.latencyNs.recordValue(Math.max(0, clockNs.getAsLong() - fromNs));
            } else {
                due.failed.increment();
                lastFailure = failure;
            }
            due.inFlight.decrementAndGet();
            inFlight.release();
        });
        if (future.isCompletedExceptionally()) {
            LockSupport.parkNanos(BACKOFF_NS);
        }
    }

    /**
     * Returns the results of the operations that were due since the previous call, or since the start. Waits for them
     * to complete while new ones keep starting. Call from one thread only.
     */
    Interval interval() throws InterruptedException {
        Epoch ended = epoch;
        Epoch next = new Epoch(clockNs.getAsLong(), ended);
        epoch = next;
        Usage usageNow = meter.read();
        Usage usage = usageNow.since(usageBefore);
        usageBefore = usageNow;
        Await.until(
                () -> "the operations in flight have completed",
                TIMEOUT,
                () -> (!isOpenLoop() || nextDueNs >= next.beganNs) && ended.inFlight.get() == 0);
        next.before = null;
        return new Interval((next.beganNs - ended.beganNs) / 1e9, ended.failed.sum(), ended.latencyNs.copy(), usage);
    }

    /** Measures a new interval of the given length. */
    Interval intervalOf(double seconds) throws InterruptedException {
        interval();
        Thread.sleep((long) (seconds * 1_000));
        return interval();
    }

    /** The error message of the most recent failure. */
    String lastFailure() {
        Throwable failure = lastFailure;
        return failure == null ? "nothing failed" : ErrorReport.of(failure).message();
    }

    /** Stops starting operations and waits for those in flight. */
    @Override
    public void close() {
        isEnding = true;
        try {
            thread.interrupt();
            thread.join();
            if (!inFlight.tryAcquire(maxInFlight, TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new CommandException((maxInFlight - inFlight.availablePermits())
                        + " operations were still in flight after " + TIMEOUT_S + " s");
            }
            inFlight.release(maxInFlight);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
