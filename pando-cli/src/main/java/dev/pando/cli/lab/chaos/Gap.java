package dev.pando.cli.lab.chaos;

import java.time.Duration;
import java.util.Collection;

/** Measures the gaps between acknowledged writes. */
final class Gap {
    private Gap() {}

    /** The longest time between two consecutive acknowledged writes; zero if there are fewer than two. */
    static Duration longest(Collection<? extends Call> calls) {
        long[] ends = calls.stream()
                .filter(Call::isAcknowledgedWrite)
                .mapToLong(Call::endNs)
                .sorted()
                .toArray();
        long longest = 0;
        for (int i = 1; i < ends.length; i++) {
            longest = Math.max(longest, ends[i] - ends[i - 1]);
        }
        return Duration.ofNanos(longest);
    }
}
