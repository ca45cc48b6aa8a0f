package dev.pando.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class BootstrapPlanTest {
    private final BootstrapPlan ours = new BootstrapPlan(List.of("the peers a:1,b:1", "no backup to restore"));

    @Test
    void onlyTheSettingsThatDifferAreNamed() {
        BootstrapPlan theirs = new BootstrapPlan(List.of("the peers a:1,b:1", "a backup to restore"));

        assertThat(ours.explainDifference("b:1", theirs.describe("b:1")))
                .isEqualTo("It has a backup to restore, where this member expects no backup to restore. Give all"
                        + " peers the same settings.");
    }

    @Test
    void aPeerThatAdvertisesAnotherAddressIsNotEmpty() {
        assertThat(ours.emptyId("a:1")).isEqualTo(ours.emptyId("A:1")).isNotEqualTo(ours.emptyId("b:1"));
        assertThat(ours.explainDifference("b:1", ours.describe("a:1")))
                .startsWith("It has the address a:1, where this member expects the address b:1.");
    }

    @Test
    void witnessDiffersFromAFullMemberOnlyInSharedSettings() {
        BootstrapPlan full = new BootstrapPlan(List.of("peers", "a map", "1 s", "1 MiB", "a backup"));
        BootstrapPlan slower = new BootstrapPlan(List.of("peers", "no map", "2 s", "1 MiB", "no backup"));

        assertThat(full.ofWitness().explainDifference("a:1", full.describe("a:1")))
                .isNull();
        assertThat(full.explainDifference("a:1", slower.ofWitness().describe("a:1")))
                .startsWith("It has 2 s, where this member expects 1 s.")
                .contains("--election-timeout");
    }
}
