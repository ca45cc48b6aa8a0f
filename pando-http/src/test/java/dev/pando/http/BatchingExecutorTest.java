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
    private final BatchingExecutor executor = new BatchingExecutor(pool::add);
    private final List<Integer> ran = new ArrayList<>();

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
