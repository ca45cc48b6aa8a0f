package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options and ways to start that a witness rejects. */
@Tag("extended")
final class WitnessOptionsTest {

    private static final String ANY_PORT = "127.0.0.1:0";

    @Test
    void contradictoryOptionsAreRejectedInEitherOrder() {
        List<UnaryOperator<RaftOptions>> others = List.of(RaftOptions::readReplica, options -> options.priority(1));
        for (UnaryOperator<RaftOptions> other : others) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> other.apply(Raft.options().witness()));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> other.apply(Raft.options()).witness());
        }
    }

    @Test
    void witnessCreatesNoClusterAndWritesNothing(@TempDir Path directory) {
        RaftOptions witness = Raft.options().dataDir(directory).witness();
        Path backup = directory.resolve("backup");
        List<ThrowingCallable> starts = List.of(
                () -> witness.start(ANY_PORT).close(),
                () -> witness.restore(ANY_PORT, backup).close(),
                () -> witness.runOrRestore(backup, 0).close(),
                () -> witness.importDatabases(Map.of(), backup),
                () -> witness.host(ANY_PORT, group -> Raft.options()).close());
        for (ThrowingCallable start : starts) {
            assertThatThrownBy(start).hasMessageContaining("witness()");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void hostRejectsAGroupWhoseOptionsAreThoseOfAWitness(@TempDir Path directory) {
        try (Host host = Raft.options()
                .dataDir(directory)
                .host(ANY_PORT, group -> Raft.options().witness())) {
            assertThatThrownBy(() -> host.start("a")).hasMessageContaining("do not support witness()");
            assertThatThrownBy(() -> host.join("b", host.address())).hasMessageContaining("do not support witness()");
            assertThat(host.groups()).isEmpty();
        }
    }

    @Test
    void witnessResumesOnlyAsAWitness(@TempDir Path directory) {
        RaftOptions options = Raft.options().dataDir(directory);
        try (Member full = Raft.options().ephemeral().start(ANY_PORT)) {
            options.witness().join(ANY_PORT, full.self().address()).close();

            assertThatThrownBy(() -> options.resume(ANY_PORT).close()).hasMessageContaining("belongs to a witness");
            try (Member witness = options.witness().resume(ANY_PORT)) {
                assertThat(witness.self().isWitness()).isTrue();
            }
        }
    }
}
