package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Recovery.Recovered;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.ErrorReport;
import dev.pando.runtime.bootstrap.HostRecovery;
import dev.pando.runtime.bootstrap.HostRecovery.Action;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Prints what {@code pando recover --lost} has done or would do. */
final class HostRecoveryReport {
    private HostRecoveryReport() {}

    static void printPlan(HostRecovery plan, PrintStream out) {
        printTable(plan, out);
        if (plan.count(Action.SHARED) > 0) {
            out.println("shared: recover each of these on one survivor only. Either give --group instead of --lost"
                    + " on the one with the highest last term, then last index; or add"
                    + " --include-shared on all of them");
        }
        if (plan.count(Action.ELSEWHERE) > 0) {
            out.println("elsewhere: run the same command on the first of the group's survivors");
        }
        if (plan.count(Action.FENCED) > 0) {
            out.println("fenced: left as it is, because its data may be outdated or a copy. Start the host, and"
                    + " follow the remedies of `pando groups list`");
        }
        if (plan.count(Action.RECOVER) > 0) {
            out.println("recover: gives up the replicas on "
                    + String.join(", ", plan.request().lost())
                    + ". Leave out a group with --except if `pando groups list` does not show it as down");
            out.println("entries that the lost hosts committed after a group's last index are lost; each replica's"
                    + " old data is kept in its subdirectory before-recovery until it moves");
        }
        out.flush();
    }

    static void printResult(HostRecovery host, boolean isConfirmed, PrintStream out) {
        host.failures()
                .forEach((group, failure) -> out.println(
                        "group " + group + ": " + ErrorReport.of(failure).message()));
        long recovered = host.count(Action.RECOVER);
        out.println((isConfirmed ? "recovered " : "would recover ") + recovered + " group(s); "
                + host.count(Action.KEEP) + " have a majority and stay as they are");
        List<String> alive = host.assumedAlive();
        if (!alive.isEmpty()) {
            out.println("assumed to be alive: " + String.join(", ", alive)
                    + "; add any that is permanently lost to --lost");
        }
        List<String> next = nextCommands(host);
        if (!isConfirmed) {
            out.println(
                    "nothing was changed" + (recovered > 0 ? "; add --yes if the lost hosts will never return" : ""));
        } else if (!next.isEmpty()) {
            out.println("start this host, recover the other survivors, and add hosts with --join if too few"
                    + " remain. Then run:");
            next.forEach(command -> out.println("  " + command));
        }
    }

    /** Returns the commands that complete the recovery. They name each shard, because a lost one must not be created. */
    private static List<String> nextCommands(HostRecovery host) {
        List<String> commands = new ArrayList<>();
        if (host.isMetadataLost()) {
            commands.add("rebuild-fleet");
        }
        Map<Integer, List<String>> byVoters = new TreeMap<>();
        host.outcomes().forEach((group, outcome) -> {
            if (outcome.action() == Action.RECOVER || outcome.action() == Action.DONE) {
                byVoters.computeIfAbsent(outcome.members().voters().size(), unused -> new ArrayList<>())
                        .add(group);
            }
        });
        if (commands.isEmpty() && byVoters.isEmpty()) {
            return List.of();
        }
        host.request().lost().forEach(lost -> commands.add("drain " + lost));
        host.request().lost().forEach(lost -> commands.add("remove-host " + lost));
        byVoters.forEach((voters, groups) ->
                commands.add("create " + String.join(" ", groups) + " --replicas " + voters + " --if-not-exists"));
        return commands.stream()
                .map(command -> "pando groups " + command + " --via " + host.ownAddress())
                .toList();
    }

    private static void printTable(HostRecovery host, PrintStream out) {
        TextTable table = new TextTable(List.of("GROUP", "ACTION", "LAST TERM", "LAST INDEX", "VOTERS", "SURVIVORS"));
        host.outcomes().forEach((group, outcome) -> {
            if (outcome.action() != Action.KEEP) {
                table.row(List.of(
                        group,
                        word(outcome.action()),
                        TextTable.number(outcome.lastTerm()),
                        TextTable.number(outcome.lastIndex()),
                        TextTable.number(outcome.members().voters().size()),
                        String.join(", ", outcome.survivors())));
            }
        });
        if (host.count(Action.KEEP) < host.outcomes().size()) {
            out.print(table);
        }
    }

    static ObjectNode json(HostRecovery host) {
        ObjectNode result = Json.object();
        ArrayNode groups = result.putArray("groups");
        host.outcomes().forEach((group, outcome) -> {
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
            outcome.survivors().forEach(survivors::add);
        });
        ArrayNode failed = result.putArray("failed");
        host.failures().forEach((group, failure) -> failed.addObject()
                .put("group", group)
                .put("problem", ErrorReport.of(failure).message()));
        host.request().lost().forEach(result.putArray("lost")::add);
        nextCommands(host).forEach(result.putArray("next")::add);
        return result;
    }

    private static String word(Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }
}
