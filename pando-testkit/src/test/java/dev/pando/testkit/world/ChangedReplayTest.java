package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.StateMachine;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member must not serve if a new release replays old commands with different results. See {@link ReleasesScenario}
 * for the sums: each payment adds 110 in the old release, and 125 in the new one.
 */
final class ChangedReplayTest extends ReleasesScenario {
    private static final MachineType<String, String> TEXT = new MachineType<>("text", Codec.strings(), Codec.strings());

    /** Returns a fixed result, or rejects each command with it if it starts with "!". */
    private record Fixed(String result) implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            if (result.startsWith("!")) {
                throw new CommandRejectedException(result);
            }
            return result;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private void assertHalted(SimulatedMachine machine, String remedy) {
        assertThat(member(machine).readiness().state()).isEqualTo(Readiness.State.HALTED);
        assertThat(status(machine).remedy()).isEqualTo(remedy);
        assertThat(status(machine).trouble())
                .contains("has changed", "the release of your application that ran before");
        assertThat(cluster.failureOf(SumMachine.on(machine).readAsync(0L, Consistency.LOCAL)))
                .isInstanceOf(MachineHaltedException.class);
    }

    private static Path resultsFile(SimulatedMachine machine) {
        return ResultsFiles.of(machine).get(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void killAfterAnAcknowledgementHaltsTheNewReleaseUntilTheOldOneReturns(int members) {
        List<SimulatedMachine> all = start(members);
        pay(all.get(0));
        cluster.runFor(1_000);
        pay(all.get(0));

        resume(all, newRelease);
        all.forEach(machine -> assertHalted(machine, "restart"));

        resume(all, oldRelease);
        assertServe(all, 220);

        all.forEach(this::close);
        resume(all, newRelease);
        assertServe(all, 220);
    }

    @Test
    void clientGetsNoResultBeforeItIsRecorded() {
        List<SimulatedMachine> all = start(1);
        cluster.await(cluster.clientOf(all.get(0)).submit(SumMachine.TYPE, 100L));

        resume(all, newRelease);

        assertHalted(all.get(0), "restart");
    }

    @Test
    void retryGetsNoChangedResultFromTheReplay() {
        List<SimulatedMachine> all = start(1);
        SimulatedMachine only = all.get(0);
        var client = cluster.clientOf(only);
        cluster.await(client.read(SumMachine.TYPE, 0L, Consistency.LINEARIZABLE));
        cluster.await(client.submit(SumMachine.TYPE, -10L));
        cluster.await(member(only).compactAsync());
        List<CompletableFuture<Long>> results =
                List.of(client.submit(SumMachine.TYPE, 100L), client.submit(SumMachine.TYPE, 100L));
        long last = member(only).status().commitIndex() + results.size();
        cluster.runUntil(() -> appliedIndex(only) >= last, 1_000, "both");

        resume(all, newRelease);

        assertThat(results).noneMatch(result -> result.isDone() && !result.isCompletedExceptionally());
    }

    @Test
    void followersThatMissedTheChangedCommandDoNotServeEither() {
        List<SimulatedMachine> all = start(3);
        pay(all.get(0));
        assertThat(all).map(ResultsFiles::of).map(List::size).containsExactly(1, 0, 0);

        resume(all, newRelease);
        assertHalted(all.get(0), "restart");
        assertHalted(all.get(1), "await-snapshot");
        assertHalted(all.get(2), "await-snapshot");

        resume(all, oldRelease);
        assertServe(all, 110);
    }

    @Test
    void memberThatWasDownBeforeTheUpgradeCopiesTheOldResults() {
        List<SimulatedMachine> all = start(3);
        pay(all.get(0));
        close(all.get(2));
        pay(all.get(0));
        close(all.get(0));
        close(all.get(1));

        resume(all, newRelease);

        assertServe(all, 220);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void memberThatIsKilledWhileItCatchesUpStillCopiesTheOldResults(int kills) {
        List<SimulatedMachine> all = start(3);
        SimulatedMachine behind = all.get(2);
        pay(all.get(0));
        close(behind);
        pay(all.get(0));
        close(all.get(0));
        close(all.get(1));
        resume(all.subList(0, 2), newRelease);
        long missedIndex = member(all.get(0)).status().commitIndex();
        behind.tune(newRelease);
        for (int i = 0; i < kills; i++) {
            behind.kill();
            assertThat(behind.start(Intent.RESUME, List.of())).isNull();
            cluster.runUntil(() -> appliedIndex(behind) >= missedIndex, 10_000, "the missed command is applied");
        }

        resume(List.of(behind), newRelease);

        assertServe(all, 220);
    }

    @Test
    void dueSnapshotWaitsUntilTheMissedCommandsAreCompared() {
        List<SimulatedMachine> all = start(3);
        SimulatedMachine behind = all.get(2);
        pay(all.get(0));
        close(behind);
        pay(all.get(0));
        close(all.get(0));
        close(all.get(1));
        resume(all.subList(0, 2), newRelease);
        long missedIndex = member(all.get(0)).status().commitIndex();
        behind.kill();
        behind.tune(options -> newRelease.apply(options).compaction(log -> true));
        assertThat(behind.start(Intent.RESUME, List.of())).isNull();
        cluster.runUntil(() -> appliedIndex(behind) >= missedIndex, 10_000, "the missed command is applied");
        cluster.runFor(30); // enough for a snapshot

        resume(List.of(behind), newRelease);

        assertServe(all, 220);
    }

    @Test
    void uncheckedRecordOfAnotherMemberHaltsNoRollback() {
        List<SimulatedMachine> all = start(3);
        SimulatedMachine behind = all.get(2);
        close(behind);
        resume(all.subList(0, 2), oldRelease);
        pay(all.get(0));
        long missedIndex = member(cluster.leader()).status().commitIndex();
        behind.kill();
        behind.tune(newRelease);
        assertThat(behind.start(Intent.RESUME, List.of())).isNull();
        cluster.runUntil(() -> appliedIndex(behind) >= missedIndex, 10_000, "the missed command is applied");

        resume(all, oldRelease);

        assertServe(all.subList(0, 2), 110);
    }

    @Test
    void memberThatJoinsAfterTheUpgradeCopiesTheOldResults() {
        List<SimulatedMachine> all = start(1);
        pay(all.get(0));
        close(all.get(0));
        resume(all, newRelease);

        SimulatedMachine joiner = cluster.machine();
        joiner.tune(newRelease);
        cluster.up(joiner, Intent.JOIN, all.get(0));
        cluster.runFor(5_000);

        assertServe(List.of(all.get(0), joiner), 110);
    }

    @Test
    void oneRestartedMemberHaltsWithoutAnAlarmAndCanHaveItsStateReplaced() {
        List<SimulatedMachine> all = start(3);
        pay(all.get(2));

        resume(List.of(all.get(2)), newRelease);
        assertHalted(all.get(2), "restart");
        assertServe(all.subList(0, 2), 110);

        cluster.await(
                member(all.get(0)).replaceStateAsync(member(all.get(2)).self().id()));
        resume(List.of(all.get(2)), newRelease);
        assertServe(all, 110);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replayIsCheckedFromTheOldOrTheNewSnapshot(boolean isSnapshotComplete) {
        List<SimulatedMachine> all = start(1);
        SimulatedMachine only = all.get(0);
        pay(only);
        cluster.await(member(only).compactAsync());
        pay(only);
        if (isSnapshotComplete) {
            cluster.await(member(only).compactAsync());
        } else {
            failSnapshots();
            cluster.failureOf(member(only).compactAsync());
        }
        pay(only);

        resume(all, newRelease);
        assertHalted(only, "restart");

        resume(all, oldRelease);
        assertServe(all, 330);
    }

    @Test
    void fileStaysSmallAndDeletingItAcceptsTheChangedResults() throws IOException {
        UnaryOperator<RaftOptions> withoutSnapshots =
                options -> oldRelease.apply(options).compaction(log -> false);
        SimulatedMachine only = cluster.grow(1, withoutSnapshots).get(0);
        for (int i = 0; i < 6_000; i++) {
            pay(only);
        }
        assertThat(only.disk().bytes(resultsFile(only)).length).isLessThan(200_000);

        resume(List.of(only), withoutSnapshots);
        assertServe(List.of(only), 660_000);
        resume(List.of(only), newRelease);
        assertHalted(only, "restart");

        only.kill();
        ResultsFiles.delete(only);
        resume(List.of(only), newRelease);
        assertServe(List.of(only), 750_000);
    }

    @Test
    void fullDiskLosesNoCommand() {
        List<SimulatedMachine> all = start(3);
        SimulatedMachine follower = all.get(2);
        follower.disk().setCapacity(follower.disk().used());
        pay(all.get(0));
        assertThat(read(follower)).isEqualTo(110);
        assertThat(ResultsFiles.of(follower)).isEmpty();

        follower.disk().setCapacity(Long.MAX_VALUE);
        cluster.runFor(2_000);
        pay(follower);
        resume(List.of(follower), newRelease);

        assertHalted(follower, "restart");
    }

    @Test
    void powerFailuresNeverHaltTheSameRelease() {
        List<SimulatedMachine> all = start(1);

        for (int failures = 1; failures <= 30; failures++) {
            for (int i = 0; i < 20; i++) {
                pay(all.get(0));
            }
            if (failures % 3 == 0) {
                cluster.await(member(all.get(0)).compactAsync());
            }
            all.get(0).crash();
            resume(all, oldRelease);
            assertServe(all, 2_200L * failures);
        }
    }

    @Test
    void skippedCommandThatACorrectedReleaseAppliesInItsReplayHaltsNothing() {
        List<SimulatedMachine> all = start(1);
        SimulatedMachine only = all.get(0);
        hasBug = true;
        failSnapshots(); // so that none covers the skip
        pay(only);
        Throwable halt = cluster.failureOf(SumMachine.on(only).submitAsync(0L));
        cluster.await(member(only).skipAsync(((MachineHaltedException) halt).index()));
        pay(only);

        hasBug = false;
        resume(all, oldRelease);

        assertServe(all, 220);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":1}                   | {"b":2, "a":1}            | READY
            {"a":1,"@uncompared":"x"} | {"a":1,"@uncompared":"y"} | READY
            !old wording              | !new wording              | READY
            {"a":1}                   | {"b":2, "a":2}            | HALTED
            !rejected                 | accepted                  | HALTED
            """)
    void resultsAreComparedAsBetweenMembers(String before, String after, Readiness.State expected) {
        UnaryOperator<RaftOptions> old = options -> options.machine(TEXT, () -> new Fixed(before));
        List<SimulatedMachine> all = cluster.grow(1, old);
        cluster.await(member(all.get(0)).machine(TEXT).submitAsync("").exceptionally(rejection -> ""));

        resume(all, options -> options.machine(TEXT.withVersion(1), () -> new Fixed(after)));

        assertThat(member(all.get(0)).readiness().state()).isEqualTo(expected);
    }

    @Test
    void haltedReleaseActivatesNoVersion() {
        UnaryOperator<RaftOptions> old = options -> options.machine(TEXT, () -> new Fixed("old"));
        List<SimulatedMachine> all = cluster.grow(3, old);
        cluster.await(member(all.get(0)).machine(TEXT).submitAsync(""));
        cluster.runFor(1_000);

        resume(all, options -> options.machine(TEXT.withVersion(1), () -> new Fixed("new")));
        resume(all, old);

        assertThat(all).allMatch(machine -> member(machine).readiness().isReady());
    }

    @Test
    void recordOfCommandsThatTheLogHasLostIsIgnored() throws IOException {
        List<SimulatedMachine> all = start(1);
        SimulatedMachine only = all.get(0);
        pay(only);
        only.kill();
        var earlierDisk = only.disk().files();
        resume(all, oldRelease);
        for (int i = 0; i < 10; i++) {
            pay(only);
        }
        only.kill();
        earlierDisk.put(resultsFile(only), only.disk().bytes(resultsFile(only)));
        only.disk().wipe();
        only.disk().load(earlierDisk);
        resume(all, oldRelease);
        resume(all, oldRelease);

        assertThat(cluster.await(SumMachine.on(only).submitAsync(1L))).isEqualTo(121);
    }
}
