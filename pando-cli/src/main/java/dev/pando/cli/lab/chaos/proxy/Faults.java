package dev.pando.cli.lab.chaos.proxy;

import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;

/** What a relay does to the bytes that it forwards. Not thread-safe. */
final class Faults {
    /** After which TCP sends again what was lost, at the least. */
    private static final long SENT_AGAIN_NS = 200_000_000;

    private final Random random;
    private final Set<Hold> holds = new HashSet<>();
    private long delayNs;
    private long jitterNs;
    private int lossPercent;

    /** @param random of the jitter */
    Faults(Random random) {
        this.random = random;
    }

    private record Hold(Caller caller, Direction direction) {}

    void hold(Caller caller, Direction direction) {
        holds.add(new Hold(caller, direction));
    }

    void release(Caller caller, Direction direction) {
        holds.remove(new Hold(caller, direction));
    }

    boolean isHeld(Caller caller, Direction direction) {
        return holds.contains(new Hold(caller, direction));
    }

    /** @throws IllegalArgumentException if a time is negative, or the share no percentage */
    void delay(Duration delay, Duration jitter, int lossPercent) {
        if (delay.isNegative() || jitter.isNegative() || lossPercent < 0 || lossPercent > 100) {
            throw new IllegalArgumentException("Nothing is delayed by %s and up to %s more, and %d %% of it lost."
                    .formatted(delay, jitter, lossPercent));
        }
        delayNs = delay.toNanos();
        jitterNs = jitter.toNanos();
        this.lossPercent = lossPercent;
    }

    /** For how long bytes are kept that come now: drawn anew each time. */
    long nextDelayNs() {
        long late = random.nextInt(100) < lossPercent ? SENT_AGAIN_NS : 0;
        return delayNs + late + (jitterNs == 0 ? 0 : random.nextLong(jitterNs + 1));
    }
}
