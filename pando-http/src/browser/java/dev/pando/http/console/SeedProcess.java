package dev.pando.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a cluster's first member in a separate process, so that a test can kill it. It leads as long as it runs. */
final class SeedProcess implements AutoCloseable {
    private final Process process;
    private final String address;

    SeedProcess(Path dir) throws IOException {
        Path errors = dir.resolve("seed.err");
        process = ChildJvm.builder(
                        List.of(), SeedProcess.class, dir.resolve("seed").toString())
                .redirectError(errors.toFile())
                .start();
        String firstLine = process.inputReader(UTF_8).readLine();
        if (firstLine == null) {
            throw new IOException("The seed did not start: " + Files.readString(errors));
        }
        address = firstLine;
    }

    /** Prints the member's address, and exits when standard input closes, as it does when the parent exits. */
    public static void main(String[] arguments) throws IOException {
        try (Member seed = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .dataDir(Path.of(arguments[0]))
                .priority(100)
                .start(":0")) {
            System.out.println(seed.self().address());
            System.in.readAllBytes();
        }
    }

    String address() {
        return address;
    }

    /** Sends SIGKILL, so that the member cannot transfer leadership. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
