package dev.pando.cli.recipes;

import java.util.concurrent.CompletableFuture;

/**
 * The process of a lock's command, whose parent is this JVM or the launcher.
 *
 * @param exitCode completes when the process has ended
 */
record Child(ProcessHandle handle, CompletableFuture<Integer> exitCode) {
    boolean isAlive() {
        return !exitCode.isDone();
    }
}
