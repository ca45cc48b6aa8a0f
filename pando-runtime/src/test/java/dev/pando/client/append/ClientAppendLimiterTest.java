package dev.pando.client.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
class ClientAppendLimiterTest {
    private final ClientAppendLimiter limiter = new ClientAppendLimiter(3, 100);

    @Test
    void acquireWithinTheLimitsSucceedsImmediately() throws Exception {
        assertThat(limiter.acquire(50, 0)).isTrue();
        assertThat(limiter.acquire(50, 0)).isTrue();
        assertThat(limiter.acquire(0, 0)).isTrue();
    }

    @Test
    void acquireBeyondTheByteOrCountLimitTimesOut() throws Exception {
        assertThat(limiter.acquire(60, 0)).isTrue();
        assertThatThrownBy(() -> limiter.acquire(41, 1)).isInstanceOf(TimeoutException.class);
        assertThat(limiter.acquire(1, 0)).isTrue();
        assertThat(limiter.acquire(1, 0)).isTrue();
        assertThatThrownBy(() -> limiter.acquire(1, 1)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void appendAboveTheByteLimitIsAdmittedAlone() throws Exception {
        assertThat(limiter.acquire(1000, 0)).isTrue();
        assertThatThrownBy(() -> limiter.acquire(1, 1)).isInstanceOf(TimeoutException.class);

        limiter.release(1000);

        assertThat(limiter.acquire(1, 0)).isTrue();
    }

    @Test
    void smallAppendDoesNotOvertakeAWaitingLargeOne() throws Exception {
        assertThat(limiter.acquire(10, 0)).isTrue();
        Waiter large = new Waiter(100);
        large.awaitBlocked();
        Waiter small = new Waiter(1);
        small.awaitBlocked();

        limiter.release(10);

        assertThat(large.task.get()).isTrue();
        small.awaitBlocked();
        limiter.release(100);
        assertThat(small.task.get()).isTrue();
    }

    @Test
    void asynchronousCallerDoesNotOvertakeABlockedOne() throws Exception {
        assertThat(limiter.tryAcquire(10)).isTrue();
        Waiter large = new Waiter(95);
        large.awaitBlocked();

        assertThat(limiter.tryAcquire(1)).isFalse();

        limiter.release(10);
        assertThat(large.task.get()).isTrue();
        assertThat(limiter.tryAcquire(1)).isTrue();
    }

    @Test
    void closeReleasesAllWaiters() throws Exception {
        assertThat(limiter.acquire(100, 0)).isTrue();
        Waiter first = new Waiter(1);
        Waiter second = new Waiter(1);
        first.awaitBlocked();
        second.awaitBlocked();

        limiter.close();

        assertThat(first.task.get()).isFalse();
        assertThat(second.task.get()).isFalse();
        assertThat(limiter.acquire(1, 0)).isFalse();
    }

    @Test
    void interruptedWaiterAcquiresNothing() throws Exception {
        assertThat(limiter.acquire(100, 0)).isTrue();
        Waiter waiter = new Waiter(1);
        waiter.awaitBlocked();

        waiter.thread.interrupt();
        assertThatThrownBy(waiter.task::get).hasCauseInstanceOf(InterruptedException.class);

        limiter.release(100);
        assertThat(limiter.acquire(100, 0)).isTrue();
    }

    /** A thread that blocks until it acquires capacity. */
    private final class Waiter {
        private final FutureTask<Boolean> task;
        private final Thread thread;

        Waiter(long size) {
            task = new FutureTask<>(() -> limiter.acquire(size, Long.MAX_VALUE));
            thread = new Thread(task, "waits for capacity");
            thread.setDaemon(true);
            thread.start();
        }

        void awaitBlocked() {
            while (thread.getState() != Thread.State.TIMED_WAITING) {
                assertThat(task.isDone()).isFalse();
                Thread.onSpinWait();
            }
        }
    }
}
