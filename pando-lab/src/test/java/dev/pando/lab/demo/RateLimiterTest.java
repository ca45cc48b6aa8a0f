package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
final class RateLimiterTest {
    private static final long MS = 1_000_000;

    private final AtomicLong nowNs = new AtomicLong(5_000 * MS);
    private final RateLimiter rateLimiter = new RateLimiter(100, nowNs::get);

    @Test
    void dueAndOverdueLinesPassImmediately() throws InterruptedException {
        assertThat(rateLimiter.await(0)).isTrue();
        nowNs.addAndGet(50 * MS);
        assertThat(rateLimiter.await(1)).isTrue();
        assertThat(rateLimiter.await(5)).isTrue();

        assertThat(rateLimiter.end()).isEqualTo(6);
    }

    @Test
    void endRejectsAWaitingLineThatIsNotDue() throws Exception {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        Thread sender = new Thread(() -> {
            try {
                passed.complete(rateLimiter.await(1_000_000));
            } catch (InterruptedException e) {
                passed.completeExceptionally(e);
            }
        });
        sender.start();
        assertThat(rateLimiter.end()).isZero();

        assertThat(passed.get()).isFalse();
        sender.join();
    }

    @Test
    void linesBelowTheHighestAdmittedIndexPassAfterTheEnd() throws InterruptedException {
        nowNs.addAndGet(1_000 * MS);
        assertThat(rateLimiter.await(7)).isTrue();
        assertThat(rateLimiter.end()).isEqualTo(8);

        assertThat(rateLimiter.await(6)).isTrue();
        assertThat(rateLimiter.await(8)).isFalse();
        assertThat(rateLimiter.end()).isEqualTo(8);
    }
}
