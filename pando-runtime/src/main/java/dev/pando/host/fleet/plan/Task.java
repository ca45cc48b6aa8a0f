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
 * A planned change to one group, such as creating it or moving one of its replicas. The fleet's controller runs a task
 * by sending its steps to the hosts.
 *
 * @param purpose completes the error message "Could not ..."
 * @param move how the report of a rebalance or drain lists the task; null in other operations
 */
public record Task(String group, String purpose, List<Step> steps, RebalanceReport.@Nullable Step move) {
    /** The id of a planned request. Only a restore's request has an id, which names the uploaded backup. */
    static final long NO_REQUEST_ID = 0;

    static Task withoutMove(String group, String purpose, List<Step> steps) {
        return new Task(group, purpose, steps, null);
    }

    static Task of(RebalanceReport.Step move, List<Step> steps) {
        return new Task(move.group(), move.toString(), steps, move);
    }

    /** Whether the task starts a cluster, whose id the controller fills in. */
    public boolean creates() {
        Operation first = steps.get(0).request.operation();
        return first == Operation.START || first == Operation.RESTORE;
    }

    /** A request for one host. */
    public record Step(String host, Operate request) {

        /**
         * Returns a step for the host's running replica. The step carries the present number of voters, so that the
         * host can reject a promotion if that number has changed since the plan.
         *
         * @param member the member that the operation removes, if any
         */
        static Step of(String host, Operation operation, GroupView group, @Nullable MemberId member) {
            int expectedVoters = group.hosts(ReplicaState::isVoter).size();
            Operate request = new Operate(
                    NO_REQUEST_ID, operation, group.name(), group.cluster(), member, List.of(), expectedVoters);
            return new Step(host, request);
        }

        /** Returns a step that starts a new replica on the host, in place of the member {@code replaced} if given. */
        public static Step joining(String host, Operation operation, GroupView group, @Nullable MemberId replaced) {
            Operate request =
                    new Operate(NO_REQUEST_ID, operation, group.name(), group.cluster(), replaced, group.via());
            return new Step(host, request);
        }

        /**
         * Returns a step that deletes a replica's files, unless the replica has been started again since the report.
         */
        static Step discarding(String host, HostPacket.Replica report) {
            return new Step(
                    host,
                    new Operate(
                            NO_REQUEST_ID,
                            Operation.DISCARD,
                            report.group(),
                            report.cluster(),
                            report.member(),
                            List.of(),
                            report.launch()));
        }

        /** Returns this step with the id of a new cluster filled in. */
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
