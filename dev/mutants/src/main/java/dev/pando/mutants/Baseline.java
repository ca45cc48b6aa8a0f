package dev.pando.mutants;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

/**
 * Repeats a check on the unmodified code, because a failure that also occurs there proves nothing about a mutant. Each
 * task runs once. Thread-safe.
 */
final class Baseline {
    private final Forks forks;
    private final Path folder;
    private final Map<Forks.Task, CompletableFuture<Finding>> findings = new ConcurrentHashMap<>();

    Baseline(Forks forks, Path folder) {
        this.forks = forks;
        this.folder = folder;
    }

    /** Returns the task's finding for the unmodified code. */
    Finding check(Forks.Task task) throws IOException, InterruptedException {
        CompletableFuture<Finding> mine = new CompletableFuture<>();
        CompletableFuture<Finding> first = findings.putIfAbsent(task, mine);
        if (first == null) {
            try {
                mine.complete(forks.run(task, folder));
            } catch (IOException | InterruptedException | RuntimeException e) {
                mine.completeExceptionally(e);
                throw e;
            }
        }
        try {
            return (first == null ? mine : first).get();
        } catch (ExecutionException | CompletionException e) {
            throw new IOException("The check could not be run on the unmodified code.", e);
        }
    }
}
