package dev.pando.cli.recipes;

import java.util.concurrent.CompletableFuture;

/**
 * The process that {@code pando lock NAME -- COMMAND} runs while it holds the lock. This is not a {@link Process},
 * because its parent may be the launcher script instead of this JVM; see {@link LauncherChild}.
 *
 * @param exitCode completes when the process has ended
 */
record Child(ProcessHandle handle, CompletableFuture<Integer> exitCode) {
    boolean isAlive() {
        return !exitCode.isDone();
    }
}
