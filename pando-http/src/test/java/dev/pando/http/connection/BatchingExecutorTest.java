package dev.pando.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The pool and the selector are queues here. Running a task from one of them stands in for one thread's turn. */
final class BatchingExecutorTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Queue<Runnable> selector = new ArrayDeque<>();
    private final BatchingExecutor executor = new BatchingExecutor(pool::add);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void batchRespondsThenReadsThenStartsWritesOnOneThread() {
        List<String> steps = new ArrayList<>();
        for (String client : List.of("a", "b")) {
            // Each step submits the next before it records itself, so a step that ran inline would be out of order.
            Runnable write = () -> steps.add("write " + client);
            Runnable read = () -> {
                executor.startWrite(write, selector::add);
                steps.add("read " + client);
            };
            Runnable respond = () -> {
                executor.readConnection(read);
                steps.add("respond " + client);
            };
            executor.execute(respond);
        }

        pool.remove().run();

        assertThat(steps).containsExactly("respond a", "respond b", "read a", "read b", "write a", "write b");
        assertThat(pool).isEmpty();
        assertThat(selector).isEmpty();
    }

    @Test
    void selectorStartsWritesTogetherWhileNoBatchHasAThread() {
        // One batch has ended, and a second still waits for its thread.
        executor.execute(() -> {});
        pool.remove().run();
        executor.execute(() -> {});
        executor.startWrite(() -> ran.add(1), selector::add);
        executor.startWrite(() -> ran.add(2), selector::add);
        selector.remove().run();
        assertThat(ran).containsExactly(1, 2);
        assertThat(selector).isEmpty();
    }

    @Test
    void readAfterARejectedWriteGoesToThePool() {
        Runnable rejected = () -> executor.readConnection(() -> ran.add(1));
        executor.execute(() -> executor.startWrite(rejected, selector::add));
        pool.remove().run();
        assertThat(ran).isEmpty();
        pool.remove().run();
        assertThat(ran).containsExactly(1);
    }

    @Test
    void failedTaskDoesNotStopItsBatch() {
        Runnable failing = () -> {
            throw new IllegalStateException("expected");
        };
        executor.execute(failing);
        executor.execute(() -> {
            executor.startWrite(failing, selector::add);
            executor.startWrite(() -> ran.add(1), selector::add);
        });
        pool.remove().run();
        assertThat(ran).containsExactly(1);
    }

    @Test
    void fullBatchLeavesTheNextTaskToAnotherThread() {
        List<Integer> all =
                IntStream.rangeClosed(0, BatchingExecutor.MAX_BATCH).boxed().toList();
        all.forEach(number -> executor.execute(() -> ran.add(number)));
        assertThat(pool).hasSize(2);
        pool.forEach(Runnable::run);
        assertThat(ran).isEqualTo(all);
    }

    @Test
    void taskJoinsARunningBatchButNotAFinishedOne() {
        executor.execute(() -> executor.execute(() -> ran.add(1)));
        pool.remove().run();
        assertThat(ran).containsExactly(1);
        executor.execute(() -> ran.add(2));
        pool.remove().run();
        assertThat(ran).containsExactly(1, 2);
    }
}
