package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BatchingExecutorTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Queue<Runnable> selector = new ArrayDeque<>();
    private final BatchingExecutor executor = new BatchingExecutor(pool::add);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void batchRespondsThenReadsThenStartsWritesOnOneThread() {
        for (int client : List.of(1, 2)) {
            executor.execute(() -> {
                executor.readConnection(() -> {
                    executor.startWrite(() -> ran.add(30 + client), selector::add);
                    ran.add(20 + client);
                });
                ran.add(10 + client);
            });
        }
        pool.remove().run();
        assertThat(ran).containsExactly(11, 12, 21, 22, 31, 32);
        assertThat(pool).isEmpty();
        assertThat(selector).isEmpty();
    }

    @Test
    void selectorStartsWritesTogetherWhileNoBatchHasAThread() {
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
