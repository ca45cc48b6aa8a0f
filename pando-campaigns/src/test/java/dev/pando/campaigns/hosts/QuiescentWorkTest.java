package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.QuiescentGroup.NAME;
import static dev.pando.campaigns.hosts.QuiescentGroup.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.core.RaftCore;
import dev.pando.internal.service.BlockingSnapshots;
import dev.pando.runtime.env.LoopKind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a quiescent group costs, and the work that falls due while it does not tick. */
@Tag("extended")
final class QuiescentWorkTest {
    private static final MachineType<Long, Long> ALARM = new MachineType<>("alarm", Codec.longs(), Codec.longs());
    private static final RaftOptions WITH_ALARM = Raft.options().machine(ALARM, Alarm::new);

    /**
     * A command sets a deadline that many milliseconds ahead. A query returns the deadline, or -1 if none is pending.
     */
    private static final class Alarm implements StateMachine<Long, Long> {
        private long deadlineMs = NO_DEADLINE;

        @Override
        public Long apply(CommandContext context, Long delayMs) {
            deadlineMs = context.timeMs() + delayMs;
            return context.timeMs();
        }

        @Override
        public Long query(Long ignored) {
            return deadlineMs == NO_DEADLINE ? -1 : deadlineMs;
        }

        @Override
        public long nextDeadlineMs() {
            return deadlineMs;
        }

        @Override
        public void onDeadline(CommandContext context) {
            deadlineMs = NO_DEADLINE;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(deadlineMs);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            deadlineMs = new DataInputStream(in).readLong();
        }
    }

    private record Constant(long result) implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long command) {
            return result;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    private static long setAlarm(QuiescentGroup group, long delayMs) {
        return group.scenario.await(replica(group.leader).machine(ALARM).submitAsync(delayMs));
    }

    private static long readAlarm(QuiescentGroup group, SimulatedHost host, Consistency consistency) {
        return group.scenario.await(replica(host).machine(ALARM).readAsync(0L, consistency));
    }

    /** Returns the tasks that a host runs and the packets that all hosts send in 20 s, once all groups are idle. */
    private static List<Long> idleCost(int groups, boolean isOneHostDown) {
        HostScenario scenario =
                HostScenario.of(3, 1, Raft.options(), name -> Raft.options().scrubBytesPerSecond(0));
        for (int i = 0; i < groups; i++) {
            scenario.grow("g" + i);
            scenario.append(scenario.host(i % 3), "g" + i, "first");
        }
        if (isOneHostDown) {
            scenario.host(2).kill();
        }
        scenario.awaitSilence();
        scenario.runFor(15_000); // for the journal's checkpoint
        long tasks = scenario.host(0).tasks();
        long packets = scenario.packets();
        scenario.runFor(20_000);
        return List.of(scenario.host(0).tasks() - tasks, scenario.packets() - packets);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idleGroupsRunNoTasksAndSendNothing(boolean isOneHostDown) {
        List<Long> one = idleCost(1, isOneHostDown);

        List<Long> many = idleCost(8, isOneHostDown);

        assertThat(many.get(0)).isLessThan(one.get(0) + 7);
        assertThat(many.get(1)).isLessThan(one.get(1) + 7);
    }

    @Test
    void idleStateMachinesRunNoTasks() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        setAlarm(group, 0);
        group.scenario.awaitSilence(NAME);
        long tasks = group.leader.tasks(LoopKind.MACHINES);

        group.scenario.runFor(20_000);

        assertThat(group.leader.tasks(LoopKind.MACHINES)).isEqualTo(tasks);
    }

    @Test
    void divergenceInAQuiescentGroupMovesTheLeadershipOnceAndItsAlarmLetsTheGroupQuiesce() {
        AtomicLong instances = new AtomicLong();
        QuiescentGroup group = new QuiescentGroup(
                3, 1, Raft.options().machine(ALARM, () -> new Constant(instances.incrementAndGet() == 1 ? 1 : 2)));
        group.scenario.runFor(5_000);
        setAlarm(group, 0);
        group.scenario.runFor(8_000);

        assertThat(replica(group.leader).status().term()).isEqualTo(2);
        group.scenario.runFor(10_000);
        assertThat(group.stepsDuring(10_000)).isZero();
        assertThat(group.scenario.hosts())
                .allSatisfy(host -> assertThat(replica(host).status().alarms()).hasSize(1));

        group.scenario.await(replica(group.leader)
                .replaceStateAsync(replica(group.leader).self().id()));
        group.scenario.runFor(30_000);

        assertThat(replica(group.leader).readiness().isReady()).isTrue();
        assertThat(group.scenario.hosts())
                .allSatisfy(host -> assertThat(replica(host).status().alarms()).isEmpty());
        assertThat(group.stepsDuring(10_000)).isZero();
        assertThat(group.scenario.hosts())
                .map(host -> replica(host).status().events().stream()
                        .filter(event -> event.kind() == MemberEvent.Kind.DIVERGED)
                        .count())
                .containsExactly(1L, 1L, 1L);
    }

    @Test
    void aSoleVoterQuiesces() {
        QuiescentGroup group = new QuiescentGroup(1, 1);
        assertThat(group.stepsDuring(10_000)).isZero();

        group.scenario.append(group.leader, NAME, "second");

        assertThat(group.scenario.read(group.leader, NAME)).containsExactly("first", "second");
    }

    @Test
    void aLeaderDoesNotQuiesceWithUncommittedEntries() {
        QuiescentGroup group = new QuiescentGroup(1, 1);
        group.leader.machine().stallLogFor(5_000_000_000L);

        var append = group.scenario.appendAsync(group.leader, QuiescentGroup.NAME, "second");
        group.scenario.runFor(4_000);

        assertThat(append).isNotDone();
        assertThat(QuiescentGroup.replica(group.leader).isQuiescent()).isFalse();
        group.scenario.await(append);
        group.awaitQuiescence(group.scenario.hosts());
    }

    @Test
    void replicatedTimeDoesNotStopDuringQuiescence() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        long startMs = setAlarm(group, 0);
        group.scenario.runFor(5_000);
        assertThat(group.stepsDuring(55_000)).isZero();

        assertThat(setAlarm(group, 0) - startMs).isBetween(59_900L, 60_100L);
    }

    @Test
    void leadershipIsReportedAndOutlastsQuiescence() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        group.awaitQuiescence(group.scenario.hosts());
        List<Boolean> leads = new ArrayList<>();

        QuiescentGroup.replica(group.leader).onLeadership(leadership -> leads.add(leadership.isPresent()));

        assertThat(group.stepsDuring(5_000)).isZero();
        setAlarm(group, 0);
        assertThat(leads).containsExactly(true);
    }

    @Test
    void aFollowerOfAQuiescentGroupReadsTheLeadersAttributes() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        group.awaitQuiescence(group.scenario.hosts());
        QuiescentGroup.replica(group.leader).setAttribute("url", "a");

        var read = QuiescentGroup.replica(group.follower(0)).readLeaderAttributes();
        group.scenario.runFor(100);

        assertThat(read.getNow(null)).containsEntry("url", "a");
    }

    @Test
    void aPendingDeadlineWakesTheGroupOnTime() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        long deadlineMs = setAlarm(group, 300_000) + 300_000;
        group.awaitQuiescence(group.scenario.hosts());
        RaftCore core = group.scenario.core(group.leader, NAME);
        long dueNanos = group.scenario.world().nowNanos() + (deadlineMs - core.replicatedTimeMs()) * 1_000_000;

        group.scenario.runFor((dueNanos - group.scenario.world().nowNanos()) / 1_000_000 - 1_000);
        assertThat(readAlarm(group, group.follower(0), Consistency.LOCAL)).isEqualTo(deadlineMs);
        group.scenario.runFor(2_000);

        assertThat(readAlarm(group, group.follower(0), Consistency.LOCAL)).isEqualTo(-1);
    }

    @Test
    void onlyReadsThatNeedTheLeaderWakeTheGroupAndNoneWaitsForATick() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        setAlarm(group, 0);
        for (Consistency consistency : Consistency.values()) {
            for (SimulatedHost host : List.of(group.leader, group.follower(0))) {
                group.scenario.awaitSilence(NAME);

                assertThat(group.scenario.millisUntil(
                                replica(host).machine(ALARM).readAsync(0L, consistency)))
                        .isLessThan(25);

                assertThat(replica(group.leader).isQuiescent()).isEqualTo(consistency == Consistency.LOCAL);
            }
        }
    }

    @Test
    void aLeaseThatOutlastsTheTicksStillDelaysTheElection() {
        QuiescentGroup group = new QuiescentGroup(3, 1, WITH_ALARM);
        group.scenario.runFor(5_000);
        readAlarm(group, group.leader, Consistency.LEASE);
        group.awaitQuiescence(group.scenario.hosts());
        group.leader.kill();

        assertThat(group.millisUntilLeaderAmong(group.followers)).isBetween(600L, 1_000L);
    }

    @Test
    void aSnapshotFallsDueByAge() {
        RaftOptions options = WITH_ALARM.compaction(CompactionPolicy.never().orAfter(Duration.ofSeconds(40)));
        QuiescentGroup group = new QuiescentGroup(3, 1, options);
        for (int snapshots = 1; snapshots <= 2; snapshots++) {
            setAlarm(group, 0);
            group.scenario.runFor(51_000);

            assertThat(replica(group.follower(0)).status().events())
                    .filteredOn(event -> event.kind() == MemberEvent.Kind.SNAPSHOT_TAKEN)
                    .hasSize(snapshots);
        }
    }

    private static final class BlockingAlarms implements Supplier<Alarm>, BlockingSnapshots {
        @Override
        public Alarm get() {
            return new Alarm();
        }
    }

    @Test
    void idleGroupTakesTurnsAtASnapshotAndQuiescesAgain() {
        RaftOptions options = Raft.options()
                .machine(ALARM, new BlockingAlarms())
                .compaction(CompactionPolicy.never().orAfter(Duration.ofSeconds(40)));
        QuiescentGroup group = new QuiescentGroup(3, 1, options);
        setAlarm(group, 0);

        group.scenario.runFor(55_000);

        assertThat(group.scenario.hosts())
                .allMatch(host -> replica(host).status().vitals().storage().snapshotsTaken() == 1);
        assertThat(group.stepsDuring(10_000)).isZero();
    }

    @Test
    void entriesExpireByAgeAndTheGroupThenFallsSilent() {
        QuiescentGroup group = new QuiescentGroup(3, 1, Raft.options().retainAge(Duration.ofSeconds(100)));
        long index = group.scenario.append(group.leader, NAME, "second").index();
        group.scenario.runFor(90_000);
        assertThat(group.scenario.hosts()).allMatch(host -> replica(host).log().firstIndex() <= index);

        group.scenario.runFor(60_000);

        assertThat(group.scenario.hosts()).allMatch(host -> replica(host).log().firstIndex() > index);
        assertThat(group.stepsDuring(20_000)).isZero();
    }

    @Test
    void anUnresponsiveMemberIsRemovedOnTime() {
        QuiescentGroup group = new QuiescentGroup(3, 1, Raft.options().removeSilentAfter(Duration.ofSeconds(30)));
        assertThat(group.stepsDuring(60_000)).isZero();
        group.follower(0).kill();
        group.scenario.runFor(2_000);
        assertThat(group.stepsDuring(26_000)).isZero();
        assertThat(replica(group.leader).roster().voters()).hasSize(3);

        group.scenario.runFor(3_000);

        assertThat(replica(group.leader).roster().voters()).hasSize(2);
    }

    @Test
    void leadershipIsTransferredAndMembersChangeAfterQuiescence() {
        QuiescentGroup group = new QuiescentGroup(3, 1);
        HostScenario scenario = group.scenario;
        SimulatedHost target = group.follower(0);
        scenario.runFor(10_000);
        scenario.await(replica(group.follower(1))
                .transferLeadershipAsync(replica(target).self().id()));
        assertThat(scenario.awaitLeader(NAME)).isSameAs(target);
        scenario.awaitSilence(NAME);

        SimulatedHost added = scenario.addHost();
        scenario.join(added, NAME, group.leader);
        scenario.awaitSilence(NAME);
        scenario.leave(group.leader, NAME);
        group.awaitQuiescence(scenario.othersThan(group.leader));

        assertThat(replica(added).roster().voters()).hasSize(3);
    }

    @Test
    void allGroupsOfALostHostGetALeaderInOneElection() {
        HostScenario scenario = HostScenario.of(3, 1);
        List<String> names = IntStream.range(0, 12).mapToObj(i -> "g" + i).toList();
        names.forEach(scenario::grow);
        scenario.awaitSilence();
        List<Long> terms = names.stream()
                .map(name -> scenario.core(scenario.host(1), name).term() + 1)
                .toList();

        scenario.cutOff(scenario.host(0));
        scenario.runFor(1_300);

        assertThat(names)
                .map(name -> scenario.core(scenario.host(1), name).term())
                .isEqualTo(terms);
        assertThat(names).allMatch(name -> scenario.core(scenario.host(1), name).canCommit());
    }

    private record Migrated(long checksum) implements StateMachine<Long, Long> {
        @Override
        public OptionalLong migrationChecksum() {
            return OptionalLong.of(checksum);
        }

        @Override
        public Long apply(CommandContext context, Long command) {
            return checksum;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void groupWithoutCommandsRecordsItsMigrationsAndQuiesces() {
        MachineType<Long, Long> type = new MachineType<>("app", Codec.longs(), Codec.longs(), "service");
        AtomicLong checksum = new AtomicLong(1);
        QuiescentGroup group =
                new QuiescentGroup(3, 1, Raft.options().machine(type, () -> new Migrated(checksum.get())));
        assertThat(group.stepsDuring(10_000)).isZero();

        checksum.set(2);
        group.scenario.hosts().forEach(SimulatedHost::kill);
        group.scenario.hosts().forEach(group.scenario::restart);

        assertThatThrownBy(() ->
                        group.scenario.await(replica(group.leader).machine(type).submitAsync(0L)))
                .hasStackTraceContaining("Undo that edit");
    }
}
