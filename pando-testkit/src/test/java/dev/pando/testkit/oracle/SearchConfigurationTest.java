package dev.pando.testkit.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Search configurations are equal only if their sets and states are, even if their hashes collide. */
final class SearchConfigurationTest {
    private static final int WINDOWS = 200;

    /** A state whose hashes always collide. */
    private record State(int value) {
        @Override
        public int hashCode() {
            return 0;
        }
    }

    private static SearchConfiguration<State> with(int state, int firstMissing, int... windows) {
        LinearizedSet placed = new LinearizedSet(WINDOWS);
        for (int window : windows) {
            placed.add(window);
        }
        return placed.with(new State(state), firstMissing);
    }

    @Test
    void configurationsWithTheSameSetAndStateAreEqual() {
        assertThat(with(1, 1, 0, 70)).isEqualTo(with(1, 1, 70, 0)).hasSameHashCodeAs(with(1, 1, 70, 0));
    }

    @Test
    void removedWindowDoesNotAffectEquality() {
        LinearizedSet placed = new LinearizedSet(WINDOWS);
        placed.add(0);
        placed.add(190);
        placed.remove(190);
        assertThat(placed.with(new State(1), 1)).isEqualTo(with(1, 1, 0)).hasSameHashCodeAs(with(1, 1, 0));
    }

    @Test
    void differentStatesAreUnequalDespiteEqualHashes() {
        assertThat(with(1, 1, 0)).hasSameHashCodeAs(with(2, 1, 0)).isNotEqualTo(with(2, 1, 0));
    }

    @Test
    void differentSetsAreUnequalDespiteEqualHashes() {
        assertThat(with(1, 0, 1)).hasSameHashCodeAs(with(1, 0, 33)).isNotEqualTo(with(1, 0, 33));
    }
}
