package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.RebalanceReport;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.host.fleet.plan.Task;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.SingleFlight;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records the progress of one operation in the fleet's metadata, where callers follow it. One write is in flight at a
 * time, and what happens meanwhile goes into the next. {@link OperationRun} calls it on the fleet's event loop.
 */
final class ProgressWriter {
    private final Mandate mandate;
    private final long token;
    private final SingleFlight flush = new SingleFlight(this::write);

    /** The groups that are counted as changed already. A group that takes several tasks counts once. */
    private final Set<String> countedGroups;

    private final List<String> pendingGroups = new ArrayList<>();
    private final List<RebalanceReport.Step> pendingSteps = new ArrayList<>();
    private int remaining;

    /** What the operation is waiting for; empty if it is not waiting. */
    private String obstacle = "";

    ProgressWriter(Mandate mandate, OperationRecord operation) {
        this.mandate = mandate;
        this.token = operation.token();
        this.countedGroups = new HashSet<>(operation.progress().groups());
        this.remaining = operation.progress().remaining();
    }

    void planned(int tasks) {
        remaining = tasks;
        obstacle = "";
        flush.run();
    }

    void completed(Task task) {
        remaining--;
        if (task.creates()) {
            countedGroups.add(task.group());
            return; // the command that activated the new group has recorded this progress
        }
        RebalanceReport.Step move = task.move();
        if (move != null) {
            pendingSteps.add(move);
        } else if (!countedGroups.contains(task.group())) {
            countedGroups.add(task.group());
            pendingGroups.add(task.group());
        }
        flush.run();
    }

    CompletableFuture<Boolean> waitsFor(String reason) {
        obstacle = reason;
        return flush.run();
    }

    /**
     * Writes the pending progress, and then ends the operation.
     *
     * @param failure null if the goal is reached
     */
    CompletableFuture<Boolean> end(@Nullable RuntimeException failure, List<String> warnings) {
        Fleet.Operation.State state = failure == null ? Fleet.Operation.State.DONE : Fleet.Operation.State.FAILED;
        Progress outcome = Progress.ended(state, failure, warnings);
        return flush.run()
                .thenCompose(done -> mandate.submit(new Command.Advance(token, outcome)))
                .thenCompose(done -> Async.succeeds(mandate.group().refresh()));
    }

    private CompletableFuture<?> write() {
        Progress recorded = mandate.state().operation(token).progress();
        boolean hasCompletedTasks = !pendingGroups.isEmpty() || !pendingSteps.isEmpty();
        boolean hasNewStatus =
                recorded.remaining() != remaining || !recorded.message().equals(obstacle);
        if (!hasCompletedTasks && !hasNewStatus) {
            return completedFuture(true);
        }
        Progress batch = Progress.running(List.copyOf(pendingGroups), List.copyOf(pendingSteps), remaining, obstacle);
        pendingGroups.clear();
        pendingSteps.clear();
        return mandate.submit(new Command.Advance(token, batch));
    }
}
