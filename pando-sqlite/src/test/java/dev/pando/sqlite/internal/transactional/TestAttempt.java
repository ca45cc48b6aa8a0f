package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.service.store.Attempt;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** An attempt with a fixed date, and limits that a test can set. */
public final class TestAttempt implements Attempt {
    /** 2001-02-03 04:05:06.789 UTC. */
    static final long DATE_MS = 981_173_106_789L;

    long maxBytes = Long.MAX_VALUE;

    /** How many more checks pass before the attempt is cancelled. */
    long checksLeft = Long.MAX_VALUE;

    int protocolLevel = 7;

    /** How far the statements' clock has advanced since the attempt's date. */
    long elapsedMs;

    private final long dateMs;
    private final RandomGenerator random;
    private boolean isTooLarge;

    public TestAttempt(long dateMs) {
        this.dateMs = dateMs;
        this.random = new SplittableRandom(dateMs);
    }

    @Override
    public int protocolLevel() {
        return protocolLevel;
    }

    @Override
    public long dateMs() {
        return dateMs;
    }

    @Override
    public long statementDateMs() {
        return dateMs + elapsedMs;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public boolean isCancelled() {
        return checksLeft < 0;
    }

    @Override
    public void checkLimits(long changeBytes) {
        checksLeft--;
        isTooLarge |= changeBytes > maxBytes;
        if (isTooLarge || isCancelled()) {
            throw new CommandRejectedException(isTooLarge ? "too large" : "cancelled");
        }
    }
}
