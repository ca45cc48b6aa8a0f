package dev.pando.campaigns.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Explores every order of events in small clusters. The mutants in dev/mutants show that this can find bugs. */
@Tag("slow")
final class ExplorationTest {
    static Stream<NamedBounds> quick() {
        return Arrays.stream(NamedBounds.values()).filter(NamedBounds::isQuick);
    }

    @ParameterizedTest
    @MethodSource("quick")
    void noOrderOfEventsViolatesAnInvariant(NamedBounds named) {
        ExplorationResult result = Exploration.run(named.bounds(), ExplorationListener.NONE);
        assertThat(result.violation()).as("%s", result.trace()).isNull();
        assertThat(result.isExhaustive()).isTrue();
        assertThat(result.collisionProbability()).isLessThan(1e-5);
        long minStates = switch (named) {
            case REPETITION -> 7_000;
            case PRE_VOTES -> 80_000;
            case ANY_ORDER -> 350_000;
            case ONE_TO_TWO_TO_ONE -> 220_000;
            case ONE_TO_ONE -> 330_000;
            case COMPACTION -> 500_000;
            case SWAP -> 750_000;
            case THREE_TO_ONE_AT_ONCE -> 900_000;
            case JOINING_BY_SNAPSHOT -> 750_000;
            case SLOW_DISKS -> 1_000_000;
            case ELECTIONS -> 1_300_000;
            case TWO_TO_THREE -> 1_500_000;
            case THREE_TO_ONE -> 2_200_000;
            case ANNOUNCED_READS -> 1_700_000;
            case ANNOUNCED_ELECTIONS -> 1_000_000;
            case ANNOUNCED_SWAP -> 3_200_000;
            case ANNOUNCED_SWAP_AND_ELECTION -> 80_000;
            case ANNOUNCED_DIVERGED_LOGS -> 150_000;
            case FIGURE_3_7 -> 6_000_000;
            case REPLICATION, SLOW_FIGURE_3_7, CRASH_AND_LOSS, THREE_ENTRIES ->
                throw new AssertionError(named + " takes minutes.");
        };
        assertThat(result.states()).isGreaterThan(minStates);
    }
}
