package dev.pando.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Cancellation;
import dev.pando.internal.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class QueryCancellationTest {
    private final ManualLoop loop = new ManualLoop();
    private final QueryCancellation cancellation = new QueryCancellation(() -> loop);
    private final List<String> ran = new ArrayList<>();

    /** Holds tasks and timers until the test runs them. */
    private static final class ManualLoop implements EventLoop {
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        void runNext() {
            tasks.remove().run();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void admit(long bytes, Runnable task) {
            execute(task);
        }

        @Override
        public void executeHere(Runnable task) {
            execute(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            execute(task);
            return () -> tasks.remove(task);
        }

        @Override
        public void afterTasks(Runnable hook) {}

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void close() {}
    }

    @Test
    void actionsRepeatUntilTheQueryReturnsAndNeverAfterwards() {
        cancellation.during(() -> {
            Cancellation.current().onCancel(() -> ran.add("first"));
            assertThat(loop.tasks).isEmpty();
            cancellation.cancel();
            cancellation.cancel();
            loop.runNext();
            Cancellation.current().onCancel(() -> ran.add("second"));
            loop.runNext();
            return true;
        });
        loop.runNext();

        assertThat(ran).containsExactly("first", "first", "second");
        assertThat(loop.tasks).isEmpty();
    }

    @Test
    void actionOfAQueryThatIsAlreadyCancelledRunsDespiteAnotherThatThrows() {
        cancellation.cancel();
        cancellation.during(() -> {
            assertThat(Cancellation.current().isCancelled()).isTrue();
            Cancellation.current().onCancel(() -> {
                throw new AssertionError("closed");
            });
            Cancellation.current().onCancel(() -> ran.add("next"));
            loop.runNext();
            return true;
        });

        assertThat(ran).containsExactly("next");
    }

    @Test
    void codeAfterACancelledQueryIsNotCancelled() {
        cancellation.cancel();
        cancellation.during(() -> true);

        Cancellation.current().onCancel(() -> ran.add("outside"));

        assertThat(Cancellation.current().isCancelled()).isFalse();
        assertThat(loop.tasks).isEmpty();
    }
}
