package dev.pando.lab.chaos;

import dev.pando.cli.support.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short-lived operating system commands and waits for them. */
final class Commands {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Commands() {}

    /** A command's exit code and output. */
    record Result(int exitCode, String output) {}

    /** @throws CommandException if it fails */
    static void run(String... command) throws IOException, InterruptedException {
        Result result = execute(List.of(command));
        if (result.exitCode() != 0) {
            throw new CommandException(
                    "`" + String.join(" ", command) + "` failed: " + result.output() + "; use --network relay");
        }
    }

    static Result execute(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
            return new Result(-1, "timed out");
        }
        return new Result(process.exitValue(), output.strip());
    }
}
