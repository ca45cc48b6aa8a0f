package dev.pando.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.service.store.SharedStore;
import dev.pando.service.tools.RemoteService;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Runs a {@link WriterProcess} with a heap of 256 MB, and sends it requests. */
final class Writer {
    final String address;
    private final Path scratch;
    private final String url;
    private Process process;

    Writer(Path data, String address, String options) throws IOException {
        this.address = address;
        this.scratch = data.getParent();
        this.url = "jdbc:pando:" + data + "?busy_timeout=" + RealClock.TIMEOUT_MS + "&election-timeout="
                + RealClock.ELECTION_TIMEOUT.toMillis() + "ms&" + options;
        launch();
    }

    void launch() throws IOException {
        List<String> flags = List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-Dorg.sqlite.tmpdir=" + scratch);
        process = ChildJvm.builder(flags, WriterProcess.class, url)
                .redirectErrorStream(true)
                .start();
    }

    String ask(String request) throws IOException {
        send(request);
        return response();
    }

    void send(String request) throws IOException {
        process.outputWriter(UTF_8).append(request).append('\n').flush();
    }

    String response() throws IOException {
        StringBuilder skipped = new StringBuilder();
        for (String line = nextLine(); line != null; line = nextLine()) {
            if (line.startsWith("> ")) {
                return line.substring(2);
            }
            skipped.append(line).append('\n');
        }
        throw new AssertionError("The process has exited:\n" + skipped);
    }

    private String nextLine() throws IOException {
        return process.inputReader(UTF_8).readLine();
    }

    void awaitWaiters(int count) {
        await(client -> new RemoteService(client, "jdbc").describe().writeLock().waiting() == count);
    }

    /** Returns once this member has reached a step of a staged commit, and has covered some bytes in it. */
    void awaitCommitStep(String step, long bytes) {
        await(client -> {
            SharedStore.CommitProgress commit =
                    new RemoteService(client, "jdbc").describe().writeLock().commit();
            return commit != null && commit.step().equals(step) && commit.bytes() >= bytes;
        });
    }

    /** Returns once this member no longer has a staged commit. */
    void awaitPublication() {
        await(client -> new RemoteService(client, "jdbc").describe().writeLock().commit() == null);
    }

    void awaitUnreachable(Writer other) {
        awaitStatus(status -> status.members().stream()
                .anyMatch(member ->
                        member.address().equals(other.address) && member.state().equals("unreachable")));
    }

    void awaitStatus(Predicate<Status> condition) {
        await(client -> condition.test(client.status()));
    }

    private void await(Predicate<PandoClient> condition) {
        try (PandoClient client = PandoClient.connect(address)) {
            while (!condition.test(client)) {
                Thread.onSpinWait();
            }
        }
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    void signal(String name) throws Exception {
        Process kill = new ProcessBuilder("kill", name, Long.toString(process.pid())).start();
        assertThat(kill.waitFor()).isZero();
    }
}
