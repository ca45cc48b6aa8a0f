package dev.pando.packages;

import java.util.concurrent.CompletableFuture;

/** A long-running process. A thread reads its output, so that a full pipe never blocks it, and prints each line. */
final class Daemon {
    /** Part of the line that a Spring Boot example prints once it has started. */
    static final String SPRING_STARTED = "Application in ";

    private final Process process;
    private final CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();

    /** @param startedText what the process prints once it serves requests */
    Daemon(String name, Process process, String startedText) {
        this.process = process;
        Thread reader = new Thread(() -> read(name, startedText), "output-of-" + name);
        reader.setDaemon(true);
        reader.start();
    }

    private void read(String name, String startedText) {
        try {
            process.inputReader().lines().forEach(line -> {
                System.out.println(name + ": " + line);
                if (line.contains(startedText)) {
                    hasStarted.complete(true);
                }
            });
        } finally {
            hasStarted.complete(false);
        }
    }

    /** Waits until the process serves requests. Returns false if it has ended instead. */
    boolean awaitStart() {
        return hasStarted.join();
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    void kill() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }

    /** Sends SIGTERM, and waits until the process has ended. */
    void stop() {
        process.toHandle().destroy(); // unlike Process.destroy, leaves its output open
        process.onExit().join();
    }
}
