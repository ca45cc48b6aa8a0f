package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.lab.demo.PlannedKill.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlannedKillTest {
    @Test
    void sameSeedGeneratesTheSameKills() {
        assertThat(generated(7)).isEqualTo(generated(7)).isNotEqualTo(generated(8));
    }

    @Test
    void everyCombinationOfStepVictimLeaverAndAbandonmentIsGenerated() {
        Set<List<Object>> generated = new HashSet<>();
        for (PlannedKill kill : generated(1)) {
            generated.add(List.of(kill.step(), kill.isOfSeed(), kill.isAbandoned(), kill.seedLeaves()));
        }

        assertThat(generated).hasSize(Step.values().length * 8);
    }

    @Test
    void joinIsAbandonedOnlyIfTheJoinerIsKilledBeforeItHasJoined() {
        assertThat(kill(Step.LAUNCHED, false, false).abandonsJoin()).isTrue();
        assertThat(kill(Step.ADDED, false, false).abandonsJoin()).isTrue();
        assertThat(kill(Step.VOTER, false, true).abandonsJoin()).isTrue();
        assertThat(kill(Step.JOINED, false, false).abandonsJoin()).isFalse();
        assertThat(kill(Step.ADDED, true, false).abandonsJoin()).isFalse();
        assertThat(kill(Step.ASKED, false, false).abandonsJoin()).isFalse();
        assertThat(new PlannedKill(Step.ADDED, 0, false, false, false).abandonsJoin())
                .isFalse();
    }

    @Test
    void leaveIsAbandonedOnlyIfTheLeavingMemberIsKilled() {
        assertThat(kill(Step.ASKED, false, false).abandonsLeave()).isTrue();
        assertThat(kill(Step.REMOVED, true, true).abandonsLeave()).isTrue();
        assertThat(kill(Step.ASKED, true, false).abandonsLeave()).isFalse();
        assertThat(kill(Step.ASKED, false, true).abandonsLeave()).isFalse();
        assertThat(kill(Step.JOINED, false, false).abandonsLeave()).isFalse();
    }

    @Test
    void toStringDescribesThePlan() {
        assertThat(new PlannedKill(Step.ADDED, 12, false, true, true))
                .hasToString("the seed leaves; the joiner is killed 12 ms after the joiner was added to the cluster,"
                        + " and its membership change is abandoned");
        assertThat(new PlannedKill(Step.ASKED, 3, true, false, false))
                .hasToString("the joiner leaves; the seed is killed 3 ms after the leave was requested");
    }

    private static PlannedKill kill(Step step, boolean isOfSeed, boolean seedLeaves) {
        return new PlannedKill(step, 0, isOfSeed, true, seedLeaves);
    }

    private static List<PlannedKill> generated(long seed) {
        Random random = new Random(seed);
        return Stream.generate(() -> PlannedKill.random(random)).limit(2000).toList();
    }
}
