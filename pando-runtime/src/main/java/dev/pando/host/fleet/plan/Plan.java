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
 * What remains to be done for the goal of a fleet operation. The controller makes a new plan in each round, from a
 * survey of the hosts. A plan with neither tasks nor an obstacle means that the goal is reached.
 *
 * @param obstacle the error with which the operation fails if no task can bring it further; null if there is none
 * @param warnings what the operation reports to its caller when it ends
 */
public record Plan(List<Task> tasks, @Nullable RaftException obstacle, List<String> warnings) {

    public static Plan blocked(RaftException obstacle) {
        return new Plan(List.of(), obstacle, List.of());
    }

    /** Plans to remove the files of groups that the metadata has already deleted, on the hosts that respond. */
    public static Plan deletion(Goal goal, Survey survey, Metadata state) {
        List<Task> tasks = new ArrayList<>();
        for (String name : goal.names()) {
            boolean isNameGone =
                    goal.kind() == Goal.Kind.DELETE && state.named(name).isEmpty();
            List<Task.Step> steps = survey.reports(name).stream()
                    .filter(report -> goal.clusters().contains(report.replica().cluster())
                            || (isNameGone && isUnidentifiedLeftover(report.replica())))
                    .map(report -> Task.Step.discarding(report.host(), report.replica()))
                    .toList();
            if (!steps.isEmpty()) {
                tasks.add(Task.withoutMove(name, "delete the files of group '" + name + "'", steps));
            }
        }
        return new Plan(tasks, null, List.of());
    }

    /** Returns whether a replica does not know its cluster, and is not about to learn it by starting. */
    private static boolean isUnidentifiedLeftover(HostPacket.Replica replica) {
        return replica.cluster().equals(ClusterId.UNKNOWN) && replica.state() != HostPacket.State.STARTING;
    }
}
