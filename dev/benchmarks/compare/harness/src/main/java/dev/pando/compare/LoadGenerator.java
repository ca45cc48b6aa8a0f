package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Appends from one thread in a closed loop, which limits the appends in flight. Latency counts from just before the call. */
final class LoadGenerator {
    private static final int PAYLOADS = 1024;
    private static final int STALLED_SECONDS = 30;
    private static final long SECOND = 1_000_000_000;
    private static final long SAMPLE_NANOS = 250_000_000;
    private static final int INTERVAL_PER_SAMPLING_TIME = 200;
    private static final long AFTER_FAILURE_NANOS = 100_000;
    private static final long SEED = 42;

    private final Peer.Appender appender;
    private final Path data;
    private final byte[][] payloads = new byte[PAYLOADS][];
    private final Probe probe = new Probe();
    private final LongAdder acked = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Recorder recorder = new Recorder(3);
    private volatile @Nullable Throwable lastFailure;
    private volatile long recordFrom = Long.MAX_VALUE;
    private volatile long recordTo = Long.MAX_VALUE;
    private long next;
    private long nextSample;

    LoadGenerator(Peer.Appender appender, int payload, Path data) {
        this.appender = appender;
        this.data = data;
        Random random = new Random(SEED);
        for (int i = 0; i < PAYLOADS; i++) {
            payloads[i] = new byte[payload];
            random.nextBytes(payloads[i]);
        }
    }

    long acked() {
        return acked.sum();
    }

    Optional<Throwable> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /** Appends exactly {@code count} entries. */
    void append(long count, int inFlight) throws InterruptedException {
        Semaphore permits = new Semaphore(inFlight);
        for (long i = 0; i < count; i++) {
            acquire(permits);
            submit(permits, System.nanoTime());
        }
        drain(permits, inFlight);
    }

    /** Returns a closed loop that measures nothing. */
    WarmUp.Load unmeasured(int inFlight) {
        return seconds -> {
            Semaphore permits = new Semaphore(inFlight);
            closedLoop(permits, seconds);
            drain(permits, inFlight);
        };
    }

    /** Returns how long a loop runs before it is measured for the given time. */
    private static double settling(double seconds) {
        return Math.min(1, seconds / 2);
    }

    /**
     * Measures a closed loop. By Little's law, {@code inflight_reached} is throughput times mean latency. It falls
     * short of {@code inFlight} if the submitting thread is the bottleneck.
     */
    ObjectNode closed(int inFlight, double seconds) throws InterruptedException {
        Semaphore permits = new Semaphore(inFlight);
        closedLoop(permits, settling(seconds));
        ObjectNode figures = Json.object().put("inflight", inFlight);
        measure(figures, () -> closedLoop(permits, seconds));
        drain(permits, inFlight);
        percentiles(figures);
        double reached =
                figures.path("throughput").asDouble() * figures.path("mean_us").asDouble() / 1e6;
        return figures.put("inflight_reached", Json.round(reached, 1));
    }

    /** The measured part of a run. */
    private interface Load {
        void run() throws InterruptedException;
    }

    private void measure(ObjectNode figures, Load load) throws InterruptedException {
        long failedBefore = failed.sum();
        recorder.reset();
        Window window = new Window(probe, data);
        long ackedBefore = acked.sum();
        recordFrom = System.nanoTime();
        load.run();
        recordTo = System.nanoTime();
        window.end(acked.sum() - ackedBefore, figures);
        figures.put("failed", failed.sum() - failedBefore);
    }

    private void percentiles(ObjectNode figures) {
        Latencies.into(recorder.getIntervalHistogram(), figures);
        recordFrom = Long.MAX_VALUE;
        recordTo = Long.MAX_VALUE;
    }

    private void closedLoop(Semaphore permits, double seconds) throws InterruptedException {
        long end = System.nanoTime() + (long) (seconds * SECOND);
        for (long now; (now = System.nanoTime()) < end; ) {
            if (permits.tryAcquire() || permits.tryAcquire(Math.min(end - now, SAMPLE_NANOS), TimeUnit.NANOSECONDS)) {
                submit(permits, System.nanoTime());
            }
            sample(now);
        }
    }

    private static void acquire(Semaphore permits) throws InterruptedException {
        if (!permits.tryAcquire(STALLED_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("No append completed for " + STALLED_SECONDS + " s.");
        }
    }

    /**
     * Samples allocation periodically, so that threads that end are still counted. A sample of thousands of threads is
     * slow, so the interval grows with the time that it takes.
     */
    private void sample(long now) {
        if (now - nextSample > 0) {
            long began = System.nanoTime();
            probe.allocatedBytes();
            nextSample = now + Math.max(SAMPLE_NANOS, INTERVAL_PER_SAMPLING_TIME * (System.nanoTime() - began));
        }
    }

    private void submit(Semaphore permits, long since) {
        CompletableFuture<?> future = send(appender, payloads[(int) (next++ % PAYLOADS)]);
        future.whenComplete((value, failure) -> {
            if (failure == null) {
                acked.increment();
                record(since);
            } else {
                failed.increment();
                lastFailure = failure;
            }
            permits.release();
        });
        if (future.isCompletedExceptionally()) {
            LockSupport.parkNanos(AFTER_FAILURE_NANOS);
        }
    }

    /** Appends, and turns an exception into a failed future. */
    static CompletableFuture<?> send(Peer.Appender appender, byte[] payload) {
        try {
            return appender.append(payload);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void record(long since) {
        if (since - recordFrom >= 0 && since - recordTo < 0) {
            recorder.recordValue(System.nanoTime() - since);
        }
    }

    private static void drain(Semaphore permits, int all) throws InterruptedException {
        if (!permits.tryAcquire(all, STALLED_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(
                    (all - permits.availablePermits()) + " appends did not complete within " + STALLED_SECONDS + " s.");
        }
    }
}
