package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.JournalMachine.type;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.offline.LocalRecovery;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster knows its state machines, and checks members and their upgrades against them. */
@Tag("extended")
final class CatalogTest {
    private static final UnaryOperator<RaftOptions> RAW = registering(List.of());
    private static final UnaryOperator<RaftOptions> ONLY_A = compacting(registering(List.of(A)));
    private static final UnaryOperator<RaftOptions> ONLY_B = compacting(registering(List.of(B)));
    private static final UnaryOperator<RaftOptions> BOTH = compacting(registering(List.of(A, B)));

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private static UnaryOperator<RaftOptions> compacting(UnaryOperator<RaftOptions> machines) {
        return options -> machines.apply(options).compaction(situation -> situation.entries() >= 20);
    }

    private List<String> catalog() {
        cluster.runFor(3_000);
        return cluster.configuration(cluster.leader()).machines().stream()
                .map(entry -> entry.name() + (entry.isRetired() ? " retired" : ""))
                .toList();
    }

    private RaftException refusedResume(SimulatedMachine machine, UnaryOperator<RaftOptions> options) {
        cluster.runFor(500);
        machine.kill();
        machine.tune(options);
        RaftException refusal = machine.start(MemberBootstrap.Intent.RESUME, List.of());
        assertThat(refusal).isInstanceOf(InvalidDataException.class);
        return refusal;
    }

    private Throwable refusedJoin(SimulatedMachine via, UnaryOperator<RaftOptions> options) {
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();
        SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, Throwable cause) {
                refusal.complete(cause);
            }
        });
        joiner.tune(options);
        assertThat(joiner.start(MemberBootstrap.Intent.JOIN, List.of(via.address())))
                .isNull();
        Throwable cause = cluster.await(refusal);
        cluster.await(member(joiner).abandonJoin());
        joiner.kill();
        cluster.runFor(3_000);
        assertThat(cause).isInstanceOf(JoinException.class);
        return cause;
    }

    private void submitMany(SimulatedMachine through, MachineType<String, String> type, int count) {
        for (int i = 0; i < count; i++) {
            cluster.await(submit(through, type, ""));
        }
        cluster.runFor(1_000);
    }

    private void upgrade(List<SimulatedMachine> all, UnaryOperator<RaftOptions> options) {
        for (SimulatedMachine machine : all) {
            machine.setBaseLevel(ProtocolLevel.BASELINE);
            cluster.restart(machine, options);
            cluster.runFor(3_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, ProtocolLevel.BASELINE})
    void aRawLogIsNotResumedWithStateMachines(int level) {
        SimulatedMachine only = cluster.growAtLevel(1, level, RAW).get(0);
        cluster.await(SimulatedCluster.append(only, "entry"));

        assertThat(refusedResume(only, registering(List.of(type("settings", "pando/map")))))
                .hasMessageEndingWith(
                        "The cluster's log is raw, but this member has state machines: 'settings' (pando/map). Start it without RaftOptions.machine or a recipe's register() (in the CLI, without --map).");

        cluster.restart(only, RAW);
        cluster.await(SimulatedCluster.append(only, "again"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, ProtocolLevel.BASELINE})
    void aMemberIsNotResumedWithoutAStateMachineThatIsInItsLogOrSnapshot(int level) {
        SimulatedMachine only = cluster.growAtLevel(1, level, BOTH).get(0);
        submitMany(only, A, 25);
        submitMany(only, B, 1);
        assertThat(member(only).status().vitals().storage().snapshotIndex()).isPositive();

        assertThat(refusedResume(only, RAW)).hasMessageContaining("RaftOptions.machine");
        assertThat(refusedResume(only, ONLY_B)).hasMessageContaining("'a'");
        assertThat(refusedResume(only, ONLY_A)).hasMessageContaining(level == 1 ? "id " + B.id() : "'b'");

        cluster.restart(only, BOTH);
        assertThat(cluster.await(submit(only, B, "x"))).isEqualTo("x");
    }

    @Test
    void aMemberIsNotResumedWithAnotherKind() {
        SimulatedMachine only = cluster.grow(1, registering(List.of(type("settings", "pando/map"))))
                .get(0);
        cluster.appendUnchecked(type("settings", "").id(), new byte[0]);

        assertThat(refusedResume(only, registering(List.of(type("settings", "pando/counter")))))
                .hasMessageEndingWith(
                        "The cluster has state machine 'settings' (pando/map), which this member has with kind 'pando/counter'. Register it with ReplicatedMap.register (in the CLI, --map settings).");
    }

    @Test
    void anUnusedLogMayBecomeRawOrBelongToStateMachines() {
        SimulatedMachine only = cluster.grow(1, ONLY_A).get(0);

        cluster.restart(only, RAW);
        assertThat(catalog()).isEmpty();
        cluster.restart(only, ONLY_B);

        assertThat(cluster.await(submit(only, B, "x"))).isEqualTo("x");
        assertThat(catalog()).containsExactly("b");
    }

    @Test
    void aJoinerThatDoesNotFitIsRefusedBeforeItIsAdmitted() {
        List<SimulatedMachine> all = cluster.grow(2, BOTH);
        long rosterIndex = member(all.get(0)).roster().index();

        assertThat(refusedJoin(all.get(1), ONLY_A))
                .hasMessageEndingWith(
                        "The cluster has state machine 'b' (journal), which this member lacks. Register it with RaftOptions.machine.");
        assertThat(refusedJoin(all.get(0), RAW)).hasMessageContainingAll("'a'", "'b'");
        assertThat(refusedJoin(all.get(0), registering(List.of(A, type("b", "other")))))
                .hasMessageContaining("has with kind 'other'");

        assertThat(member(all.get(0)).roster().index()).isEqualTo(rosterIndex);
    }

    @Test
    void aJoinerWithStateMachinesIsRefusedByARawCluster() {
        SimulatedMachine only = cluster.grow(1, RAW).get(0);

        assertThat(refusedJoin(only, ONLY_A)).hasMessageContaining("The cluster's log is raw");
    }

    /** The join is given up at each step on its way, and the joiner then stops. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 20, 30, 40, 50, 60, 80, 100, 150, 300})
    void anAbandonedJoinLeavesNoVoterBehind(int afterMs) {
        SimulatedMachine only = cluster.grow(1, RAW).get(0);
        SimulatedMachine joiner = cluster.machine();
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(only.address()));
        cluster.runFor(afterMs);

        cluster.await(member(joiner).abandonJoin());
        joiner.kill();
        cluster.runFor(3_000);

        assertThat(member(only).roster().voters()).hasSize(1);
    }

    @Test
    void aStateMachineBecomesUsableWhenEveryMemberHasIt() {
        List<SimulatedMachine> all = cluster.grow(3, ONLY_A);
        // Only a leader that has the state machine can name the member that lacks it.
        upgrade(all.subList(0, 2), options -> BOTH.apply(options).priority(1));
        cluster.runUntil(() -> !SimulatedCluster.leads(all.get(2)), 60_000, "an upgraded member leads");
        cluster.runFor(1_000);

        CompletableFuture<String> early = submit(all.get(1), B, "early");
        assertThat(cluster.await(submit(all.get(1), A, "1"))).isEqualTo("1");
        assertThat(cluster.failureOf(early))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("is not usable yet")
                .hasMessageContaining(all.get(2).address());
        assertThat(states(all.get(1))).containsExactly("a running", "b pending");

        cluster.restart(all.get(2), BOTH);

        assertThat(cluster.await(submit(all.get(2), B, "x"))).isEqualTo("x");
        assertThat(states(all.get(2))).containsExactly("a running", "b running");
    }

    @Test
    void aListedStateMachineIsUsableWhileAMemberIsDown() {
        List<SimulatedMachine> all = cluster.grow(3, BOTH);
        all.get(0).kill();
        cluster.restart(all.get(1), BOTH);
        cluster.restart(all.get(2), BOTH);

        assertThat(cluster.await(submit(all.get(1), B, "x"))).isEqualTo("x");
    }

    @Test
    void anUnusedStateMachineIsInNoSnapshotAndCanBeRolledBack() {
        List<SimulatedMachine> all = cluster.grow(3, ONLY_A);
        upgrade(all, BOTH);
        assertThat(catalog()).containsExactly("a", "b");
        submitMany(all.get(0), A, 45);

        cluster.restart(all.get(2), ONLY_A);

        assertThat(catalog()).containsExactly("a");
        assertThat(cluster.failureOf(submit(all.get(0), B, "x"))).isInstanceOf(NotDoneException.class);
        assertThat(cluster.await(submit(all.get(2), A, "1"))).isEqualTo("1");
        assertThat(states(all.get(2))).containsExactly("a running");
    }

    @Test
    void aMemberRolledBackWhileItWasDownKeepsVotingAndHaltsOnlyWhatItLacks() {
        List<SimulatedMachine> all = cluster.grow(3, BOTH);
        all.get(2).kill();
        submitMany(all.get(0), B, 1);

        cluster.restart(all.get(2), ONLY_A);
        assertThat(catalog()).containsExactly("a", "b");
        all.get(1).kill();
        cluster.await(submit(all.get(0), A, "")); // gives the halted member the longer log
        all.get(0).kill();
        cluster.restart(all.get(1), BOTH);
        cluster.runUntil(() -> SimulatedCluster.leads(all.get(2)), 10_000, "the election");
        cluster.restart(all.get(0), BOTH);

        assertThat(states(all.get(2))).containsExactly("a running", "b halted");
        assertThat(cluster.await(submit(all.get(2), A, "1"))).isEqualTo("1");
        assertThat(cluster.await(submit(all.get(0), B, "x"))).isEqualTo("x");
        assertThat(cluster.leader()).as("a leader that can decode the command").isNotEqualTo(all.get(2));
    }

    @Test
    void aRecoveredClusterKeepsItsCatalog() {
        List<SimulatedMachine> all = cluster.grow(2, BOTH);
        cluster.await(member(all.get(0)).retireAsync("b"));
        cluster.runFor(1_000);
        all.forEach(SimulatedMachine::kill);
        SimulatedMachine survivor = all.get(0);

        try (Recovery recovery = LocalRecovery.open(
                survivor.disk(), new SeededRandom(1), Path.of("/" + survivor.host()), ProtocolLevel.HIGHEST)) {
            recovery.run();
        }
        cluster.up(survivor, MemberBootstrap.Intent.RESUME);

        assertThat(catalog()).containsExactly("a", "b retired");
    }

    @Test
    void aMemberWhoseKindTurnsOutToBeWrongHaltsThatStateMachine() {
        List<SimulatedMachine> all = cluster.growAtLevel(3, 1, BOTH);
        SimulatedMachine last = all.get(2);
        submitMany(all.get(0), A, 1);
        last.kill(); // its own log stays at level 1
        cluster.runFor(3_000);
        upgrade(all.subList(0, 2), BOTH);
        cluster.whenConfigurationIsAppended(cluster.leader(), last::kill);
        last.setBaseLevel(ProtocolLevel.BASELINE);
        cluster.up(last, MemberBootstrap.Intent.RESUME);
        assertThat(catalog()).containsExactly("a", "b");

        cluster.restart(last, registering(List.of(type("a", "other"), B)));
        cluster.runFor(2_000);

        assertThat(states(last)).containsExactly("a halted", "b running");
    }

    @Test
    void aRetiredStateMachineIsRejectedAndNeedNotBeRegistered() {
        List<SimulatedMachine> all = cluster.grow(3, BOTH);
        submitMany(all.get(0), B, 25);

        cluster.await(member(all.get(1)).retireAsync("b"));
        cluster.await(member(all.get(2)).retireAsync("b"));

        assertThat(cluster.failureOf(submit(all.get(1), B, "x")))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("retired");
        assertThat(cluster.failureOf(read(all.get(1), B)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("retired");
        assertThat(cluster.failureOf(member(all.get(1)).retireAsync("c")))
                .isInstanceOf(NotDoneException.class)
                .hasMessage(
                        "State machine 'c' was not retired: The cluster has no such state machine. Its state machines: 'a' (journal).");
        upgrade(all, ONLY_A);
        assertThat(catalog()).containsExactly("a", "b retired");
        assertThat(states(all.get(0))).containsExactly("a running", "b retired");
        assertThat(member(all.get(0)).status().lastFailure()).isEmpty();
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(ONLY_A);
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, all.get(0));
        assertThat(cluster.await(submit(joiner, A, "1"))).isEqualTo("1");
    }

    @Test
    void theFirstCatalogIsDerivedFromLogSnapshotAndMembers() {
        MachineType<String, String> unused = type("c", "");
        List<SimulatedMachine> all = cluster.growAtLevel(3, 1, BOTH);
        submitMany(all.get(0), A, 25);
        assertThat(cluster.failureOf(member(all.get(0)).retireAsync("a"))).hasMessageContaining("protocol level 1");

        upgrade(all.subList(0, 2), compacting(registering(List.of(A, B, unused))));
        upgrade(all.subList(2, 3), BOTH);

        assertThat(catalog()).containsExactly("a", "b");
        assertThat(cluster.configuration(all.get(0)).machine("a"))
                .map(CatalogEntry::kind)
                .contains("journal");
    }

    @Test
    void theLevelIsHeldWhileAStateMachineIsHalted() {
        List<SimulatedMachine> all = cluster.growAtLevel(1, 1, BOTH);
        long index = ((MachineHaltedException) cluster.failureOf(submit(all.get(0), A, "!"))).index();

        upgrade(all, BOTH);
        assertThat(catalog()).isEmpty();
        cluster.await(member(all.get(0)).skipAsync(index));

        assertThat(catalog()).containsExactly("a", "b");
    }

    private List<SimulatedMachine> mixedLog() {
        List<SimulatedMachine> all = cluster.growAtLevel(2, 1, RAW);
        cluster.await(SimulatedCluster.append(all.get(0), "raw"));
        cluster.appendUnchecked(A.id(), new byte[] {'1'});
        all.forEach(machine -> machine.setBaseLevel(ProtocolLevel.BASELINE));
        assertThat(refusedResume(all.get(0), RAW)).hasMessageContaining("--accept-mixed-log");
        assertThat(refusedResume(all.get(1), ONLY_A)).hasMessageContaining("--accept-mixed-log");
        return all;
    }

    @Test
    void aMixedLogIsBroughtBackAsARawLog() {
        List<SimulatedMachine> all = mixedLog();

        upgrade(all, RaftOptions::acceptMixedLog);
        cluster.await(SimulatedCluster.append(all.get(1), "again"));
        upgrade(all, RAW);

        cluster.await(SimulatedCluster.append(all.get(0), "more"));
        assertThat(cluster.readAll(all.get(0)))
                .filteredOn(entry -> entry.kind() == Entry.Kind.DATA && entry.machine() == 0)
                .extracting(entry -> new String(entry.payload(), StandardCharsets.UTF_8))
                .containsExactly("raw", "again", "more");
        assertThat(member(all.get(0)).status().lastFailure()).isEmpty();
        assertThat(refusedResume(all.get(0), ONLY_A)).hasMessageContaining("The cluster's log is raw");
    }

    @Test
    void aRawLogAfterASnapshotOfStateMachinesIsBroughtBackToo() {
        List<SimulatedMachine> all = cluster.growAtLevel(1, 1, ONLY_A);
        submitMany(all.get(0), A, 25);
        cluster.appendUnchecked(0, new byte[] {1});
        assertThat(refusedResume(all.get(0), RAW)).hasMessageContaining("--accept-mixed-log");

        upgrade(all, RaftOptions::acceptMixedLog);
        upgrade(all, RAW);

        assertThat(cluster.await(SimulatedCluster.append(all.get(0), "again")).index())
                .isGreaterThan(25);
    }

    @Test
    void aMixedLogIsBroughtBackForItsStateMachines() {
        List<SimulatedMachine> all = mixedLog();

        upgrade(all, options -> ONLY_A.apply(options).acceptMixedLog());
        assertThat(cluster.await(submit(all.get(1), A, "2"))).isEqualTo("12");
        upgrade(all, ONLY_A);

        assertThat(cluster.await(submit(all.get(0), A, "3"))).isEqualTo("123");
    }
}
