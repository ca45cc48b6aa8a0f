package dev.pando.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.Raft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The first member of a cluster in a process of its own, so that it can be killed. Leads as long as it runs. */
final class SeedProcess implements AutoCloseable {
    private final Process process;
    private final String address;

    SeedProcess(Path dir) throws IOException {
        Path errors = dir.resolve("seed.err");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SeedProcess.class.getName(),
                        dir.resolve("seed").toString())
                .redirectError(errors.toFile())
                .start();
        String said = process.inputReader(UTF_8).readLine();
        if (said == null) {
            throw new IOException("The seed did not start: " + Files.readString(errors));
        }
        address = said;
    }

    /** Says its address, and ends with its standard input: with whoever has started it. */
    public static void main(String[] arguments) throws IOException {
        try (Member seed = Raft.options().dataDir(Path.of(arguments[0])).priority(100).start(":0")) {
            System.out.println(seed.self().address());
            System.in.readAllBytes();
        }
    }

    String address() {
        return address;
    }

    /** With SIGKILL: it tells nobody, and hands nothing over. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
