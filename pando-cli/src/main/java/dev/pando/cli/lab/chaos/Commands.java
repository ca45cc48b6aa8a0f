package dev.pando.cli.lab.chaos;

import dev.pando.cli.support.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short-lived system commands. */
final class Commands {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Commands() {}

    /** A command's exit code and output. */
    record Ended(int exitCode, String output) {}

    /** @throws CommandException if it fails */
    static void run(String... command) throws IOException, InterruptedException {
        Ended ended = ended(List.of(command));
        if (ended.exitCode() != 0) {
            throw new CommandException(
                    "`" + String.join(" ", command) + "` failed: " + ended.output() + "; use --network relay");
        }
    }

    static Ended ended(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
            return new Ended(-1, "timed out");
        }
        return new Ended(process.exitValue(), output.strip());
    }
}
