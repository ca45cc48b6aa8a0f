package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClientSession;
import dev.pando.NotDoneException;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A state machine halts when it throws: it applies no further command, although its member still replicates the log. A
 * skip is an operator's request, stored in the log, that every member leave out the failing command. The leader accepts
 * it only by force if a member may already have applied that command.
 *
 * <p>A member may have done so before a restart, with another build. It therefore keeps a ceiling on disk: an upper
 * bound on the entries that it has applied. These tests check when that record can be trusted.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
@Tag("extended")
final class SkipAfterRestartTest extends BuildsScenario {

    private void crashAndRun(SimulatedMachine host, Build build) {
        host.crash();
        host.tune(build);
        cluster.up(host, Intent.RESUME);
        cluster.runFor(3_000);
    }

    @Test
    void commandThatWasAppliedBeforeACrashIsSkippedOnlyByForce() {
        crashAndRun(third, Build.CORRECTED);
        assertThat(cluster.await(submit(third, A, Build.POISON))).isEqualTo("1");
        cluster.runFor(100);
        crashAndRun(third, Build.USUAL);
        crashAndRun(third, Build.USUAL);
        long index = status(first).haltedIndex();

        assertThat(cluster.failureOf(member(first).skipAsync(index)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("may have applied");
        cluster.await(member(third).forceSkipAsync(index));

        assertThat(all).extracting(host -> outcome(read(host, A))).containsOnly("0");
    }

    @Test
    void skipKeepsItsForceWhileTheLeaderRebuildsItsStateMachine() throws IOException {
        cluster.await(submit(first, A, "1"));
        all.forEach(host -> cluster.await(member(host).compactAsync()));
        crashAndRun(third, Build.CORRECTED);

        // After the halt, the leader cannot rebuild its state machine until it has repaired its snapshot.
        for (Map.Entry<Path, byte[]> file : first.disk().files().entrySet()) {
            if (file.getKey().toString().endsWith(".snapshot")) {
                first.disk().flip(file.getKey(), file.getValue().length - 33, 1);
            }
        }
        CompletableFuture<String> poison = submit(third, A, Build.POISON);
        cluster.runUntil(() -> status(first).haltedIndex() != 0, 1_000, "the halt");
        first.stallSnapshotsFor(Duration.ofSeconds(4).toNanos());
        cluster.await(poison);
        crashAndRun(third, Build.USUAL);

        cluster.await(member(third).forceSkipAsync(status(third).haltedIndex()));

        assertThat(all).extracting(host -> outcome(read(host, A))).containsOnly("1");
    }

    private void assertSkipNeedsForce() {
        long index = status(first).haltedIndex();
        assertThat(cluster.failureOf(member(first).skipAsync(index))).hasMessageContaining("may have applied");
        cluster.runFor(1_000);
        assertThat(all)
                .flatExtracting(host -> status(host).details())
                .anyMatch(detail -> "restart".equals(detail.remedy()));
        cluster.await(member(first).forceSkipAsync(index));
    }

    /** Crashes the member, replaces its disk's contents with these files, and resumes it with the usual build. */
    private void restoreAndRun(SimulatedMachine host, Map<Path, byte[]> files) {
        host.crash();
        host.disk().wipe();
        host.disk().load(files);
        host.tune(Build.USUAL);
        cluster.up(host, Intent.RESUME);
        cluster.runFor(3_000);
    }

    @Test
    void commandThatWasAppliedButNeverStoredNeedsForce() {
        crashAndRun(third, Build.CORRECTED);
        third.stallLogFor(Duration.ofSeconds(1).toNanos());
        assertThat(cluster.await(submit(third, A, Build.POISON))).isEqualTo("1");
        crashAndRun(third, Build.USUAL);

        assertSkipNeedsForce();
    }

    @Test
    void ceilingOnADiskThatWentBackProvesNothingEvenAfterAllHaveRestarted() {
        haltWithPoison();
        Map<Path, byte[]> copy = third.disk().files();
        crashAndRun(third, Build.CORRECTED);
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
        third.crash();
        crashAndRun(first, Build.USUAL);
        crashAndRun(second, Build.USUAL);
        restoreAndRun(third, copy);
        crashAndRun(third, Build.USUAL);

        assertSkipNeedsForce();
    }

    @Test
    void ceilingProvesNothingAfterAnOlderReleaseHasStarted() {
        haltWithPoison();
        Map<Path, byte[]> files = new TreeMap<>(third.disk().files());
        files.keySet().removeIf(path -> path.toString().endsWith(".new")); // as an older release does
        restoreAndRun(third, files);
        crashAndRun(third, Build.USUAL);

        assertSkipNeedsForce();
    }

    @Test
    void earlierCrashAndCloseAndLaterJoinNeedNoForce() {
        crashAndRun(second, Build.USUAL);
        member(third).closeAsync(/* isEphemeral= */ false);
        cluster.runFor(3_000);
        third.kill();
        long index = haltWithPoison();
        cluster.up(third, Intent.RESUME);
        startJoining(Build.USUAL, /* isReplica= */ true);
        cluster.runFor(3_000);

        cluster.await(member(first).skipAsync(index));
    }

    @Test
    void haltThatRecursAfterCrashesIsSkipped() {
        cluster.await(submit(first, A, "1"));
        long index = haltWithPoison();
        all.forEach(host -> crashAndRun(host, Build.USUAL));
        all.forEach(host -> crashAndRun(host, Build.USUAL));

        cluster.await(member(first).skipAsync(index));

        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    @Test
    void recordedHaltProvesNothingAfterAFixHasRun() {
        long index = haltWithPoison();
        crashAndRun(third, Build.CORRECTED);
        crashAndRun(third, Build.USUAL);

        assertThat(cluster.failureOf(member(first).skipAsync(index))).isInstanceOf(NotDoneException.class);
    }

    @Test
    void memberThatRestartsWithAFixBeforeTheSkipCommitsGivesNoResult() {
        SimulatedMachine replica = join(Build.USUAL, /* isReplica= */ true);
        ClientSession session = cluster.await(member(first).openClientSession(Duration.ofMinutes(10)));
        cluster.failureOf(session.machine(A, /* firstNumber= */ 1).submitAsync(Build.POISON));
        cluster.runFor(1_000);
        cluster.failureOf(submit(first, A, "1"));
        cluster.runFor(1_000);

        // Stall the voters' logs, so that the replica restarts between the skip's append and its commit.
        long lastIndex = member(first).status().lastIndex();
        all.forEach(host -> host.stallLogFor(Duration.ofMillis(1_500).toNanos()));
        CompletableFuture<Void> skip = member(first).skipAsync(status(first).haltedIndex());
        cluster.runUntil(() -> member(first).status().lastIndex() > lastIndex, 1_000, "the request's entry");

        cluster.restart(replica, Build.CORRECTED);
        assertThat(skip).isNotDone();
        CompletableFuture<String> retry = member(replica)
                .clientSession(session.id())
                .machine(A, /* firstNumber= */ 1)
                .submitAsync(Build.POISON);

        cluster.await(skip);
        assertThat(cluster.failureOf(retry)).hasMessageContaining("skipped by an operator");
    }

    @Test
    void divergedMemberIsNotRepairedByACopyWithTheSkippedCommand() {
        SimulatedMachine replica = join(Build.DIVERGES, /* isReplica= */ true);
        cluster.restart(replica, options -> Build.DIVERGES.apply(options).compaction(log -> true));
        crashAndRun(third, Build.CORRECTED);
        cluster.await(member(third).transferLeadershipAsync(id(third)));
        cluster.await(submit(first, A, "1"));
        cluster.await(submit(first, A, "2"));
        cluster.runFor(3_000);

        // The corrected leader applies the poison command, and takes a snapshot that includes it.
        long index = haltWithPoison();
        cluster.await(member(third).compactAsync());
        cluster.runFor(3_000);
        assertThat(status(replica).trouble()).contains("has diverged");

        // The other voters skip the command while the leader is down and the replica is cut off.
        third.kill();
        cluster.cutOff(replica, List.of(first, second));
        cluster.runFor(5_000);
        cluster.await(member(first).forceSkipAsync(index));
        cluster.network().healAll();

        cluster.await(member(replica).replaceStateAsync(id(replica)));

        assertThat(cluster.await(read(replica, A))).isEqualTo("2");
    }
}
