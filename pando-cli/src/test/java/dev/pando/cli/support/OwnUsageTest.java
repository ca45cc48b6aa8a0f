package dev.pando.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
final class OwnUsageTest {
    private static final int BYTES = 64 << 20;

    private volatile byte[] allocated = {};

    @Test
    void allocationsOfATerminatedThreadStillCount() throws InterruptedException {
        Usage before = OwnUsage.now(List.of());
        CountDownLatch isAllocated = new CountDownLatch(1);
        CountDownLatch isSeen = new CountDownLatch(1);
        Thread thread = new Thread(() -> {
            allocated = new byte[BYTES];
            isAllocated.countDown();
            try {
                isSeen.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        thread.start();
        isAllocated.await();
        OwnUsage.now(List.of());
        isSeen.countDown();
        thread.join();
        Usage after = OwnUsage.now(List.of()).since(before);
        assertThat(allocated).hasSize(BYTES);
        assertThat(after.allocatedBytes()).isGreaterThanOrEqualTo(BYTES);
        assertThat(before.cpuNs()).isPositive();
        assertThat(after.cpuNs()).isNotNegative(); // the process's CPU time advances in steps of 10 ms
        assertThat(after.syncs()).isZero();
    }
}
