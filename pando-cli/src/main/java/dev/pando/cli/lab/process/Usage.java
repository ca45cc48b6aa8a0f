package dev.pando.cli.lab.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * What processes and their members have used. What is not known is NaN, and so is every sum of it.
 *
 * @param cpuNs of all threads: members, load, collector and compiler
 * @param allocatedBytes of the heap
 * @param syncs of the members' logs
 */
public record Usage(double cpuNs, double allocatedBytes, double syncs) {

    /** What both have used. */
    public Usage and(Usage other) {
        return new Usage(cpuNs + other.cpuNs, allocatedBytes + other.allocatedBytes, syncs + other.syncs);
    }

    /** What was used between an earlier moment and this one. */
    public Usage since(Usage earlier) {
        return new Usage(cpuNs - earlier.cpuNs, allocatedBytes - earlier.allocatedBytes, syncs - earlier.syncs);
    }

    /** For {@link #said}. */
    public void describe(ObjectNode node) {
        node.put("cpuNs", cpuNs);
        node.put("allocatedBytes", allocatedBytes);
        node.put("syncs", syncs);
    }

    static Usage said(JsonNode node) {
        return new Usage(
                node.path("cpuNs").asDouble(),
                node.path("allocatedBytes").asDouble(),
                node.path("syncs").asDouble());
    }
}
