package dev.pando.lab.demo;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The measured durations of a repeated event.
 *
 * @param all the durations, in any order
 */
record Times(List<Duration> all) {
    Times {
        all = all.stream().sorted().toList();
    }

    int count() {
        return all.size();
    }

    /** The median (the lower one for an even count), or null if there are no measurements. */
    @Nullable Duration median() {
        return all.isEmpty() ? null : all.get((all.size() - 1) / 2);
    }

    /** The maximum, or null if there are no measurements. */
    @Nullable Duration longest() {
        return all.isEmpty() ? null : all.get(all.size() - 1);
    }
}
