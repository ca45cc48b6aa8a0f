package dev.pando.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ThreadEventLoopTest extends EventLoopContract {
    @Override
    EventLoop newLoop(ThreadFactory threads, Consumer<Throwable> onFailure) {
        return new ThreadEventLoop("loop", threads, onFailure);
    }

    @Override
    boolean runsApplicationCodeOnCallers() {
        return true;
    }

    @Override
    boolean isAsleep(Thread thread) {
        return thread.getState() == Thread.State.TIMED_WAITING;
    }

    @Test
    void noTaskStartsAfterClose() throws InterruptedException {
        loop.execute(() -> {
            done.add("before");
            loop.close();
            loop.execute(() -> done.add("after"));
        });

        thread.join().join();
        assertThat(done).containsExactly("before");
    }

    @Test
    void admitBlocksUntilTheQueueHasCapacity() throws InterruptedException {
        CountDownLatch isBusy = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        loop.execute(() -> {
            isBusy.countDown();
            await(proceed);
        });
        isBusy.await();
        loop.admit(64 << 20, () -> done.add("much"));
        Thread producer = new Thread(() -> loop.admit(1, () -> done.add("more")));
        producer.start();
        while (producer.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        assertThat(done).isEmpty();
        proceed.countDown();
        producer.join();
        awaitTasks();
        assertThat(done).containsExactly("much", "more");
    }
}
