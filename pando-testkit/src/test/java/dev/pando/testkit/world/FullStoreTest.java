package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.CorruptStoreException;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.RaftOptions;
import dev.pando.internal.service.OutsideEditException;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that has run out of disk space, or whose files were edited, continues without an operator. */
@Tag("extended")
final class FullStoreTest {
    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final Host host = new Host();

    private enum Call {
        OPEN,
        APPLY,
        END_BATCH
    }

    /** The disk of one member's stores. */
    private static final class Host {
        Set<Call> failing = Set.of();
        RuntimeException failure = new UncheckedIOException(new IOException("No space left on device"));
        int opens;
        MachineContext latest;

        RaftOptions register(RaftOptions options) {
            return options.machineInDirectory(A, context -> new Text(this, context));
        }

        void perform(Call call) {
            if (failing.contains(call)) {
                throw failure;
            }
        }
    }

    /** Concatenates its commands. A command that fails has already changed the text, and "big" always fails. */
    private static final class Text implements FileStateMachine<String, String> {
        private final Host host;
        private String text;

        Text(Host host, MachineContext context) {
            this.host = host;
            host.opens++;
            host.latest = context;
            host.perform(Call.OPEN);
            Path file = context.directory().resolve("text");
            try {
                text = Files.exists(file) ? Files.readString(file) : "";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String apply(CommandContext context, String command) {
            text += command;
            if (command.equals("big")) {
                throw host.failure;
            }
            if (command.equals("x")) {
                host.perform(Call.APPLY);
            }
            return text;
        }

        @Override
        public void endBatch() {
            host.perform(Call.END_BATCH);
        }

        @Override
        public String query(String unused) {
            return text;
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Files.writeString(empty.resolve("text"), text);
            return Set::of;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @AfterEach
    void deleteFiles() {
        cluster.deleteFiles();
    }

    /** Returns a cluster of one, with "a" in its checkpoint and "b" in its log. */
    private SimulatedMachine startAlone() {
        SimulatedMachine only = cluster.grow(1, host::register).get(0);
        cluster.await(submit(only, A, "a"));
        cluster.await(member(only).compactAsync());
        cluster.await(submit(only, A, "b"));
        return only;
    }

    private MachineStatus haltAt(SimulatedMachine only, String command) {
        cluster.await(submit(only, A, command).handle((text, failure) -> true));
        cluster.runFor(1_000);
        return status(only).details().get(0);
    }

    private void awaitRecovery(SimulatedMachine halted) {
        cluster.runUntil(() -> status(halted).haltedIndex() == 0, 9_000, "the halt has ended");
    }

    static Stream<Set<Call>> failingCalls() {
        return Stream.of(
                EnumSet.of(Call.APPLY),
                EnumSet.of(Call.END_BATCH),
                EnumSet.of(Call.APPLY, Call.END_BATCH),
                EnumSet.of(Call.APPLY, Call.OPEN),
                EnumSet.of(Call.END_BATCH, Call.OPEN));
    }

    @ParameterizedTest
    @MethodSource("failingCalls")
    void everyCommandIsAppliedOnceAfterThereIsSpaceAgain(Set<Call> failing) {
        SimulatedMachine only = startAlone();
        host.failing = failing;
        MachineStatus halt = haltAt(only, "x");
        assertThat(halt.remedy()).isEqualTo("await-snapshot");
        assertThat(halt.trouble()).contains("free some space").doesNotContain("restart");
        assertThat(cluster.failureOf(submit(only, A, "y"))).isInstanceOf(MachineHaltedException.class);
        cluster.runFor(60_000);

        host.failing = Set.of();
        awaitRecovery(only);

        assertThat(cluster.await(submit(only, A, "z"))).isEqualTo("abxyz");
    }

    static Stream<RuntimeException> reportsOfAFullDisk() {
        return Stream.of(
                new UncheckedIOException(new IOException("While appending to 04.log: No space left on device")),
                new UncheckedIOException(new IOException("Disk quota exceeded")),
                new IllegalStateException(new SQLException("[SQLITE_FULL] (database or disk is full)")));
    }

    @ParameterizedTest
    @MethodSource("reportsOfAFullDisk")
    void localReadsSeeTheStateBeforeTheCommandThatDoesNotFit(RuntimeException failure) {
        SimulatedMachine only = startAlone();
        host.failure = failure;

        assertThat(haltAt(only, "big").remedy()).isEqualTo("await-snapshot");
        assertThat(cluster.await(member(only).machine(A).readAsync("", Consistency.LOCAL)))
                .isEqualTo("ab");
    }

    @Test
    void attemptsBackOffToOneInEightSeconds() {
        SimulatedMachine only = startAlone();
        haltAt(only, "big");
        cluster.runFor(20_000);
        host.opens = 0;

        cluster.runFor(80_000);

        assertThat(host.opens).isEqualTo(10);
    }

    @Test
    void noAttemptIsMadeWhileTheDiskHasNoFreeSpace() {
        SimulatedMachine only = startAlone();
        host.failing = EnumSet.of(Call.APPLY);
        haltAt(only, "x");
        only.disk().setCapacity(only.disk().used());
        cluster.runFor(1_000);
        host.failing = Set.of();

        cluster.runFor(60_000);
        assertThat(status(only).haltedIndex()).isPositive();

        only.disk().setCapacity(Long.MAX_VALUE);
        awaitRecovery(only);
        assertThat(cluster.await(read(only, A))).isEqualTo("abx");
    }

    @Test
    void memberThatCannotOpenItsCheckpointKeepsRunningUntilThereIsSpace() {
        SimulatedMachine only = startAlone();
        host.failing = EnumSet.of(Call.OPEN);
        cluster.restart(only, host::register);
        cluster.runFor(30_000);
        assertThat(status(only).details().get(0).trouble()).contains("free some space");
        assertThat(host.latest.directory()).doesNotExist();

        host.failing = Set.of();
        awaitRecovery(only);

        assertThat(cluster.await(read(only, A))).isEqualTo("ab");
    }

    @Test
    void leaderCatchesUpWithWhatTheOthersHaveCommittedAndCompactedMeanwhile() {
        SimulatedMachine full = startAlone();
        List<SimulatedMachine> others = List.of(cluster.machine(), cluster.machine());
        for (SimulatedMachine other : others) {
            other.tune(new Host()::register);
            cluster.up(other, MemberBootstrap.Intent.JOIN, full);
        }
        host.failing = EnumSet.of(Call.APPLY);
        haltAt(full, "x");
        cluster.runUntil(() -> others.contains(cluster.leader()), 10_000, "another member leads");
        cluster.await(submit(cluster.leader(), A, "y"));
        cluster.await(member(cluster.leader()).compactAsync());

        host.failing = Set.of();
        awaitRecovery(full);

        assertThat(cluster.await(submit(full, A, "z"))).isEqualTo("abxyz");
    }

    @Test
    void commandThatFillsEveryDiskIsSkippedOnlyByForce() {
        SimulatedMachine only = startAlone();
        haltAt(only, "big");
        long index = status(only).haltedIndex();

        assertThatThrownBy(() -> member(only).skipAsync(index)).hasMessageContaining("Free some space");
        cluster.await(member(only).forceSkipAsync(index));

        assertThat(cluster.await(submit(only, A, "z"))).isEqualTo("abz");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherFailuresAreNotRetriedEvenIfTheyQuoteSuchAMessage(boolean isQuoted) {
        SimulatedMachine only = startAlone();
        host.failure = isQuoted
                ? new IllegalArgumentException("Unknown command: No space left on device")
                : new UncheckedIOException(new IOException("Unexpected token"));
        assertThat(haltAt(only, "big").remedy()).isEqualTo("skip");
        host.opens = 0;

        cluster.runFor(60_000);

        assertThat(host.opens).isZero();
    }

    @Test
    void repeatedEditsAreRepairedAtOnceFromTheSameCheckpoint() {
        SimulatedMachine only = startAlone();
        for (int edit = 0; edit < 5; edit++) {
            host.opens = 0;
            host.latest.reportCorruption(new CorruptStoreException("edited", new OutsideEditException("edited")));

            cluster.runFor(100);

            assertThat(host.opens).isOne();
            assertThat(cluster.await(read(only, A))).isEqualTo("ab");
        }
    }
}
