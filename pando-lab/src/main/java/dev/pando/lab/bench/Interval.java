package dev.pando.lab.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.Usage;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * The throughput, latency and resource usage of a benchmark during one measurement interval.
 *
 * @param seconds the length of the interval
 * @param failed the number of failed operations, whose latency is not recorded
 * @param latencyNs the latencies of the successful operations
 * @param usage the resource usage of all processes during the interval
 */
record Interval(double seconds, long failed, Histogram latencyNs, Usage usage) {

    /** The number of successful operations. */
    long operations() {
        return latencyNs.getTotalCount();
    }

    double perSecond() {
        return operations() / seconds;
    }

    /** @param percentile 0 to 100; the result is 0 if no operation succeeded */
    double latencyUs(double percentile) {
        return operations() == 0 ? 0 : latencyNs.getValueAtPercentile(percentile) / 1_000.0;
    }

    /** Merges two intervals as if they were adjacent. */
    Interval and(Interval other) {
        Histogram both = latencyNs.copy();
        both.add(other.latencyNs);
        return new Interval(seconds + other.seconds, failed + other.failed, both, usage.and(other.usage));
    }

    private double perOperation(double of) {
        return of / Math.max(1, operations());
    }

    double cpuUsPerOperation() {
        return perOperation(usage.cpuNs()) / 1_000;
    }

    double allocatedPerOperation() {
        return perOperation(usage.allocatedBytes());
    }

    /** Fsyncs per operation, summed over all members' logs. */
    double syncsPerOperation() {
        return perOperation(usage.syncs());
    }

    /** Formats a value for display, to about three significant digits. */
    static String text(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        return String.format(Locale.ROOT, value >= 100 || value == 0 ? "%,.0f" : value >= 1 ? "%.1f" : "%.3f", value);
    }

    ObjectNode json() {
        ObjectNode node = Json.object();
        node.put("seconds", rounded(seconds));
        node.put("operations", operations());
        node.put("failed", failed);
        node.put("perSecond", rounded(perSecond()));
        node.put("p50Us", rounded(latencyUs(50)));
        node.put("p90Us", rounded(latencyUs(90)));
        node.put("p99Us", rounded(latencyUs(99)));
        node.put("p999Us", rounded(latencyUs(99.9)));
        node.put("maxUs", rounded(latencyUs(100)));
        putKnown(node, "cpuUsPerOperation", cpuUsPerOperation());
        putKnown(node, "allocatedBytesPerOperation", allocatedPerOperation());
        putKnown(node, "syncsPerOperation", syncsPerOperation());
        return node;
    }

    private static void putKnown(ObjectNode node, String key, double value) {
        if (!Double.isNaN(value)) {
            node.put(key, Math.round(value * 10_000) / 10_000.0);
        }
    }

    static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
