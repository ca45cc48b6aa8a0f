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

/** Records the progress of one operation in the metadata group, in batches. */
final class ProgressWriter {
    private final Mandate mandate;
    private final long token;
    private final SingleFlight flush = new SingleFlight(this::write);

    /** The groups that the operation lists already. */
    private final Set<String> listed;

    private final List<String> groups = new ArrayList<>();
    private final List<RebalanceReport.Step> steps = new ArrayList<>();
    private int remaining;
    private String obstacle = "";

    ProgressWriter(Mandate mandate, OperationRecord operation) {
        this.mandate = mandate;
        this.token = operation.token();
        this.listed = new HashSet<>(operation.progress().groups());
        this.remaining = operation.progress().remaining();
    }

    void planned(int tasks) {
        remaining = tasks;
        obstacle = "";
        flush.run();
    }

    /** The command that activates a new group records that progress itself. */
    void completed(Task task) {
        remaining--;
        RebalanceReport.Step move = task.move();
        if (move != null) {
            steps.add(move);
        } else if (listed.add(task.group()) && !task.creates()) {
            groups.add(task.group());
        }
        if (!task.creates()) {
            flush.run();
        }
    }

    CompletableFuture<Boolean> waitsFor(String reason) {
        obstacle = reason;
        return flush.run();
    }

    /** @param failure null if the goal is reached */
    CompletableFuture<Boolean> end(@Nullable RuntimeException failure, List<String> warnings) {
        return flush.run()
                .thenCompose(done -> mandate.submit(new Command.Advance(
                        token,
                        Progress.ended(
                                failure == null ? Fleet.Operation.State.DONE : Fleet.Operation.State.FAILED,
                                failure,
                                warnings))))
                .thenCompose(done -> Async.succeeds(mandate.group().refresh()));
    }

    private CompletableFuture<?> write() {
        Progress recorded = mandate.state().operation(token).progress();
        if (groups.isEmpty()
                && steps.isEmpty()
                && recorded.remaining() == remaining
                && recorded.message().equals(obstacle)) {
            return completedFuture(true);
        }
        Progress batch = Progress.running(List.copyOf(groups), List.copyOf(steps), remaining, obstacle);
        groups.clear();
        steps.clear();
        return mandate.submit(new Command.Advance(token, batch));
    }
}
