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
import dev.pando.transport.HostPacket;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs the {@linkplain Task tasks} of all of a controller's operations, on the fleet's event loop. A task changes one
 * group, by sending steps to hosts.
 *
 * <p>Two operations must not change a group at once. A group is therefore <em>claimed</em> until its tasks have ended,
 * and those tasks run in order. Different groups run in parallel, up to one limit for each operation and one for all.
 */
final class TaskRunner {
    private static final int MAX_IN_FLIGHT = 64;
    private static final int BATCH_COMMANDS = 16;
    private static final long BATCH_NANOS = 500_000_000;
    private static final int FOUNDER_CHECK_ELECTIONS = 2;

    /** {@link Permits} has a limit for each key. This class needs only one limit per instance. */
    private static final String PERMIT_KEY = "";

    private final Mandate mandate;
    private final Permits permits = new Permits(MAX_IN_FLIGHT);

    /** By group, the tasks that an operation has planned and not finished. */
    private final Map<String, List<Task>> claims = new LinkedHashMap<>();

    /** Completes when the commands that wait for it are to be submitted. */
    private CompletableFuture<Void> batchDue = completedFuture(null);

    private int commandsInBatch;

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
        Permits operationPermits = new Permits(parallelism);
        return Async.forAll(
                byGroup.entrySet(), entry -> runGroup(entry.getKey(), entry.getValue(), operationPermits, owner));
    }

    /** Waits for a permit of the operation and then for a shared one, runs a group's tasks, and releases the claim. */
    private CompletableFuture<Boolean> runGroup(String group, List<Task> tasks, Permits operationPermits, Owner owner) {
        Supplier<CompletableFuture<Boolean>> runInOrder =
                () -> Async.succeeds(Async.inOrder(tasks, task -> runTask(task, owner)));
        return withPermit(operationPermits, () -> limited(runInOrder))
                .whenComplete((done, failure) -> claims.remove(group));
    }

    /** Runs an action that sends requests, once fewer than the limit are in flight. */
    <T> CompletableFuture<T> limited(Supplier<CompletableFuture<T>> action) {
        return withPermit(permits, action);
    }

    private <T> CompletableFuture<T> withPermit(Permits limit, Supplier<CompletableFuture<T>> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable start = () -> Async.forward(action, result);
        Permits.Permit permit =
                limit.request(PERMIT_KEY, granted -> mandate.async().loop().execute(start));
        return result.whenComplete((value, failure) -> permit.release());
    }

    private CompletableFuture<?> runTask(Task task, Owner owner) {
        if (!owner.mayContinue()) {
            return failedFuture(new NotDoneException("The round has ended."));
        }
        return runSteps(task, owner).whenComplete((done, failure) -> {
            if (failure == null) {
                owner.completed(task);
            } else {
                owner.failed(task, Failures.unchecked(failure));
            }
        });
    }

    private CompletableFuture<?> runSteps(Task task, Owner owner) {
        if (task.creates()) {
            return create(task, owner);
        }
        return Async.inOrder(task.steps(), step -> runStep(step, owner));
    }

    /**
     * Creates a group: records a new cluster id, starts the first replica, lets the others join, and gives the cluster
     * its name. The host of the first replica is the <em>founder</em>.
     *
     * <p>Each attempt has a cluster id of its own, and sends one start, so no two Raft histories share an id.
     */
    private CompletableFuture<Boolean> create(Task task, Owner owner) {
        long random = mandate.random().getAsLong();
        ClusterId cluster = mandate.state().lineage().issue(random);
        List<Task.Step> steps =
                task.steps().stream().map(step -> step.in(cluster)).toList();
        Task.Step start = steps.get(0);
        List<Task.Step> joins = steps.subList(1, steps.size());
        Command.Bind binding = new Command.Bind(task.group(), cluster, owner.token(), start.host());
        return submitInBatch(binding)
                .thenCompose(bound -> runStep(start, owner))
                .thenCompose(started -> joinAll(binding, started, joins, owner))
                .thenCompose(group -> submitInBatch(new Command.Activate(group)))
                .exceptionallyCompose(failure -> abandonAndFail(cluster, failure));
    }

    /** Runs the joins in parallel, and returns the newest report of the members. Fails as soon as one join fails. */
    private CompletableFuture<GroupRecord> joinAll(
            Command.Bind binding, GroupRecord started, List<Task.Step> joins, Owner owner) {
        CompletableFuture<List<GroupRecord>> allJoined = new CompletableFuture<>();
        Async.forward(() -> Async.forAll(joins, step -> join(step, owner, allJoined)), allJoined);
        watchFounder(binding, allJoined);
        Comparator<GroupRecord> byRosterIndex = Comparator.comparingLong(GroupRecord::rosterIndex);
        return allJoined.thenApply(
                reports -> reports.stream().max(byRosterIndex).orElse(started));
    }

    private CompletableFuture<GroupRecord> join(Task.Step step, Owner owner, CompletableFuture<?> allJoined) {
        return runStep(step, owner).whenComplete((members, failure) -> {
            if (failure != null) {
                allJoined.completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<Boolean> abandonAndFail(ClusterId cluster, Throwable failure) {
        CompletableFuture<Boolean> abandoned = mandate.submit(new Command.Abandon(cluster));
        return Async.succeeds(abandoned).thenCompose(done -> failedFuture(failure));
    }

    /**
     * Submits a command to the metadata group. Every host reacts to each commit there, so while many groups are
     * claimed, a command waits briefly to be committed together with others.
     */
    private CompletableFuture<Boolean> submitInBatch(Command command) {
        if (batchDue.isDone()) {
            batchDue = mandate.async().after(BATCH_NANOS);
            commandsInBatch = 0;
        }
        CompletableFuture<Boolean> result = batchDue.thenCompose(due -> mandate.submit(command));
        commandsInBatch++;
        boolean hasFewGroups = claims.size() < MAX_IN_FLIGHT;
        if (commandsInBatch == BATCH_COMMANDS || hasFewGroups) {
            batchDue.complete(null);
        }
        return result;
    }

    /** Fails the joins if the founder is gone, so that they need not time out. */
    private void watchFounder(Command.Bind binding, CompletableFuture<?> allJoined) {
        long delayNanos = FOUNDER_CHECK_ELECTIONS * mandate.electionNanos();
        mandate.async().after(delayNanos).thenRun(() -> checkFounder(binding, allJoined));
    }

    private void checkFounder(Command.Bind binding, CompletableFuture<?> allJoined) {
        if (allJoined.isDone()) {
            return;
        }
        String founder = binding.founder();
        Request.Inspect inspect = new Request.Inspect(List.of(binding.name()), /* after= */ "");
        mandate.hosts().call(founder, inspect).whenComplete((inspection, failure) -> {
            if (failure == null && hasReplicaOf(binding.cluster(), inspection.page())) {
                watchFounder(binding, allJoined);
            } else {
                allJoined.completeExceptionally(
                        new NoLeaderException("Its first replica, on " + founder + ", is gone."));
            }
        });
    }

    private static boolean hasReplicaOf(ClusterId cluster, HostPacket.ReplicaPage page) {
        return page.replicas().stream().anyMatch(replica -> replica.cluster().equals(cluster));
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

    private CompletableFuture<GroupRecord> runStep(Task.Step step, Owner owner) {
        CompletableFuture<GroupRecord> response = mandate.run(step);
        watchOperation(owner.token(), response);
        return response.whenComplete((members, failure) -> {
            if (failure != null) {
                owner.stepFailed(step, Failures.unchecked(failure));
            }
        });
    }
}
