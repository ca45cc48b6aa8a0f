package dev.pando.testkit.machine;

import dev.pando.testkit.Violation;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a log that the old release of a state machine has committed, as the members do during a rolling upgrade. The
 * old release's instance is the reference. The new release replays the log beside it, and each release also continues
 * from the other's snapshots.
 */
final class ReleaseComparison {
    /** The number of entries after which the releases exchange snapshots again. */
    private static final int SNAPSHOT_INTERVAL = 32;

    private final Instance<?, ?> reference;
    private final Instance<?, ?> upgraded;

    /** The instances that have restored the latest snapshots; null before the first, or if the release cannot. */
    private @Nullable Instance<?, ?> newFromOld;

    private @Nullable Instance<?, ?> oldFromNew;

    /** What an instance did at one entry. */
    private record Behaviour(CallOutcome outcome, long deadlineMs, CallOutcome answer) {}

    ReleaseComparison(Subject<?, ?> older, Subject<?, ?> newer) {
        this.reference = older.create();
        this.upgraded = newer.create();
    }

    /** Throws a violation for the first entry at which an instance differs from the reference. */
    void check(List<Step> steps) {
        Subject<?, ?> older = reference.subject();
        for (int position = 0; position < steps.size(); position++) {
            // Some seeds run at a protocol level that has no versions.
            Step step = steps.get(position).withVersion(older.type().version());
            Behaviour expected = apply(reference, step);
            Throwable thrown = expected.outcome().failure();
            if (thrown != null) {
                throw Check.THROWS.violation(
                        "In the old release, " + older.describe(step) + " threw " + thrown, thrown);
            }
            compare(step, expected, upgraded, "in the new release", Check.CHANGED_BEHAVIOUR);
            if (newFromOld != null) {
                compare(step, expected, newFromOld, "in the new release after an old snapshot", Check.OLD_SNAPSHOT);
            }
            if (oldFromNew != null) {
                compare(step, expected, oldFromNew, "in the old release after a new snapshot", Check.NEW_SNAPSHOT);
            }
            if (position % SNAPSHOT_INTERVAL == 0) {
                exchangeSnapshots(() -> older.describe(step));
            }
        }
    }

    private void exchangeSnapshots(Supplier<String> after) {
        Subject<?, ?> older = reference.subject();
        Subject<?, ?> newer = upgraded.subject();
        if (newFromOld != null) {
            newer.close(newFromOld);
        }
        if (oldFromNew != null) {
            older.close(oldFromNew);
        }
        newFromOld = blaming(
                Check.OLD_SNAPSHOT,
                () -> "The new release cannot restore an old snapshot.",
                () -> newer.restore(reference.snapshot(after), older.takesCheckpoints(), after));
        boolean movesToStore = newer.takesCheckpoints() && !older.takesCheckpoints();
        if (!movesToStore) { // such a migration has no way back
            oldFromNew = blaming(
                    Check.NEW_SNAPSHOT,
                    () -> "The old release cannot restore a new snapshot.",
                    () -> older.restore(upgraded.snapshot(after), newer.takesCheckpoints(), after));
        }
    }

    private static Behaviour apply(Instance<?, ?> instance, Step step) {
        CallOutcome outcome = instance.apply(step);
        if (outcome.failure() != null) {
            return new Behaviour(outcome, 0, CallOutcome.NOTHING);
        }
        byte[] query = step.query();
        return new Behaviour(
                outcome, instance.nextDeadlineMs(), query == null ? CallOutcome.NOTHING : instance.query(query));
    }

    private void compare(Step step, Behaviour expected, Instance<?, ?> instance, String side, Check check) {
        Subject<?, ?> older = reference.subject();
        Supplier<String> place = () -> "The first difference is at " + older.describe(step) + ", where version "
                + step.version() + " is active.\n";
        Behaviour found = blaming(check, () -> place.get() + "It fails " + side + ":", () -> apply(instance, step));

        ReleaseResult oldResult = new ReleaseResult(older.type(), expected.outcome());
        ReleaseResult newResult = new ReleaseResult(instance.subject().type(), found.outcome());
        if (oldResult.differsFrom(newResult)) {
            String problem = contrast("The result", oldResult.text(), newResult.text(), side);
            throw check.violation(place.get() + problem, found.outcome().failure());
        }
        if (expected.deadlineMs() != found.deadlineMs()) {
            String oldDeadline = ReferenceReplay.text(expected.deadlineMs());
            String newDeadline = ReferenceReplay.text(found.deadlineMs());
            throw check.violation(place.get() + contrast("The next deadline", oldDeadline, newDeadline, side));
        }
        byte[] query = step.query();
        if (query == null) {
            return;
        }
        ReleaseResult oldAnswer = new ReleaseResult(older.queries().typeOfResults(reference), expected.answer());
        ReleaseResult newAnswer = new ReleaseResult(older.queries().typeOfResults(instance), found.answer());
        if (oldAnswer.differsFrom(newAnswer)) {
            String what = "The result of query " + older.queries().show(query);
            String problem = contrast(what, oldAnswer.text(), newAnswer.text(), side);
            throw check.violation(place.get() + problem, found.answer().failure());
        }
    }

    private static String contrast(String what, String expected, String found, String side) {
        return what + " is " + ValueText.contrast(expected, "in the old release", found, side) + ".";
    }

    /**
     * Gives the violation of a call the remedy of another check, because the difference of the releases is its cause.
     */
    private static <T> T blaming(Check check, Supplier<String> context, Supplier<T> call) {
        try {
            return call.get();
        } catch (Violation failed) {
            throw check.violation(context.get() + " " + Check.problemOf(failed), failed.getCause());
        }
    }
}
