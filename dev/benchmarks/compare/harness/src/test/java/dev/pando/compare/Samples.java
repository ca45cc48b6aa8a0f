package dev.pando.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Builds results for tests. */
final class Samples {
    private Samples() {}

    static Results results(ObjectNode... results) {
        return new Results(List.of(results));
    }

    static ObjectNode result(String mode, String peer) {
        return Json.object()
                .put("mode", mode)
                .put("peer", peer)
                .put("members", 3)
                .put("payload", 256);
    }

    static ObjectNode run(String peer, int inFlight, double throughput) {
        return result("run", peer).put("inflight", inFlight).put("throughput", throughput);
    }

    static ObjectNode limit(int inFlight, double throughput) {
        ObjectNode limit = run("", inFlight, throughput).put("mode", "limit");
        limit.remove("peer");
        return limit;
    }
}
