package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.submit;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A skip would drop a sound command, so the status must not offer one if a store has only run out of disk space. */
final class FullStoreTest {
    private record Failing(RuntimeException failure) implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            throw failure;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static MachineStatus statusAfter(RuntimeException failure) {
        SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
        SimulatedMachine only = cluster.grow(
                        1, /* level= */ 4, options -> options.machine(A, () -> new Failing(failure)))
                .get(0);
        cluster.failureOf(submit(only, A, "x"));
        cluster.runFor(1_000);
        return JournalMachine.status(only).details().get(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"While appending to file: 000004.log: No space left on device", "Disk quota exceeded"})
    void fullDiskAsksForSpaceAndARestart(String message) {
        MachineStatus status = statusAfter(new UncheckedIOException("The write failed.", new IOException(message)));

        assertThat(status.remedy()).isEqualTo("restart");
        assertThat(status.trouble()).contains("free some space");
    }

    @Test
    void fullDatabaseAsksForARestart() {
        SQLException full = new SQLException("[SQLITE_FULL] Insertion failed (database or disk is full)");

        assertThat(statusAfter(new IllegalStateException(full)).remedy()).isEqualTo("restart");
    }

    @Test
    void otherFailuresCanBeSkippedEvenIfTheyQuoteSuchAMessage() {
        assertThat(statusAfter(new IllegalArgumentException("Unknown command: No space left on device"))
                        .remedy())
                .isEqualTo("skip");
        assertThat(statusAfter(new UncheckedIOException(new IOException("Unexpected token")))
                        .remedy())
                .isEqualTo("skip");
    }
}
