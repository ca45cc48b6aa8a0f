package dev.pando.bench.archive;

import java.io.IOException;
import java.time.Duration;

/** Waits for child processes. Stateless. */
final class Processes {
    private Processes() {}

    static void awaitSuccess(Process process, String name) throws IOException {
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException(name + " exited with status " + status + ". See its output above, or its log.");
        }
    }

    static Duration since(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
