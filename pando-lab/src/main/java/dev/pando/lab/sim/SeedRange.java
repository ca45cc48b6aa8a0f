package dev.pando.lab.sim;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A range of consecutive random seeds, each of which determines one simulation.
 *
 * @param first the first seed
 * @param count the maximum number of seeds
 * @param time how long to keep starting new seeds; null for no time limit
 */
record SeedRange(long first, long count, @Nullable Duration time) {
    boolean isOne() {
        return count == 1;
    }
}
