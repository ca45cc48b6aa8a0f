package dev.pando.testkit.cluster;

import dev.pando.RaftOptions;
import dev.pando.testkit.world.SeededRandom;
import java.time.Duration;

/** In some runs, gives each start of a member other values for the options that members state to each other. */
final class ChangingOptions {
    private static final int RUNS_PER_MILLE = 250;

    private final SeededRandom random;
    private final boolean isEnabled;

    /** @param isAllowed whether the run may have members with different options */
    ChangingOptions(SeededRandom random, boolean isAllowed) {
        this.random = random;
        this.isEnabled = isAllowed && random.happens(RUNS_PER_MILLE);
    }

    /** Never lowers the entry limit or raises the election timeout, on which the workload and its deadlines rely. */
    RaftOptions apply(RaftOptions usual) {
        if (!isEnabled) {
            return usual;
        }
        int timeoutMs = usual.electionTimeoutMs() / (1 + random.nextInt(3));
        int maxEntryBytes = usual.maxEntryBytes() << random.nextInt(3);
        return usual.electionTimeout(Duration.ofMillis(timeoutMs)).maxEntryBytes(maxEntryBytes);
    }
}
