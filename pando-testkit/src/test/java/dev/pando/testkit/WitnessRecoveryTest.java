package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.offline.OfflineBackup;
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

/**
 * Recovers a cluster of two full members and a witness, on real disks. A witness is a voter that stores the log and
 * snapshots, but runs no state machine. The other members are full members.
 *
 * <p>A recovery turns one member's data directory into a new cluster. The hosts "a" and "b" run the full members, and
 * "w" runs the witness. Each listens on port 1 of an in-process network.
 */
@Tag("slow")
final class WitnessRecoveryTest {
    private static final RaftOptions WITNESS = Sums.BASE.witness();

    /** The sum that {@link #runAndStop} leaves. */
    private static final long STORED_SUM = 3 + 4;

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<Member> members = new ArrayList<>();

    @TempDir
    Path root;

    @AfterEach
    void stopAll() {
        members.forEach(Member::close);
    }

    /** Skips the wait for a running cluster, which the long election timeout would prolong. */
    private Member bootstrapOnA(String directory, RaftOptions options) {
        return MemberLauncher.startOnNewNetwork(optionsOn("a", directory, options), "a:1");
    }

    private RaftOptions optionsOn(String host, String directory, RaftOptions options) {
        return options.dataDir(root.resolve(directory)).advertise(host + ":1").transport(() -> network.transport(host));
    }

    private Member closeLater(Member member) {
        members.add(member);
        return member;
    }

    /** Leaves the witness with a snapshot of the sum 3, and with a command that adds 4. */
    private void runAndStop(Sums sums) {
        Member first = closeLater(bootstrapOnA("a", sums.options()));
        first.machine(Sums.TYPE).submit(3L);
        first.compactAsync().join();
        Member second = closeLater(optionsOn("b", "b", sums.options()).join("b:1", "a:1"));
        Member witness = closeLater(optionsOn("w", "w", WITNESS).join("w:1", "a:1"));
        second.close(); // the next command can now commit only if the witness stores it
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
        Member second = closeLater(optionsOn("b", "new-b", sums.options()).join("b:1", "a:1"));
        Member witness = closeLater(optionsOn("w", "new-w", WITNESS).join("w:1", "a:1"));
        assertThat(first.machine(Sums.TYPE).submit(1L)).isEqualTo(STORED_SUM + 1);
        first.close();
        assertThat(second.machine(Sums.TYPE).submit(1L)).isEqualTo(STORED_SUM + 2);
        assertThat(second.roster().witnesses()).containsExactly(witness.self());
    }

    /** Resumes a member of the old cluster, which must stop when it learns of the recovered one. */
    private void assertIsDisplaced(String host, RaftOptions options) {
        assertThatThrownBy(() -> closeLater(optionsOn(host, host, options).resume(host + ":1"))
                        .closed()
                        .join())
                .hasMessageContaining("was replaced by cluster");
    }

    @ParameterizedTest
    @EnumSource
    void aRecoveredWitnessBecomesAFullMemberWithEveryEntry(Sums sums) {
        runAndStop(sums);

        recover("w", /* isWitness= */ true);

        // The recovered directory opens neither as a witness nor without the state machine.
        assertThatThrownBy(() -> closeLater(optionsOn("w", "w", WITNESS).resume("w:1")))
                .hasMessageContaining("full member");
        assertThatThrownBy(() -> closeLater(optionsOn("w", "w", Sums.BASE).resume("w:1")))
                .isInstanceOf(InvalidDataException.class);
        Member first = closeLater(optionsOn("a", "w", sums.options()).resume("a:1"));
        assertThat(first.machine(Sums.TYPE).read(0L)).isEqualTo(STORED_SUM);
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

        Member restored = closeLater(optionsOn("a", "new-a", sums.options()).restore("a:1", backup));
        assertGrowsAndSurvivesTheLossOf(restored, sums);
    }

    @Test
    void aWitnessThatReturnsAfterTheRecoveryOfAFullMemberStops() {
        runAndStop(Sums.IN_MEMORY);
        recover("a", /* isWitness= */ false);
        Member first = closeLater(optionsOn("a", "a", Sums.IN_MEMORY.options()).resume("a:1"));
        assertThat(first.machine(Sums.TYPE).read(0L)).isEqualTo(STORED_SUM);

        assertIsDisplaced("w", WITNESS);
        assertGrowsAndSurvivesTheLossOf(first, Sums.IN_MEMORY);
    }

    @Test
    void aMemberThatJoinsARecoveredWitnessReplaysNoCompactedEntry() {
        RaftOptions full = Sums.IN_MEMORY.options();
        Member first = closeLater(bootstrapOnA("a", full));
        Member witness = closeLater(optionsOn("w", "w", WITNESS).join("w:1", "a:1"));
        first.machine(Sums.TYPE).submit(3L);
        long snapshotIndex = first.compactAsync().join().snapshotIndex();
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            do { // the witness's segment also gets entries after the snapshot
                first.machine(Sums.TYPE).submit(0L);
            } while (witness.status().vitals().storage().snapshotIndex() < snapshotIndex);
        });
        stopAll();

        recover("w", /* isWitness= */ true);
        closeLater(optionsOn("a", "w", full).resume("a:1"));
        Member joined = closeLater(optionsOn("b", "b", full).join("b:1", "a:1"));

        assertThat(joined.log().firstIndex()).isGreaterThan(snapshotIndex).isGreaterThan(1);
    }

    @Test
    void aJoinThatLackedTheWitnessOptionSucceedsOnceCorrected() {
        Member first = closeLater(bootstrapOnA("a", Sums.IN_MEMORY.options()));
        first.machine(Sums.TYPE).submit(3L);
        assertThatThrownBy(() -> closeLater(optionsOn("w", "w", Sums.BASE).join("w:1", "a:1")))
                .hasMessageContaining("--witness");

        optionsOn("w", "w", WITNESS).join("w:1", "a:1").close();

        Member witness = closeLater(optionsOn("w", "w", WITNESS).resume("w:1"));
        assertThat(first.roster().witnesses()).containsExactly(witness.self());
    }

    @Test
    void dataThatWasMovedIntoTheDataDirectoryIsNamed() {
        bootstrapOnA("a/moved", Sums.BASE).close();

        assertThatThrownBy(() -> closeLater(optionsOn("a", "a", Sums.BASE).start("a:1")))
                .hasMessageContaining("subdirectory 'moved'");
        assertThatThrownBy(() -> closeLater(optionsOn("a", "a", Sums.BASE).resume("a:1")))
                .hasMessageContaining("subdirectory 'moved'");
    }
}
