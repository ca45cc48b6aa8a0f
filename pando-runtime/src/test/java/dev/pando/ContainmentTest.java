package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users' mistakes with state machines, on real threads, disks and sockets. */
@Tag("real-clock")
@Tag("extended")
final class ContainmentTest {
    private static final MachineType<String, Long> OTHER = new MachineType<>("other", Codec.strings(), Codec.longs());

    @TempDir
    Path dir;

    private RaftOptions raw(String name) {
        return TestOptions.realClock().dataDir(dir.resolve(name)).segmentBytes(1 << 16);
    }

    private RaftOptions words(String name) {
        return raw(name).machine(WordCount.TYPE, WordCount::new);
    }

    /** Returns a checksum of each file. */
    private Map<Path, Integer> files() throws IOException {
        Map<Path, Integer> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(dir)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(dir.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    @Test
    void aStartWithOtherStateMachinesChangesNoFile() throws IOException {
        try (Member member = raw("a").start(":0")) {
            member.log().append(new byte[] {1});
        }
        Map<Path, Integer> before = files();

        assertThatExceptionOfType(InvalidDataException.class)
                .isThrownBy(() -> words("a").start(":0"))
                .withMessageContaining("Start it without RaftOptions.machine");

        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aRejectedJoinerLeavesTheQuorumAloneAndMayJoinWithTheRightOptions() {
        try (Member seed = words("a").start(":0")) {
            List<String> via = List.of(seed.self().address());

            assertThatExceptionOfType(JoinException.class)
                    .isThrownBy(() -> raw("b").join(":0", via))
                    .withMessageContaining("'words', which this member lacks");
            assertThat(seed.machine(WordCount.TYPE).submit("tree")).isEqualTo(1);

            try (Member joined = words("b").join(":0", via)) {
                assertThat(joined.machine(WordCount.TYPE).submit("tree")).isEqualTo(2);
            }
        }
    }

    @Test
    void aJoinerWhoseFactoryThrowsIsNeverAdmitted() {
        try (Member seed = words("a").start(":0")) {
            long rosterIndex = seed.roster().index();
            RaftOptions broken = raw("b").machine(WordCount.TYPE, () -> {
                throw new IllegalStateException("No dictionary.");
            });

            assertThatExceptionOfType(RaftException.class)
                    .isThrownBy(() -> broken.join(":0", List.of(seed.self().address())))
                    .withMessageContaining("No dictionary.");

            assertThat(seed.roster().index()).isEqualTo(rosterIndex);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "view", "writeTo", "policy"})
    void anErrorWhileTakingASnapshotIsOnlyAFailedAttempt(String where) throws InterruptedException {
        Semaphore thrown = new Semaphore(0);
        Runnable fail = () -> {
            thrown.release();
            throw new StackOverflowError();
        };
        RaftOptions options = raw("a").compaction(situation -> {
                    if (where.equals("policy")) {
                        fail.run();
                    }
                    return true;
                })
                .machine(WordCount.TYPE, () -> new WordCount() {
                    @Override
                    public void snapshot(OutputStream out) {
                        fail.run();
                    }

                    @Override
                    public Optional<View> view() {
                        if (where.equals("view")) {
                            fail.run();
                        }
                        return where.equals("writeTo") ? Optional.of(out -> fail.run()) : Optional.empty();
                    }
                });
        try (Member member = options.start(":0")) {
            Machine<String, Long> machine = member.machine(WordCount.TYPE);
            machine.submit("tree");
            assertThat(thrown.tryAcquire(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();

            while (!thrown.tryAcquire()) { // the next attempt comes once the first has ended and the log has grown
                machine.submit("a".repeat(1000));
            }

            assertThat(machine.submit("tree")).isEqualTo(2);
        }
    }

    @Test
    void anErrorFromTheEventsOfACompactionFailsThatCall() {
        try (Member member = raw("a").start(":0")) {
            long index = member.log().append(new byte[] {1}).index();

            CompletableFuture<Void> compacted = member.log().compactAsync(index, () -> {
                throw new StackOverflowError();
            });

            assertThat(compacted)
                    .failsWithin(RealClock.TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(StackOverflowError.class);
            assertThat(member.log().append(new byte[] {2}).index()).isEqualTo(index + 1);
        }
    }

    @Test
    void aClientSkipsACommandAndRetiresAStateMachine() {
        try (Member member = words("a").machine(OTHER, WordCount::new).start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            long index = catchThrowableOfType(
                            MachineHaltedException.class,
                            () -> member.machine(WordCount.TYPE).submit("?"))
                    .index();
            assertThat(client.machine(OTHER).submit("tree")).isEqualTo(1);
            assertThat(client.status().machines().orElseThrow().isHaltedAt(index))
                    .isTrue();
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.skip(index + 1))
                    .withMessage(
                            "Entry %d was not skipped: this member's state machines are halted at %d.",
                            index + 1, index);

            client.skip(index);
            assertThat(client.machine(WordCount.TYPE).submit("tree")).isEqualTo(1);
            client.retire("other");

            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> client.machine(OTHER).submit("tree"))
                    .withMessageContaining("is retired");
        }
    }

    @Test
    void aRestoredBackupKeepsTheCatalog() throws IOException {
        Path backup = dir.resolve("backup");
        try (Member member = words("a").machine(OTHER, WordCount::new).start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()));
                OutputStream out = Files.newOutputStream(backup)) {
            member.retire("other");
            client.backup(out);
        }

        try (Member member = words("b").machine(OTHER, WordCount::new).restore(":0", backup)) {
            assertThatExceptionOfType(NotDoneException.class)
                    .isThrownBy(() -> member.machine(OTHER).submit("tree"))
                    .withMessageContaining("is retired");
        }
    }
}
