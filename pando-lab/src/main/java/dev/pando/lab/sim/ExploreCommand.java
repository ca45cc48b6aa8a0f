package dev.pando.lab.sim;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.campaigns.explore.Exploration;
import dev.pando.campaigns.explore.ExplorationResult;
import dev.pando.campaigns.explore.NamedBounds;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.Progress;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pando explore}: model-checks the Raft core. */
@Command(
        name = "explore",
        description = {
            "Model-checks the Raft core on small clusters.",
            "Explores every order of events breadth first, within named bounds: message reordering and loss, crashes,"
                    + " elections and membership changes. On a violation, prints a shortest trace that leads to it"
                    + " and exits with 1.",
            "With --json, prints one object per bound: name, states, depth, exhaustive, seconds and, on a violation,"
                    + " violation and trace."
        })
public final class ExploreCommand extends CheckedOptions implements Callable<Integer> {
    private final CliContext environment;

    @Parameters(
            arity = "0..*",
            paramLabel = "BOUND",
            description = "Bounds to explore; see `pando explore --list`. Default: those that take seconds.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--all", description = "Also explore the bounds that take minutes.")
    private boolean all;

    @Option(names = "--list", description = "List the bounds and mark those that take minutes.")
    private boolean list;

    @Option(names = "--json", description = "Print JSON objects.")
    private boolean json;

    public ExploreCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        if (list) {
            Arrays.stream(NamedBounds.values())
                    .forEach(named ->
                            environment.out().println(name(named) + (named.isQuick() ? "" : "  (takes minutes)")));
            environment.out().flush();
            return ExitCode.OK.code();
        }
        List<NamedBounds> chosen = chosen();
        TextTable table = new TextTable(List.of("bound", "states", "depth", "exhaustive", "seconds", "states/s"));
        for (NamedBounds named : chosen) {
            long startNs = System.nanoTime();
            ExplorationResult result = explore(named);
            Duration took = Duration.ofNanos(System.nanoTime() - startNs);
            if (json) {
                environment.out().println(Json.line(object(named, result, took)));
            } else {
                table.row(row(named, result, took));
            }
            if (result.violation() != null) {
                fail(table, named, result);
            }
        }
        if (!json) {
            environment.out().print(table);
        }
        environment.out().flush();
        return ExitCode.OK.code();
    }

    private List<NamedBounds> chosen() {
        if (!names.isEmpty()) {
            return names.stream().map(this::bounds).toList();
        }
        return Arrays.stream(NamedBounds.values())
                .filter(named -> all || named.isQuick())
                .toList();
    }

    /** Explores one bound, showing a progress bar on a terminal. */
    private ExplorationResult explore(NamedBounds named) {
        try (Progress progress = Progress.of(environment, name(named), -1, " states", 1)) {
            return Exploration.run(named.bounds(), (depth, states, waiting) -> progress.stepTo(states));
        }
    }

    private NamedBounds bounds(String name) {
        return Arrays.stream(NamedBounds.values())
                .filter(named -> name(named).equals(name))
                .findFirst()
                .orElseThrow(() -> usageError("unknown bound '" + name + "'; expected one of: "
                        + Arrays.stream(NamedBounds.values())
                                .map(ExploreCommand::name)
                                .toList()));
    }

    private static String name(NamedBounds named) {
        return named.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private void fail(TextTable table, NamedBounds named, ExplorationResult result) {
        if (!json) {
            environment.out().print(table);
            result.trace().forEach(environment.out()::println);
        }
        throw new CommandException("violation in " + name(named) + ": " + result.violation() + " The trace has "
                + result.trace().size() + " steps.");
    }

    private static List<String> row(NamedBounds named, ExplorationResult result, Duration took) {
        return List.of(
                name(named),
                TextTable.number(result.states()),
                Integer.toString(result.depth()),
                result.isExhaustive() ? "yes" : "no",
                String.format(Locale.ROOT, "%.1f", took.toMillis() / 1000.0),
                TextTable.number(Report.rate((double) result.states(), took)));
    }

    private static ObjectNode object(NamedBounds named, ExplorationResult result, Duration took) {
        ObjectNode node = Json.object();
        node.put("name", name(named));
        node.put("states", result.states());
        node.put("depth", result.depth());
        node.put("exhaustive", result.isExhaustive());
        node.put("seconds", took.toMillis() / 1000.0);
        if (result.violation() != null) {
            node.put("violation", result.violation().getMessage());
            result.trace().forEach(node.putArray("trace")::add);
        }
        return node;
    }
}
