package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MachinesStatus.Versions;
import dev.pando.MemberEvent;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An application declares a version for its state machine. The cluster activates a new version once every member
 * supports it. The version and the random seed change at one log index, and a replay must see them as they were.
 *
 * <p>{@code OLD} declares version 0. {@code NEW} declares version 2, which the command "new" requires. A result begins
 * with the version under which its command was applied, such as "v2". A command is early if it arrives before its
 * version is active.
 */
@Tag("extended")
final class MachineVersionsTest {
    private static final MachineType<String, String> OLD = new MachineType<>("trail", Codec.strings(), Codec.strings());
    private static final MachineType<String, String> NEW = new MachineType<>(
                    "trail",
                    Codec.strings().withRequiredVersion(command -> command.equals("new") ? 2 : 0),
                    Codec.strings())
            .withVersion(2);
    private static final String OUTDATED =
            "version 2 of state machine 'trail', but this member supports only version 0";

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final Map<SimulatedMachine, Trail> instances = new HashMap<>();
    private final List<SimulatedMachine> all = new ArrayList<>();
    private boolean isSnapshotDue;

    /** Records the version and a random number of each command. */
    private static final class Trail implements StateMachine<String, String> {
        private String trail = "";

        @Override
        public String apply(CommandContext context, String command) {
            if (command.equals("throw")) {
                throw new IllegalStateException("Poison.");
            }
            String result = "v" + context.version() + " " + context.random().nextLong() + ";";
            trail += result;
            return result;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeUTF(trail);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            trail = new DataInputStream(in).readUTF();
        }
    }

    /** Returns the options of a release with this type. Records the host's latest instance in {@code instances}. */
    private UnaryOperator<RaftOptions> release(SimulatedMachine host, MachineType<String, String> type) {
        return options -> options.segmentBytes(8192)
                .compaction(situation -> isSnapshotDue)
                .machine(type, () -> {
                    Trail instance = new Trail();
                    instances.put(host, instance);
                    return instance;
                });
    }

    private void grow(int members, int level, MachineType<String, String> type) {
        for (int i = 0; i < members; i++) {
            SimulatedMachine host = cluster.machine();
            host.setBaseLevel(level);
            host.tune(release(host, type));
            cluster.up(host, all.isEmpty() ? Intent.START : Intent.JOIN, all.toArray(SimulatedMachine[]::new));
            all.add(host);
        }
    }

    private void upgrade(SimulatedMachine host) {
        host.setBaseLevel(ProtocolLevel.BASELINE);
        cluster.restart(host, release(host, NEW));
        cluster.runFor(5_000);
    }

    private CompletableFuture<String> submitAsync(
            SimulatedMachine host, MachineType<String, String> type, String command) {
        return member(host).machine(type).submitAsync(command);
    }

    private String submit(MachineType<String, String> type, String command) {
        return cluster.await(submitAsync(all.get(0), type, command));
    }

    private static MachineStatus statusOf(SimulatedMachine host) {
        return member(host).status().machines().orElseThrow().details().get(0);
    }

    @Test
    void newClusterStartsAtTheDeclaredVersion() {
        grow(1, ProtocolLevel.BASELINE, NEW);

        assertThat(submit(NEW, "new")).startsWith("v2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, ProtocolLevel.BASELINE})
    void newCommandRightAfterTheLastUpgradeWaitsForTheActivation(int level) {
        grow(1, level, OLD);
        submit(OLD, "");
        all.get(0).setBaseLevel(ProtocolLevel.BASELINE);
        cluster.restart(all.get(0), release(all.get(0), NEW));

        assertThat(submit(NEW, "new")).startsWith("v2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void memberWhoseNewCodeHaltsHoldsTheVersionBackAndCanRollBack(int members) {
        grow(members, ProtocolLevel.BASELINE, OLD);
        submit(OLD, "!");
        all.subList(0, members - 1).forEach(this::upgrade);
        SimulatedMachine last = all.get(members - 1);

        // This member's new code throws when it replays the command "!".
        cluster.restart(last, options -> options.machine(NEW, () -> new JournalMachine(new ArrayList<>())));
        cluster.runFor(5_000);

        assertThat(all)
                .extracting(host -> statusOf(host).versions())
                .containsOnly(new Versions(
                        /* supported= */ 2,
                        /* active= */ 0,
                        List.of(member(last).self().id())));
        cluster.restart(last, release(last, OLD));
        upgrade(last);
        assertThat(submit(NEW, "new")).startsWith("v2");
    }

    @Test
    void readReplicaHoldsAVersionBackAlsoWhileItIsDown() {
        grow(2, ProtocolLevel.BASELINE, OLD);
        SimulatedMachine replica = cluster.machine();
        replica.tune(options -> release(replica, OLD).apply(options).readReplica());
        cluster.up(replica, Intent.JOIN, all.get(0));
        Versions waiting = new Versions(
                /* supported= */ 2,
                /* active= */ 0,
                List.of(member(replica).self().id()));

        all.forEach(this::upgrade);
        assertThat(statusOf(cluster.leader()).versions()).isEqualTo(waiting);
        replica.kill();
        cluster.runFor(5_000);
        assertThat(statusOf(cluster.leader()).versions()).isEqualTo(waiting);

        replica.tune(release(replica, NEW));
        cluster.up(replica, Intent.RESUME);
        cluster.runFor(5_000);
        assertThat(statusOf(replica).versions())
                .isEqualTo(new Versions(/* supported= */ 2, /* active= */ 2, List.of()));
    }

    @Test
    void oldLeaderNamesTheAwaitedMembers() {
        grow(3, ProtocolLevel.BASELINE, OLD);
        upgrade(all.get(2));

        assertThat(statusOf(all.get(0)).versions().awaited())
                .containsExactlyInAnyOrder(
                        member(all.get(0)).self().id(),
                        member(all.get(1)).self().id());
    }

    @Test
    void activationEventNamesTheVersion() {
        grow(2, ProtocolLevel.BASELINE, OLD);
        all.forEach(this::upgrade);

        assertThat(member(all.get(0)).status().events())
                .map(MemberEvent::detail)
                .contains("State machine trail moves to version 2; 2 voters now.");
    }

    @Test
    void guardedReleaseReplaysAnEarlyCommandThatTheOldReleaseAccepted() {
        grow(1, ProtocolLevel.BASELINE, OLD);
        String trail = submit(OLD, "new");
        upgrade(all.get(0));

        assertThat(instances.get(all.get(0)).trail).isEqualTo(trail);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void earlyCommandFailsAloneAlthoughTheOldLeaderCanDecodeIt(boolean isThroughClient) {
        grow(3, ProtocolLevel.BASELINE, OLD);
        upgrade(all.get(2));
        ThreadlessClient client = AwaitTest.clientOf(cluster, all.get(0));
        Function<String, CompletableFuture<String>> submit =
                command -> isThroughClient ? client.submit(NEW, command) : submitAsync(all.get(2), NEW, command);

        CompletableFuture<String> early = submit.apply("new");
        CompletableFuture<String> next = submit.apply("");
        assertThat(cluster.failureOf(early))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("needs version 2 of state machine 'trail', but version 0 is active");
        assertThat(cluster.await(next)).startsWith("v0");

        all.forEach(this::upgrade);
        assertThat(cluster.await(submit.apply("new"))).startsWith("v2");
    }

    @Test
    void upgradedLeaderRejectsAnEarlyCommandThatItsSenderDidNotCheck() {
        grow(2, ProtocolLevel.BASELINE, OLD);
        upgrade(all.get(1));
        cluster.await(member(all.get(1))
                .transferLeadershipAsync(member(all.get(1)).self().id()));

        assertThat(cluster.failureOf(submitAsync(all.get(0), OLD, "new"))).isInstanceOf(NotDoneException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartJoinAndRebuildReplayEachEntryAsItWasApplied(boolean hasSnapshot) {
        grow(3, FeatureLevel.MACHINE_VERSIONS - 1, OLD);
        String trail = submit(OLD, "");
        all.forEach(this::upgrade);
        isSnapshotDue = hasSnapshot;
        trail += submit(NEW, "new");
        cluster.runFor(3_000);
        isSnapshotDue = false;
        trail += submit(NEW, "");
        assertThat(trail).matches("v0 .*;v2 .*;v2 .*;");

        // A member that restarts and one that joins must both reach the same state.
        upgrade(all.get(1));
        grow(1, ProtocolLevel.BASELINE, NEW);
        assertThat(instances.values()).extracting(instance -> instance.trail).containsOnly(trail);

        // After a command throws, each member rebuilds its state in a new instance.
        List<Trail> before = List.copyOf(instances.values());
        assertThat(cluster.failureOf(submitAsync(all.get(0), NEW, "throw"))).isInstanceOf(MachineHaltedException.class);
        cluster.runFor(3_000);
        assertThat(instances.values())
                .doesNotContainAnyElementsOf(before)
                .extracting(instance -> instance.trail)
                .containsOnly(trail);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatRollsBackDuringTheActivationHalts(boolean getsSnapshot) {
        grow(3, ProtocolLevel.BASELINE, OLD);
        upgrade(all.get(0));
        upgrade(all.get(1));
        cluster.await(member(all.get(0))
                .transferLeadershipAsync(member(all.get(0)).self().id()));

        // The victim stops just before it would receive the entry that activates the version.
        SimulatedMachine victim = all.get(1);
        cluster.whenConfigurationIsAppended(all.get(0), victim::kill);
        upgrade(all.get(2));
        isSnapshotDue = getsSnapshot;
        for (int i = 0; i < 20; i++) {
            assertThat(submit(NEW, "x".repeat(4_000))).startsWith("v2");
        }
        cluster.runFor(3_000);

        victim.tune(release(victim, OLD));
        assertThat(victim.start(Intent.RESUME, List.of())).isNull();
        cluster.runFor(5_000);
        boolean hasFetchedSnapshot = !cluster.sources(victim).isEmpty();
        assertThat(hasFetchedSnapshot).isEqualTo(getsSnapshot);
        assertThat(statusOf(victim).trouble()).contains(OUTDATED);
        assertThat(instances.get(victim).trail).isEmpty();

        upgrade(victim);
        assertThat(instances.get(victim).trail).isEqualTo(instances.get(all.get(0)).trail);
    }

    @Test
    void olderCodeCanNeitherResumeNorJoin() {
        grow(3, ProtocolLevel.BASELINE, NEW);
        SimulatedMachine host = all.get(2);
        host.kill();
        host.tune(release(host, OLD));
        assertThat(host.start(Intent.RESUME, List.of()))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(OUTDATED);

        CompletableFuture<Throwable> rejection = new CompletableFuture<>();
        SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, Throwable cause) {
                rejection.complete(cause);
            }
        });
        joiner.tune(release(joiner, OLD));
        assertThat(joiner.start(Intent.JOIN, List.of(all.get(1).address()))).isNull();
        assertThat(cluster.await(rejection)).isInstanceOf(JoinException.class).hasMessageContaining(OUTDATED);
    }

    @Test
    void versionActivatesWithoutTheWitness() {
        grow(2, ProtocolLevel.BASELINE, OLD);
        SimulatedMachine witness = cluster.machine();
        witness.tune(RaftOptions::witness);
        cluster.up(witness, Intent.JOIN, all.get(0));
        cluster.await(submitAsync(all.get(0), OLD, "old"));
        witness.crash();

        all.forEach(this::upgrade);

        assertThat(cluster.await(submitAsync(all.get(0), NEW, "new"))).startsWith("v2 ");
    }
}
