package dev.pando.host.fleet.metadata;

import dev.pando.Fleet.Operation.State;
import dev.pando.RebalanceReport;
import dev.pando.internal.Failures;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a fleet operation, such as a drain, has come. The controller reports each increment as a value of this type,
 * and the metadata adds it to the operation's total with {@link #then}.
 *
 * @param groups the groups that it has created, extended or deleted
 * @param steps the moves that it has completed
 * @param remaining how many planned tasks are left
 * @param exception the class name of the exception with which it has failed; otherwise empty
 * @param message why it has failed, or what it is waiting for; otherwise empty
 * @param warnings what an ended operation reports to its caller, such as the groups that it skipped
 */
public record Progress(
        State state,
        List<String> groups,
        List<RebalanceReport.Step> steps,
        int remaining,
        String exception,
        String message,
        List<String> warnings) {

    public static Progress running(
            List<String> groups, List<RebalanceReport.Step> steps, int remaining, String message) {
        return new Progress(State.RUNNING, groups, steps, remaining, "", message, List.of());
    }

    /** Returns an operation's last increment. The failure is null unless the operation has failed. */
    public static Progress ended(State state, @Nullable RuntimeException failure, List<String> warnings) {
        String exception = failure == null ? "" : failure.getClass().getName();
        String message = failure == null ? "" : Failures.messageOf(failure);
        return new Progress(state, List.of(), List.of(), /* remaining= */ 0, exception, message, warnings);
    }

    /** Appends the groups and steps of a later report, and takes the rest from that report. */
    Progress then(Progress later) {
        return new Progress(
                later.state,
                concat(groups, later.groups),
                concat(steps, later.steps),
                later.remaining,
                later.exception,
                later.message,
                later.warnings);
    }

    /** Returns what to send to a client that has received some steps already. The groups are sent only at the end. */
    public Progress after(int knownSteps) {
        List<String> finalGroups = state == State.RUNNING ? List.of() : groups;
        int firstNewStep = Math.min(knownSteps, steps.size());
        List<RebalanceReport.Step> newSteps = steps.subList(firstNewStep, steps.size());
        return new Progress(state, finalGroups, newSteps, remaining, exception, message, warnings);
    }

    static <T> List<T> concat(List<T> first, List<T> second) {
        List<T> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
