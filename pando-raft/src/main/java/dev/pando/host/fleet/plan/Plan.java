package dev.pando.host.fleet.plan;

import dev.pando.RaftException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What remains to be done for a goal. A plan without tasks or an obstacle means that the goal is reached.
 *
 * @param obstacle why the tasks do not suffice
 */
public record Plan(List<Task> tasks, @Nullable RaftException obstacle, List<String> warnings) {

    public static Plan blocked(RaftException obstacle) {
        return new Plan(List.of(), obstacle, List.of());
    }

    /** Plans to discard what a recorded deletion has left on the hosts that respond. */
    public static Plan deletion(Goal goal, Survey survey, Metadata state) {
        List<Task> tasks = new ArrayList<>();
        for (String name : goal.names()) {
            boolean isNameGone =
                    goal.kind() == Goal.Kind.DELETE && state.named(name).isEmpty();
            List<Task.Step> steps = survey.reports(name).stream()
                    .filter(report -> goal.clusters().contains(report.replica().cluster())
                            || (isNameGone
                                    && report.replica().cluster().equals(ClusterId.UNKNOWN)
                                    && report.replica().state() != HostPacket.State.STARTING))
                    .map(report -> Task.Step.discarding(report.host(), report.replica()))
                    .toList();
            if (!steps.isEmpty()) {
                tasks.add(new Task(name, "delete the files of group '" + name + "'", steps, null));
            }
        }
        return new Plan(tasks, null, List.of());
    }
}
