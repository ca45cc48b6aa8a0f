package dev.pando.testkit.situation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.env.WakeCause;
import dev.pando.storage.journal.JournalEvent;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.Simulation;
import dev.pando.testkit.SimulationOptions;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SituationTest {
    @Test
    void coverageGoalsExcludeSituationsThatTheLogUseCannotReach() {
        assertThat(Simulation.situations(LogUse.ANY)).last().isEqualTo("LEADER_FALSELY_SUSPECTED");
        assertThat(outOfReach(LogUse.ANY)).isEmpty();
        assertThat(outOfReach(LogUse.MACHINES)).isEqualTo(EnumSet.of(Situation.LISTENER_FELL_BEHIND));
        assertThat(outOfReach(LogUse.RAW))
                .isEqualTo(EnumSet.of(
                        Situation.MACHINES_HALTED,
                        Situation.COMMAND_SKIPPED,
                        Situation.READ_BY_LEASE,
                        Situation.BAD_COMMAND_REJECTED,
                        Situation.SERVED_BESIDE_HALT,
                        Situation.MACHINE_RETIRED,
                        Situation.UNUSED_MACHINE_WITHDRAWN,
                        Situation.SNAPSHOT_THREW,
                        Situation.UNHEALTHY_JOIN_FAILED,
                        Situation.UNHEALTHY_LEADER_REPLACED,
                        Situation.DIVERGED_MEMBER_HALTED,
                        Situation.RESTORE_FAILED,
                        Situation.SKIPPED_COMMAND_UNDONE,
                        Situation.DEADLINE_FIRED_WITHOUT_COMMAND,
                        Situation.DEADLINE_FIRED_BY_ANOTHER_LEADER));
    }

    @Test
    void everyEventOfAHostIsAGoalWithGroups() {
        assertThat(Simulation.situations(SimulationOptions.DEFAULT.groups(2)))
                .containsAll(Stream.of(JournalEvent.values())
                        .map(event -> "JOURNAL_" + event)
                        .toList())
                .containsAll(Stream.of(WakeCause.values())
                        .map(cause -> "WOKEN_BY_" + cause)
                        .toList())
                .contains("GROUP_DELETED", "SNAPSHOT_INSTALLED")
                .doesNotContain("LISTENER_FELL_BEHIND");
        assertThat(Simulation.situations(SimulationOptions.DEFAULT)).isEqualTo(Simulation.situations(LogUse.ANY));
    }

    private static Set<Situation> outOfReach(LogUse use) {
        return EnumSet.range(Situation.ENTRY_TRUNCATED, Situation.LEADER_FALSELY_SUSPECTED).stream()
                .filter(situation -> !Simulation.situations(use).contains(situation.name()))
                .collect(Collectors.toSet());
    }
}
