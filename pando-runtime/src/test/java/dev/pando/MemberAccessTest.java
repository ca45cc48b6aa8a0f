package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's access control, from its start to what a client sees. Every caller is anonymous. */
@Tag("real-clock")
@Tag("slow")
final class MemberAccessTest {
    private static final String LISTEN = "127.0.0.1:0";
    private static final MachineType<String, String> TYPE = new MachineType<>("b", Codec.strings(), Codec.strings());

    @TempDir
    private Path dir;

    private RaftOptions options() {
        return TestOptions.realClock().segmentBytes(64 << 10).dataDir(dir.resolve("data"));
    }

    private RaftOptions withPolicy(String policy) throws IOException {
        return options().accessFile(Files.writeString(dir.resolve("access"), policy));
    }

    @Test
    void unusableFileFailsTheStartBeforeDataIsCreated() throws IOException {
        RaftOptions options = withPolicy("grant anonymous root *");

        assertThatThrownBy(() -> options.start(LISTEN))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("has a mistake in line 1.");
        assertThatThrownBy(() -> options.host(LISTEN, group -> options)).isInstanceOf(StartException.class);
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    void groupWithAPolicyOfItsOwnDoesNotStart() throws IOException {
        RaftOptions ofGroup = withPolicy("grant anonymous read *");
        try (Host host = options().host(LISTEN, group -> ofGroup)) {
            assertThatThrownBy(() -> host.start("orders"))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("one policy for all groups");
        }
    }

    @Test
    void replicaChecksGrantsOnItsOwnGroup() throws IOException {
        RaftOptions options = withPolicy("grant anonymous read *\ngrant anonymous write a/*");
        try (Host host = options.host(LISTEN, group -> options);
                PandoClient client = PandoClient.connect(host.address())) {
            host.start("a");
            host.start("b");

            assertThat(client.group("a").append(new byte[1]).index()).isPositive();
            assertThatThrownBy(() -> client.group("b").append(new byte[1]))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("'write' on b/*");
        }
    }

    @Test
    void everyCallWithoutARoleThrowsAccessDenied() throws IOException {
        try (Member member = withPolicy("grant cert:ops admin *").start(LISTEN);
                PandoClient client = PandoClient.connect(member.self().address())) {
            List<ThrowingCallable> calls = List.of(
                    client::status,
                    client::leave,
                    client::transferLeadership,
                    client::listenFromSnapshot,
                    () -> client.append(new byte[1]),
                    () -> client.machine(TYPE).submit(""),
                    () -> client.machine(TYPE).read(""),
                    () -> client.tail(1, true).next(),
                    () -> client.backup(OutputStream.nullOutputStream()),
                    () -> client.remove(member.self().id()),
                    () -> client.compact(member.self()),
                    () -> client.skip(1),
                    () -> client.forceSkip(1),
                    () -> client.postponeDeadline(1, Duration.ofSeconds(1)),
                    () -> client.retire("b"));

            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .isInstanceOf(AccessDeniedException.class)
                            .hasMessageContaining("lacks the role"));
        }
    }

    @Test
    void statusHidesTheHaltMessageOfAnotherTeam() throws IOException {
        try (Member member = withPolicy("grant anonymous admin */a")
                        .machine(TYPE, Failing::new)
                        .start(LISTEN);
                PandoClient client = PandoClient.connect(member.self().address())) {
            assertThatThrownBy(() -> member.machine(TYPE).submit("secret")).hasMessageContaining("secret");

            Status status = client.status();
            assertThat(status.machines().orElseThrow().trouble()).contains("'read'");
            assertThat(status.machines() + " " + status.events()).doesNotContain("secret");
        }
    }

    @Test
    void queryTypeRejectsACodecWhoseRolesItWouldIgnore() {
        Codec<String> codec = Codec.strings().withRequiredRole((query, usual) -> AccessRole.ADMIN);

        assertThatThrownBy(() -> new QueryType<>(codec, codec)).isInstanceOf(IllegalArgumentException.class);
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
