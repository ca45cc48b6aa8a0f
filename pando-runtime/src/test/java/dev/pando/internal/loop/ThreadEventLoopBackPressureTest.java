package dev.pando.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.testsupport.RealClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Threads that are blocked on a loop's queue limit when the loop is closed or they are interrupted. */
@Tag("real-clock")
final class ThreadEventLoopBackPressureTest {
    private static final long QUEUE_LIMIT_BYTES = HeapLimit.RECEIVED_PACKETS.bytes() / 2;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final ThreadEventLoop loop = new ThreadEventLoop("loop", Thread::new, failures::add);
    private final CompletableFuture<Void> unblockLoop = new CompletableFuture<>();

    @BeforeEach
    void blockTheLoopAndFillItsQueue() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        loop.execute(() -> {
            blocked.complete(null);
            unblockLoop.join();
        });
        blocked.join();
        loop.admit(QUEUE_LIMIT_BYTES, () -> {});
    }

    @AfterEach
    void close() {
        unblockLoop.complete(null);
        loop.close();
        assertThat(failures).isEmpty();
    }

    /** Runs the producer on a new thread, and returns once that thread is blocked. */
    private static void startAndAwaitBlocked(FutureTask<?> producer) {
        Thread thread = new Thread(producer, "producer");
        thread.setDaemon(true);
        thread.start();
        while (thread.getState() != Thread.State.WAITING) {
            assertThat(producer).as("the producer has to block").isNotDone();
            Thread.onSpinWait();
        }
    }

    @Test
    void aSharedThreadIsNotBlockedAndIsNotifiedWhenThereIsCapacity() {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        loop.gather(1, () -> ran.complete(null));
        loop.flush();
        assertThat(loop.hasCapacity(() -> resumed.complete(null))).isFalse();
        assertThat(resumed).isNotDone();

        unblockLoop.complete(null);

        assertThat(ran).succeedsWithin(RealClock.TIMEOUT);
        assertThat(resumed).succeedsWithin(RealClock.TIMEOUT);
    }

    @Test
    void closeResumesAPausedConnection() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        assertThat(loop.hasCapacity(() -> resumed.complete(null))).isFalse();

        loop.close();

        assertThat(resumed).isDone();
    }

    @Test
    void closeReleasesEveryBlockedProducerAndDropsItsTask() {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        FutureTask<Boolean> first = new FutureTask<>(() -> loop.admit(1, () -> ran.complete(null)), true);
        FutureTask<Boolean> second = new FutureTask<>(() -> loop.admit(1, () -> ran.complete(null)), true);
        startAndAwaitBlocked(first);
        startAndAwaitBlocked(second);

        loop.close();

        assertThat(first).succeedsWithin(RealClock.TIMEOUT);
        assertThat(second).succeedsWithin(RealClock.TIMEOUT);
        assertThat(ran).isNotDone();
    }

    @Test
    void anInterruptedProducerStillWaitsAndKeepsItsTaskAndInterruptStatus() {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        FutureTask<Boolean> producer = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            loop.admit(1, () -> ran.complete(null));
            return Thread.interrupted();
        });
        startAndAwaitBlocked(producer);

        unblockLoop.complete(null);

        assertThat(producer).succeedsWithin(RealClock.TIMEOUT).isEqualTo(true);
        assertThat(ran).succeedsWithin(RealClock.TIMEOUT);
    }
}
