package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The result of a shell command that calls the curl on the {@code PATH}. */
record Curl(int status, String contentType, String output) {
    /** Ignores the user's configuration and proxies, and reports the status and content type on standard error. */
    private static final String WRAPPER = "curl() { command curl -q -sS --noproxy '*' --max-time "
            + RealClock.TIMEOUT.toSeconds() + " -w '%{stderr}%{http_code} %{content_type}' \"$@\"; }\n";

    static Curl run(Path directory, String command) throws IOException, InterruptedException {
        Path script = Files.writeString(directory.resolve("curl.sh"), WRAPPER + command + "\n");
        Path errors = directory.resolve("curl.err");
        Process shell = new ProcessBuilder("sh", script.toString())
                .directory(directory.toFile())
                .redirectError(errors.toFile())
                .start();
        shell.getOutputStream().close();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        int exitCode = shell.waitFor();
        String report = Files.readString(errors);
        assertThat(exitCode)
                .as("exit code of %s, which printed %s", command, report)
                .isZero();
        return new Curl(
                Integer.parseInt(report.substring(0, 3)), report.substring(3).strip(), output);
    }
}
