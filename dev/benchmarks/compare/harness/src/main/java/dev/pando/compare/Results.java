package dev.pando.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** A selection of results, with statistics over them. A statistic of no values is NaN. */
record Results(List<ObjectNode> all) {
    static final String THROUGHPUT = "throughput";

    Results {
        all = List.copyOf(all);
    }

    static Results read(List<Path> files) throws IOException {
        List<ObjectNode> all = new ArrayList<>();
        for (Path file : files) {
            all.addAll(Json.read(file));
        }
        return new Results(all);
    }

    /** Returns whether a result has no error or failed append, and its members applied the same entries. */
    static boolean isValid(ObjectNode result) {
        return !result.has("error")
                && result.path("failed").asLong() == 0
                && result.path("consistent").asBoolean(true);
    }

    Results where(Predicate<ObjectNode> condition) {
        return new Results(all.stream().filter(condition).toList());
    }

    Results where(String field, Object value) {
        return where(result -> result.path(field).asText().equals(value.toString()));
    }

    /** Selects the valid results of one mode with durable writes. */
    Results mode(String mode) {
        return where("mode", mode)
                .where(result -> isValid(result) && result.path("durable").asBoolean(true));
    }

    /** Selects the closed loops that can be compared between libraries. */
    Results comparable() {
        return mode("run").where(result -> !result.has("label"));
    }

    Results peer(String peer) {
        return where("peer", peer);
    }

    Results at(Setting setting) {
        return where("inflight", setting.inFlight())
                .where("payload", setting.payload())
                .where("members", setting.members());
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns the libraries other than Pando, fastest first at 256 in flight. */
    List<String> otherPeers() {
        Results ranking = comparable().at(Setting.of(256));
        return all.stream()
                .map(result -> result.path("peer").asText())
                .filter(peer -> !peer.equals(Peers.PANDO))
                .distinct()
                .sorted(Comparator.comparingDouble(
                                (String peer) -> -ranking.peer(peer).median(THROUGHPUT))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns a field's numeric values in ascending order. */
    double[] values(String field) {
        return all.stream()
                .map(result -> result.path(field))
                .filter(JsonNode::isNumber)
                .mapToDouble(JsonNode::asDouble)
                .sorted()
                .toArray();
    }

    double median(String field) {
        double[] values = values(field);
        return values.length == 0 ? Double.NaN : (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
    }

    double max(String field) {
        double[] values = values(field);
        return values.length == 0 ? Double.NaN : values[values.length - 1];
    }
}
