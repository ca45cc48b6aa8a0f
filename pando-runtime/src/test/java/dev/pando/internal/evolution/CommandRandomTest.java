package dev.pando.internal.evolution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

/** The random numbers that a state machine gets for a command, which must be the same on every member and release. */
final class CommandRandomTest {
    private final RandomGenerator random =
            CommandRandom.of(/* seed= */ 1, /* index= */ 2, /* term= */ 3, /* machine= */ 4);

    /** Stored state depends on these values. */
    @Test
    void outputNeverChanges() {
        assertThat(random.longs(4))
                .containsExactly(0x2EAA0A54C4080415L, 0x373358D13FF998DDL, 0x501A9D4D41505DBEL, 0x9036466007B00FEAL);
        assertThat(random.nextInt()).isEqualTo(0xC3D9B47F);
        assertThat(random.nextDouble()).isEqualTo(0.7820879500111128);
        assertThat(random.nextInt(1_024)).isEqualTo(121);
    }

    @Test
    void neighbouringEntriesStateMachinesAndClustersShareNoNumber() {
        Set<Long> numbers = new HashSet<>();
        int generators = 8_000;
        int numbersPerGenerator = 20;
        // Tries every combination of two seeds, two terms, two state machines and 1,000 indexes.
        for (int i = 0; i < generators; i++) {
            long seed = 1L + i % 2;
            long term = (i / 2) % 2;
            int machine = (i / 4) % 2;
            long index = i / 8;
            CommandRandom.of(seed, index, term, machine)
                    .longs(numbersPerGenerator)
                    .forEach(numbers::add);
        }

        assertThat(numbers.size()).isEqualTo(generators * numbersPerGenerator);
    }

    @Test
    void boundedValuesFillTheirRange() {
        assertThat(random.ints(500, -2, 3)).containsOnly(-2, -1, 0, 1, 2);
        assertThat(random.ints(20, 7, 8)).containsOnly(7);
        assertThat(random.longs(50, Long.MIN_VALUE, Long.MAX_VALUE).mapToInt(Long::signum))
                .containsOnly(-1, 1);
        assertThat(random.doubles(50, 1, Math.nextUp(1.0))).containsOnly(1.0);
        assertThatThrownBy(() -> random.nextInt(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> random.nextDouble(Double.NaN)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void gaussianValuesHaveVarianceOne() {
        double squares = DoubleStream.generate(random::nextGaussian)
                .limit(20_000)
                .map(x -> x * x)
                .sum();

        assertThat(squares / 20_000).isBetween(0.95, 1.05);
    }
}
