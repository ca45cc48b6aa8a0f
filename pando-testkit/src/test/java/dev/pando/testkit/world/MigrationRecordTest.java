package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log's record of {@link StateMachine#migrationChecksum} keeps an edited migration away from later commands. */
@Tag("extended")
final class MigrationRecordTest {
    private static final MachineType<Long, Long> TYPE =
            new MachineType<>("app", Codec.longs(), Codec.longs(), "service");
    private static final long DEPLOYED = 7;
    private static final long EDITED = 8;
    private static final long FAILING = -1;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    /** The migration after which each command has run, on any member. */
    private final List<Long> applied = new ArrayList<>();

    /** Its migration to version 1 sets the state to a number. */
    private final class Migrating implements StateMachine<Long, Long> {
        private final long migration;
        private long state;

        Migrating(long migration) {
            this.migration = migration;
        }

        @Override
        public OptionalInt nextMigration() {
            return state == 0 ? OptionalInt.of(1) : OptionalInt.empty();
        }

        @Override
        public OptionalLong migrationChecksum() {
            return OptionalLong.of(state);
        }

        @Override
        public void onDeadline(CommandContext context) {
            if (migration == FAILING) {
                throw new IllegalStateException("The data does not fit.");
            }
            state = migration;
        }

        @Override
        public Long apply(CommandContext context, Long unused) {
            applied.add(state);
            return state;
        }

        @Override
        public Long query(Long unused) {
            return state;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(state);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            state = new DataInputStream(in).readLong();
        }
    }

    private UnaryOperator<RaftOptions> release(int version, long migration) {
        return options -> options.machine(TYPE.withVersion(version), () -> new Migrating(migration))
                .segmentBytes(64 << 10);
    }

    private void deploy(List<SimulatedMachine> hosts, long migration) {
        hosts.forEach(host -> cluster.restartWithoutResults(host, release(1, migration)));
    }

    private long submit(SimulatedMachine host) {
        return cluster.await(member(host).machine(TYPE).submitAsync(0L));
    }

    private long read(SimulatedMachine host) {
        return cluster.await(member(host).machine(TYPE).readAsync(0L, Consistency.LINEARIZABLE));
    }

    private void assertEditIsRefusedAndCanBeUndone(List<SimulatedMachine> hosts) {
        deploy(hosts, EDITED);
        cluster.runFor(10_000);
        for (SimulatedMachine host : hosts) {
            assertThatThrownBy(() -> read(host)).hasStackTraceContaining("Undo that edit");
        }
        deploy(hosts, DEPLOYED);
        cluster.runFor(10_000);
        assertThat(hosts).map(this::submit).containsOnly(DEPLOYED);
    }

    @Test
    void firstCommandOfAVersionNeverRunsAfterAnEditedMigration() {
        List<SimulatedMachine> all = cluster.grow(3, release(0, DEPLOYED));
        deploy(all, DEPLOYED);
        long result;
        do {
            result = submit(all.get(0));
        } while (result == 0);

        assertEditIsRefusedAndCanBeUndone(all);

        assertThat(applied).doesNotContain(EDITED);
    }

    @Test
    void commandThatRacesWithTheFirstMigrationFollowsItsRecord() {
        List<SimulatedMachine> single = cluster.grow(1, release(1, DEPLOYED));
        submit(single.get(0));

        assertEditIsRefusedAndCanBeUndone(single);

        assertThat(applied).containsOnly(DEPLOYED);
    }

    @Test
    void failedMigrationCanBeCorrectedOnlyUntilItSucceeds() {
        List<SimulatedMachine> all = cluster.grow(3, release(0, DEPLOYED));
        deploy(all, FAILING);
        cluster.runFor(10_000);
        assertThatThrownBy(() -> submit(all.get(0))).hasStackTraceContaining("does not fit");
        deploy(all, DEPLOYED);
        cluster.runFor(10_000);

        assertEditIsRefusedAndCanBeUndone(all);
    }

    @Test
    void migrationOfLevelFourIsRecordedWhenTheLevelRises() {
        List<SimulatedMachine> all = cluster.growAtLevel(3, /* level= */ 4, release(1, DEPLOYED));
        submit(all.get(0));
        all.forEach(host -> host.setBaseLevel(ProtocolLevel.BASELINE));
        deploy(all, DEPLOYED);
        cluster.runFor(10_000);

        assertEditIsRefusedAndCanBeUndone(all);
    }

    @Test
    void memberThatJoinsFromTheLogWithAnEditAppliesNoCommand() {
        List<SimulatedMachine> all = cluster.grow(2, release(1, DEPLOYED));
        submit(all.get(0));
        SimulatedMachine joining = cluster.machine();
        joining.tune(release(1, EDITED));

        assertThatThrownBy(() -> {
                    cluster.up(joining, MemberBootstrap.Intent.JOIN, all.get(0));
                    read(joining);
                })
                .hasStackTraceContaining("Undo that edit");

        assertThat(submit(all.get(0))).isEqualTo(DEPLOYED);
        assertThat(applied).containsOnly(DEPLOYED);
    }

    @Test
    void idleClusterAppendsNoFurtherRecords() {
        List<SimulatedMachine> all = cluster.grow(3, release(1, DEPLOYED));
        cluster.runFor(10_000);
        long index = member(all.get(0)).status().commitIndex();

        cluster.runFor(10_000);

        assertThat(member(all.get(0)).status().commitIndex()).isEqualTo(index);
    }

    @Test
    void slowLeaderWhoseSnapshotCoversTheMigrationsDelaysNoCommand() {
        List<SimulatedMachine> all = cluster.grow(3, release(1, DEPLOYED));
        SimulatedMachine slow = all.get(1);
        submit(slow);
        cluster.await(member(slow).compactAsync());
        deploy(List.of(slow), DEPLOYED);
        cluster.runFor(3_000);
        slow.spendInStateMachine(Duration.ofSeconds(8).toNanos());
        cluster.await(
                member(all.get(0)).transferLeadershipAsync(member(slow).self().id()));

        long waitMs = cluster.millisUntil(member(all.get(2)).machine(TYPE).submitAsync(0L));

        assertThat(waitMs).isLessThan(500);
    }

    private UnaryOperator<RaftOptions> inDirectory(int version, long migration) {
        return options -> options.machineInDirectory(TYPE.withVersion(version), context -> new Migrating(migration))
                .segmentBytes(64 << 10);
    }

    /** Returns while the member needs another 7 s to open its store. */
    private void restartSlowly(SimulatedMachine host) {
        host.kill();
        cluster.runFor(1_000);
        host.tune(inDirectory(1, DEPLOYED));
        host.spendInStateMachine(Duration.ofSeconds(10).toNanos());
        assertThat(host.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        cluster.runFor(3_000);
    }

    @Test
    void loadingLeaderAdmitsNoCommandBeforeTheRecord() {
        SimulatedMachine host = cluster.grow(1, inDirectory(0, DEPLOYED)).get(0);
        submit(host);
        cluster.await(member(host).compactAsync());
        cluster.restart(host, inDirectory(1, FAILING));
        cluster.runFor(10_000);
        restartSlowly(host);
        assertThat(submit(host)).isEqualTo(DEPLOYED);

        assertEditIsRefusedAndCanBeUndone(List.of(host));

        assertThat(applied).doesNotContain(EDITED);
    }

    @Test
    void loadingLeaderWhoseSnapshotHasTheVersionDelaysNoCommand() {
        List<SimulatedMachine> all = cluster.grow(3, inDirectory(1, DEPLOYED));
        SimulatedMachine loading = all.get(2);
        submit(loading);
        cluster.await(member(loading).compactAsync());
        restartSlowly(loading);
        cluster.await(member(all.get(0))
                .transferLeadershipAsync(member(loading).self().id()));

        long waitMs = cluster.millisUntil(member(all.get(1)).machine(TYPE).submitAsync(0L));

        assertThat(waitMs).isLessThan(500);
    }
}
