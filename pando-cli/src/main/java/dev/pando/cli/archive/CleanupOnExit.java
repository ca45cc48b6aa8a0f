package dev.pando.cli.archive;

import dev.pando.cli.support.ShutdownHook;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** After Ctrl-C, interrupts the thread that opened this scope, and lets it delete its large temporary files. */
final class CleanupOnExit implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 10;

    private final Thread worker = Thread.currentThread();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final ShutdownHook hook = ShutdownHook.add("pando-cleanup", this::interruptAndWait);

    private void interruptAndWait() {
        worker.interrupt();
        closed.completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        closed.complete(true);
        hook.remove();
    }
}
