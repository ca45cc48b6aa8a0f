package dev.pando.cli.groups;

import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.host.fleet.survey.LossPlan;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * A subcommand of {@code pando groups} that can lose data or stop a group, such as {@code remove-host}. It first prints
 * a {@link LossPlan}, which lists the affected hosts and groups, and then acts. With {@code --dry-run}, it only prints
 * the plan.
 */
abstract class PlannedCommand extends GroupsSubcommand {
    static final String PLAN_HELP = "First prints the hosts and groups that it gives up, to standard error. With"
            + " --dry-run and --json: one object with plan, which has hosts, and groups with group, clusterId and effect.";

    @Option(names = "--dry-run", description = "Print the plan, and change nothing.")
    private boolean isDryRun;

    PlannedCommand(CliContext environment) {
        super(environment);
    }

    /** Works out what the command would give up, and changes nothing. */
    abstract LossPlan plan(Groups groups);

    /** Makes the change and prints its result. The plan has already been printed. */
    abstract void apply(Groups groups, LossPlan plan);

    /** Returns further lines of the printed plan. */
    List<String> notes() {
        return List.of();
    }

    @Override
    final void run(PandoClient hosts, Groups groups) {
        LossPlan plan = plan(groups);
        if (!isDryRun) {
            PlanReport.lines(plan).forEach(environment.err()::println);
            notes().forEach(environment.err()::println);
            environment.err().flush();
            apply(groups, plan);
        } else if (json) {
            environment.println(Json.line(Json.object().set("plan", PlanReport.json(plan))));
        } else {
            PlanReport.lines(plan).forEach(environment::println);
            notes().forEach(environment::println);
            environment.println("nothing was changed; leave out --dry-run to act");
        }
    }
}
