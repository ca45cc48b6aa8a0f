package dev.pando.client.groups;

import static dev.pando.client.groups.OperationCall.await;
import static dev.pando.client.groups.OperationCall.awaitChange;

import dev.pando.GroupListing;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.UnknownGroupException;
import dev.pando.core.membership.ClusterId;
import dev.pando.fleet.metadata.Command;
import dev.pando.fleet.plan.Task;
import dev.pando.fleet.survey.GroupView;
import dev.pando.fleet.survey.ReplicaState;
import dev.pando.fleet.survey.Survey;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.util.List;
import java.util.Set;

/** Resumes or replaces one replica, on its host. Neither changes where groups are, so neither needs a fleet. Blocks. */
record ReplicaRepair(FleetClient client, String name, String host) {
    private static final long SETTLE_NANOS = 3_000_000_000L;

    void resume() {
        Survey survey = survey();
        run(
                survey,
                new Task.Step(
                        survey.census().resolve(host),
                        new Operate(0, Operation.RESUME, name, ClusterId.UNKNOWN, null, List.of())));
        for (GroupListing.Group group : survey.listing(List.of()).groups()) {
            if (group.isOrphan()
                    && group.replicas().stream()
                            .anyMatch(replica ->
                                    replica.host().equals(survey.census().resolve(host))
                                            && !replica.state().equals("missing"))) {
                awaitChange(
                        client.commit(new Command.Adopt(name, group.cluster().orElseThrow())));
            }
        }
    }

    void replace() {
        long startNanos = client.async.loop().nanoTime();
        Survey survey = survey();
        while (survey.groups().stream().anyMatch(GroupView::isChanging) && client.elapsed(startNanos) < SETTLE_NANOS) {
            await(client.hosts.run(() -> client.async.after(SETTLE_NANOS / 30)));
            survey = survey();
        }
        String address = survey.census().resolve(host);
        for (GroupView group : survey.named(name)) {
            for (ReplicaState replica : group.replicas()) {
                if (replica.host().equals(address) && (replica.role() != null || group.leader() == null)) {
                    run(survey, replacement(group, replica));
                    return;
                }
            }
        }
        throw new UnknownGroupException(
                "No group '" + name + "' has a member on host " + address + ". List the groups to see their hosts.");
    }

    private Survey survey() {
        return await(client.survey(List.of(host), Set.of(name)));
    }

    private Task.Step replacement(GroupView group, ReplicaState replica) {
        String subject = "The replica of group '" + name + "' on " + replica.host();
        String blocked = "Group '" + name + "' cannot be changed now. " + group.trouble() + " Nothing has changed.";
        if (group.clusters() > 1) {
            throw new NotDoneException(blocked);
        } else if (replica.state() == ReplicaState.State.UNREACHABLE) {
            throw new NoLeaderException("Host " + replica.host()
                    + " did not respond. Nothing has changed. Retry when it is up, or drain it if it"
                    + " is permanently lost.");
        } else if (!replica.isDown() && replica.state() != ReplicaState.State.MISSING) {
            throw new NotDoneException(subject + " is " + replica.state().label()
                    + ". Only one that has failed, is stopped or is missing can be replaced.");
        } else if (replica.isUnfinishedMove()) {
            throw new NotDoneException(
                    subject + " belongs to an unfinished move. Rebalance instead, which removes it.");
        } else if (group.leader() == null) {
            throw new NoLeaderException(blocked);
        }
        return replica.isDown()
                ? Task.Step.joining(replica.host(), Operation.REPLACE, group, null)
                : Task.Step.joining(replica.host(), Operation.JOIN, group, replica.member());
    }

    private void run(Survey survey, Task.Step step) {
        Operate request = step.request();
        awaitChange(client.hosts.run(() -> client.hosts.operate(
                survey.census().route(step.host()),
                new Operate(
                        OperationCall.IDS.nextLong(),
                        request.operation(),
                        name,
                        request.cluster(),
                        request.member(),
                        request.via()))));
    }
}
