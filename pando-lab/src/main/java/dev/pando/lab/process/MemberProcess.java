package dev.pando.lab.process;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.Usage;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member or host that runs as a child process and can be restarted. Its directory holds {@code stdout.log},
 * {@code stderr.log} and, by default, {@code data}. The child exits when its standard input closes, so it never
 * outlives this process. Not thread-safe.
 */
public final class MemberProcess {
    private static final Duration PORT_TIMEOUT = Duration.ofSeconds(10);
    private static final int PORT_POLL_MS = 50;
    private static final int KILL_TIMEOUT_S = 5;
    private static final int USAGE_TIMEOUT_S = 30;

    /** The line that a JVM prints on standard error if a variable such as JAVA_TOOL_OPTIONS is set. */
    private static final Pattern OPTIONS_NOTICE = Pattern.compile("^(NOTE: )?Picked up \\w+_OPTIONS:");

    private final ProcessKind kind;
    private final int number;
    private final Path home;
    private final Path data;
    private MemberPlacement placement;
    private @Nullable Process process;
    private CompletableFuture<Announcement> announced = new CompletableFuture<>();
    /** The response to the most recent usage request. */
    private volatile CompletableFuture<Usage> usage = new CompletableFuture<>();

    private long launchedNs;
    private Duration startupTime = Duration.ZERO;
    private String id = "";
    private String address;

    /**
     * The member's report that it is up.
     *
     * @param line the JSON line that it printed
     * @param atNs when the line was read, by {@link System#nanoTime}
     */
    private record Announcement(JsonNode line, long atNs) {}

    /** @param number the member's display number, from 1 */
    public MemberProcess(int number, Path home, MemberPlacement placement) {
        this(ProcessKind.MEMBER, number, home, home.resolve("data"), placement);
    }

    /** @param data the data directory, which need not exist yet */
    MemberProcess(ProcessKind kind, int number, Path home, Path data, MemberPlacement placement) {
        this.kind = kind;
        this.number = number;
        this.home = home;
        this.data = data;
        this.placement = placement;
        this.address = placement.listen();
    }

    /** Returns a currently free address, for a member that may be restarted before it has reported its address. */
    public static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    /**
     * Starts the process at its previous address, or on a free port the first time.
     *
     * @param command {@code start}, {@code join}, {@code replace}, {@code resume} or {@code host}
     * @param options options and arguments in addition to the common ones
     */
    public void launch(String command, List<String> options) throws IOException, InterruptedException {
        awaitFreePort();
        Files.createDirectories(home);
        List<String> arguments =
                new ArrayList<>(List.of(command, "--listen", placement.listen(), "--data", data().toString()));
        arguments.addAll(List.of("--json", "--exit-with-stdin"));
        arguments.addAll(placement.options());
        arguments.addAll(options);
        launchedNs = System.nanoTime();
        Process launched = withoutSettings(
                        new ProcessBuilder(placement.program().with(arguments)))
                .redirectError(ProcessBuilder.Redirect.appendTo(stderr().toFile()))
                .start();
        process = launched;
        announced = new CompletableFuture<>();
        CompletableFuture<Announcement> announcement = announced;
        // The reader must create no file, because it may still be running when the directory is deleted.
        OutputStream log =
                Files.newOutputStream(home.resolve("stdout.log"), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Thread.ofPlatform()
                .daemon()
                .name("member-" + number + "-stdout")
                .start(() -> readOutput(launched, log, announcement));
    }

    /**
     * Waits until the member reports that it is up.
     *
     * @throws CommandException if it exits first, or on timeout
     */
    public void awaitUp(Duration limit) throws InterruptedException {
        try {
            Announcement reported = announced.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            id = kind.idOf(reported.line(), data);
            address = reported.line().path("address").asText();
            if (placement.takesAnyPort()) {
                placement = placement.at(address);
            }
            startupTime = Duration.ofNanos(reported.atNs() - launchedNs);
        } catch (TimeoutException e) {
            throw new CommandException(this + " did not start within " + limit.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw new CommandException(this + " failed to start: " + lastErrorLine());
        }
    }

    /**
     * Asks the member for its cumulative resource usage.
     *
     * @throws CommandException if it does not respond
     */
    public Usage usage() throws InterruptedException {
        if (process == null) {
            throw failure("was not launched");
        }
        CompletableFuture<Usage> response = new CompletableFuture<>();
        usage = response;
        process.onExit().thenRun(() -> response.completeExceptionally(new IOException("the process exited")));
        try {
            OutputStream stdin = process.getOutputStream();
            stdin.write('\n');
            stdin.flush();
            return response.get(USAGE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw failure("did not report its resource usage");
        }
    }

    /** The member's display number, from 1. */
    public int number() {
        return number;
    }

    /** Time from the last launch until the member reported that it was up. */
    public Duration startupTime() {
        return startupTime;
    }

    /** The full id of the member or host; empty until the member has been up. */
    public String id() {
        return id;
    }

    public String address() {
        return address;
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Sends SIGKILL and waits until the process is gone. */
    public void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Sends SIGSTOP, which freezes the process until {@link #proceed}. Its peers are not notified. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Sends SIGCONT, which continues a paused process. */
    public void proceed() throws IOException, InterruptedException {
        signal("CONT");
    }

    /** Keeps the user's settings, which describe a real cluster, from a lab member. */
    static ProcessBuilder withoutSettings(ProcessBuilder member) {
        member.environment().keySet().removeIf(name -> name.startsWith("PANDO_"));
        return member;
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (process == null || !process.isAlive()) {
            return;
        }
        int exitCode = new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid()))
                .redirectError(ProcessBuilder.Redirect.appendTo(stderr().toFile()))
                .start()
                .waitFor();
        if (exitCode != 0 && process.isAlive()) {
            throw failure("could not be sent SIG" + name);
        }
    }

    /** Sends SIGKILL without waiting. Used when this process is exiting. */
    public void killNow() {
        if (process != null) {
            process.destroyForcibly();
        }
    }

    /** Waits for the process to exit after {@link #killNow}. An interrupt ends the wait and stays set. */
    void awaitGone() {
        try {
            if (process != null) {
                process.waitFor(KILL_TIMEOUT_S, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Requests a graceful shutdown. Use {@link #awaitExit} to wait for it. */
    public void close() {
        if (process != null) {
            try {
                process.getOutputStream().close();
            } catch (IOException e) {
                process.destroyForcibly();
            }
        }
    }

    /** Shuts the member down gracefully and returns the result of {@link #awaitExit}. */
    public int shutDown(Duration limit) throws InterruptedException {
        close();
        return awaitExit(limit);
    }

    /** Waits for the process and returns its exit code. On timeout, kills it and returns -1. */
    public int awaitExit(Duration limit) throws InterruptedException {
        if (process == null) {
            return 0;
        }
        if (process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            return process.exitValue();
        }
        kill();
        return -1;
    }

    /** The id of the current or most recent process; 0 before the first launch. */
    public long pid() {
        return process == null ? 0 : process.pid();
    }

    /** Deletes the data directory to simulate a lost disk. The process must have exited. */
    public void deleteData() throws IOException {
        LocalFiles.delete(data());
    }

    /** Returns an exception that names this member, the problem and its last line of error output. */
    public CommandException failure(String what) {
        return new CommandException("%s %s: %s".formatted(this, what, lastErrorLine()));
    }

    /** Counts the lines of standard error that contain this text, across all launches. */
    public long countErrorLines(String text) throws IOException {
        if (!Files.exists(stderr())) {
            return 0;
        }
        try (Stream<String> lines = Files.lines(stderr())) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }

    /** The last line of standard error or, if there is none, a description of the process state. */
    public String lastErrorLine() {
        try {
            List<String> lines = Files.exists(stderr()) ? Files.readAllLines(stderr()) : List.of();
            List<String> reported =
                    lines.stream().filter(OPTIONS_NOTICE.asPredicate().negate()).toList();
            if (!reported.isEmpty()) {
                return reported.get(reported.size() - 1);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return process == null || process.isAlive()
                ? "no error output"
                : "exit code " + process.exitValue() + ", no error output";
    }

    /**
     * Waits until the member's port can be bound. While the member is down, a peer that connects to it may be assigned
     * that same port as its ephemeral port. Only loopback addresses can be checked.
     */
    private void awaitFreePort() throws IOException, InterruptedException {
        if (!placement.isOnLoopback()) {
            return;
        }
        long startNs = System.nanoTime();
        while (!isFree(placement.port()) && System.nanoTime() - startNs < PORT_TIMEOUT.toNanos()) {
            Thread.sleep(PORT_POLL_MS);
        }
    }

    private static boolean isFree(int port) throws IOException {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException e) {
            return false;
        }
    }

    private void readOutput(Process launched, OutputStream log, CompletableFuture<Announcement> announcement) {
        try (log;
                BufferedReader lines = launched.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                log.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                if (!line.startsWith("{")) {
                    continue; // JVM warnings also go to standard output
                }
                JsonNode reported = Json.parse(line);
                switch (reported.path("event").asText()) {
                    case "up" -> announcement.complete(new Announcement(reported, System.nanoTime()));
                    case "usage" -> usage.complete(Usage.fromJson(reported));
                    default -> {}
                }
            }
            launched.waitFor();
            announcement.completeExceptionally(new IOException("the process closed its standard output"));
        } catch (IOException | RuntimeException e) {
            announcement.completeExceptionally(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            announcement.completeExceptionally(e);
        }
    }

    /** The directory that holds the member's output. */
    public Path home() {
        return home;
    }

    /** The data directory. */
    public Path data() {
        return data;
    }

    private Path stderr() {
        return home.resolve("stderr.log");
    }

    @Override
    public String toString() {
        return kind.label() + " " + number + (id.isEmpty() ? "" : " (" + id.substring(0, 8) + ", " + address + ")");
    }
}
