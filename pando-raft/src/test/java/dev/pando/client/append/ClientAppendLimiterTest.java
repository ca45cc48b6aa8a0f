package dev.pando.client.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ClientAppendLimiterTest {
    private final ClientAppendLimiter room = new ClientAppendLimiter(3, 100);

    @Test
    void whatFitsGetsInAtOnce() throws Exception {
        assertThat(room.acquire(50, 0)).isTrue();
        assertThat(room.acquire(50, 0)).isTrue();
        assertThat(room.acquire(0, 0)).isTrue();
    }

    @Test
    void nothingGetsInBeyondTheBytesOrTheCount() throws Exception {
        assertThat(room.acquire(60, 0)).isTrue();
        assertThatThrownBy(() -> room.acquire(41, 1)).isInstanceOf(TimeoutException.class);
        assertThat(room.acquire(1, 0)).isTrue();
        assertThat(room.acquire(1, 0)).isTrue();
        assertThatThrownBy(() -> room.acquire(1, 1)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void whatIsLargerThanTheRoomGetsInAlone() throws Exception {
        assertThat(room.acquire(1000, 0)).isTrue();
        assertThatThrownBy(() -> room.acquire(1, 1)).isInstanceOf(TimeoutException.class);

        room.release(1000);

        assertThat(room.acquire(1, 0)).isTrue();
    }

    @Test
    void aLargeOneThatWaitsIsNotOvertakenBySmallOnes() throws Exception {
        assertThat(room.acquire(10, 0)).isTrue();
        Waiting large = new Waiting(100);
        large.awaitBlocked();
        Waiting small = new Waiting(1);
        small.awaitBlocked();

        room.release(10);

        assertThat(large.task.get()).isTrue();
        small.awaitBlocked();
        room.release(100);
        assertThat(small.task.get()).isTrue();
    }

    @Test
    void asynchronousCallerDoesNotOvertakeABlockedOne() throws Exception {
        assertThat(room.tryAcquire(10)).isTrue();
        Waiting large = new Waiting(95);
        large.awaitBlocked();

        assertThat(room.tryAcquire(1)).isFalse();

        room.release(10);
        assertThat(large.task.get()).isTrue();
        assertThat(room.tryAcquire(1)).isTrue();
    }

    @Test
    void closingLetsEverybodyGo() throws Exception {
        assertThat(room.acquire(100, 0)).isTrue();
        Waiting first = new Waiting(1);
        Waiting second = new Waiting(1);
        first.awaitBlocked();
        second.awaitBlocked();

        room.close();

        assertThat(first.task.get()).isFalse();
        assertThat(second.task.get()).isFalse();
        assertThat(room.acquire(1, 0)).isFalse();
    }

    @Test
    void aThreadThatIsInterruptedTakesNothing() throws Exception {
        assertThat(room.acquire(100, 0)).isTrue();
        Waiting waiting = new Waiting(1);
        waiting.awaitBlocked();

        waiting.thread.interrupt();
        assertThatThrownBy(waiting.task::get).hasCauseInstanceOf(InterruptedException.class);

        room.release(100);
        assertThat(room.acquire(100, 0)).isTrue();
    }

    /** A thread that takes room, and waits for as long as there is none. */
    private final class Waiting {
        private final FutureTask<Boolean> task;
        private final Thread thread;

        Waiting(long size) {
            task = new FutureTask<>(() -> room.acquire(size, Long.MAX_VALUE));
            thread = new Thread(task, "waits for room");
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
