package dev.pando.client.groups;

import dev.pando.NotDoneException;
import dev.pando.RebalanceOptions;
import dev.pando.RebalanceReport;
import dev.pando.RebalanceReport.Step;
import dev.pando.client.groups.RebalancePlan.PlannedStep;
import java.util.ArrayList;
import java.util.List;

/** One run of a rebalance or a drain: moves the replicas, surveys the hosts again, and then transfers leaderships. */
final class Rebalance {
    private static final String ADVICE = "The completed steps stay in effect; run it again to continue.";

    private final HostAccess hosts;
    private final AbandonedRequests abandoned;
    private final Surveyor surveyor;
    private final RebalanceOptions options;
    private final boolean onlyDrains;
    private final List<Step> done = new ArrayList<>();
    private int left;

    Rebalance(
            HostAccess hosts,
            AbandonedRequests abandoned,
            Surveyor surveyor,
            RebalanceOptions options,
            boolean onlyDrains) {
        this.hosts = hosts;
        this.abandoned = abandoned;
        this.surveyor = surveyor.including(options.drained());
        this.options = options;
        this.onlyDrains = onlyDrains;
    }

    RebalanceReport run() {
        Survey survey = surveyor.takeWhenNone(GroupView::isChanging);
        List<String> drained = options.drained().stream().map(survey::resolve).toList();
        if (!onlyDrains) {
            survey.requireAllHosts(drained);
        }
        List<String> warnings = unknownHosts(survey, drained);
        RebalancePlan plan = new RebalancePlan(survey, drained, onlyDrains);
        List<PlannedStep> steps = plan.replicaSteps();
        if (options.isDryRun()) {
            steps.forEach(planned -> done.add(planned.step()));
            if (!onlyDrains) {
                plan.transfersAfter(steps).forEach(planned -> done.add(planned.step()));
            }
            return report(plan, warnings);
        }
        if (!steps.isEmpty()) {
            execute(survey, steps);
            survey = surveyor.takeWhenNone(GroupView::isChanging);
            plan = new RebalancePlan(survey, drained, onlyDrains);
        }
        if (!onlyDrains) {
            execute(survey, plan.transfersAfter(List.of()));
        }
        requireDrained(survey, drained);
        return report(plan, warnings);
    }

    /** This is no error, because it is also how a dead host looks once it has been drained. */
    private static List<String> unknownHosts(Survey survey, List<String> drained) {
        List<String> warnings = new ArrayList<>();
        for (String host : drained) {
            if (!survey.responds(host) && membersOn(survey, host).isEmpty()) {
                warnings.add("Host " + host + " does not respond, and no group has a replica there. Unless it was"
                        + " drained before, check the address." + describeDeadHosts(survey, drained));
            }
        }
        return warnings;
    }

    /** A dead host cannot say which addresses are its own, so the user may have meant one of these. */
    private static String describeDeadHosts(Survey survey, List<String> drained) {
        List<String> dead = survey.groups().stream()
                .flatMap(group -> group.hosts(seat -> !seat.isAbandonedJoin()).stream())
                .filter(host -> !survey.responds(host) && !drained.contains(host))
                .distinct()
                .sorted()
                .toList();
        return dead.isEmpty() ? "" : " These hosts have replicas and do not respond: " + String.join(", ", dead) + ".";
    }

    private void execute(Survey survey, List<PlannedStep> steps) {
        left = steps.size();
        List<Task> tasks = steps.stream()
                .map(planned -> new Task(planned.step().group(), planned.step().toString(), planned.requests(), () -> {
                    done.add(planned.step());
                    options.progress().accept(planned.step(), --left);
                }))
                .toList();
        TaskRunner.run(hosts, abandoned, survey, tasks, options.parallelism(), ADVICE);
    }

    private static void requireDrained(Survey survey, List<String> drained) {
        for (String host : drained) {
            List<GroupView> remaining = membersOn(survey, host);
            if (!remaining.isEmpty()) {
                throw new NotDoneException("Host " + host + " still has a replica of " + remaining.size()
                        + " group(s), such as " + describe(remaining.get(0)) + " Repair or delete those groups, and"
                        + " drain the host again.");
            }
        }
    }

    /** Returns the groups that have, or may have, a member on a host. A leader's roster rules out any other replica. */
    private static List<GroupView> membersOn(Survey survey, String host) {
        return survey.groups().stream()
                .filter(group -> group.hosts(seat -> seat.role() != null || group.leader() == null)
                        .contains(host))
                .toList();
    }

    private RebalanceReport report(RebalancePlan plan, List<String> warnings) {
        List<String> all = new ArrayList<>(warnings);
        plan.troubled().forEach(group -> all.add("Skipped " + describe(group)));
        return new RebalanceReport(done, all);
    }

    private static String describe(GroupView group) {
        String trouble = group.trouble();
        return "group '" + group.name() + "'" + (trouble.isEmpty() ? "." : ": " + trouble);
    }
}
