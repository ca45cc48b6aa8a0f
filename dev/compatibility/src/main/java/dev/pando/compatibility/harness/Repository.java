package dev.pando.compatibility.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Gives the compatibility checks access to Pando's working tree, which the script {@code run} names. */
public final class Repository {
    private Repository() {}

    /** Returns a file in {@code dev/compatibility}. */
    public static Path gateFile(String name) {
        return root().resolve("dev/compatibility").resolve(name);
    }

    /** Runs a tool such as git in the root directory, and returns its output. Fails unless it exits with 0. */
    public static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(root().toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int exitCode = process.waitFor();
        if (exitCode != 0) {
            throw new IOException(List.of(command) + " exited with " + exitCode + ".");
        }
        return output;
    }

    private static Path root() {
        return Path.of(System.getProperty("pando.root"));
    }
}
