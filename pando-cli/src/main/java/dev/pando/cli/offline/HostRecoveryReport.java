package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Recovery;
import dev.pando.Recovery.Recovered;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.ErrorReport;
import dev.pando.core.configuration.Configuration;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.runtime.offline.HostRecovery.Action;
import dev.pando.runtime.offline.LocalRecovery;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Prints what {@code pando recover --lost} has done or would do.
 *
 * <p>When hosts are permanently lost, some Raft groups have no majority left. The operator runs that command on each
 * surviving host, where {@link HostRecovery} chooses an {@link Action} for each group. A recovered group has only one
 * voter, so the report ends with the commands that replace the lost hosts and add voters again.
 */
final class HostRecoveryReport {
    /** Stands for the host's next address in a printed command. */
    private static final String PLACEHOLDER = "ADDRESS";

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
            out.println("entries that the lost hosts committed after a group's last index are lost; "
                    + (plan.request().skipsCopy()
                            ? "no copy of the old data is kept"
                            : "each replica's old data is kept in its subdirectory before-recovery until it moves"));
        }
        out.flush();
    }

    static void printResult(HostRecovery recovery, boolean isConfirmed, boolean givesUpOld, PrintStream out) {
        recovery.failures()
                .forEach((group, failure) -> out.println(
                        "group " + group + ": " + ErrorReport.of(failure).message()));
        long recovered = recovery.count(Action.RECOVER);
        out.println((isConfirmed ? "recovered " : "would recover ") + recovered + " group(s); "
                + recovery.count(Action.KEEP) + " have a majority and stay as they are");
        List<String> alive = recovery.assumedAlive();
        if (!alive.isEmpty()) {
            out.println("assumed to be alive: " + String.join(", ", alive)
                    + "; add any that is permanently lost to --lost");
        }
        List<String> next = nextCommands(recovery, givesUpOld);
        if (!isConfirmed) {
            out.println("nothing was changed"
                    + (recovered > 0 ? "; add --yes if the lost hosts' data is permanently gone" : ""));
        } else if (!next.isEmpty()) {
            out.println("start this host, recover the other survivors, and add hosts with --join if too few"
                    + " remain. Then run these commands, " + addressAdvice(recovery.ownAddress(), givesUpOld) + ":");
            next.forEach(command -> out.println("  " + command));
        }
    }

    /**
     * Returns the commands that complete the recovery. {@code create --if-not-exists} adds the missing voters to an
     * existing group. It lists each shard of a map by name, because {@code --shards} would also create a lost shard as
     * an empty one.
     *
     * <p>This host's data does not show whether the fleet has been rebuilt, or whether the lost hosts have returned with
     * empty disks. The commands must work in each of these cases.
     */
    private static List<String> nextCommands(HostRecovery recovery, boolean givesUpOld) {
        List<String> commands = new ArrayList<>();
        if (recovery.isMetadataLost()) {
            commands.add("rebuild-fleet --if-needed" + (givesUpOld ? " --give-up-old" : ""));
        }
        Map<Integer, List<String>> byVoters = recoveredGroupsByVoterCount(recovery);
        if (commands.isEmpty() && byVoters.isEmpty()) {
            return List.of();
        }
        commands.add("replace-hosts " + String.join(" ", recovery.request().lost()));
        byVoters.forEach((voters, groups) ->
                commands.add("create " + String.join(" ", groups) + " --replicas " + voters + " --if-not-exists"));
        return commands.stream()
                .map(command -> "pando groups " + command + " --via " + via(recovery.ownAddress(), givesUpOld))
                .toList();
    }

    /**
     * Returns the value of {@code --via}. A directory does not know its next address. After a failover, the former
     * address leads to the old hosts, so a command must not contain it if those are given up.
     */
    private static String via(String formerAddress, boolean givesUpOld) {
        return givesUpOld ? PLACEHOLDER : formerAddress;
    }

    private static String addressAdvice(String formerAddress, boolean givesUpOld) {
        return givesUpOld
                ? "with the address at which you start this host in place of " + PLACEHOLDER
                : "with this host's new address in place of " + formerAddress + " if you start it elsewhere";
    }

    /** Returns the quoted {@code create} command that completes a single recovered group, and the address to use. */
    static String adviceToAddVoters(String group, Recovery recovery, boolean givesUpOld) {
        String command = "pando groups create " + group + " --if-not-exists";
        if (!(recovery instanceof LocalRecovery local)) {
            return "`" + command + "`";
        }
        List<Configuration> known = local.configurations();
        int voters = known.isEmpty() ? 0 : known.get(known.size() - 1).voters().size();
        // A single voter is probably the result of an earlier recovery, so the command's default is the better guess.
        String flags = (voters > 1 ? " --replicas " + voters : "") + " --via " + via(local.formerAddress(), givesUpOld);
        return "`" + command + flags + "`, " + addressAdvice(local.formerAddress(), givesUpOld);
    }

    /** Groups the names of the recovered groups by the number of voters that they should have again. */
    private static Map<Integer, List<String>> recoveredGroupsByVoterCount(HostRecovery recovery) {
        Map<Integer, List<String>> byVoters = new TreeMap<>();
        recovery.outcomes().forEach((group, outcome) -> {
            if (outcome.action() == Action.RECOVER || outcome.action() == Action.DONE) {
                int voters = outcome.members().voters().size();
                byVoters.computeIfAbsent(voters, unused -> new ArrayList<>()).add(group);
            }
        });
        return byVoters;
    }

    private static void printTable(HostRecovery recovery, PrintStream out) {
        TextTable table = new TextTable(List.of("GROUP", "ACTION", "LAST TERM", "LAST INDEX", "VOTERS", "SURVIVORS"));
        recovery.outcomes().forEach((group, outcome) -> {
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
        if (recovery.count(Action.KEEP) < recovery.outcomes().size()) {
            out.print(table);
        }
    }

    static ObjectNode json(HostRecovery recovery, boolean givesUpOld, AdvanceOption advance) {
        ObjectNode result = Json.object();
        ArrayNode groups = result.putArray("groups");
        recovery.outcomes().forEach((group, outcome) -> {
            Recovered done = outcome.recovered();
            ObjectNode node = groups.addObject();
            ArrayNode survivors = node.put("group", group)
                    .put("action", word(outcome.action()))
                    .put("cluster", outcome.cluster().toString())
                    .put("lastIndex", outcome.lastIndex())
                    .put("lastTerm", outcome.lastTerm())
                    .put("commitIndex", outcome.commitIndex())
                    .put("recovered", done != null)
                    .put("newCluster", done == null ? null : done.cluster().toString())
                    .put(
                            "aside",
                            done == null || recovery.request().skipsCopy()
                                    ? null
                                    : done.aside().toString())
                    .putArray("survivors");
            outcome.survivors().forEach(survivors::add);
            advance.addTo(node, outcome.members().machines(), outcome.action() == Action.RECOVER);
        });
        ArrayNode failed = result.putArray("failed");
        recovery.failures()
                .forEach((group, failure) -> failed.addObject()
                        .put("group", group)
                        .put("problem", ErrorReport.of(failure).message()));
        recovery.request().lost().forEach(result.putArray("lost")::add);
        nextCommands(recovery, givesUpOld).forEach(result.putArray("next")::add);
        return result;
    }

    private static String word(Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }
}
