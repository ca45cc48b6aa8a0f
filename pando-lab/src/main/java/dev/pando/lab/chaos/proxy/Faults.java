package dev.pando.lab.chaos.proxy;

import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/**
 * The faults that a {@link FaultProxy} currently applies: whose traffic it holds back, and how long it delays data. Not
 * thread-safe.
 */
final class Faults {
    /** TCP's minimum retransmission timeout. */
    private static final long RETRANSMIT_NS = 200_000_000;

    private final Random random;
    private final Set<Hold> holds = new HashSet<>();
    private long delayNs;
    private long jitterNs;
    private int lossPercent;

    /** @param random the random source for jitter and loss */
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

    /** @throws IllegalArgumentException if a duration is negative or the percentage is not 0 to 100 */
    void delay(Duration delay, Duration jitter, int lossPercent) {
        if (delay.isNegative() || jitter.isNegative() || lossPercent < 0 || lossPercent > 100) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT, "Invalid delay %s, jitter %s or loss percentage %d.", delay, jitter, lossPercent));
        }
        delayNs = delay.toNanos();
        jitterNs = jitter.toNanos();
        this.lossPercent = lossPercent;
    }

    /** Picks a random delay for data that arrives now. */
    long nextDelayNs() {
        long late = random.nextInt(100) < lossPercent ? RETRANSMIT_NS : 0;
        return delayNs + late + (jitterNs == 0 ? 0 : random.nextLong(jitterNs + 1));
    }
}
