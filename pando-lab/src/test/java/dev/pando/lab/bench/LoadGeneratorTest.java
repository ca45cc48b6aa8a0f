package dev.pando.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.HistogramIterationValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
final class LoadGeneratorTest {
    private static final long MS = 1_000_000;
    private static final LoadGenerator.Meter NOTHING_USED = () -> new Usage(0, 0, 0);

    /** The first operation stalls for 10 ms. Ten more become due meanwhile, and each takes no time itself. */
    @Test
    void openLoopLatencyIncludesTimeQueuedBehindAStall() throws Exception {
        AtomicLong clockNs = new AtomicLong();
        CountDownLatch eleven = new CountDownLatch(11);
        Operation operation = number -> {
            if (number == 0) {
                clockNs.addAndGet(10 * MS);
            }
            eleven.countDown();
            return CompletableFuture.completedFuture(null);
        };
        LoadGenerator generator = LoadGenerator.perSecond(operation, 1_000, NOTHING_USED, clockNs::get);
        eleven.await();
        generator.close(); // waits until the last operation is counted
        Interval interval = generator.interval();
        assertThat(latenciesMs(interval)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
        assertThat(interval.failed()).isZero();
    }

    private static List<Long> latenciesMs(Interval interval) {
        List<Long> latencies = new ArrayList<>();
        for (HistogramIterationValue value : interval.latencyNs().recordedValues()) {
            for (long i = 0; i < value.getCountAtValueIteratedTo(); i++) {
                latencies.add(value.getValueIteratedTo() / MS);
            }
        }
        return latencies;
    }

    @Test
    void closedLoopStartsAnOperationWhenAnotherCompletes() throws Exception {
        BlockingQueue<CompletableFuture<Long>> begun = new LinkedBlockingQueue<>();
        AtomicLong inFlight = new AtomicLong();
        AtomicLong most = new AtomicLong();
        Operation operation = number -> {
            most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            CompletableFuture<Long> future = new CompletableFuture<>();
            begun.add(future);
            return future;
        };
        LoadGenerator generator = LoadGenerator.inFlight(operation, 3, NOTHING_USED);
        List<CompletableFuture<Long>> open = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            open.add(begun.take());
            if (open.size() == 3) {
                inFlight.decrementAndGet();
                open.remove(0).complete(0L);
            }
        }
        assertThat(most).hasValue(3);
        Thread ending = new Thread(generator::close);
        ending.start();
        while (ending.isAlive()) {
            open.addAll(begun);
            open.forEach(future -> future.complete(0L));
            ending.join(1);
        }
        assertThat(generator.interval().operations()).isGreaterThanOrEqualTo(20);
    }

    @Test
    void failuresAreCountedAndTheLastIsReported() throws Exception {
        CountDownLatch four = new CountDownLatch(4);
        Operation operation = number -> {
            four.countDown();
            if (number == 1) {
                throw new IllegalStateException("refused");
            }
            return number == 2
                    ? CompletableFuture.failedFuture(new IllegalStateException("lost"))
                    : CompletableFuture.completedFuture(number);
        };
        LoadGenerator generator = LoadGenerator.inFlight(operation, 1, NOTHING_USED);
        four.await();
        generator.close();
        assertThat(generator.interval().failed()).isEqualTo(2);
        assertThat(generator.lastFailure()).contains("lost");
    }

    @Test
    void intervalCoversOperationsCompletedSinceThePreviousOne() throws Exception {
        AtomicLong clockNs = new AtomicLong();
        BlockingQueue<Long> begun = new LinkedBlockingQueue<>();
        Operation operation = number -> {
            begun.add(number);
            return CompletableFuture.completedFuture(null);
        };
        AtomicLong used = new AtomicLong();
        LoadGenerator.Meter meter = () -> new Usage(used.addAndGet(100), 0, 2 * used.get());
        LoadGenerator generator = LoadGenerator.perSecond(operation, 1_000, meter, clockNs::get);
        begun.take();
        clockNs.set(3 * MS);
        for (int i = 0; i < 3; i++) {
            begun.take();
        }
        generator.close();
        Interval first = generator.interval();
        assertThat(first.operations()).isEqualTo(4);
        assertThat(first.seconds()).isEqualTo(0.003);
        assertThat(first.usage()).isEqualTo(new Usage(100, 0, 200));
        Interval second = generator.interval();
        assertThat(second.operations()).isZero();
        assertThat(second.latencyUs(99)).isZero();
        assertThat(first.and(first).operations()).isEqualTo(8);
        assertThat(first.and(second).usage()).isEqualTo(new Usage(200, 0, 400));
        assertThat(first.and(first).perSecond()).isEqualTo(first.perSecond());
    }
}
