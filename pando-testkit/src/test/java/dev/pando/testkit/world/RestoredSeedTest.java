package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClientSession;
import dev.pando.Entry;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.backup.BackupReader;
import dev.pando.backup.BackupWriter;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.BackupRestorer;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.store.LogOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * When members start with a list of peers, one of them, the seed, bootstraps the cluster. Here the seed is restored
 * from a backup. It must acknowledge no write until it has had a second voter, because until then its disk holds the
 * only copy.
 */
@Tag("extended")
final class RestoredSeedTest {
    private static final int SEGMENT_BYTES = 64 << 10;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final SimulatedMachine seed = cluster.machine();
    private final SimulatedMachine second = cluster.machine();
    private ClientSession restoredSession;

    private static RaftOptions withSum(RaftOptions options) {
        return options.segmentBytes(SEGMENT_BYTES).machine(SumMachine.TYPE, SumMachine::new);
    }

    @BeforeEach
    void restore(@TempDir Path folder) throws IOException {
        SimulatedMachine original = cluster.grow(1, RestoredSeedTest::withSum).get(0);
        cluster.await(SumMachine.on(original).submitAsync(1L));
        String session = cluster.await(member(original).openClientSession(Duration.ofMinutes(10)))
                .id();
        Path backup = folder.resolve("backup");
        writeBackup(original, backup);
        original.kill();

        restoreOnSeed(backup);
        second.tune(RestoredSeedTest::withSum);
        restartSeed();
        restoredSession = member(seed).clientSession(session);
    }

    private void writeBackup(SimulatedMachine original, Path backup) throws IOException {
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupWriter writer =
                    new BackupWriter(out, member(original).status().cluster());
            for (Entry entry : cluster.readAll(original)) {
                writer.write(entry.encoded());
            }
            writer.finish();
        }
    }

    /** Fills the seed's data directory from the backup, with arbitrary new ids. */
    private void restoreOnSeed(Path backup) throws IOException {
        LogOptions log = LogOptions.defaults().withSegmentBytes(SEGMENT_BYTES);
        try (DataDirectory directory = DataDirectory.open(seed.disk(), Path.of("/" + seed), log)) {
            new BackupRestorer(directory, BackupReader.Source.of(backup), ProtocolLevel.HIGHEST)
                    .run(new MemberId(7, 8), new ClusterId(9, 10), seed.address());
        }
    }

    private void restartSeed() {
        cluster.restart(seed, options -> withSum(options).peers(seed.address(), second.address()));
        cluster.runFor(3_000);
    }

    private void assertWaitsForSecondVoter(CompletableFuture<?> write) {
        cluster.runFor(3_000);
        assertThat(write).isNotDone();
        cluster.up(second, Intent.JOIN, seed);
        cluster.await(write);
    }

    @Test
    void aCommandInARestoredSessionWaits() {
        assertWaitsForSecondVoter(restoredSession.machine(SumMachine.TYPE, 1).submitAsync(1L));
    }

    @Test
    void endingARestoredSessionWaits() {
        assertWaitsForSecondVoter(restoredSession.end());
    }

    @Test
    void retiringAStateMachineWaits() {
        assertWaitsForSecondVoter(member(seed).retireAsync("sum"));
    }

    @Test
    void aCommandWaitsAfterACompactionAndARestart() {
        assertThat(cluster.await(member(seed).compactAsync()).snapshotIndex()).isPositive();
        restartSeed();

        assertWaitsForSecondVoter(SumMachine.on(seed).submitAsync(1L));
    }

    @Test
    void aReadReplicaIsNoSecondVoter() {
        SimulatedMachine replica = cluster.machine();
        replica.tune(options -> withSum(options).readReplica());
        cluster.up(replica, Intent.JOIN, seed);

        assertWaitsForSecondVoter(SumMachine.on(seed).submitAsync(1L));
    }

    @Test
    void aClusterThatShrankToItsSeedAcceptsWritesAfterACompactionAndARestart() {
        cluster.up(second, Intent.JOIN, seed);
        cluster.await(member(second).leaveAsync());
        assertThat(cluster.await(member(seed).compactAsync()).snapshotIndex()).isPositive();
        restartSeed();

        assertThat(cluster.await(SumMachine.on(seed).submitAsync(1L))).isEqualTo(2L);
    }

    @Test
    void commandThatWaitsOnAHaltedSeedFailsAndDoesNotBlockTheSkip() {
        haltSeed();
        CompletableFuture<Long> command = SumMachine.on(seed).submitAsync(1L);
        cluster.runFor(1_000);

        cluster.await(member(seed).skipAsync(JournalMachine.status(seed).haltedIndex()));

        assertThat(cluster.failureOf(command))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("End the halt first");
        assertWaitsForSecondVoter(SumMachine.on(seed).submitAsync(1L));
    }

    @Test
    void aHaltedSeedCanSkipSoThatASecondVoterCanJoin() {
        haltSeed();

        cluster.await(member(seed).skipAsync(JournalMachine.status(seed).haltedIndex()));

        assertWaitsForSecondVoter(SumMachine.on(seed).submitAsync(1L));
    }

    /** Halts the seed's state machine with a command that is too short to decode. */
    private void haltSeed() {
        cluster.appendUnchecked(SumMachine.TYPE.id(), new byte[1]);
    }
}
