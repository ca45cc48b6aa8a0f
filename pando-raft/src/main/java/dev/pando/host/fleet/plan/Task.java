package dev.pando.host.fleet.plan;

import dev.pando.RebalanceReport;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to one group.
 *
 * @param purpose completes the sentence "Could not ..."
 * @param move how a rebalance reports the task; null for any other
 */
public record Task(String group, String purpose, List<Step> steps, RebalanceReport.@Nullable Step move) {

    static Task of(RebalanceReport.Step move, List<Step> steps) {
        return new Task(move.group(), move.toString(), steps, move);
    }

    /** Whether the task starts a cluster, whose id the controller fills in. */
    public boolean creates() {
        return steps.get(0).request.operation() == Operation.START
                || steps.get(0).request.operation() == Operation.RESTORE;
    }

    /** A request for one host. */
    public record Step(String host, Operate request) {

        /** Returns a step that concerns the host's running replica, and expects the group's present number of voters. */
        static Step of(String host, Operation operation, GroupView group, @Nullable MemberId member) {
            return new Step(
                    host,
                    new Operate(
                            0,
                            operation,
                            group.name(),
                            group.cluster(),
                            member,
                            List.of(),
                            group.hosts(ReplicaState::isVoter).size()));
        }

        public static Step joining(String host, Operation operation, GroupView group, @Nullable MemberId replaced) {
            return new Step(host, new Operate(0, operation, group.name(), group.cluster(), replaced, group.via()));
        }

        static Step discarding(String host, HostPacket.Replica report) {
            return new Step(
                    host,
                    new Operate(
                            0,
                            Operation.DISCARD,
                            report.group(),
                            report.cluster(),
                            report.member(),
                            List.of(),
                            report.launch()));
        }

        public Step in(ClusterId cluster) {
            return new Step(
                    host,
                    new Operate(
                            request.id(),
                            request.operation(),
                            request.group(),
                            cluster,
                            request.member(),
                            request.via(),
                            request.argument()));
        }
    }
}
