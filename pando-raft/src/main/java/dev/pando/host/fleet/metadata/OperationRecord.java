package dev.pando.host.fleet.metadata;

import dev.pando.Fleet;
import java.util.Locale;

/**
 * A recorded operation.
 *
 * @param token the caller's random number, by which a retry is recognized. Unlike the id, it survives a merge
 */
public record OperationRecord(long token, long id, Goal goal, Progress progress) {

    public boolean isRunning() {
        return progress.state() == Fleet.Operation.State.RUNNING;
    }

    public Fleet.Operation summary() {
        return new Fleet.Operation(
                id,
                goal.deletes() ? "delete" : goal.kind().name().toLowerCase(Locale.ROOT),
                goal.subject(),
                progress.state(),
                progress.groups().size() + progress.steps().size(),
                progress.remaining(),
                progress.message());
    }
}
