package dev.pando.bench.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs tasks at the same time, each on its own thread. Stateless. */
final class Parallel {
    private Parallel() {}

    interface Task<T, R> {
        R apply(T input) throws Exception;
    }

    /** Returns the results in the order of the inputs, once all tasks have ended. */
    static <T, R> List<R> map(List<T> inputs, Task<T, R> task) throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<R>> futures = inputs.stream()
                    .map(input -> threads.submit(() -> task.apply(input)))
                    .toList();
            List<R> results = new ArrayList<>();
            for (Future<R> future : futures) {
                results.add(future.get());
            }
            return results;
        }
    }
}
