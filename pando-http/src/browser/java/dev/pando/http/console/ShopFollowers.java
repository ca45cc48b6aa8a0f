package dev.pando.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Runs two followers of a {@link ServedShop} in a separate process, so that a test can pause them. */
final class ShopFollowers implements AutoCloseable {
    /** The leader keeps its role throughout a pause. */
    static final RaftOptions OPTIONS = Raft.options().electionTimeout(RealClock.TIMEOUT);

    private final Process process;

    ShopFollowers(Member leader, Path dir) throws IOException {
        Path errors = dir.resolve("followers.err");
        process = ChildJvm.builder(List.of(), ShopFollowers.class, leader.self().address())
                .redirectError(errors.toFile())
                .start();
        String firstLine = process.inputReader(UTF_8).readLine();
        if (firstLine == null) {
            throw new IOException("The followers did not start: " + Files.readString(errors));
        }
    }

    /** Prints a line once both have joined, and exits when standard input closes, as it does when the parent exits. */
    public static void main(String[] arguments) throws IOException {
        RaftOptions options = ServedShop.Storage.TABLES.register(OPTIONS.ephemeral(), new CountDownLatch(0));
        try (Member second = options.join(":0", List.of(arguments[0]));
                Member third = options.join(":0", List.of(arguments[0]))) {
            System.out.println(second.self() + " " + third.self());
            System.in.readAllBytes();
        }
    }

    void pause() throws IOException {
        signal("STOP");
    }

    void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        Process kill = new ProcessBuilder("bash", "-c", "kill -" + name + " " + process.pid()).start();
        assertThat(kill.onExit().join().exitValue()).isZero();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
