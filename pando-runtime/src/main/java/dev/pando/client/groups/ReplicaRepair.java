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
import dev.pando.internal.format.ListedState;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Repairs one replica that is down: resumes it from its files, or replaces it with a new member on the same host.
 * Neither changes where groups are, so the request goes straight to the host, and needs no fleet. Runs on the client's
 * loop.
 *
 * @param name the replica's group
 * @param host the address of the replica's host, as the user has given it
 */
record ReplicaRepair(FleetClient client, String name, String host) {
    /** How long a replacement waits for a group that is changing. */
    private static final long SETTLE_NANOS = 3_000_000_000L;

    private static final long POLL_NANOS = 100_000_000L;

    /**
     * Resumes the replica. If its cluster is an orphan and no other cluster owns the name, the cluster is adopted
     * first. The host of any other orphan rejects the request with the reason.
     *
     * <p>An <em>orphan</em> is a stopped cluster that does not own its group's name. <em>Adopting</em> gives it the
     * name.
     */
    CompletableFuture<Boolean> resume() {
        return survey().thenCompose(this::resumeIn);
    }

    private CompletableFuture<Boolean> resumeIn(Survey survey) {
        String address = survey.census().resolve(host);
        ClusterId cluster = survey.reports(name).stream()
                .filter(report -> report.host().equals(address))
                .map(report -> report.replica().cluster())
                .findFirst()
                .orElse(ClusterId.UNKNOWN);
        Operate resume = new Operate(/* id= */ 0, Operation.RESUME, name, cluster, /* member= */ null, List.of());
        Task.Step step = new Task.Step(address, resume);
        boolean isOrphan = survey.listing(List.of()).groups().stream()
                .anyMatch(group -> group.isOrphan() && group.cluster().equals(Optional.of(cluster)));
        boolean needsAdoption = isOrphan && survey.named(name).isEmpty();
        if (!needsAdoption) {
            return run(survey, step);
        }
        return client.commit(new Command.Adopt(name, cluster))
                .thenCompose(done -> client.repairs().awaitUnfenced(name, cluster))
                .thenCompose(done -> run(survey, step));
    }

    CompletableFuture<Boolean> replace() {
        return settledSurvey(client.async.loop().nanoTime()).thenCompose(this::replaceIn);
    }

    /** Repeats the survey until the group is not changing, or {@link #SETTLE_NANOS} have passed. */
    private CompletableFuture<Survey> settledSurvey(long startNanos) {
        return survey().thenCompose(survey -> {
            boolean isChanging = survey.groups().stream().anyMatch(GroupView::isChanging);
            if (isChanging && client.elapsed(startNanos) < SETTLE_NANOS) {
                return client.async.after(POLL_NANOS).thenCompose(done -> settledSurvey(startNanos));
            }
            return completedFuture(survey);
        });
    }

    private CompletableFuture<Boolean> replaceIn(Survey survey) {
        String address = survey.census().resolve(host);
        for (GroupView group : survey.named(name)) {
            for (ReplicaState replica : group.replicas()) {
                // Without a leader, the roster that gives the replicas their roles may be outdated.
                boolean mayBeMember = replica.role() != null || group.leader() == null;
                if (replica.host().equals(address) && mayBeMember) {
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

    /** Returns the step that replaces a replica, or throws the reason why it cannot be replaced now. */
    private Task.Step replacement(GroupView group, ReplicaState replica) {
        String subject = "The replica of group '" + name + "' on " + replica.host();
        String blocked = "Group '" + name + "' cannot be changed now. " + group.trouble() + " Nothing has changed.";
        if (group.clusters() > 1) {
            throw new NotDoneException(blocked);
        } else if (replica.state() == ListedState.UNREACHABLE) {
            throw new NoLeaderException("Host " + replica.host()
                    + " did not respond. Nothing has changed. Retry when it is up, or drain it if it"
                    + " is permanently lost.");
        } else if (!replica.isDown() && replica.state() != ListedState.MISSING) {
            throw new NotDoneException(subject + " is " + replica.state().label()
                    + ". Only one that has failed, is stopped or is missing can be replaced.");
        } else if (replica.isUnfinishedMove()) {
            throw new NotDoneException(
                    subject + " belongs to an unfinished move. Rebalance instead, which removes it.");
        } else if (group.leader() == null) {
            throw new NoLeaderException(blocked);
        }
        if (replica.isDown()) {
            return Task.Step.joining(replica.host(), Operation.REPLACE, group, null);
        }
        // The host has no files of the replica, so the request must name the member to replace.
        return Task.Step.joining(replica.host(), Operation.JOIN, group, replica.member());
    }

    /** Sends a step to its host under a new id, by which the host recognizes retries. */
    private CompletableFuture<Boolean> run(Survey survey, Task.Step step) {
        Operate planned = step.request();
        long id = client.ids.nextLong();
        Operate request =
                new Operate(id, planned.operation(), name, planned.cluster(), planned.member(), planned.via());
        return client.hosts.operate(survey.census().route(step.host()), request).thenApply(done -> true);
    }
}
