package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.HostStatus;
import dev.pando.HostStatus.Conditions;
import dev.pando.HostStatus.Replicas;
import dev.pando.HostedGroup;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metrics of simulated hosts. */
@Tag("extended")
class HostStatusTest {
    private static final MachineType<String, Long> FAULTY = new MachineType<>("faulty", Codec.strings(), Codec.longs());

    private static HostStatus status(SimulatedHost host) {
        return host.runtime().status();
    }

    /** Returns three hosts with two idle groups, both led by the first host. */
    private static HostScenario twoGroups() {
        HostScenario s = HostScenario.of(3, 1);
        List.of("a", "b").forEach(s::grow);
        s.awaitSilence();
        assertThat(List.of(s.awaitLeader("a"), s.awaitLeader("b"))).containsOnly(s.host(0));
        return s;
    }

    /** Reads what the HTTP API's list of groups reads. */
    private static void listGroups(SimulatedHost host) {
        List<HostedGroup> groups = host.runtime().groups();
        assertThat(groups).map(HostedGroup::name).containsExactly("a", "b");
        assertThat(groups)
                .allMatch(group ->
                        HostScenario.member(host, group.name()).status().canCommit());
    }

    @Test
    void idleGroupsAreCountedAndListedWithoutWakingThem() {
        HostScenario s = twoGroups();
        long steps = s.steps("a") + s.steps("b");

        for (int second = 0; second < 5; second++) {
            assertThat(s.hosts())
                    .map(host -> status(host).conditions())
                    .containsExactly(
                            new Conditions(2, 2, 0, 0, 0, 0, 0, 0, 0, /* partlyCompared= */ 0, /* failing= */ 0),
                            new Conditions(0, 2, 0, 0, 0, 0, 0, 0, 0, /* partlyCompared= */ 0, /* failing= */ 0),
                            new Conditions(0, 2, 0, 0, 0, 0, 0, 0, 0, /* partlyCompared= */ 0, /* failing= */ 0));
            s.hosts().forEach(HostStatusTest::listGroups);
            s.runFor(1_000);
        }

        assertThat(s.steps("a") + s.steps("b")).isEqualTo(steps);
        assertThat(status(s.host(0)).replicas()).isEqualTo(new Replicas(0, 2, 0, 0, 10_000));
        assertThat(status(s.host(0)).connectedHosts())
                .containsExactlyInAnyOrder(s.host(1).address(), s.host(2).address());
    }

    @Test
    void theLeadersReportALostHostAndThenALostQuorum() {
        HostScenario s = twoGroups();
        s.host(2).kill();
        for (int i = 0; i < 7; i++) {
            s.append(s.host(0), "a", "entry");
        }
        s.awaitSilence();

        assertThat(status(s.host(0)).conditions())
                .isEqualTo(new Conditions(2, 2, 0, 0, 0, 0, 0, 2, 2, /* partlyCompared= */ 0, /* failing= */ 0));
        assertThat(status(s.host(0)).worst().lag())
                .isGreaterThanOrEqualTo(7)
                .isEqualTo(QuiescentGroup.statusOf(
                                s.host(2), HostScenario.member(s.host(0), "a").status())
                        .lag());
        assertThat(status(s.host(0)).connectedHosts()).containsExactly(s.host(1).address());

        s.host(1).kill();
        s.runFor(5_000);

        assertThat(status(s.host(0)).conditions())
                .isEqualTo(new Conditions(0, 0, 2, 2, 2, 0, 0, 0, 0, /* partlyCompared= */ 0, /* failing= */ 0));
    }

    @Test
    void totalsKeepTheCountsOfReplicasThatStopMoveOrAreDeleted() {
        HostScenario s = HostScenario.of(2, 1);
        SimulatedHost host = s.host(0);
        List<String> groups = List.of("stopped", "moved", "deleted");
        for (String group : groups) {
            s.start(host, group);
            s.append(host, group, "four");
        }
        s.join(s.host(1), "moved", host);
        s.awaitSilence();
        HostStatus.Totals before = status(host).totals();
        long entryBytes =
                HostScenario.member(host, "moved").status().vitals().appends().bytes();

        s.await(host.runtime().stop("stopped"));
        s.leave(host, "moved");
        s.delete(host, "deleted");

        HostStatus after = status(host);
        assertThat(after.replicas()).isEqualTo(new Replicas(0, 0, 1, 0, 10_000));
        assertThat(List.of(before, after.totals()))
                .map(totals -> List.of(totals.appends(), totals.appendedBytes()))
                .containsOnly(List.of(3L, 3 * entryBytes));
        assertThat(after.totals())
                .usingRecursiveComparison()
                .withEqualsForType((now, earlier) -> now >= earlier, Long.class)
                .isEqualTo(before);

        s.await(host.runtime().resume("stopped"));
        s.append(host, "stopped", "four");

        assertThat(status(host).totals().appends())
                .isEqualTo(3
                        + HostScenario.member(host, "stopped")
                                .status()
                                .vitals()
                                .appends()
                                .count());
    }

    @Test
    void theJournalCountsCommitsAndCheckpointsAndAStalledDiskShows() {
        HostScenario s = HostScenario.of(1, 1);
        SimulatedHost host = s.host(0);
        s.start(host, "a");
        s.append(host, "a", "opens the session");
        s.runFor(30_000);
        HostStatus.Storage before = status(host).storage();

        s.append(host, "a", "entry");
        s.runFor(15_000);

        assertThat(status(host).storage())
                .isEqualTo(new HostStatus.Storage(
                        HostScenario.member(host, "a")
                                .status()
                                .vitals()
                                .storage()
                                .logBytes(),
                        0,
                        false,
                        before.journalCommits() + 1,
                        before.journalBytes() + 4096,
                        before.checkpoints() + 1));

        host.machine().stallDiskFor(TimeUnit.SECONDS.toNanos(60));
        s.runFor(2_000);

        assertThat(status(host).storage().isStalled()).isTrue();
    }

    @Test
    void aHaltedStateMachineAndAFailedReplicaAreCounted() {
        AtomicInteger starts = new AtomicInteger();
        HostScenario s = HostScenario.of(1, 1, Raft.options(), group -> {
            if (group.equals("failing") && starts.incrementAndGet() > 1) {
                throw new IllegalStateException("No such tenant.");
            }
            return Raft.options().machine(FAULTY, Faulty::new);
        });
        SimulatedHost host = s.host(0);
        List.of("failing", "halting", "healthy").forEach(group -> s.start(host, group));
        s.restart(host);

        s.failureOf(HostScenario.member(host, "halting").machine(FAULTY).submitAsync("anything"));
        s.runFor(100);

        assertThat(status(host).replicas()).isEqualTo(new Replicas(0, 2, 0, 1, 10_000));
        assertThat(status(host).conditions())
                .isEqualTo(new Conditions(2, 0, 0, 0, 1, 1, 0, 1, 0, /* partlyCompared= */ 0, /* failing= */ 0));
    }

    @Test
    void failureOfAnIdleFollowerIsCountedAndReachesItsLeader() {
        HostScenario s = twoGroups();

        s.failureOf(
                HostScenario.member(s.host(1), "a").log().project(() -> null).closed());
        s.runFor(5_000);

        assertThat(s.hosts()).map(host -> status(host).conditions().failing()).containsExactly(0, 1, 0);
        assertThat(s.hosts()).map(host -> status(host).conditions().quiescent()).containsOnly(2);
        assertThat(HostScenario.member(s.host(0), "a").status().failures())
                .hasSize(1)
                .isEqualTo(HostScenario.member(s.host(1), "a").status().failures());
    }

    private static final class Faulty implements StateMachine<String, Long> {
        @Override
        public Long apply(CommandContext context, String command) {
            throw new IllegalStateException("A bug.");
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
