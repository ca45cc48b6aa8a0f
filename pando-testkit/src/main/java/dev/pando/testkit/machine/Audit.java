package dev.pando.testkit.machine;

import dev.pando.testkit.Violation;
import dev.pando.testkit.machine.ReferenceReplay.Mismatch;
import dev.pando.testkit.machine.ReferenceReplay.Variation;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first entry of a committed log at which instances differ, and the reason. Each {@link Variation} changes one
 * thing, so the variation that causes a difference names the defect, provided that instances agree without it.
 */
final class Audit<C, R> {
    /** How often a log is replayed to show that instances agree. Two identity-hashed keys agree every second time. */
    private static final int REPEATS = 24;

    /** How many of the latest commands are tried as queries, if the application gave no queries. */
    private static final int TRIED_QUERIES = 20;

    /** At how many points of the log they are tried. */
    private static final int SAMPLES = 8;

    private final Subject<C, R> subject;
    private final List<Step> steps;
    /** See {@link IdleInstance#changes}. */
    private final String sharedChanges;

    private final ReferenceReplay<C, R> replay;

    /** Started when the reference had applied the last step. */
    private final WallClock clock;

    Audit(Subject<C, R> subject, List<Step> steps, String sharedChanges) {
        this.subject = subject;
        this.steps = steps;
        this.sharedChanges = sharedChanges;
        this.replay = new ReferenceReplay<>(subject, steps, false);
        this.clock = new WallClock();
    }

    /** Throws a violation for the first defect that the log shows. */
    void check() {
        clock.awaitAnotherMillisecond();
        for (Variation variation : Variation.values()) {
            boolean applies = switch (variation) {
                case NO_QUERIES, QUERIES_TWICE -> subject.queries().hasGenerator();
                case LATE_READS -> subject.readsConcurrently();
                default -> true;
            };
            if (applies) {
                check(variation);
            }
        }
        Violation failure = replay.failure();
        if (failure != null) {
            throw failure;
        }
        if (!subject.queries().hasGenerator() && !subject.hasDirectory()) {
            checkWithCommandsAsQueries();
        }
    }

    /** Replays the log in another second of real time, which exposes a clock that is read in whole seconds. */
    void checkLater() {
        clock.awaitAnotherSecond();
        check(Variation.NONE);
    }

    private void check(Variation variation) {
        Mismatch found = replay.compare(variation, steps.size());
        if (found == null) {
            return;
        }
        // A late view or read needs the steps after its own to differ.
        boolean isLate = variation == Variation.LATE_VIEWS || variation == Variation.LATE_READS;
        int end = isLate ? steps.size() : found.position() + 1;
        ReferenceReplay<C, R> detailed = new ReferenceReplay<>(subject, steps.subList(0, end), true);
        WallClock detailedClock = new WallClock();
        detailedClock.awaitAnotherMillisecond();
        Mismatch again = variation == Variation.NONE ? null : detailed.compare(variation, end);
        Mismatch unprovoked = earliestUnprovoked(detailed, found.position() + 1);
        if (again != null && unprovoked == null) {
            throw explain(variation, again);
        }
        Mismatch first = Objects.requireNonNullElse(unprovoked, found);
        if (first.position() > 0) {
            detailedClock.awaitAnotherSecond();
            first = Objects.requireNonNullElse(earliestUnprovoked(detailed, first.position()), first);
        }
        throw violation(Check.DIVERGENCE, first, sharedChanges);
    }

    /** Returns the earliest difference before {@code end} among instances that are all treated alike, or null. */
    private @Nullable Mismatch earliestUnprovoked(ReferenceReplay<C, R> detailed, int end) {
        Mismatch earliest = null;
        for (int i = 0; i < REPEATS; i++) {
            Mismatch found = detailed.compare(Variation.NONE, earliest == null ? end : earliest.position());
            earliest = found == null ? earliest : found;
        }
        return earliest;
    }

    private Violation explain(Variation variation, Mismatch mismatch) {
        return switch (variation) {
            case NONE -> violation(Check.DIVERGENCE, mismatch, "");
            case LATE_VIEWS ->
                violation(subject.hasDirectory() ? Check.LATE_CHECKPOINT : Check.MUTABLE_VIEW, mismatch, "");
            case RESTORES ->
                subject.hasDirectory()
                        ? violation(Check.INCOMPLETE_CHECKPOINT, mismatch, "")
                        : explainRestore(mismatch);
            case LONG_BATCHES -> violation(Check.BATCHES, mismatch, "");
            case LATE_READS -> violation(Check.UNPINNED_READ, mismatch, "");
            case NO_QUERIES, QUERIES_TWICE -> violation(Check.MUTATING_QUERY, mismatch, firstMutatingQuery(mismatch));
        };
    }

    /** Names the first query that changes a field, or returns an empty string. */
    private String firstMutatingQuery(Mismatch mismatch) {
        Instance<C, R> instance = subject.create();
        for (Step step : steps.subList(0, mismatch.position() + 1)) {
            instance.apply(step);
            byte[] query = Objects.requireNonNull(step.query());
            Fields before = instance.fields();
            instance.query(query);
            String changes = before.contrast("before", instance.fields(), "afterwards");
            if (!changes.isEmpty()) {
                return "Query " + subject.queries().show(query) + ", after index "
                        + step.entry().index() + ", is the first to change the instance. " + changes;
            }
        }
        return "";
    }

    /** Tells a snapshot that loses contents from one after which a hash table only iterates in another order. */
    private Violation explainRestore(Mismatch mismatch) {
        int earliest = Math.max(0, mismatch.position() - ReferenceReplay.SPARSE);
        for (int position = mismatch.position() - (mismatch.isInResult() ? 1 : 0); position >= earliest; position--) {
            Instance<C, R> original = instanceAfter(position);
            String lost = lostFields(original, restored(original, position), position);
            if (!lost.isEmpty()) {
                String explanation = "The snapshot after index " + index(position) + " loses state. " + lost;
                return violation(
                        Check.INCOMPLETE_SNAPSHOT, mismatch, mismatch.text().endsWith(lost) ? "" : explanation);
            }
        }
        for (int position = mismatch.position(); position >= earliest; position--) {
            Instance<C, R> original = instanceAfter(position);
            List<String> reordered = Fields.reordered(
                    original.machine(), restored(original, position).machine());
            if (!reordered.isEmpty()) {
                String explanation = "The snapshot is complete, but field '" + reordered.get(0)
                        + "' iterates in another order after a restore. The order of a hash table depends on its"
                        + " capacity and its history.";
                return violation(Check.DIVERGENCE, mismatch, explanation);
            }
        }
        return violation(
                Check.INCOMPLETE_SNAPSHOT,
                mismatch,
                "No field was seen to differ. Look for a transient field, or for a hash table that a restore reorders.");
    }

    /**
     * Looks for a field that snapshots lose and that only queries read. A command may be no valid query, so a different
     * result counts only if a field was lost too, and each instance is discarded once it has been queried.
     */
    private void checkWithCommandsAsQueries() {
        for (int sample = steps.size() - 1; sample >= 0; sample -= 1 + steps.size() / SAMPLES) {
            Violation found = queryWithCommands(sample);
            if (found != null) {
                throw IntStream.range(0, sample)
                        .mapToObj(this::queryWithCommands)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(found);
            }
        }
    }

    private @Nullable Violation queryWithCommands(int position) {
        List<Step> applied = steps.subList(0, position + 1);
        Instance<C, R> original = instanceAfter(position);
        Instance<C, R> restored = restored(original, position);
        String lost = lostFields(original, restored, position);
        if (lost.isEmpty()) {
            return null;
        }
        Instance<C, R> twin = instanceAfter(position);
        CheckedCodec<R> results = subject.results();
        for (Step step : applied.subList(Math.max(0, applied.size() - TRIED_QUERIES), applied.size())) {
            byte[] query = step.command();
            if (query == null) {
                continue;
            }
            CallOutcome expected = original.query(query);
            CallOutcome found = restored.query(query);
            if (expected.isSameAs(twin.query(query), results) && !expected.isSameAs(found, results)) {
                Variation sides = Variation.RESTORES;
                String text = "The result of query " + subject.queries().show(query) + " is "
                        + ValueText.contrast(
                                expected.text(results), sides.referenceSide, found.text(results), sides.side)
                        + ".";
                return violation(Check.INCOMPLETE_SNAPSHOT, new Mismatch(position, text, found.failure()), lost);
            }
        }
        return null;
    }

    /** Returns a new instance that has applied the steps up to a position, without their queries. */
    private Instance<C, R> instanceAfter(int position) {
        Instance<C, R> instance = subject.create();
        steps.subList(0, position + 1).forEach(instance::apply);
        return instance;
    }

    private Instance<C, R> restored(Instance<C, R> original, int position) {
        Supplier<String> after = () -> subject.describe(steps.get(position));
        return subject.restore(original.snapshot(after), after);
    }

    /** Describes the fields that differ after a restore, except those that differ between any two restores. */
    private String lostFields(Instance<C, R> original, Instance<C, R> restored, int position) {
        Fields kept = restored.fields().sharedWith(restored(original, position).fields());
        return original.fields().contrast("before", kept, "after the restore");
    }

    private long index(int position) {
        return steps.get(position).entry().index();
    }

    private Violation violation(Check check, Mismatch mismatch, String explanation) {
        return check.violation(
                "The first difference is at " + subject.describe(steps.get(mismatch.position())) + ".\n"
                        + mismatch.text() + (explanation.isEmpty() ? "" : "\n" + explanation),
                mismatch.cause());
    }
}
