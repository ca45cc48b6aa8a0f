package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.Readiness;
import dev.pando.Usage;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that work through a backlog of slow commands release results, serve reads and stay ready meanwhile. */
@Tag("extended")
final class BacklogTest {
    private static final long COMMAND_NANOS = 200_000_000;

    /** These commands take 20 s, which is four times the limit for being stuck or behind. */
    private static final int COMMANDS = 100;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final Set<SimulatedMachine> slow = new HashSet<>();
    private boolean isReplaySlow;

    private void grow(int members) {
        SimulatedMachine first = create();
        cluster.up(first, Intent.START);
        for (int i = 1; i < members; i++) {
            cluster.up(create(), Intent.JOIN, first);
        }
        cluster.runFor(2_000);
    }

    private SimulatedMachine create() {
        SimulatedMachine machine = cluster.machine();
        machine.tune(options -> options.machine(SumMachine.TYPE, () -> new SumMachine() {
            /** Pando calls this before a replay too, which then begins with a backlog. */
            @Override
            public Optional<Usage> usage() {
                if (isReplaySlow) {
                    machine.spendInStateMachine(COMMAND_NANOS);
                }
                return Optional.empty();
            }

            @Override
            public Long apply(CommandContext context, Long command) {
                if (slow.contains(machine)) {
                    machine.spendInStateMachine(COMMAND_NANOS);
                }
                return super.apply(context, command);
            }
        }));
        return machine;
    }

    /** Submits one command, and then the others while that one keeps the slow members busy. */
    private List<CompletableFuture<Long>> load(SimulatedMachine through) {
        List<CompletableFuture<Long>> results = new ArrayList<>();
        results.add(SumMachine.on(through).submitAsync(1L));
        cluster.await(results.get(0));
        while (results.size() < COMMANDS) {
            results.add(SumMachine.on(through).submitAsync(1L));
        }
        return results;
    }

    private static long countDone(List<CompletableFuture<Long>> results) {
        return results.stream().filter(CompletableFuture::isDone).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void resultsAndReadsFlowAndEveryMemberStaysReady(int members) {
        grow(members);
        slow.addAll(cluster.machines());
        SimulatedMachine leader = cluster.leader();
        List<CompletableFuture<Long>> results = load(leader);

        for (int second = 0; second < 12; second++) {
            long doneBefore = countDone(results);
            CompletableFuture<Long> read = SumMachine.on(leader).readAsync(0L, Consistency.LOCAL);
            cluster.runFor(1_000);

            assertThat(countDone(results) - doneBefore).isBetween(1L, 10L);
            assertThat(read.getNow(-1L)).isBetween(doneBefore, countDone(results));
            for (SimulatedMachine machine : cluster.machines()) {
                assertThat(member(machine).readiness()).isEqualTo(Readiness.READY);
            }
        }

        assertThat(results.stream().map(cluster::await))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, COMMANDS).boxed().toList());
        assertThat(member(leader).term().number()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatIsSlowerThanTheOthersIsCatchingUp(boolean isLeader) {
        grow(3);
        SimulatedMachine follower = cluster.othersThan(cluster.leader()).get(0);
        SimulatedMachine slowest = isLeader ? cluster.leader() : follower;
        slow.add(slowest);
        List<CompletableFuture<Long>> results = load(slowest);

        cluster.runFor(8_000);

        assertThat(member(slowest).readiness().state()).isEqualTo(Readiness.State.CATCHING_UP);
        assertThat(cluster.await(results.get(COMMANDS - 1))).isEqualTo(COMMANDS);
    }

    @Test
    void memberThatReplaysItsLogAloneIsNotReady() {
        grow(1);
        SimulatedMachine only = cluster.leader();
        cluster.await(load(only).get(COMMANDS - 1));
        only.kill();
        slow.add(only);
        isReplaySlow = true;
        only.start(Intent.RESUME, List.of());

        cluster.runFor(8_000);

        assertThat(member(only).readiness().state()).isEqualTo(Readiness.State.CATCHING_UP);
    }
}
