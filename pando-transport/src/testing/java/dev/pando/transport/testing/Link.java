package dev.pando.transport.testing;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The one-way link from one host to another. All traffic on it shares its delays, bandwidth and partitions. */
final class Link {
    private final RandomGenerator random;
    private final Bandwidth bandwidth;
    private long minDelayNanos;
    private long maxDelayNanos;
    private boolean cut;

    /** Whether a firewall refuses new connections. */
    private boolean refusing;

    /** Counts partitions, so that a timer can tell whether the one it was started for still lasts. */
    private long cuts;

    private final Set<Pipe> pipes = new LinkedHashSet<>();

    Link(Scheduler scheduler, RandomGenerator random, long minDelayNanos, long maxDelayNanos) {
        this.bandwidth = new Bandwidth(scheduler, this::isCut);
        this.random = random;
        this.minDelayNanos = minDelayNanos;
        this.maxDelayNanos = maxDelayNanos;
    }

    void delays(long minNanos, long maxNanos) {
        minDelayNanos = minNanos;
        maxDelayNanos = maxNanos;
    }

    long delayNanos() {
        return minDelayNanos + random.nextLong(maxDelayNanos - minDelayNanos + 1);
    }

    Bandwidth bandwidth() {
        return bandwidth;
    }

    boolean isCut() {
        return cut;
    }

    boolean isRefusing() {
        return refusing;
    }

    void refuse(boolean isRefusing) {
        refusing = isRefusing;
    }

    boolean isStillCut(long number) {
        return cut && cuts == number;
    }

    long cutNumber() {
        return cuts;
    }

    void cut() {
        if (!cut) {
            cut = true;
            cuts++;
            List.copyOf(pipes).forEach(Pipe::linkWasCut);
        }
    }

    void heal() {
        if (cut) {
            cut = false;
            List.copyOf(pipes).forEach(Pipe::linkWasHealed);
            bandwidth.proceed();
        }
    }

    void add(Pipe pipe) {
        pipes.add(pipe);
    }

    void remove(Pipe pipe) {
        pipes.remove(pipe);
    }
}
