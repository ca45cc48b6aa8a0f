package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.runtime.bootstrap.OfflineBackup;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.testkit.inprocess.InProcessNetwork;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovers a cluster of two full members and a witness, on real disks. */
@Tag("slow")
final class WitnessRecoveryTest {
    private static final RaftOptions WITNESS = Sums.BASE.witness();

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<Member> members = new ArrayList<>();

    @TempDir
    Path root;

    @AfterEach
    void stopAll() {
        members.forEach(Member::close);
    }

    private RaftOptions on(String host, String directory, RaftOptions options) {
        return options.dataDir(root.resolve(directory)).advertise(host + ":1").transport(() -> network.transport(host));
    }

    private Member track(Member member) {
        members.add(member);
        return member;
    }

    /** Leaves the witness with a snapshot of the sum 3, and with a command that adds 4. */
    private void runAndStop(Sums sums) {
        Member first = track(on("a", "a", sums.options()).start("a:1"));
        first.machine(Sums.TYPE).submit(3L);
        first.compactAsync().join();
        Member second = track(on("b", "b", sums.options()).join("b:1", "a:1"));
        Member witness = track(on("w", "w", WITNESS).join("w:1", "a:1"));
        second.close();
        first.machine(Sums.TYPE).submit(4L);
        assertThat(witness.log().firstIndex()).isGreaterThan(1);
        witness.close();
        first.close();
    }

    private void recover(String directory, boolean isWitness) {
        try (Recovery recovery = Raft.options().dataDir(root.resolve(directory)).recovery()) {
            assertThat(recovery.isWitness()).isEqualTo(isWitness);
            recovery.run();
        }
    }

    private void assertGrowsAndSurvivesTheLossOf(Member first, Sums sums) {
        Member second = track(on("b", "new-b", sums.options()).join("b:1", "a:1"));
        Member witness = track(on("w", "new-w", WITNESS).join("w:1", "a:1"));
        assertThat(first.machine(Sums.TYPE).submit(1L)).isEqualTo(8);
        first.close();
        assertThat(second.machine(Sums.TYPE).submit(1L)).isEqualTo(9);
        assertThat(second.roster().witnesses()).containsExactly(witness.self());
    }

    private void assertIsDisplaced(String host, RaftOptions options) {
        assertThatThrownBy(() -> track(on(host, host, options).resume(host + ":1"))
                        .closed()
                        .join())
                .hasMessageContaining("was replaced by cluster");
    }

    @ParameterizedTest
    @EnumSource
    void aRecoveredWitnessBecomesAFullMemberWithEveryEntry(Sums sums) {
        runAndStop(sums);

        recover("w", true);

        assertThatThrownBy(() -> track(on("w", "w", WITNESS).resume("w:1"))).hasMessageContaining("full member");
        assertThatThrownBy(() -> track(on("w", "w", Sums.BASE).resume("w:1"))).isInstanceOf(InvalidDataException.class);
        Member first = track(on("a", "w", sums.options()).resume("a:1"));
        assertThat(first.machine(Sums.TYPE).read(0L)).isEqualTo(7);
        assertIsDisplaced("b", sums.options());
        assertGrowsAndSurvivesTheLossOf(first, sums);
    }

    @ParameterizedTest
    @EnumSource
    void anOfflineBackupOfAWitnessRestoresEveryEntry(Sums sums) throws IOException {
        runAndStop(sums);
        Path backup = root.resolve("backup");

        try (OfflineDirectory directory = OfflineDirectory.open(root.resolve("w"));
                OutputStream out = Files.newOutputStream(backup)) {
            OfflineBackup.write(directory, out);
        }

        assertGrowsAndSurvivesTheLossOf(track(on("a", "new-a", sums.options()).restore("a:1", backup)), sums);
    }

    @Test
    void aWitnessThatReturnsAfterTheRecoveryOfAFullMemberStops() {
        runAndStop(Sums.IN_MEMORY);
        recover("a", false);
        Member first = track(on("a", "a", Sums.IN_MEMORY.options()).resume("a:1"));
        assertThat(first.machine(Sums.TYPE).read(0L)).isEqualTo(7);

        assertIsDisplaced("w", WITNESS);
        assertGrowsAndSurvivesTheLossOf(first, Sums.IN_MEMORY);
    }

    @Test
    void aMemberThatJoinsARecoveredWitnessReplaysNoCompactedEntry() {
        RaftOptions full = Sums.IN_MEMORY.options();
        Member first = track(on("a", "a", full).start("a:1"));
        Member witness = track(on("w", "w", WITNESS).join("w:1", "a:1"));
        first.machine(Sums.TYPE).submit(3L);
        long snapshotIndex = first.compactAsync().join().snapshotIndex();
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            do { // the witness's segment also gets entries after the snapshot
                first.machine(Sums.TYPE).submit(0L);
            } while (witness.status().vitals().storage().snapshotIndex() < snapshotIndex);
        });
        stopAll();

        recover("w", true);
        track(on("a", "w", full).resume("a:1"));
        Member joined = track(on("b", "b", full).join("b:1", "a:1"));

        assertThat(joined.log().firstIndex()).isGreaterThan(snapshotIndex).isGreaterThan(1);
    }

    @Test
    void aJoinThatLackedTheWitnessOptionSucceedsOnceCorrected() {
        Member first = track(on("a", "a", Sums.IN_MEMORY.options()).start("a:1"));
        first.machine(Sums.TYPE).submit(3L);
        assertThatThrownBy(() -> track(on("w", "w", Sums.BASE).join("w:1", "a:1")))
                .hasMessageContaining("--witness");

        on("w", "w", WITNESS).join("w:1", "a:1").close();

        Member witness = track(on("w", "w", WITNESS).resume("w:1"));
        assertThat(first.roster().witnesses()).containsExactly(witness.self());
    }

    @Test
    void dataThatWasMovedIntoTheDataDirectoryIsNamed() {
        on("a", "a/moved", Sums.BASE).start("a:1").close();

        assertThatThrownBy(() -> track(on("a", "a", Sums.BASE).start("a:1")))
                .hasMessageContaining("subdirectory 'moved'");
        assertThatThrownBy(() -> track(on("a", "a", Sums.BASE).resume("a:1")))
                .hasMessageContaining("subdirectory 'moved'");
    }
}
