package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.NoLeaderException;
import dev.pando.RaftException;
import dev.pando.RebalanceReport;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.plan.CreationPlan;
import dev.pando.host.fleet.plan.Plan;
import dev.pando.host.fleet.plan.RebalancePlan;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs one fleet operation, such as a drain, for the {@link Controller}. Runs on the fleet's event loop.
 *
 * <p>Any failure would invalidate a stored plan, so the operation runs in <em>rounds</em>. Each round surveys the
 * hosts, plans the tasks that the goal still needs, and runs them. The operation succeeds when a plan is empty. It
 * fails when tasks keep failing ({@link Attempts}), or when an <em>obstacle</em>, such as too few hosts, lasts too long
 * ({@link OperationWaits}).
 *
 * <p>The futures in this class only signal that a round is over. Their values are unused.
 *
 * <p>A group is <em>claimed</em> while an operation has unfinished tasks for it, and <em>given up</em> once its tasks
 * have failed too often. The controller is <em>deposed</em> when its host no longer leads the metadata group.
 */
final class OperationRun implements TaskRunner.Owner {
    private static final int MAX_FAILURES_PER_ROUND = 16;
    private static final long MIN_BACK_OFF_NANOS = 10_000_000;

    private final Mandate mandate;
    private final HostMonitor monitor;
    private final MetadataVoters voters;
    private final TaskRunner runner;
    private final long token;

    /** Whether the controller has started this operation itself, to move the replicas off one host that is down. */
    private final boolean isReplacement;

    private final Attempts attempts = new Attempts();
    private final ProgressWriter progress;
    private final OperationWaits waits;

    /** The groups whose leadership was transferred. Once is the limit, because priorities may move it back. */
    private final Set<String> transferred = new HashSet<>();

    /** The hosts when the present round was planned. A change ends the round, so that a drain takes effect at once. */
    private Map<String, HostRecord> plannedHosts = Map.of();

    /** Whether tasks may have run already, under this controller or an earlier one. */
    private boolean hasBegun;

    private int failuresInRound;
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
        this.hasBegun = isInherited;
        this.isReplacement = operation.goal().kind() == Goal.Kind.REPLACE;
        this.progress = new ProgressWriter(mandate, operation);
        this.waits = new OperationWaits(mandate, isInherited);
    }

    /** Runs one round and schedules the next, unless the operation has ended or the controller was deposed. */
    void round() {
        if (!isRunning()) {
            return;
        }
        voters.adjust()
                .thenCompose(this::surveyAndAct)
                .exceptionallyCompose(failure -> onRoundFailed(Failures.unchecked(failure)))
                .whenComplete((done, failure) -> scheduleNextRound());
    }

    private boolean isRunning() {
        return mandate.isValid() && mandate.state().isRunning(token);
    }

    private CompletableFuture<Boolean> onRoundFailed(RuntimeException failure) {
        if (Hosts.isTransient(failure)) {
            return skipRound();
        }
        return progress.end(failure, List.of());
    }

    private void scheduleNextRound() {
        mandate.async().loop().schedule(backOffNanos, this::round);
        backOffNanos = Math.min(2 * backOffNanos, mandate.electionNanos());
    }

    private static CompletableFuture<Boolean> skipRound() {
        return completedFuture(false);
    }

    /** @param areVotersSet whether the metadata group has the voters that it should have */
    private CompletableFuture<Boolean> surveyAndAct(boolean areVotersSet) {
        CompletableFuture<Survey> surveyed =
                runner.limited(() -> monitor.census().thenCompose(this::survey));
        return surveyed.thenCompose(survey -> act(survey, areVotersSet));
    }

    private CompletableFuture<Survey> survey(Census census) {
        return mandate.group().read().thenCompose(state -> surveyGroups(census, state));
    }

    /** Surveys the groups that the goal names, or all groups if it names none. */
    private CompletableFuture<Survey> surveyGroups(Census census, Metadata state) {
        Set<String> names = state.operation(token).goal().names();
        Stream<GroupRecord> groups =
                names.isEmpty() ? state.allGroups() : names.stream().flatMap(name -> state.named(name).stream());
        Fleet fleet = mandate.group().describe();
        Request.Directory directory =
                new Request.Directory(fleet, /* isCurrent= */ true, groups.toList(), state.ledger());
        return Surveyor.survey(census, directory, names);
    }

    private CompletableFuture<Boolean> act(Survey survey, boolean areVotersSet) {
        if (!isRunning()) {
            return skipRound();
        }
        Metadata state = mandate.state();
        Goal goal = state.operation(token).goal();
        waits.recordRespondingHosts(survey);
        if (isReplacement && survey.responds(goal.hosts().get(0))) {
            return progress.end(/* failure= */ null, List.of()); // the host is back, and keeps its remaining replicas
        }
        if (goal.movesReplicas()) {
            // A host that has just failed may be the target of a move, so it gets time to return and to settle.
            boolean awaitsRestart = waits.trackRestarts(survey, goal);
            if (awaitsRestart) {
                waits.markActive();
                return skipRound();
            }
        }
        boolean isSettling = !areVotersSet || isChanging(survey);
        if (isSettling && !goal.deletes() && !waits.hasWaitedToSettle()) {
            return skipRound();
        }
        Plan plan;
        try {
            plan = plan(goal, survey, state);
        } catch (RaftException obstacle) {
            return waitOrFail(obstacle, survey, goal);
        }
        // Hosts are marked as drained only now, so that a drain that cannot be planned changes nothing.
        if (!isReplacement && hasUndrainedHost(goal, state)) {
            return mandate.submit(new Command.Drain(token));
        }
        return execute(plan, goal, survey, state);
    }

    /** Returns whether a host is enrolling, or a group has an election, join or leave that no task accounts for. */
    private boolean isChanging(Survey survey) {
        return survey.groups().stream().anyMatch(group -> group.isChanging() && !runner.isClaimed(group.name()))
                || survey.hosts().stream().anyMatch(host -> host.condition().equals(HostConditions.ENROLLING));
    }

    private static boolean hasUndrainedHost(Goal goal, Metadata state) {
        return goal.hosts().stream().anyMatch(host -> state.hosts().containsKey(host) && !state.isDrained(host));
    }

    /** Runs the tasks that can run now. If there are none, the operation waits or ends. */
    private CompletableFuture<Boolean> execute(Plan plan, Goal goal, Survey survey, Metadata state) {
        boolean isQueued = isQueued(goal, survey, state);
        List<Task> runnable = plan.tasks().stream()
                .filter(task -> !runner.isClaimed(task.group()) && !attempts.isGivenUp(task.group()))
                .toList();
        boolean mustDeferMoves = isQueued && goal.movesReplicas(); // a queued creation goes on with its other names
        int completed = state.operation(token).summary().completed();
        if (!runnable.isEmpty() && !mustDeferMoves && !attempts.isHopeless(completed)) {
            return runTasks(runnable, goal, state);
        }
        if (isQueued || plan.tasks().stream().anyMatch(task -> runner.isClaimed(task.group()))) {
            waits.markActive(); // waiting for another operation has no timeout
            return skipRound();
        }
        RaftException obstacle = plan.obstacle();
        if (obstacle == null || attempts.failure().isPresent()) {
            return end(plan);
        }
        return waitOrFail(obstacle, survey, goal);
    }

    private CompletableFuture<Boolean> runTasks(List<Task> tasks, Goal goal, Metadata state) {
        hasBegun = true;
        failuresInRound = 0;
        waits.markUnblocked();
        plannedHosts = state.hosts();
        progress.planned(tasks.size());
        CompletableFuture<?> finished = runner.run(tasks, goal.parallelism(), this);
        return Async.succeeds(finished).whenComplete((done, failure) -> waits.markActive());
    }

    /** Ends the operation: as failed if a group was given up, and otherwise as done. */
    private CompletableFuture<Boolean> end(Plan plan) {
        attempts.warnings().forEach(warning -> mandate.log().warn("{}", warning));
        List<String> warnings = Stream.concat(attempts.warnings().stream(), plan.warnings().stream())
                .toList();
        return progress.end(attempts.failure().orElse(null), warnings);
    }

    /** Returns whether this operation must wait for the outcome of another operation's work. */
    private boolean isQueued(Goal goal, Survey survey, Metadata state) {
        if (goal.movesReplicas()) {
            return runner.claimed().stream().anyMatch(task -> interferesWithMoves(task, goal))
                    || hasUnsurveyedGroupOn(goal.hosts(), survey, state);
        }
        return goal.creates() && incompleteNames(goal, survey).anyMatch(takenNames(survey, state));
    }

    /** Returns whether another operation's task is a move too, or uses a host that the goal empties. */
    private static boolean interferesWithMoves(Task task, Goal goal) {
        return task.move() != null
                || task.steps().stream().anyMatch(step -> goal.hosts().contains(step.host()));
    }

    /** Returns whether a group was created on one of these hosts since the survey. */
    private static boolean hasUnsurveyedGroupOn(List<String> hosts, Survey survey, Metadata state) {
        if (hosts.isEmpty()) {
            return false;
        }
        return state.allGroups()
                .filter(group -> !group.isOrphan() && survey.named(group.name()).isEmpty())
                .anyMatch(group -> !Collections.disjoint(group.hosts(), hosts));
    }

    private static Stream<String> incompleteNames(Goal goal, Survey survey) {
        return goal.names().stream().filter(name -> !CreationPlan.isComplete(goal, survey, name));
    }

    /** Selects the names that another operation is working on, has created since the survey, or is going to restore. */
    private Predicate<String> takenNames(Survey survey, Metadata state) {
        List<Goal> restores = state.running()
                .filter(other -> other.token() != token)
                .map(OperationRecord::goal)
                .filter(other -> other.kind() == Goal.Kind.RESTORE)
                .toList();
        return name -> runner.isClaimed(name)
                || state.active(name).size() > survey.named(name).size()
                || restores.stream().anyMatch(restore -> restore.names().contains(name));
    }

    private Plan plan(Goal goal, Survey survey, Metadata state) {
        if (goal.deletes()) {
            return Plan.deletion(goal, survey, state);
        }
        if (goal.creates()) {
            return planCreation(goal, survey, state);
        }
        return planMoves(goal, survey);
    }

    private Plan planCreation(Goal goal, Survey survey, Metadata state) {
        CreationPlan planner = new CreationPlan(goal, survey, state, runner.claimed(), attempts.failedHosts());
        List<String> names = incompleteNames(goal, survey)
                .filter(takenNames(survey, state).negate())
                .toList();
        Plan plan = planner.plan(names);
        RaftException obstacle = plan.obstacle();
        if (obstacle != null && !hasBegun) {
            return Plan.blocked(obstacle); // a creation begins only if all its groups can be planned
        }
        return plan;
    }

    private Plan planMoves(Goal goal, Survey survey) {
        if (isReplacement && monitor.isOutage()) {
            throw new NoLeaderException("Too many hosts are down to replace any automatically.");
        }
        RebalancePlan planner = new RebalancePlan(goal, survey, attempts.failedHosts());
        if (!hasBegun) {
            planner.requireHosts();
        }
        return planner.next(this::isAllowed);
    }

    private boolean isAllowed(Task task) {
        boolean isSecondTransfer = isTransfer(task) && transferred.contains(task.group());
        return !attempts.isGivenUp(task.group()) && !isSecondTransfer;
    }

    private static boolean isTransfer(Task task) {
        return task.move() != null && task.move().action() == RebalanceReport.Action.TRANSFER;
    }

    /** Waits for an obstacle to pass, for as long as that is likely, and then fails the operation. */
    private CompletableFuture<Boolean> waitOrFail(RaftException obstacle, Survey survey, Goal goal) {
        boolean hasTimedOut = waits.trackObstacle(survey, goal, hasBegun);
        if (hasTimedOut) {
            return progress.end(obstacle, List.of());
        }
        if (waits.isWorthReporting()) {
            return progress.waitsFor(Failures.messageOf(obstacle));
        }
        return skipRound();
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public boolean mayContinue() {
        if (!isRunning() || failuresInRound >= MAX_FAILURES_PER_ROUND) {
            return false;
        }
        if (!plannedHosts.equals(mandate.state().hosts())) {
            return false;
        }
        return !isReplacement || isReplacementStillWanted();
    }

    private boolean isReplacementStillWanted() {
        List<String> replacedHosts = mandate.state().operation(token).goal().hosts();
        return !monitor.isOutage() && monitor.unreachable().containsAll(replacedHosts);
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
