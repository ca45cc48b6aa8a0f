package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.UnknownGroupException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Resumes or replaces one replica, on its host. Neither changes where groups are, so neither needs a fleet. Runs on the client's loop. */
record ReplicaRepair(FleetClient client, String name, String host) {
    private static final long SETTLE_NANOS = 3_000_000_000L;

    /** An orphan is adopted instead if its name is free. Otherwise its host rejects the request, and says why. */
    CompletableFuture<Boolean> resume() {
        return survey().thenCompose(survey -> {
            String address = survey.census().resolve(host);
            ClusterId cluster = survey.reports(name).stream()
                    .filter(report -> report.host().equals(address))
                    .map(report -> report.replica().cluster())
                    .findFirst()
                    .orElse(ClusterId.UNKNOWN);
            Task.Step step = new Task.Step(address, new Operate(0, Operation.RESUME, name, cluster, null, List.of()));
            boolean isOrphan = survey.listing(List.of()).groups().stream()
                    .anyMatch(group -> group.isOrphan() && group.cluster().equals(Optional.of(cluster)));
            if (!isOrphan || !survey.named(name).isEmpty()) {
                return run(survey, step);
            }
            return client.commit(new Command.Adopt(name, cluster))
                    .thenCompose(done -> client.repairs().awaitUnfenced(name, cluster))
                    .thenCompose(done -> run(survey, step));
        });
    }

    CompletableFuture<Boolean> replace() {
        return settledSurvey(client.async.loop().nanoTime()).thenCompose(this::replaceIn);
    }

    private CompletableFuture<Survey> settledSurvey(long startNanos) {
        return survey().thenCompose(survey ->
                survey.groups().stream().anyMatch(GroupView::isChanging) && client.elapsed(startNanos) < SETTLE_NANOS
                        ? client.async.after(SETTLE_NANOS / 30).thenCompose(done -> settledSurvey(startNanos))
                        : completedFuture(survey));
    }

    private CompletableFuture<Boolean> replaceIn(Survey survey) {
        String address = survey.census().resolve(host);
        for (GroupView group : survey.named(name)) {
            for (ReplicaState replica : group.replicas()) {
                if (replica.host().equals(address) && (replica.role() != null || group.leader() == null)) {
                    return run(survey, replacement(group, replica));
                }
            }
        }
        throw new UnknownGroupException(
                "No group '" + name + "' has a member on host " + address + ". List the groups to see their hosts.");
    }

    private CompletableFuture<Survey> survey() {
        return client.survey(List.of(host), Set.of(name));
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

    private CompletableFuture<Boolean> run(Survey survey, Task.Step step) {
        Operate planned = step.request();
        Operate request = new Operate(
                client.ids.nextLong(), planned.operation(), name, planned.cluster(), planned.member(), planned.via());
        return client.hosts.operate(survey.census().route(step.host()), request).thenApply(done -> true);
    }
}
