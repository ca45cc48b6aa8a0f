package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The timers of locks, elections and queues, on real threads. */
@Tag("real-clock")
final class DaemonTimerTest {
    @Test
    void aTaskThatBlocksDelaysNoOtherTimerAndTheThreadEndsWithItsTimer() throws Exception {
        LeaseTimer blocked = new DaemonTimer("blocked");
        LeaseTimer other = new DaemonTimer("other");
        CompletableFuture<Thread> blockedThread = new CompletableFuture<>();
        CompletableFuture<Thread> otherThread = new CompletableFuture<>();
        blocked.after(1_000, () -> {
            blockedThread.complete(Thread.currentThread());
            otherThread.join();
        });
        blocked.after(TimeUnit.HOURS.toNanos(1), () -> {});
        assertThat(blockedThread.get().getName()).isEqualTo("blocked");
        other.after(1_000, () -> otherThread.complete(Thread.currentThread()));
        assertThat(otherThread.get().getName()).isEqualTo("other");

        blocked.end();
        other.end();
        blockedThread.get().join();
        otherThread.get().join();
    }
}
