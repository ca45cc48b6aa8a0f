package dev.pando.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One table for each mode, with a row for each combination of settings. Cells show median [minimum, maximum]. */
final class Details {
    private static final double LARGE = 100;

    private final Results results;

    Details(Results results) {
        this.results = results;
    }

    String text() {
        return table("machine", "", "direct_io sync_p50_us sync_p99_us synced_mb_per_s round_trip_p50_us")
                + table("limit", "payload inflight", "throughput p50_us p99_us batches")
                + table(
                        "run",
                        "label durable members payload inflight peer",
                        "throughput inflight_reached p50_us p99_us p999_us cpu_us_per_entry alloc_bytes_per_entry"
                                + " device_bytes_per_entry gc_ms jit_ms warmup_s peak_rss_mb failed consistent")
                + table("disk", "payload peer", "disk_bytes_per_payload_byte total_acked")
                + table("failover", "election_ms signal peer", "failover_ms client_ms")
                + table("idle", "peer", "heap_bytes_per_member")
                + table(
                        "verify",
                        "durable peer",
                        "syncs_per_entry_at_1 syncs_per_entry_at_256 p50_us_when_a_sync_takes_20_ms");
    }

    /** Both lists of field names are separated by spaces. */
    private String table(String mode, String settingNames, String figureNames) {
        List<ObjectNode> runs = results.where("mode", mode)
                .where(result -> !result.has("error"))
                .all();
        List<String> settings = List.of(settingNames.split(" ", -1)).stream()
                .filter(setting -> runs.stream().anyMatch(result -> result.has(setting)))
                .toList();
        List<String> figures = List.of(figureNames.split(" ", -1));
        List<String> columns = new ArrayList<>(List.of("runs"));
        columns.addAll(settings);
        columns.addAll(figures);
        Table table = new Table("Details: " + mode, columns);
        Map<String, List<ObjectNode>> groups = runs.stream()
                .collect(Collectors.groupingBy(result -> sortKey(result, settings), TreeMap::new, Collectors.toList()));
        for (List<ObjectNode> group : groups.values()) {
            List<String> cells = new ArrayList<>();
            settings.forEach(setting -> cells.add(group.get(0).path(setting).asText()));
            figures.forEach(figure -> cells.add(cell(new Results(group), figure)));
            table.row(String.valueOf(group.size()), cells);
        }
        return table.text();
    }

    private static String sortKey(ObjectNode result, List<String> settings) {
        return settings.stream().map(result::path).map(Details::sortable).collect(Collectors.joining("\0"));
    }

    private static String sortable(JsonNode node) {
        return node.isIntegralNumber() ? String.format(Locale.ROOT, "%020d", node.asLong()) : node.asText();
    }

    private static String cell(Results group, String field) {
        double[] values = group.values(field);
        if (values.length == 0) {
            return group.all().stream()
                    .map(result -> result.path(field).asText())
                    .distinct()
                    .collect(Collectors.joining(" / "));
        }
        double min = values[0];
        double max = values[values.length - 1];
        int missing = group.all().size() - values.length;
        return number(group.median(field))
                + (min == max ? "" : " [" + number(min) + ", " + number(max) + "]")
                + (missing == 0 ? "" : " (" + missing + " missing)");
    }

    private static String number(double value) {
        return Math.abs(value) >= LARGE || value == Math.rint(value) ? Table.whole(value) : Table.ratio(value);
    }
}
