package dev.pando.host.fleet.metadata;

import dev.pando.Fleet;
import java.util.Locale;

/**
 * A request such as a drain, as the fleet's metadata records it. The record lets a new controller continue the work,
 * and lets callers follow it.
 *
 * @param token a negative random number that the caller has chosen, by which the fleet recognizes a retry
 * @param id the sequence number that operators see. Unlike the token, it changes if another fleet absorbs this one
 * @param goal what the operation is to achieve
 * @param progress how far it has come, or how it has ended
 */
public record OperationRecord(long token, long id, Goal goal, Progress progress) {

    public boolean isRunning() {
        return progress.state() == Fleet.Operation.State.RUNNING;
    }

    public Fleet.Operation summary() {
        String kind = goal.deletes() ? "delete" : goal.kind().name().toLowerCase(Locale.ROOT);
        int completed = progress.groups().size() + progress.steps().size();
        return new Fleet.Operation(
                id, kind, goal.subject(), progress.state(), completed, progress.remaining(), progress.message());
    }
}
