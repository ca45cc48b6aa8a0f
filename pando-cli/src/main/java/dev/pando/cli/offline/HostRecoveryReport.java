package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Recovery.Recovered;
import dev.pando.cli.offline.HostRecovery.Action;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/** Prints what {@code pando recover --lost} has done or would do. */
final class HostRecoveryReport {
    private HostRecoveryReport() {}

    static void print(HostRecovery host, PrintStream out) {
        printTable(host, out);
        host.failures.forEach((group, problem) -> out.println("group " + group + ": " + problem));
        long recovered = host.count(Action.RECOVER);
        out.println((host.isConfirmed ? "recovered " : "would recover ") + recovered + " group(s); "
                + host.count(Action.KEEP) + " have a majority and stay as they are");
        if (host.count(Action.SHARED) > 0) {
            out.println("shared: recover each of these on one survivor only. Either give --group instead of --lost"
                    + " on the one with the highest last term, then last index; or add"
                    + " --include-shared on all of them");
        }
        if (host.count(Action.ELSEWHERE) > 0) {
            out.println("elsewhere: run the same command on the first of the group's survivors");
        }
        if (recovered > 0) {
            out.println("entries that the lost hosts committed after a group's last index are lost; each replica's"
                    + " old data is kept in its subdirectory before-recovery until it moves");
        }
        if (!host.isConfirmed) {
            out.println(
                    "nothing was changed" + (recovered > 0 ? "; add --yes if the lost hosts will never return" : ""));
        } else if (!host.nextCommands().isEmpty()) {
            out.println("start this host, recover the other survivors, and add hosts with --join if too few"
                    + " remain. Then run:");
            host.nextCommands().forEach(command -> out.println("  " + command));
        }
    }

    private static void printTable(HostRecovery host, PrintStream out) {
        TextTable table = new TextTable(List.of("GROUP", "ACTION", "LAST TERM", "LAST INDEX", "VOTERS", "SURVIVORS"));
        host.outcomes.forEach((group, outcome) -> {
            if (outcome.action() != Action.KEEP) {
                table.row(List.of(
                        group,
                        word(outcome.action()),
                        TextTable.number(outcome.lastTerm()),
                        TextTable.number(outcome.lastIndex()),
                        TextTable.number(outcome.members().voters().size()),
                        String.join(", ", host.lost.candidatesIn(outcome.members()))));
            }
        });
        if (host.count(Action.KEEP) < host.outcomes.size()) {
            out.print(table);
        }
    }

    static ObjectNode json(HostRecovery host) {
        ObjectNode result = Json.object();
        ArrayNode groups = result.putArray("groups");
        host.outcomes.forEach((group, outcome) -> {
            Recovered done = outcome.recovered();
            ArrayNode survivors = groups.addObject()
                    .put("group", group)
                    .put("action", word(outcome.action()))
                    .put("cluster", outcome.cluster().toString())
                    .put("lastIndex", outcome.lastIndex())
                    .put("lastTerm", outcome.lastTerm())
                    .put("commitIndex", outcome.commitIndex())
                    .put("recovered", done != null)
                    .put("newCluster", done == null ? null : done.cluster().toString())
                    .put("aside", done == null ? null : done.aside().toString())
                    .putArray("survivors");
            host.lost.candidatesIn(outcome.members()).forEach(survivors::add);
        });
        ArrayNode failed = result.putArray("failed");
        host.failures.forEach(
                (group, problem) -> failed.addObject().put("group", group).put("problem", problem));
        host.nextCommands().forEach(result.putArray("next")::add);
        return result;
    }

    private static String word(Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }
}
