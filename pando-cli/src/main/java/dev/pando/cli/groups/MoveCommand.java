package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.RebalanceOptions;
import dev.pando.RebalanceReport;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import dev.pando.host.fleet.metadata.HostConditions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that moves replicas between hosts, and reports each step on standard error as it completes. */
abstract class MoveCommand extends GroupsSubcommand {
    private static final String JSON_HELP = "With --json: one object with dryRun, warnings, and steps with action"
            + " (move, replace, remove or transfer), group, from and to.";

    @Option(names = "--dry-run", description = "Print the steps, and change nothing.")
    private boolean isDryRun;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            defaultValue = "4",
            description = "How many groups change at a time, 1 to 32. Default: 4.")
    private int parallelism = 4;

    MoveCommand(CliContext environment) {
        super(environment);
    }

    abstract RebalanceReport move(Groups groups, RebalanceOptions options);

    @Override
    final void checkArguments() {
        RebalanceOptions unused = options();
    }

    private RebalanceOptions options() {
        RebalanceOptions options = RebalanceOptions.defaults()
                .parallelism(parallelism)
                .onProgress((step, left) ->
                        environment.err().println(TerminalText.escape("done: " + step + " (" + left + " left)")));
        return isDryRun ? options.dryRun() : options;
    }

    @Override
    final void run(PandoClient hosts, Groups groups) {
        RebalanceReport report = move(groups, options());
        if (!json) {
            report.warnings().forEach(warning -> environment.err().println(TerminalText.escape(warning)));
            if (isDryRun) {
                report.steps().forEach(step -> environment.println(TerminalText.escape(step.toString())));
            }
        }
        print(toJson(report), summary(report));
    }

    private String summary(RebalanceReport report) {
        if (report.steps().isEmpty()) {
            return "nothing to move";
        }
        long transfers = report.steps().stream()
                .filter(step -> step.action() == RebalanceReport.Action.TRANSFER)
                .count();
        return (isDryRun ? "dry run: would change " : "changed ")
                + (report.steps().size() - transfers) + " replica(s) and " + transfers + " leader(s)";
    }

    private ObjectNode toJson(RebalanceReport report) {
        ObjectNode result = Json.object().put("dryRun", isDryRun);
        report.warnings().forEach(result.putArray("warnings")::add);
        ArrayNode steps = result.putArray("steps");
        for (RebalanceReport.Step step : report.steps()) {
            steps.addObject()
                    .put("action", step.action().name().toLowerCase(Locale.ROOT))
                    .put("group", step.group())
                    .put("from", step.from())
                    .put("to", step.to().isEmpty() ? null : step.to());
        }
        return result;
    }

    @Command(
            name = "rebalance",
            description = {
                "Evens out the replicas and then the leaders over the hosts that are not drained. Also replaces"
                        + " the replicas of a host that has lost its disk.",
                "A new replica catches up before it takes the old one's vote. Groups in trouble stay where they are.",
                JSON_HELP
            })
    static final class Rebalance extends MoveCommand {
        @Option(
                names = "--drain",
                split = ",",
                paramLabel = ViaConverter.LABEL,
                converter = ViaConverter.class,
                description = "Also drain these hosts, which may be dead.")
        private List<String> drained = List.of();

        Rebalance(CliContext environment) {
            super(environment);
        }

        @Override
        RebalanceReport move(Groups groups, RebalanceOptions options) {
            RebalanceOptions all = options;
            for (String host : drained) {
                all = all.drain(host);
            }
            RebalanceReport report = groups.rebalance(all);
            List<String> warnings = new ArrayList<>(report.warnings());
            groups.list().fleet().stream()
                    .flatMap(fleet -> fleet.hosts().stream())
                    .filter(host -> host.isDrained() && !host.condition().equals(HostConditions.UNREACHABLE))
                    .forEach(host -> warnings.add("Host " + host.address()
                            + " stays drained until `pando groups undrain " + host.address() + "`."));
            return new RebalanceReport(report.steps(), warnings);
        }
    }

    @Command(
            name = "drain",
            description = {
                "Moves all replicas off a host, which may be dead, and nothing else. Changes nothing if too few hosts"
                        + " would remain. The host receives no replicas until `pando groups undrain`.",
                JSON_HELP
            })
    static final class Drain extends MoveCommand {
        @Parameters(
                paramLabel = ViaConverter.LABEL,
                converter = ViaConverter.class,
                description = "The host to empty. Spell a dead one as `pando groups list` does.")
        private String host = "";

        Drain(CliContext environment) {
            super(environment);
        }

        @Override
        RebalanceReport move(Groups groups, RebalanceOptions options) {
            return groups.drain(host, options);
        }
    }
}
