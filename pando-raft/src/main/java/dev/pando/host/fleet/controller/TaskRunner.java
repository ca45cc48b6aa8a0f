package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.plan.Task;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.limit.Permits;
import dev.pando.internal.loop.Async;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs the tasks of all operations: those of one group in order, and a bounded number of groups at a time. */
final class TaskRunner {
    private static final int MAX_IN_FLIGHT = 64;
    private static final int BATCH_COMMANDS = 16;
    private static final long BATCH_NANOS = 500_000_000;

    private final Mandate mandate;
    private final Permits permits = new Permits(MAX_IN_FLIGHT);

    /** By group, the tasks that an operation has planned and not finished. */
    private final Map<String, List<Task>> claims = new LinkedHashMap<>();

    /** Completes when the commands that wait for it are to be submitted. */
    private CompletableFuture<Boolean> batch = completedFuture(true);

    private int batched;

    /** The operation whose tasks are run. */
    interface Owner {
        long token();

        /** Returns whether to start another task. */
        boolean mayContinue();

        void completed(Task task);

        void stepFailed(Task.Step step, RuntimeException failure);

        void failed(Task task, RuntimeException failure);
    }

    TaskRunner(Mandate mandate) {
        this.mandate = mandate;
    }

    boolean isClaimed(String group) {
        return claims.containsKey(group);
    }

    List<Task> claimed() {
        return claims.values().stream().flatMap(List::stream).toList();
    }

    /** Runs tasks whose groups are not claimed. A failure ends its group's tasks, and does not fail the future. */
    CompletableFuture<?> run(List<Task> tasks, int parallelism, Owner owner) {
        Map<String, List<Task>> byGroup =
                tasks.stream().collect(Collectors.groupingBy(Task::group, LinkedHashMap::new, Collectors.toList()));
        claims.putAll(byGroup);
        Permits own = new Permits(parallelism);
        return Async.forAll(byGroup.entrySet(), chain -> holding(
                        own,
                        () -> limited(() -> Async.succeeds(Async.inOrder(chain.getValue(), task -> run(task, owner)))))
                .whenComplete((done, failure) -> claims.remove(chain.getKey())));
    }

    /** Runs an action that sends requests, once fewer than the limit are in flight. */
    <T> CompletableFuture<T> limited(Supplier<CompletableFuture<T>> action) {
        return holding(permits, action);
    }

    private <T> CompletableFuture<T> holding(Permits limit, Supplier<CompletableFuture<T>> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Permits.Permit permit =
                limit.request("", granted -> mandate.async().loop().execute(() -> Async.forward(action, result)));
        return result.whenComplete((value, failure) -> permit.release());
    }

    private CompletableFuture<?> run(Task task, Owner owner) {
        if (!owner.mayContinue()) {
            return failedFuture(new NotDoneException("The round has ended."));
        }
        return (task.creates() ? create(task, owner) : Async.inOrder(task.steps(), step -> run(step, owner)))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        owner.completed(task);
                    } else {
                        owner.failed(task, Failures.unchecked(failure));
                    }
                });
    }

    /** Each attempt has a cluster id of its own, and sends one start, so no two histories share an id. */
    private CompletableFuture<Boolean> create(Task task, Owner owner) {
        ClusterId cluster = mandate.state().lineage().issue(mandate.random().getAsLong());
        List<Task.Step> steps =
                task.steps().stream().map(step -> step.in(cluster)).toList();
        return submitInBatch(new Command.Bind(
                        task.group(), cluster, owner.token(), steps.get(0).host()))
                .thenCompose(bound -> run(steps.get(0), owner))
                .thenCompose(founded -> {
                    CompletableFuture<List<GroupRecord>> joined = new CompletableFuture<>();
                    Async.forward(
                            () -> Async.forAll(steps.subList(1, steps.size()), step -> run(step, owner)
                                    .whenComplete((members, failure) -> {
                                        if (failure != null) {
                                            joined.completeExceptionally(failure);
                                        }
                                    })),
                            joined);
                    watchFounder(steps.get(0).host(), task.group(), cluster, joined);
                    return joined.thenApply(reports -> reports.stream()
                            .max(Comparator.comparingLong(GroupRecord::rosterIndex))
                            .orElse(founded));
                })
                .thenCompose(group -> submitInBatch(new Command.Activate(group)))
                .exceptionallyCompose(failure -> Async.succeeds(mandate.submit(new Command.Abandon(cluster)))
                        .thenCompose(done -> failedFuture(failure)));
    }

    /** Every host reacts to each commit, so a large operation commits its commands together. */
    private CompletableFuture<Boolean> submitInBatch(Command command) {
        if (batch.isDone()) {
            batch = mandate.async().after(BATCH_NANOS);
            batched = 0;
        }
        CompletableFuture<Boolean> result = batch.thenCompose(due -> mandate.submit(command));
        if (++batched == BATCH_COMMANDS || claims.size() < MAX_IN_FLIGHT) {
            batch.complete(true);
        }
        return result;
    }

    /** Fails the joins if the founder is gone, so that they need not time out. */
    private void watchFounder(String founder, String group, ClusterId cluster, CompletableFuture<?> joined) {
        mandate.async().after(2 * mandate.electionNanos()).thenRun(() -> {
            if (!joined.isDone()) {
                mandate.hosts()
                        .call(founder, new Request.Inspect(List.of(group), ""))
                        .whenComplete((page, failure) -> {
                            if (failure == null
                                    && page.replicas().stream().anyMatch(replica -> replica.cluster()
                                            .equals(cluster))) {
                                watchFounder(founder, group, cluster, joined);
                            } else {
                                joined.completeExceptionally(
                                        new NoLeaderException("Its first replica, on " + founder + ", is gone."));
                            }
                        });
            }
        });
    }

    /** Stops waiting for a step once its operation is cancelled, so that a hung host keeps no claim or permit. */
    private void watchOperation(long token, CompletableFuture<?> step) {
        mandate.async().after(mandate.electionNanos()).thenRun(() -> {
            if (step.isDone()) {
                return;
            }
            if (mandate.isValid() && mandate.state().isRunning(token)) {
                watchOperation(token, step);
            } else {
                step.completeExceptionally(new NoLeaderException("The controller no longer runs the operation."));
            }
        });
    }

    private CompletableFuture<GroupRecord> run(Task.Step step, Owner owner) {
        CompletableFuture<GroupRecord> response = mandate.run(step);
        watchOperation(owner.token(), response);
        return response.whenComplete((members, failure) -> {
            if (failure != null) {
                owner.stepFailed(step, Failures.unchecked(failure));
            }
        });
    }
}
