package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Operation.Write;
import dev.pando.testkit.oracle.Outcome.Completed;
import dev.pando.testkit.oracle.Outcome.Failed;
import dev.pando.testkit.oracle.Result.Found;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the linearizability of a register with unique values without a search (Gibbons and Korach, "Testing shared
 * memories", 1997). A write and the reads of its value form a cluster, whose zone spans from its first response to its
 * last invocation. The zone is forward if that response comes first; the key must then hold the value throughout the
 * zone. No two forward zones may overlap, and no backward zone may lie within a forward one.
 */
final class Zones {
    /** A write and its reads. */
    private static final class Cluster {
        /** When the write was invoked; {@code Integer.MAX_VALUE} if it never was. */
        int writeInvoked = Integer.MAX_VALUE;

        boolean isNeeded;
        int firstResponse = Integer.MAX_VALUE;
        int lastInvocation = Integer.MIN_VALUE;

        void add(int invoked, int responded) {
            firstResponse = Math.min(firstResponse, responded);
            lastInvocation = Math.max(lastInvocation, invoked);
        }

        boolean isForward() {
            return firstResponse < lastInvocation;
        }

        boolean conflictsWith(Cluster other) {
            if (isForward() && other.isForward()) {
                return firstResponse < other.lastInvocation && other.firstResponse < lastInvocation;
            }
            return isForward() && firstResponse < other.lastInvocation && other.firstResponse < lastInvocation;
        }
    }

    private Zones() {}

    static boolean isLinearizable(History history) {
        Map<String, Map<Long, Cluster>> keys = new LinkedHashMap<>();
        for (Call call : history.calls()) {
            add(call, keys.computeIfAbsent(call.operation().key(), key -> startingWithNothing()));
        }
        return keys.values().stream().allMatch(clusters -> fit(new ArrayList<>(clusters.values())));
    }

    private static Map<Long, Cluster> startingWithNothing() {
        Cluster nothing = new Cluster();
        nothing.writeInvoked = -2;
        nothing.isNeeded = true;
        nothing.add(-2, -1);
        Map<Long, Cluster> clusters = new LinkedHashMap<>();
        clusters.put(Operation.ABSENT, nothing);
        return clusters;
    }

    private static void add(Call call, Map<Long, Cluster> clusters) {
        boolean hasResponse = call.outcome() instanceof Completed;
        if (call.operation() instanceof Write write && !(call.outcome() instanceof Failed)) {
            Cluster cluster = clusters.computeIfAbsent(write.value(), value -> new Cluster());
            cluster.writeInvoked = call.order();
            cluster.isNeeded |= hasResponse;
            cluster.add(call.order(), responseOrder(call));
        } else if (call.outcome() instanceof Completed completed && completed.result() instanceof Found found) {
            Cluster cluster = clusters.computeIfAbsent(found.value(), value -> new Cluster());
            cluster.isNeeded = true;
            cluster.add(call.order(), responseOrder(call));
        }
    }

    private static int responseOrder(Call call) {
        return call.outcome() instanceof Completed completed ? completed.order() : Integer.MAX_VALUE;
    }

    private static boolean fit(List<Cluster> clusters) {
        clusters.removeIf(cluster -> !cluster.isNeeded);
        for (Cluster cluster : clusters) {
            // A response before the write's invocation can only be that of a read.
            boolean isFromTheFuture = cluster.firstResponse < cluster.writeInvoked;
            if (isFromTheFuture
                    || clusters.stream().anyMatch(other -> other != cluster && cluster.conflictsWith(other))) {
                return false;
            }
        }
        return true;
    }
}
