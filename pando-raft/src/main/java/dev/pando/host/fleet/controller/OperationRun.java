package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.NoLeaderException;
import dev.pando.RaftException;
import dev.pando.RebalanceReport;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.plan.CreationPlan;
import dev.pando.host.fleet.plan.Plan;
import dev.pando.host.fleet.plan.RebalancePlan;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one operation in rounds of surveying, planning and acting, until nothing is left or an obstacle persists. */
final class OperationRun implements TaskRunner.Owner {
    // In election timeouts: how long elections, joins and leaves may delay a plan; how long moves wait before they
    // go on without a host that has failed; and how long an operation waits for one that it cannot do without.
    private static final int SETTLE_ELECTIONS = 5;
    private static final int RESTART_ELECTIONS = 20;
    private static final int OUTAGE_ELECTIONS = 600;

    private static final int MAX_FAILURES_PER_ROUND = 16;
    private static final long MIN_BACK_OFF_NANOS = 10_000_000;

    private final Mandate mandate;
    private final HostMonitor monitor;
    private final MetadataVoters voters;
    private final TaskRunner runner;
    private final long token;
    private final boolean isInherited;
    private final boolean isReplacement;
    private final Attempts attempts = new Attempts();
    private final ProgressWriter progress;

    /** The hosts that have responded to this operation. */
    private final Set<String> seen = new HashSet<>();

    /** When each of the {@link #lostHosts} was first missed. */
    private final Map<String, Long> lostNanos = new HashMap<>();

    /** The groups whose leadership was transferred. Once is the limit, because priorities may move it back. */
    private final Set<String> transferred = new HashSet<>();

    /** The hosts when the present round was planned. A change ends the round, so that a drain takes effect at once. */
    private Map<String, HostRecord> plannedHosts = Map.of();

    private boolean hasBegun;
    private int failuresInRound;
    private long activeNanos;

    /** Since when the operation has been blocked, not counting a wait for a host or a join; null if it is not blocked. */
    private @Nullable Long blockedNanos;

    private long backOffNanos = MIN_BACK_OFF_NANOS;

    /** @param isInherited whether an earlier controller may have begun it */
    OperationRun(
            Mandate mandate,
            HostMonitor monitor,
            MetadataVoters voters,
            TaskRunner runner,
            OperationRecord operation,
            boolean isInherited) {
        this.mandate = mandate;
        this.monitor = monitor;
        this.voters = voters;
        this.runner = runner;
        this.token = operation.token();
        this.isInherited = isInherited;
        this.hasBegun = isInherited;
        this.isReplacement = operation.goal().kind() == Goal.Kind.REPLACE;
        this.progress = new ProgressWriter(mandate, operation);
        this.activeNanos = mandate.nowNanos();
    }

    void round() {
        if (!isRunning()) {
            return;
        }
        voters.adjust()
                .thenCompose(areVotersSet -> runner.limited(this::survey)
                        .thenCompose(survey -> isRunning() ? act(survey, areVotersSet) : completedFuture(true)))
                .exceptionallyCompose(failure -> Hosts.isTransient(Failures.unchecked(failure))
                        ? completedFuture(false)
                        : progress.end(Failures.unchecked(failure), List.of()))
                .whenComplete((done, failure) -> {
                    mandate.async().loop().schedule(backOffNanos, this::round);
                    backOffNanos = Math.min(2 * backOffNanos, mandate.electionNanos());
                });
    }

    private boolean isRunning() {
        return mandate.isValid() && mandate.state().isRunning(token);
    }

    private boolean hasWaited(double elections) {
        return mandate.nowNanos() - activeNanos >= elections * mandate.electionNanos();
    }

    private CompletableFuture<Survey> survey() {
        return monitor.census().thenCompose(census -> mandate.group().read().thenCompose(state -> {
            Set<String> names = state.operation(token).goal().names();
            Stream<GroupRecord> groups =
                    names.isEmpty() ? state.allGroups() : names.stream().flatMap(name -> state.named(name).stream());
            return Surveyor.survey(
                    census,
                    new Request.Directory(mandate.group().describe(), true, groups.toList(), state.ledger()),
                    names);
        }));
    }

    private CompletableFuture<Boolean> act(Survey survey, boolean areVotersSet) {
        Metadata state = mandate.state();
        Goal goal = state.operation(token).goal();
        survey.census().found().forEach(host -> seen.add(host.address()));
        boolean isChanging = !areVotersSet
                || survey.groups().stream().anyMatch(group -> group.isChanging() && !runner.isClaimed(group.name()))
                || survey.hosts().stream().anyMatch(host -> host.condition().equals("enrolling"));

        if (isReplacement && survey.responds(goal.hosts().get(0))) {
            return progress.end(null, List.of());
        }
        if (goal.movesReplicas() && awaitsRestart(survey, goal)) {
            activeNanos = mandate.nowNanos(); // a host that returns needs time to settle
            return completedFuture(false);
        }
        if (isChanging && !goal.deletes() && !hasWaited(SETTLE_ELECTIONS)) {
            return completedFuture(false);
        }
        Plan plan;
        try {
            plan = goal.deletes()
                    ? Plan.deletion(goal, survey, state)
                    : goal.creates() ? planCreation(goal, survey, state) : planMoves(goal, survey);
        } catch (RaftException e) {
            return block(e, survey, goal);
        }
        if (!isReplacement
                && goal.hosts().stream().anyMatch(host -> state.hosts().containsKey(host) && !state.isDrained(host))) {
            return mandate.submit(new Command.Drain(token));
        }
        boolean isQueued = isQueued(goal, survey, state);
        List<Task> tasks = plan.tasks().stream()
                .filter(task -> !runner.isClaimed(task.group()) && !attempts.isGivenUp(task.group()))
                .toList();
        if (!tasks.isEmpty()
                && !(isQueued && goal.movesReplicas())
                && !attempts.isHopeless(state.operation(token).summary().completed())) {
            hasBegun = true;
            failuresInRound = 0;
            blockedNanos = null;
            plannedHosts = state.hosts();
            progress.planned(tasks.size());
            return Async.succeeds(runner.run(tasks, goal.parallelism(), this))
                    .whenComplete((done, failure) -> activeNanos = mandate.nowNanos());
        }
        if (isQueued || plan.tasks().stream().anyMatch(task -> runner.isClaimed(task.group()))) {
            activeNanos = mandate.nowNanos();
            return completedFuture(false);
        }
        RaftException obstacle = plan.obstacle();
        return obstacle == null || attempts.failure().isPresent() ? end(plan) : block(obstacle, survey, goal);
    }

    /** Gives a host that has failed during the operation time to return, because it may be the target of a move. */
    private boolean awaitsRestart(Survey survey, Goal goal) {
        survey.hosts().stream()
                .filter(host -> host.condition().equals("ok"))
                .forEach(host -> lostNanos.remove(host.address()));
        List<String> lost = lostHosts(survey, goal);
        lost.forEach(host -> lostNanos.putIfAbsent(host, mandate.nowNanos()));
        return lostNanos.entrySet().stream()
                .anyMatch(host -> lost.contains(host.getKey())
                        && mandate.nowNanos() - host.getValue() < RESTART_ELECTIONS * mandate.electionNanos());
    }

    /** Returns the impaired hosts that the operation may have counted on. */
    private List<String> lostHosts(Survey survey, Goal goal) {
        return survey.impaired().stream()
                .map(Fleet.HostState::address)
                .filter(host ->
                        (isInherited || seen.contains(host)) && !goal.hosts().contains(host))
                .toList();
    }

    private CompletableFuture<Boolean> end(Plan plan) {
        attempts.warnings().forEach(warning -> mandate.log().warn("{}", warning));
        return progress.end(
                attempts.failure().orElse(null),
                Stream.concat(attempts.warnings().stream(), plan.warnings().stream())
                        .toList());
    }

    /** Returns whether another operation is doing work that this one must see the end of. */
    private boolean isQueued(Goal goal, Survey survey, Metadata state) {
        return goal.movesReplicas()
                ? runner.claimed().stream()
                                .anyMatch(task -> task.move() != null
                                        || task.steps().stream()
                                                .anyMatch(step -> goal.hosts().contains(step.host())))
                        || (!goal.hosts().isEmpty()
                                && state.allGroups()
                                        .anyMatch(group -> !group.isOrphan()
                                                && survey.named(group.name()).isEmpty()
                                                && !Collections.disjoint(group.hosts(), goal.hosts())))
                : goal.creates() && incomplete(goal, survey).anyMatch(isTaken(survey, state));
    }

    private static Stream<String> incomplete(Goal goal, Survey survey) {
        return goal.names().stream().filter(name -> !CreationPlan.isComplete(goal, survey, name));
    }

    /** Selects the names that another operation is working on, or has created since the survey. */
    private Predicate<String> isTaken(Survey survey, Metadata state) {
        List<Goal> restores = state.running()
                .filter(other -> other.token() != token)
                .map(OperationRecord::goal)
                .filter(other -> other.kind() == Goal.Kind.RESTORE)
                .toList();
        return name -> runner.isClaimed(name)
                || state.active(name).size() > survey.named(name).size()
                || restores.stream().anyMatch(restore -> restore.names().contains(name));
    }

    private Plan planCreation(Goal goal, Survey survey, Metadata state) {
        Plan plan = new CreationPlan(goal, survey, state, runner.claimed(), attempts.failedHosts())
                .plan(incomplete(goal, survey)
                        .filter(isTaken(survey, state).negate())
                        .toList());
        RaftException obstacle = plan.obstacle();
        return obstacle == null || hasBegun ? plan : Plan.blocked(obstacle);
    }

    private Plan planMoves(Goal goal, Survey survey) {
        if (isReplacement && monitor.isOutage()) {
            throw new NoLeaderException("Too many hosts are down to replace any automatically.");
        }
        RebalancePlan plan = new RebalancePlan(goal, survey, attempts.failedHosts());
        if (!hasBegun) {
            plan.requireHosts();
        }
        return plan.next(
                task -> !attempts.isGivenUp(task.group()) && !(isTransfer(task) && transferred.contains(task.group())));
    }

    private static boolean isTransfer(Task task) {
        return task.move() != null && task.move().action() == RebalanceReport.Action.TRANSFER;
    }

    /** Waits for an obstacle to pass, for as long as that is likely, and then fails the operation. */
    private CompletableFuture<Boolean> block(RaftException obstacle, Survey survey, Goal goal) {
        boolean isInterrupted = (hasBegun && !lostHosts(survey, goal).isEmpty())
                || survey.groups().stream()
                        .anyMatch(group -> group.leader() != null
                                && group.replicas().stream()
                                        .anyMatch(replica -> replica.state() == ReplicaState.State.STARTING));
        boolean hasLeftovers = goal.names().stream()
                .anyMatch(name ->
                        survey.named(name).isEmpty() && !survey.reports(name).isEmpty());
        double elections = isInterrupted
                ? OUTAGE_ELECTIONS
                : hasLeftovers
                        ? RESTART_ELECTIONS
                        : hasBegun || !survey.impaired().isEmpty() ? SETTLE_ELECTIONS : 0.5;
        long sinceNanos = blockedNanos == null || isInterrupted ? mandate.nowNanos() : blockedNanos;
        blockedNanos = sinceNanos;
        if (hasWaited(elections)
                && (isInterrupted || mandate.nowNanos() - sinceNanos >= elections * mandate.electionNanos())) {
            return progress.end(obstacle, List.of());
        }
        return hasWaited(1) ? progress.waitsFor(Failures.messageOf(obstacle)) : completedFuture(false);
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public boolean mayContinue() {
        return isRunning()
                && failuresInRound < MAX_FAILURES_PER_ROUND
                && plannedHosts.equals(mandate.state().hosts())
                && !(isReplacement
                        && (monitor.isOutage()
                                || !monitor.unreachable()
                                        .containsAll(mandate.state()
                                                .operation(token)
                                                .goal()
                                                .hosts())));
    }

    @Override
    public void completed(Task task) {
        if (isTransfer(task)) {
            transferred.add(task.group());
        }
        backOffNanos = MIN_BACK_OFF_NANOS;
        attempts.completed(task);
        progress.completed(task);
    }

    @Override
    public void stepFailed(Task.Step step, RuntimeException failure) {
        attempts.stepFailed(step, failure);
    }

    @Override
    public void failed(Task task, RuntimeException failure) {
        failuresInRound++;
        attempts.failed(task, failure);
    }
}
