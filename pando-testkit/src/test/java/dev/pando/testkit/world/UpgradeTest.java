package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.Entry;
import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.RaftException;
import dev.pando.Recovery;
import dev.pando.Status;
import dev.pando.backup.BackupReader;
import dev.pando.backup.BackupWriter;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.BackupRestorer;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.store.LogOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rolling upgrades from the previous release to one that raises the protocol level. */
@Tag("extended")
final class UpgradeTest {
    private static final int OLDER = ProtocolLevel.BASELINE;
    private static final int NEWER = ProtocolLevel.HIGHEST;

    private final SimulatedCluster cluster = SimulatedCluster.ofPreviousRelease(3, 1, options -> options);
    private final List<SimulatedMachine> machines = List.copyOf(cluster.machines());
    private final SimulatedMachine first = machines.get(0);
    private final SimulatedMachine second = machines.get(1);
    private final SimulatedMachine third = machines.get(2);

    private void restart(SimulatedMachine machine, int version) {
        machine.kill();
        machine.setHighestLevel(version);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
    }

    /** Leaves only the third member at the older version, and returns the leader. */
    private SimulatedMachine upgradeLeaderAndOneFollower() {
        restart(first, NEWER);
        restart(second, NEWER);
        cluster.runFor(5_000);
        if (SimulatedCluster.leads(third)) {
            cluster.await(SimulatedCluster.member(third).transferLeadershipAsync());
            cluster.runFor(1_000);
        }
        return cluster.leader();
    }

    private int level(SimulatedMachine machine) {
        return cluster.configuration(machine).level();
    }

    private void awaitLevel(int level, List<SimulatedMachine> all) {
        cluster.runUntil(
                () -> all.stream().allMatch(machine -> level(machine) == level),
                10_000,
                "level " + level + " everywhere");
        cluster.runFor(1_000); // until it is durable and committed
    }

    private void upgradeAll() {
        machines.forEach(machine -> restart(machine, NEWER));
        awaitLevel(NEWER, machines);
    }

    private RaftException rejection(SimulatedMachine machine) {
        RaftException rejection = machine.start(MemberBootstrap.Intent.RESUME, List.of());
        return Objects.requireNonNull(rejection, machine + " has started.");
    }

    private List<String> lines(SimulatedMachine of) {
        return cluster.readAll(of).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    @Test
    void levelRisesWhenTheLastMemberIsUpgraded() {
        restart(first, NEWER);
        cluster.await(SimulatedCluster.append(first, "one is new"));
        restart(second, NEWER);
        cluster.await(SimulatedCluster.append(second, "two are"));
        cluster.runFor(20_000);
        machines.forEach(machine -> assertThat(level(machine)).isEqualTo(OLDER));
        restart(third, NEWER);
        awaitLevel(NEWER, machines);
        cluster.await(SimulatedCluster.append(third, "all are"));
        assertThat(lines(third)).containsExactly("one is new", "two are", "all are");
    }

    @Test
    void memberCanRollBackBeforeTheLevelRises() {
        restart(first, NEWER);
        restart(second, NEWER);
        restart(first, OLDER);
        restart(third, NEWER);
        cluster.runFor(20_000);
        machines.forEach(machine -> assertThat(level(machine)).isEqualTo(OLDER));
        cluster.await(SimulatedCluster.append(first, "it works"));
    }

    /** The leader has seen every member at the newer version, but one is down and may return with the older one. */
    @Test
    void theLevelStaysWhileAnUpgradedMemberIsDown() {
        SimulatedMachine leader = upgradeLeaderAndOneFollower();
        SimulatedMachine upgraded = leader.equals(first) ? second : first;
        upgraded.kill();
        restart(third, NEWER);
        cluster.runFor(20_000);
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(level(leader)).isEqualTo(OLDER);

        upgraded.setHighestLevel(OLDER);
        cluster.up(upgraded, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(upgraded, "rolled back"));
        assertThat(lines(upgraded)).containsExactly("rolled back");
    }

    @Test
    void statusNamesTheMemberThatHoldsTheLevelBack() {
        restart(first, NEWER);
        restart(second, NEWER);
        cluster.runFor(5_000);
        Status status = SimulatedCluster.member(first).status();
        assertThat(status.protocolLevel()).isEqualTo(OLDER);
        assertThat(status.members())
                .filteredOn(member -> member.protocolLevel() == OLDER)
                .singleElement()
                .satisfies(member -> assertThat(member.address()).isEqualTo(third.address()));
    }

    @Test
    void olderVersionRejectsAnUpgradedLogWithoutChangingIt() {
        cluster.await(SimulatedCluster.append(first, "kept"));
        upgradeAll();
        third.crash();
        third.move(); // a successful start would record the new address
        Map<Path, byte[]> before = third.disk().files();
        third.setHighestLevel(OLDER);
        assertThat(rejection(third))
                .hasMessageContaining("has reached protocol level 7, but this member supports only up to level 6.")
                .hasMessageContaining("Run a version of Pando that supports level 7");
        Map<Path, byte[]> after = third.disk().files();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        before.forEach(
                (path, bytes) -> assertThat(after.get(path)).as(path.toString()).isEqualTo(bytes));

        third.setHighestLevel(NEWER);
        cluster.up(third, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(third, "goes on"));
        assertThat(lines(third)).containsExactly("kept", "goes on");
    }

    /** The member is rolled back just as the level rises, so its own log lacks the level change. */
    @Test
    void olderMemberThatMissedTheLevelChangeIsExcludedUntilUpgraded() {
        restart(first, NEWER);
        restart(second, NEWER);
        third.kill();
        third.setHighestLevel(NEWER);
        cluster.runFor(5_000);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine other = leader.equals(first) ? second : first;
        cluster.whenConfigurationIsAppended(leader, third::kill);
        assertThat(third.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        awaitLevel(NEWER, List.of(leader, other));
        assertThat(third.isUp()).isFalse();

        third.setHighestLevel(OLDER);
        assertThat(third.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        cluster.await(SimulatedCluster.append(leader, "without it"));
        cluster.runFor(20_000);
        assertThat(level(third)).isEqualTo(OLDER);
        assertThat(SimulatedCluster.member(third).status().leader()).isEmpty();
        assertThat(cluster.leader()).isEqualTo(leader);

        restart(third, NEWER);
        cluster.await(SimulatedCluster.append(third, "with it"));
        assertThat(lines(third)).containsExactly("without it", "with it");
    }

    /** Only the leader has the level change, and the other members have since been rolled back. */
    @Test
    void uncommittedLevelChangeIsTruncatedByOlderMembers() {
        SimulatedMachine isolated = upgradeLeaderAndOneFollower();
        List<SimulatedMachine> others = cluster.othersThan(isolated);
        cluster.whenConfigurationIsAppended(isolated, () -> cluster.cutOff(isolated, others));
        restart(third, NEWER);
        cluster.runUntil(() -> level(isolated) == NEWER, 10_000, "the level is raised, as its leader sees it");
        others.forEach(machine -> restart(machine, OLDER));
        cluster.await(SimulatedCluster.append(others.get(0), "without it"));
        assertThat(level(isolated)).isEqualTo(NEWER);

        cluster.network().healAll();
        cluster.await(SimulatedCluster.append(isolated, "with it"));
        assertThat(level(isolated)).isEqualTo(OLDER);
        others.get(0).kill(); // the other two are a majority
        cluster.await(SimulatedCluster.append(others.get(1), "with it alone"));
        assertThat(lines(others.get(1))).containsExactly("without it", "with it", "with it alone");

        others.forEach(machine -> restart(machine, NEWER));
        awaitLevel(NEWER, machines);
    }

    /** A newer member re-elects the leader that appended the level change, while an older member is connected to it. */
    @Test
    void olderMemberIsNotSentAnUncommittedLevelChange() {
        SimulatedMachine raiser = upgradeLeaderAndOneFollower();
        List<SimulatedMachine> others = cluster.othersThan(raiser);
        cluster.whenConfigurationIsAppended(raiser, () -> cluster.cutOff(raiser, others));
        restart(third, NEWER);
        cluster.runUntil(() -> level(raiser) == NEWER, 10_000, "the level is raised, as its leader sees it");
        others.forEach(SimulatedMachine::kill);
        SimulatedMachine newer = others.get(0);
        SimulatedMachine older = others.get(1);
        older.setHighestLevel(OLDER);
        cluster.network().healAll();
        cluster.cutOff(newer, List.of(older));
        cluster.network().delays(newer.host(), raiser.host(), 50_000_000, 50_000_000); // delays the commit
        others.forEach(machine -> assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of()))
                .isNull());
        cluster.await(SimulatedCluster.append(raiser, "without it"));
        cluster.runFor(1_000);
        assertThat(cluster.leader()).isEqualTo(raiser);
        assertThat(older.member()).isNotNull();
        assertThat(level(older)).isEqualTo(OLDER);

        cluster.network().healAll();
        restart(older, NEWER);
        awaitLevel(NEWER, machines);
    }

    @Test
    void olderJoinerIsRejectedWithAnErrorNamingBothLevels() {
        upgradeAll();
        List<Throwable> rejections = new ArrayList<>();
        SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, @Nullable Throwable cause) {
                rejections.add(Objects.requireNonNull(cause));
            }
        });
        joiner.setHighestLevel(OLDER);
        assertThat(joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address())))
                .isNull();
        cluster.runFor(10_000);
        assertThat(rejections)
                .singleElement()
                .satisfies(
                        rejection -> assertThat(rejection)
                                .isInstanceOf(JoinException.class)
                                .hasMessage(
                                        "The cluster refused the join request. " + first.address()
                                                + ": This cluster has reached protocol level 7, but the connecting member supports at most"
                                                + " level 6. Upgrade it to a newer version of Pando, and raise or unset its maxProtocolLevel."));
        assertThat(cluster.configuration(first).servers()).hasSize(3);

        joiner.kill();
        joiner.setHighestLevel(NEWER);
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, first);
        assertThat(SimulatedCluster.member(joiner).status().protocolLevel()).isEqualTo(NEWER);
    }

    @Test
    void maxProtocolLevelOnOneMemberHoldsTheClusterBack() {
        second.tune(options -> options.maxProtocolLevel(OLDER));
        machines.forEach(machine -> restart(machine, NEWER));
        cluster.runFor(20_000);
        machines.forEach(machine -> assertThat(level(machine)).isEqualTo(OLDER));
        LocalMember held = SimulatedCluster.member(second);
        cluster.await(held.transferLeadershipAsync(held.self().id()));
        cluster.runFor(1_000);
        assertThat(held.status().members())
                .filteredOn(member -> member.protocolLevel() != NEWER)
                .extracting(Status.MemberStatus::id)
                .containsExactly(held.self().id());
        restart(first, OLDER);
        restart(first, NEWER);

        second.tune(options -> options);
        restart(second, NEWER);
        awaitLevel(NEWER, machines);

        second.tune(options -> options.maxProtocolLevel(OLDER)); // too late
        second.kill();
        assertThat(rejection(second)).hasMessageContaining("do not set maxProtocolLevel below that level");
    }

    @Test
    void downMemberHoldsTheLevelBackUntilItIsRemoved() {
        restart(first, NEWER);
        restart(second, NEWER);
        third.kill();
        cluster.runFor(20_000);
        assertThat(level(first)).isEqualTo(OLDER);
        Configuration members = cluster.configuration(first);
        var lost = members.servers().stream()
                .filter(server -> server.address().equals(third.address()))
                .findFirst()
                .orElseThrow();
        cluster.reconfigure(cluster.leader(), new Change.Remove(lost.id()));
        awaitLevel(NEWER, List.of(first, second));

        third.setHighestLevel(OLDER); // this version cannot receive the log that has its removal
        assertThat(third.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        cluster.runFor(5_000);
        assertThat(SimulatedCluster.member(third).status().obstacle())
                .contains("has reached protocol level 7, but the connecting member supports at most level 6")
                .contains("Member " + lost.id().brief()
                        + " is not among the cluster's members: if it was removed, join as a new member instead.");
    }

    /**
     * The joiner first contacts an older member that was left behind. That member's rejection must not end the join.
     */
    @Test
    void aStragglerDoesNotKeepOthersFromJoining() {
        restart(first, NEWER);
        restart(second, NEWER);
        third.kill();
        third.setHighestLevel(NEWER);
        cluster.runFor(5_000);
        cluster.whenConfigurationIsAppended(cluster.leader(), third::kill);
        assertThat(third.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        awaitLevel(NEWER, List.of(first, second));
        third.setHighestLevel(OLDER);
        assertThat(third.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();

        SimulatedMachine joiner = cluster.machine();
        joiner.setHighestLevel(NEWER);
        SimulatedMachine leader = cluster.leader();
        cluster.whenConfigurationIsAppended( // first the admission, then the promotion
                leader, () -> cluster.whenConfigurationIsAppended(leader, joiner::kill));
        assertThat(joiner.start(MemberBootstrap.Intent.JOIN, List.of(third.address(), first.address())))
                .isNull();
        cluster.runUntil(() -> !joiner.isUp(), 60_000, "the joiner has the log, and is no voter yet");
        cluster.cutOff(joiner, List.of(first, second));
        cluster.up(joiner, MemberBootstrap.Intent.RESUME);
        cluster.runFor(1_000);
        cluster.network().healAll();
        cluster.await(SimulatedCluster.append(joiner, "it is in"));
    }

    @Test
    void newClusterRaisesItsLevelImmediately() {
        SimulatedCluster bootstrapped = new SimulatedCluster(3);
        SimulatedMachine alone = bootstrapped.machine();
        alone.setBaseLevel(NEWER);
        bootstrapped.up(alone, MemberBootstrap.Intent.START);
        bootstrapped.runUntil(() -> bootstrapped.configuration(alone).level() == NEWER, 1_000, "the level is 7");
    }

    @Test
    void clusterRestoredFromABackupKeepsItsLevel() throws IOException {
        cluster.await(SimulatedCluster.append(first, "kept"));
        upgradeAll();
        BackupReader.Source backup = backup();
        SimulatedMachine restored = cluster.machine();
        Path data = Path.of("/" + restored.host());
        LogOptions options = LogOptions.defaults().withHighestLevel(NEWER);
        try (DataDirectory directory = DataDirectory.open(restored.disk(), data, options)) {
            assertThatExceptionOfType(InvalidDataException.class)
                    .isThrownBy(() -> new BackupRestorer(directory, backup, OLDER))
                    .withMessageStartingWith(
                            "the backup is from a cluster that had reached protocol level 7, but this member"
                                    + " supports at most level 6. ");
            assertThat(directory.identity()).isEmpty();
            new BackupRestorer(directory, backup, NEWER)
                    .run(new MemberId(7, 8), new ClusterId(9, 10), restored.address());
        }
        restored.setHighestLevel(NEWER);
        cluster.up(restored, MemberBootstrap.Intent.RESUME);
        assertThat(level(restored)).isEqualTo(NEWER);
        cluster.await(SimulatedCluster.append(restored, "goes on"));
        assertThat(lines(restored)).containsExactly("kept", "goes on");
    }

    private BackupReader.Source backup() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer =
                new BackupWriter(out, SimulatedCluster.member(first).status().cluster());
        for (Entry entry : cluster.readAll(first)) {
            writer.write(entry.encoded());
        }
        writer.finish();
        return new BackupReader.Source() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(out.toByteArray());
            }

            @Override
            public String name() {
                return "the backup";
            }
        };
    }

    /** The entries in the log may need that level. */
    @Test
    void clusterRecoveredFromOneMemberKeepsItsLevel() {
        upgradeAll();
        machines.forEach(SimulatedMachine::crash);
        Path data = Path.of("/" + first.host());
        try (Recovery recovery = LocalRecovery.open(first.disk(), new SeededRandom(1), data, NEWER)) {
            recovery.run();
        }
        first.setHighestLevel(OLDER);
        assertThat(rejection(first)).hasMessageContaining("has reached protocol level 7");
        first.setHighestLevel(NEWER);
        cluster.up(first, MemberBootstrap.Intent.RESUME);
        assertThat(cluster.configuration(first).servers()).hasSize(1);
        assertThat(level(first)).isEqualTo(NEWER);
    }
}
