package dev.pando.mutants;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Runs workers in child processes and kills those that hang. Closing kills all running workers. Thread-safe. */
final class Forks implements AutoCloseable {
    private static final long POLL_MS = 100;

    private final List<String> classPath;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** @param classPath the unmodified code, including the workers */
    Forks(String classPath) {
        this.classPath = Arrays.stream(classPath.split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .toList();
    }

    /**
     * A worker invocation.
     *
     * @param directory the working directory
     * @param first the entries to prepend to the class path
     * @param arguments the arguments of {@link Worker}
     * @param timeoutSeconds the CPU time without output after which the worker counts as hung
     * @param isShort whether the worker is likely to end before the optimizing JIT compiler pays off
     * @param usesLogback whether the worker logs with Logback, as the CLI does, rather than with slf4j-simple
     */
    record Task(
            Path directory,
            List<Path> first,
            List<String> arguments,
            int timeoutSeconds,
            boolean isShort,
            boolean usesLogback) {}

    /**
     * Runs a worker until it exits or hangs.
     *
     * @param folder the directory for the worker's temporary files
     */
    Finding run(Task task, Path folder) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Path output = Files.createTempFile(folder, "output", "");
        Path errors = Files.createTempFile(folder, "errors", "");
        Process process = new ProcessBuilder(command(task, folder))
                .directory(task.directory().toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        running.add(process);
        boolean isStuck;
        try {
            isStuck = !await(process, output, task.timeoutSeconds());
        } finally {
            end(process);
            running.remove(process);
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        return WorkerOutput.read(output).finding(isStuck, process.exitValue(), WorkerOutput.end(errors), seconds);
    }

    private List<String> command(Task task, Path folder) {
        List<String> path = new ArrayList<>();
        task.first().forEach(entry -> path.add(entry.toString()));
        // SLF4J accepts only one provider on a class path.
        String otherProvider = task.usesLogback() ? "slf4j-simple-" : "logback-classic-";
        classPath.stream()
                .filter(entry -> !entry.contains(File.separator + otherProvider))
                .forEach(path::add);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx2g",
                "-XX:+NeverActAsServerClassMachine",
                "-XX:TieredStopAtLevel=" + (task.isShort() ? 1 : 4),
                "-Djava.io.tmpdir=" + folder,
                "-Djava.net.preferIPv4Stack=true",
                "-Daws.disableEc2Metadata=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                "-cp",
                String.join(File.pathSeparator, path),
                Worker.class.getName()));
        command.addAll(task.arguments());
        return command;
    }

    /** Returns whether the process exited by itself. */
    private boolean await(Process process, Path output, int timeoutSeconds) throws IOException, InterruptedException {
        Watchdog watchdog = new Watchdog(Duration.ofSeconds(timeoutSeconds));
        while (!process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
            Duration used = process.info().totalCpuDuration().orElse(null);
            if (closed || watchdog.isHung(Files.size(output), used, System.nanoTime())) {
                return false;
            }
        }
        return true;
    }

    private static void end(Process process) throws InterruptedException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() {
        closed = true;
        running.forEach(Process::destroyForcibly);
    }
}
