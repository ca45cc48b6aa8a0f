package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.HostScenario.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.Readiness;
import dev.pando.StateMachine;
import dev.pando.testkit.world.ResultsFiles;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rollout restarts one of three hosts with a new release, and waits for that host's readiness. */
@Tag("extended")
final class HostRolloutTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("fee", Codec.longs(), Codec.longs());
    private static final List<String> GROUPS = List.of("a", "b", "c", "d");

    private final HostScenario scenario = HostScenario.of(3, /* seed= */ 1, Raft.options(), name -> Raft.options());
    private final SimulatedHost restarted = scenario.host(2);

    /** Returns each command, except that a faulty release adds 1 to the positive ones. */
    private record Echo(boolean isFaulty) implements StateMachine<Long, Long> {
        @Override
        public Long apply(CommandContext context, Long command) {
            return isFaulty && command > 0 ? command + 1 : command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    HostRolloutTest() {
        scenario.hosts().forEach(host -> deploy(host, /* isFaulty= */ false));
    }

    private void deploy(SimulatedHost host, boolean isFaulty) {
        host.kill();
        ResultsFiles.delete(host.machine()); // leaves the comparison to the other replicas
        host.tuneGroups(options -> options.machine(TYPE, () -> new Echo(isFaulty)));
        assertThat(host.start()).isNull();
    }

    /** Creates the groups on some hosts. Only the first {@code affected} have a command that the fault changes. */
    private void createGroups(int affected, SimulatedHost... hosts) {
        scenario.runFor(100);
        for (String group : GROUPS) {
            scenario.grow(group, hosts);
            long command = GROUPS.indexOf(group) < affected ? 1 : 0;
            scenario.await(member(scenario.host(0), group).machine(TYPE).submitAsync(command));
        }
        scenario.runFor(5_000);
    }

    private static Readiness readiness(SimulatedHost host) {
        return host.runtime().readiness();
    }

    private void assertNeverReady(SimulatedHost host) {
        for (int millis = 0; millis < 10_000; millis += 5) {
            assertThat(readiness(host).isReady()).as("after %d ms", millis).isFalse();
            scenario.runFor(5);
        }
    }

    @Test
    void hostWhoseReplicasAreMostlyOutvotedIsNeverReady() {
        createGroups(/* affected= */ 3);

        deploy(restarted, /* isFaulty= */ true);

        assertNeverReady(restarted);
        assertThat(readiness(restarted).state()).isEqualTo(Readiness.State.HALTED);
        assertThat(readiness(restarted).reason()).contains("4 replica(s), 3 have failed or halted, and 0");
        assertThat(scenario.othersThan(restarted))
                .allMatch(host -> readiness(host).isReady());
    }

    @Test
    void oneBadGroupLeavesTheHostReady() {
        createGroups(/* affected= */ 1);

        deploy(restarted, /* isFaulty= */ true);
        scenario.runFor(10_000);

        assertThat(member(restarted, "a").readiness().state()).isEqualTo(Readiness.State.HALTED);
        assertThat(readiness(restarted)).isEqualTo(Readiness.READY);
    }

    @Test
    void correctReleaseIsReadyOnceItsReplaysAreConfirmed() {
        createGroups(/* affected= */ 4);

        deploy(restarted, /* isFaulty= */ false);

        assertThat(readiness(restarted).state()).isEqualTo(Readiness.State.CATCHING_UP);
        scenario.runUntil(() -> readiness(restarted).isReady(), 2_500, "the host's readiness");
    }

    @Test
    void hostInADisputeIsNeverReadyAndItsGroupsQuiesce() {
        createGroups(/* affected= */ 4, scenario.host(0), restarted);

        deploy(restarted, /* isFaulty= */ true);

        assertNeverReady(restarted);
        assertThat(readiness(restarted).reason()).contains("4 have restarted and are not confirmed");
        assertThat(GROUPS).allMatch(group -> member(restarted, group).isQuiescent());
    }

    @Test
    void afterARestartOfAllEachIdleGroupInADisputeHasOneReadyReplica() {
        createGroups(/* affected= */ 4, scenario.host(0), restarted);
        deploy(restarted, /* isFaulty= */ true);
        scenario.runFor(10_000);

        deploy(scenario.host(0), /* isFaulty= */ false);
        deploy(restarted, /* isFaulty= */ true);
        scenario.runFor(20_000);

        for (String group : GROUPS) {
            assertThat(List.of(scenario.host(0), restarted))
                    .filteredOn(host -> member(host, group).readiness().isReady())
                    .hasSize(1);
        }
        assertThat(scenario.hosts()).allMatch(host -> readiness(host).isReady());
    }

    @Test
    void newReplicasDoNotTakeAHostOutOfService() {
        createGroups(/* affected= */ 0);
        SimulatedHost down = scenario.host(1);
        down.kill();
        List<CompletableFuture<?>> joins = IntStream.range(0, 10)
                .<CompletableFuture<?>>mapToObj(
                        number -> restarted.runtime().join("new-" + number, List.of(down.address())))
                .toList();

        scenario.runFor(100);

        assertThat(joins).noneMatch(CompletableFuture::isDone);
        assertThat(readiness(restarted)).isEqualTo(Readiness.READY);
    }
}
