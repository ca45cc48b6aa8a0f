package dev.pando.http.status;

import static dev.pando.http.TeamServer.bearer;
import static dev.pando.http.TeamServer.tokenLine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.testing.TestAuthority;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A state machine halts when a command fails with an {@code Error}. The reported cause can quote that command, so a
 * caller needs the role {@code read} to see it. Here the command is "secret".
 */
@Tag("slow")
@Tag("real-clock")
class HaltTextsTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<String, String> TYPE = new MachineType<>("m", Codec.strings(), Codec.strings());

    @TempDir
    private Path dir;

    private RaftOptions options(String extraGrants) {
        String policy = tokenLine("monitor") + tokenLine("reader")
                + "grant token:monitor monitor *\ngrant token:reader read *\n" + extraGrants;
        return Raft.options()
                .ephemeral()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .accessFile(TestAuthority.write(dir.resolve("access"), policy));
    }

    private static void halt(Member member) {
        assertThatThrownBy(() -> member.machine(TYPE).submit("secret")).hasMessageContaining("secret");
    }

    private static List<String> pathsThatRevealSecret(HttpServer server, String token, List<String> paths) {
        Client client = new Client(server);
        return paths.stream()
                .filter(path -> client.get(path, bearer(token)).text().contains("secret"))
                .toList();
    }

    @Test
    void aMemberHidesTheCause() {
        try (Member member = options("").machine(TYPE, Failing::new).start(LISTEN);
                HttpServer server = HttpServer.start(member, LISTEN)) {
            halt(member);
            List<String> paths = List.of("/status", "/events", "/members", "/health/ready");

            assertThat(pathsThatRevealSecret(server, "reader", paths)).contains("/status");
            assertThat(pathsThatRevealSecret(server, "monitor", paths)).isEmpty();
        }
    }

    @Test
    void aHostHidesTheCause() {
        RaftOptions ofGroup = Raft.options().machine(TYPE, Failing::new);
        try (Host host = options("grant anonymous read *").host(LISTEN, group -> ofGroup);
                HttpServer server = HttpServer.options()
                        .client(() -> PandoClient.connect(host.address()))
                        .start(host, LISTEN)) {
            halt(host.start("g"));
            List<String> paths = List.of(
                    "/groups/g/status", "/groups/g/events", "/groups/g/health/ready", "/groups", "/groups/g", "/fleet");

            assertThat(pathsThatRevealSecret(server, "reader", paths))
                    .contains("/groups", "/groups/g", "/groups/g/status");
            assertThat(pathsThatRevealSecret(server, "monitor", paths)).isEmpty();
        }
    }

    private static final class Failing implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            throw new StackOverflowError(command);
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
