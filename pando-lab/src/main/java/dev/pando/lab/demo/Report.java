package dev.pando.lab.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a demo. A duration is the median if the event happened several times, and null if it never did.
 *
 * @param entries the number of lines appended; scenarios repeat the input
 * @param difference the differences between the logs and the input
 * @param logsIdentical whether all members have the same sequence of encoded entries
 * @param failover time from the SIGKILL to the first acknowledgement of an append submitted after it
 * @param join time from launching the joining member's process until it was a voter
 * @param leave time from the leave request until the member had left
 * @param appendsPerSecond the rate before the SIGKILL in the default scenario, otherwise over the whole run
 * @param took the duration of the whole demo
 * @param scenario additional scenario metrics; null for the default scenario
 */
record Report(
        long entries,
        Difference difference,
        boolean logsIdentical,
        @Nullable Duration failover,
        @Nullable Duration join,
        @Nullable Duration leave,
        long appendsPerSecond,
        Duration took,
        @Nullable ScenarioMetrics scenario)
        implements Outcome {

    @Override
    public boolean ok() {
        return difference.equals(Difference.NONE) && logsIdentical;
    }

    @Override
    public String failureSummary() {
        return String.format(
                Locale.ROOT,
                "%,d entries are missing, %,d out of order, %,d repeated, %,d were never sent; the members' logs %s",
                difference.missing(),
                difference.outOfOrder(),
                difference.repeated(),
                difference.invented(),
                logsIdentical ? "are identical" : "differ from each other");
    }

    @Override
    public ObjectNode json() {
        ObjectNode node = Json.object();
        if (scenario != null) {
            scenario.putInto(node);
        }
        node.put("entries", entries);
        node.put("missing", difference.missing());
        node.put("invented", difference.invented());
        node.put("repeated", difference.repeated());
        node.put("outOfOrder", difference.outOfOrder());
        node.put("logsIdentical", logsIdentical);
        putMs(node, "failoverMs", failover);
        putMs(node, "joinMs", join);
        putMs(node, "leaveMs", leave);
        node.put("appendsPerSecond", appendsPerSecond);
        node.put("seconds", took.toMillis() / 1000.0);
        node.put("ok", ok());
        return node;
    }

    @Override
    public String text() {
        TextTable table = new TextTable(List.of("entries", TextTable.number(entries)));
        table.row(List.of("missing", TextTable.number(difference.missing())));
        table.row(List.of("invented", TextTable.number(difference.invented())));
        table.row(List.of("repeated", TextTable.number(difference.repeated())));
        table.row(List.of("out of order", TextTable.number(difference.outOfOrder())));
        table.row(List.of("logs identical", logsIdentical ? "yes" : "NO"));
        table.row(List.of("failover", ms(failover)));
        table.row(List.of("join", ms(join)));
        table.row(List.of("leave", ms(leave)));
        table.row(List.of("appends", TextTable.number(appendsPerSecond) + " per second"));
        if (scenario != null) {
            scenario.addTo(table);
        }
        table.row(List.of("took", String.format(Locale.ROOT, "%.1f s", took.toMillis() / 1000.0)));
        table.row(List.of("result", ok() ? "ok" : "FAILED"));
        return table.toString();
    }

    static String ms(@Nullable Duration time) {
        return time == null ? "-" : TextTable.number(time.toMillis()) + " ms";
    }

    /** Writes a missing duration as JSON null, because any number would be mistaken for a measurement. */
    static void putMs(ObjectNode node, String key, @Nullable Duration time) {
        if (time == null) {
            node.putNull(key);
        } else {
            node.put(key, time.toMillis());
        }
    }
}
