package dev.pando.host.fleet.metadata;

import dev.pando.Fleet.Operation.State;
import dev.pando.RebalanceReport;
import dev.pando.internal.Failures;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far an operation has come.
 *
 * @param groups the groups that it has created, extended or deleted
 * @param steps the moves that it has completed
 * @param exception the class name of the exception with which it has failed; otherwise empty
 * @param message why it has failed, or what it is waiting for; otherwise empty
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

    public static Progress ended(State state, @Nullable RuntimeException failure, List<String> warnings) {
        return new Progress(
                state,
                List.of(),
                List.of(),
                0,
                failure == null ? "" : failure.getClass().getName(),
                failure == null ? "" : Failures.messageOf(failure),
                warnings);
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

    /** Omits what a follower has received already, or needs only at the end. */
    public Progress after(int knownSteps) {
        return new Progress(
                state,
                state == State.RUNNING ? List.of() : groups,
                steps.subList(Math.min(knownSteps, steps.size()), steps.size()),
                remaining,
                exception,
                message,
                warnings);
    }

    static <T> List<T> concat(List<T> first, List<T> second) {
        List<T> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
