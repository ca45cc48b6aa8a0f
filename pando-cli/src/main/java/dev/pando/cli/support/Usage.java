package dev.pando.cli.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Resource usage of processes and their members. An unknown value is NaN, and so is any sum that includes it.
 *
 * @param cpuNs CPU time of all threads: members, load generator, garbage collector and JIT compiler
 * @param allocatedBytes bytes allocated on the heap
 * @param syncs the number of fsyncs of the members' logs
 */
public record Usage(double cpuNs, double allocatedBytes, double syncs) {

    /** Returns the sum of both usages. */
    public Usage and(Usage other) {
        return new Usage(cpuNs + other.cpuNs, allocatedBytes + other.allocatedBytes, syncs + other.syncs);
    }

    /** Returns the usage between an earlier sample and this one. */
    public Usage since(Usage earlier) {
        return new Usage(cpuNs - earlier.cpuNs, allocatedBytes - earlier.allocatedBytes, syncs - earlier.syncs);
    }

    /** Writes the JSON fields that {@link #fromJson} parses. */
    public void describe(ObjectNode node) {
        node.put("cpuNs", cpuNs);
        node.put("allocatedBytes", allocatedBytes);
        node.put("syncs", syncs);
    }

    public static Usage fromJson(JsonNode node) {
        return new Usage(
                node.path("cpuNs").asDouble(),
                node.path("allocatedBytes").asDouble(),
                node.path("syncs").asDouble());
    }
}
