package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Leadership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code Member.onLeadership} reports when a member leads and has applied the log, and when that ends. */
@Tag("extended")
final class LeadershipSignalTest {
    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<Optional<Leadership>> signals = new ArrayList<>();

    /** Lets time pass, and checks all signals so far: true means "leads", and false means "does not lead". */
    private void assertSignals(Boolean... arePresent) {
        cluster.runFor(3_000);
        assertThat(signals).map(Optional::isPresent).containsExactly(arePresent);
    }

    @Test
    void theIndexOfARawLogCoversEarlierTerms() {
        cluster.grow(2);
        SimulatedMachine successor = cluster.othersThan(cluster.leader()).get(0);
        member(successor).onLeadership(signals::add);
        long index = cluster.await(append(successor, "x")).index();

        cluster.await(member(successor).transferLeadershipAsync());

        assertSignals(false, true);

        // The reported index is that of the new leader's first entry.
        assertThat(signals.get(1))
                .contains(new Leadership(member(successor).term().number(), index + 1));
    }

    @Test
    void losingTheQuorumEndsTheLeadership() {
        cluster.grow(3);
        SimulatedMachine leader = cluster.leader();
        member(leader).onLeadership(signals::add);

        cluster.cutOff(leader, cluster.othersThan(leader));

        assertSignals(true, false);
    }

    @Test
    void aHaltSuspendsTheLeadershipUntilTheCommandIsSkipped() {
        SimulatedMachine only = cluster.grow(1, registering(List.of(A))).get(0);
        cluster.runFor(1_000);
        member(only).onLeadership(signals::add);

        cluster.failureOf(submit(only, A, "!")); // throws, and so halts the state machine
        assertSignals(true, false);

        cluster.await(member(only).skipAsync(status(only).haltedIndex()));
        assertSignals(true, false, true);
    }
}
