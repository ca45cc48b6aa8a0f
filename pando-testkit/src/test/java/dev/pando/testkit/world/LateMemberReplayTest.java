package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A member that joins after an upgrade applies old commands with the new release. It must end up with the results of
 * the old release. A payment adds 110 at the old prices, and 125 at the new ones.
 */
final class LateMemberReplayTest extends ReleasesScenario {
    private final UnaryOperator<RaftOptions> oldPrices = withPrice(110);
    private final UnaryOperator<RaftOptions> newPrices = withPrice(125);

    /** Only a payment of 100 has a fee, and each result is its own command's price, so no later result shows it. */
    private static UnaryOperator<RaftOptions> withPrice(long priceOf100) {
        return options -> options.compaction(log -> false).machine(SumMachine.TYPE, () -> new SumMachine() {
            @Override
            public Long apply(CommandContext context, Long amount) {
                long price = amount == 100 ? priceOf100 : amount;
                super.apply(context, price);
                return price;
            }
        });
    }

    private void addOnes(SimulatedMachine via, int count) {
        Stream<CompletableFuture<Long>> results =
                Stream.generate(() -> SumMachine.on(via).submitAsync(1L)).limit(count);
        cluster.await(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)));
    }

    private void restart(SimulatedMachine machine, UnaryOperator<RaftOptions> release) {
        close(machine);
        resume(List.of(machine), release);
    }

    private SimulatedMachine beginJoin(SimulatedMachine via, UnaryOperator<RaftOptions> release) {
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(release);
        assertThat(joiner.start(Intent.JOIN, List.of(via.address()))).isNull();
        return joiner;
    }

    @Test
    void memberThatJoinsSeveralRestartsAfterTheUpgradeCopiesTheOldResults() {
        SimulatedMachine first = cluster.grow(1, oldPrices).get(0);
        pay(first);
        for (int restarts = 0; restarts < 3; restarts++) {
            restart(first, newPrices);
            addOnes(first, 1);
        }

        SimulatedMachine joiner = beginJoin(first, newPrices);
        cluster.runFor(10_000);

        assertServe(List.of(first, joiner), 113);
    }

    @Test
    void snapshotOfARunWithoutCommandsKeepsTheOldResults() {
        SimulatedMachine first = cluster.grow(1, oldPrices).get(0);
        pay(first);
        restart(first, newPrices);
        cluster.await(member(first).compactAsync());
        restart(first, newPrices);
        addOnes(first, 1);
        restart(first, newPrices);

        SimulatedMachine joiner = beginJoin(first, newPrices);
        cluster.runFor(10_000);

        assertServe(List.of(first, joiner), 111);
    }

    @Test
    void memberThatJoinsWithTheSameReleaseAfterSeveralRestartsCopiesNothing() {
        SimulatedMachine first = cluster.grow(1, oldPrices).get(0);
        for (int restarts = 0; restarts < 2; restarts++) {
            pay(first);
            restart(first, oldPrices);
            pay(first);
            pay(first);
            resume(List.of(first), oldPrices); // after a kill
        }
        pay(first);

        SimulatedMachine joiner = beginJoin(first, oldPrices);
        cluster.runFor(10_000);

        assertServe(List.of(first, joiner), 770);
        assertThat(snapshotCount(joiner)).isZero();
    }

    @Test
    void replayAfterSeveralRestartsIsStillChecked() {
        SimulatedMachine only = cluster.grow(1, oldPrices).get(0);
        pay(only);
        restart(only, oldPrices);
        addOnes(only, 1);
        pay(only);

        resume(List.of(only), newPrices);

        assertThat(member(only).readiness().state()).isEqualTo(Readiness.State.HALTED);
    }

    @Test
    void memberThatJoinsManyCommandsAfterTheUpgradeCopiesTheOldResults() {
        SimulatedMachine first = cluster.grow(1, oldPrices).get(0);
        addOnes(first, 1);
        pay(first);
        restart(first, newPrices);
        addOnes(first, 3_000);

        SimulatedMachine joiner = beginJoin(first, newPrices);
        cluster.runFor(10_000);

        assertServe(List.of(first, joiner), 3_111);
    }

    @Test
    void memberThatIsClosedWhileItJoinsStillCopiesTheOldResults() {
        SimulatedMachine first = cluster.grow(1, oldPrices).get(0);
        pay(first);
        restart(first, newPrices);
        long missedIndex = member(first).status().commitIndex();
        SimulatedMachine joiner = beginJoin(first, newPrices);
        cluster.runUntil(() -> appliedIndex(joiner) >= missedIndex, 10_000, "the missed command is applied");
        cluster.runFor(60); // until it has applied its own addition

        restart(joiner, newPrices);

        assertServe(List.of(first, joiner), 110);
    }
}
