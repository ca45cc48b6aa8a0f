package dev.pando.compatibility.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A child process whose standard output is read line by line and whose standard error goes to a log file. */
public final class Child {
    /** Bounds every wait, so that a hang fails the check. Far longer than any step takes on a busy host. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int QUOTED_LOG_LINES = 6;
    private static final int THREAD_DUMP_TIMEOUT_SECONDS = 15;

    private final String name;
    private final Path log;
    private final Process process;

    /** Lines not yet consumed. An empty element marks the end of the output. */
    private final BlockingQueue<Optional<String>> output = new LinkedBlockingQueue<>();

    Child(String name, List<String> command, Path log) throws IOException {
        this.name = name;
        this.log = log;
        this.process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        Thread reader = new Thread(this::readOutput, "output of " + name);
        reader.setDaemon(true);
        reader.start();
    }

    private void readOutput() {
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(Optional.of(line));
            }
        } catch (IOException e) {
            output.add(Optional.of("The output of " + name + " is unreadable: " + e));
        } finally {
            output.add(Optional.empty());
        }
    }

    /** Waits for the next line of output. */
    public String line() throws IOException, InterruptedException {
        Optional<String> line = poll();
        if (line.isEmpty()) {
            throw failure("ended early with exit code " + exitCode());
        }
        return line.get();
    }

    /** Returns the lines before the given one, and consumes that too. */
    public List<String> linesBefore(String last) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (String line = line(); !line.equals(last); line = line()) {
            lines.add(line);
        }
        return lines;
    }

    /** Writes a line to standard input. */
    public void send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Waits until the process ends, and returns its standard error; fails if it prints a line or exits with 0. */
    public String awaitFailure() throws IOException, InterruptedException {
        Optional<String> line = poll();
        if (line.isPresent() || exitCode() == 0) {
            throw failure("should have failed, but "
                    + line.map(text -> "printed " + text).orElse("exited with 0"));
        }
        return errorOutput();
    }

    /** Returns what the process has written to standard error so far. */
    public String errorOutput() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Returns the lines that have already arrived, without waiting. */
    public List<String> availableLines() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        while (!output.isEmpty()) {
            lines.add(line());
        }
        return lines;
    }

    /** Closes standard input and returns all remaining output. */
    public List<String> finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        List<String> lines = new ArrayList<>();
        for (Optional<String> line = poll(); line.isPresent(); line = poll()) {
            lines.add(line.get());
        }
        return lines;
    }

    /** Closes standard input and returns all remaining output; fails unless the process exits with 0. */
    public List<String> finishSuccessfully() throws IOException, InterruptedException {
        List<String> lines = finish();
        requireSuccess();
        return lines;
    }

    /** Waits for the process to end. */
    public int exitCode() throws IOException, InterruptedException {
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw failure("did not end within " + TIMEOUT.toSeconds() + " s");
        }
        return process.exitValue();
    }

    /** Sends SIGTERM; fails unless the process exits with 0. */
    public void terminate() throws IOException, InterruptedException {
        process.toHandle().destroy(); // Process.destroy would also close standard input
        requireSuccess();
    }

    /** Sends SIGKILL to the process and its descendants, and waits for the process to end. */
    public void kill() {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            process.onExit().join();
        }
    }

    /** Writes a thread dump beside the log, if the process is alive and the JDK has {@code jcmd}. */
    void dumpThreads() throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        if (process.isAlive() && Files.isExecutable(jcmd)) {
            Process dump = new ProcessBuilder(jcmd.toString(), Long.toString(process.pid()), "Thread.print")
                    .redirectErrorStream(true)
                    .redirectOutput(
                            log.resolveSibling(log.getFileName() + ".threads").toFile())
                    .start();
            dump.waitFor(THREAD_DUMP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            dump.destroyForcibly();
        }
    }

    private void requireSuccess() throws IOException, InterruptedException {
        if (exitCode() != 0) {
            throw failure("ended with exit code " + exitCode());
        }
    }

    private Optional<String> poll() throws IOException, InterruptedException {
        Optional<String> line = output.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (line == null) {
            throw failure("printed nothing for " + TIMEOUT.toSeconds() + " s");
        }
        return line;
    }

    private IOException failure(String what) throws IOException {
        return new IOException(describe(what));
    }

    /** Describes a failure and quotes the end of the log, since a CI report may be all that is left of the run. */
    public String describe(String what) throws IOException {
        List<String> lines =
                errorOutput().lines().filter(line -> !line.startsWith("\t")).toList();
        String tail = lines.stream()
                .skip(Math.max(0, lines.size() - QUOTED_LOG_LINES))
                .map(line -> "\n      " + line)
                .collect(Collectors.joining());
        return name + " " + what + " (" + log.getFileName() + ")" + tail;
    }
}
