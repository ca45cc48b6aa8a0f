package dev.pando.lab.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.RebalanceReport;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The result of the shards scenario.
 *
 * @param hosts the number of hosts at the end
 * @param failover time from the SIGKILL until every shard had acknowledged a later write
 * @param putsPerSecond the rate over the whole run
 * @param took the duration of the whole demo
 */
record ShardsReport(
        long seed,
        int shards,
        int hosts,
        KeyCheck check,
        Growth growth,
        Duration failover,
        long putsPerSecond,
        Duration took)
        implements Outcome {

    /**
     * The addition of a host.
     *
     * @param join time from launching its process until it was up
     * @param rebalance the duration of the rebalance
     * @param steps what the rebalance did
     */
    record Growth(Duration join, Duration rebalance, List<RebalanceReport.Step> steps) {
        long moves() {
            return count(RebalanceReport.Action.MOVE);
        }

        long transfers() {
            return count(RebalanceReport.Action.TRANSFER);
        }

        private long count(RebalanceReport.Action action) {
            return steps.stream().filter(step -> step.action() == action).count();
        }
    }

    @Override
    public boolean ok() {
        return check.ok();
    }

    @Override
    public String failureSummary() {
        return String.format(
                Locale.ROOT,
                "%,d keys are missing, %,d have a wrong value or version, %,d were never put; the replicas %s",
                check.missing(),
                check.wrong(),
                check.invented(),
                check.replicasIdentical() ? "of each shard are identical" : "of a shard differ from each other");
    }

    @Override
    public ObjectNode json() {
        return Json.object()
                .put("scenario", Scenario.SHARDS.label())
                .put("seed", seed)
                .put("shards", shards)
                .put("hosts", hosts)
                .put("keys", check.keys())
                .put("missing", check.missing())
                .put("wrong", check.wrong())
                .put("invented", check.invented())
                .put("replicasIdentical", check.replicasIdentical())
                .put("moves", growth.moves())
                .put("transfers", growth.transfers())
                .put("joinMs", growth.join().toMillis())
                .put("rebalanceMs", growth.rebalance().toMillis())
                .put("failoverMs", failover.toMillis())
                .put("putsPerSecond", putsPerSecond)
                .put("seconds", took.toMillis() / 1000.0)
                .put("ok", ok());
    }

    @Override
    public String text() {
        TextTable table = new TextTable(List.of("keys", TextTable.number(check.keys())));
        table.row(List.of("missing", TextTable.number(check.missing())));
        table.row(List.of("wrong", TextTable.number(check.wrong())));
        table.row(List.of("invented", TextTable.number(check.invented())));
        table.row(List.of("replicas identical", check.replicasIdentical() ? "yes" : "NO"));
        table.row(List.of("shards", TextTable.number(shards)));
        table.row(List.of("hosts", TextTable.number(hosts)));
        table.row(List.of("moves", TextTable.number(growth.moves())));
        table.row(List.of("transfers", TextTable.number(growth.transfers())));
        table.row(List.of("join", Report.ms(growth.join())));
        table.row(List.of("rebalance", Report.ms(growth.rebalance())));
        table.row(List.of("failover", Report.ms(failover)));
        table.row(List.of("puts", TextTable.number(putsPerSecond) + " per second"));
        table.row(List.of("seed", String.valueOf(seed)));
        table.row(List.of("took", String.format(Locale.ROOT, "%.1f s", took.toMillis() / 1000.0)));
        table.row(List.of("result", ok() ? "ok" : "FAILED"));
        return table.toString();
    }
}
