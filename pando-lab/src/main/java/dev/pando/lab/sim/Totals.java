package dev.pando.lab.sim;

import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.replay.FaultNames;
import java.time.Duration;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Accumulates the results of many simulations. Not thread-safe. */
final class Totals {
    private final SortedMap<String, Long> faults = new TreeMap<>();
    private final SortedMap<String, Long> reached = new TreeMap<>();
    private long seeds;
    private long counting;
    private long recoveries;
    private long returns;
    private long violations;
    private long operations;
    private long virtualNanos;
    private long fingerprint;

    void add(SimulationResult result) {
        seeds++;
        counting += result.counts() ? 1 : 0;
        recoveries += result.reached().containsKey("RECOVERY_RAN") ? 1 : 0;
        returns += result.reached().containsKey("LOST_HOST_RETURNED") ? 1 : 0;
        violations += result.violation() == null ? 0 : 1;
        operations += result.operations();
        virtualNanos += result.virtualNanos();
        fingerprint = 31 * fingerprint + result.traceHash();
        result.faults().forEach((kind, times) -> faults.merge(FaultNames.of(kind), (long) times, Long::sum));
        result.reached().forEach((situation, times) -> reached.merge(situation, (long) times, Long::sum));
    }

    long seeds() {
        return seeds;
    }

    /** The number of non-trivial seeds; see {@link SimulationResult#counts}. */
    long counting() {
        return counting;
    }

    /** The number of seeds in which the operator ran a recovery. */
    long recoveries() {
        return recoveries;
    }

    /** The number of seeds in which a lost host came back after a recovery. */
    long returns() {
        return returns;
    }

    long violations() {
        return violations;
    }

    /** The number of client operations that completed with a known outcome. */
    long operations() {
        return operations;
    }

    double virtualSeconds() {
        return seconds(virtualNanos);
    }

    /** A hash of all events of all runs, in seed order. It is the same on every host and Java version. */
    String fingerprint() {
        return String.format(Locale.ROOT, "%016x", fingerprint);
    }

    /** How often each kind of fault was injected. */
    SortedMap<String, Long> faults() {
        return faults;
    }

    /** How often each coverage goal was reached, including zero counts. */
    SortedMap<String, Long> reached() {
        return reached;
    }

    /** Converts to seconds, with millisecond precision. */
    static double seconds(long nanos) {
        return Duration.ofNanos(nanos).toMillis() / 1000.0;
    }
}
