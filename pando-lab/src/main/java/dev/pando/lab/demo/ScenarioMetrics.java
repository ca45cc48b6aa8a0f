package dev.pando.lab.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.cli.output.TextTable;
import java.time.Duration;
import java.util.List;

/**
 * The metrics that a scenario adds to the demo {@link Report}.
 *
 * @param name the scenario's name
 * @param rounds the number of rounds
 * @param seed the random seed
 * @param kills the number of members killed with SIGKILL
 * @param closes the number of graceful shutdowns followed by a restart
 * @param undone the number of abandoned joins, plus leaves that had to be requested again
 * @param failovers {@link Report#failover} for each kill
 * @param joins {@link Report#join} for each member that joined or replaced another
 * @param leaves {@link Report#leave} for each member that left
 * @param longestGap the longest time during which appends were pending and none was acknowledged
 */
record ScenarioMetrics(
        String name,
        int rounds,
        long seed,
        int kills,
        int closes,
        int undone,
        Times failovers,
        Times joins,
        Times leaves,
        Duration longestGap) {

    void putInto(ObjectNode node) {
        node.put("scenario", name);
        node.put("rounds", rounds);
        node.put("seed", seed);
        node.put("kills", kills);
        node.put("closes", closes);
        node.put("joins", joins.count());
        node.put("leaves", leaves.count());
        node.put("undone", undone);
        Report.putMs(node, "failoverMaxMs", failovers.longest());
        Report.putMs(node, "joinMaxMs", joins.longest());
        Report.putMs(node, "leaveMaxMs", leaves.longest());
        Report.putMs(node, "longestGapMs", longestGap);
    }

    void addTo(TextTable table) {
        table.row(List.of("scenario", name));
        table.row(List.of("rounds", TextTable.number(rounds)));
        table.row(List.of("seed", String.valueOf(seed)));
        table.row(List.of("kills", TextTable.number(kills)));
        table.row(List.of("closes", TextTable.number(closes)));
        table.row(List.of("joins", TextTable.number(joins.count())));
        table.row(List.of("leaves", TextTable.number(leaves.count())));
        table.row(List.of("undone", TextTable.number(undone)));
        table.row(List.of("longest failover", Report.ms(failovers.longest())));
        table.row(List.of("longest join", Report.ms(joins.longest())));
        table.row(List.of("longest leave", Report.ms(leaves.longest())));
        table.row(List.of("longest gap", Report.ms(longestGap)));
    }
}
