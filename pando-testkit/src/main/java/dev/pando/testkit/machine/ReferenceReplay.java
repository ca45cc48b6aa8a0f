package dev.pando.testkit.machine;

import dev.pando.StateMachine;
import dev.pando.testkit.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Applies a log to a reference instance and records what it does, then compares other instances with that record, entry
 * by entry. Snapshots are compared after every entry until they exceed a budget, and less often from then on.
 * Instances with directories are slow to open and have no comparable snapshots, so only their behaviour is compared.
 */
final class ReferenceReplay<C, R> {
    /** The number of entries between snapshots once the budget is spent. */
    static final int SPARSE = 64;
    /** How many entries are applied while a late read or checkpoint waits, and between two reopenings. */
    private static final int LAG = 32;

    private static final long QUICK_BUDGET_BYTES = 128 << 10;
    private static final long DETAILED_BUDGET_BYTES = 2 << 20;

    /** The budget up to which a detailed replay has a snapshot for each of its last {@link #SPARSE} entries. */
    private static final long MAX_BUDGET_BYTES = 64 << 20;

    /** How an instance is treated differently from the reference. None of this may change what the instance does. */
    enum Variation {
        NONE("on one instance", "on another"),
        NO_QUERIES("with queries", "without them"),
        QUERIES_TWICE("if each query runs once", "if it runs twice"),
        LONG_BATCHES("if each command is a batch", "in longer batches"),
        LATE_READS("in a read that runs at once", "in one that runs after later commands"),
        RESTORES("on an instance that was never restored", "on one restored from snapshots"),
        LATE_VIEWS("in a view written at once", "in one written after later commands");

        final String referenceSide;
        final String side;

        Variation(String referenceSide, String side) {
            this.referenceSide = referenceSide;
            this.side = side;
        }
    }

    /**
     * The first difference from the reference.
     *
     * @param position the position in the list of steps
     * @param text what differs, with both values
     * @param cause the exception that either instance threw, if any
     * @param isInResult whether the step's own result differs, so that a restore after the step is not to blame
     */
    record Mismatch(int position, String text, @Nullable Throwable cause, boolean isInResult) {
        Mismatch(int position, String text, @Nullable Throwable cause) {
            this(position, text, cause, false);
        }
    }

    /** What the reference did at one step, and its snapshot afterwards if it took one. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Expected(CallOutcome outcome, long deadlineMs, CallOutcome answer, byte @Nullable [] state) {}

    private final Subject<C, R> subject;
    private final List<Step> steps;

    /** Ends early, with the step at which the reference threw, if there is one. */
    private final List<Expected> expected = new ArrayList<>();

    private @Nullable Violation failure;

    /** @param isDetailed whether to take more snapshots, to locate a difference that is known to exist */
    ReferenceReplay(Subject<C, R> subject, List<Step> steps, boolean isDetailed) {
        this.subject = subject;
        this.steps = steps;
        Instance<C, R> reference = subject.create();
        long usedBytes = 0;
        for (Step step : steps) {
            CallOutcome outcome = reference.apply(step);
            Throwable thrown = outcome.failure();
            if (thrown != null) {
                failure = Check.THROWS.violation("Applying " + subject.describe(step) + " threw " + thrown, thrown);
                expected.add(new Expected(outcome, 0, CallOutcome.NOTHING, null));
                break;
            }
            long deadlineMs = reference.nextDeadlineMs();
            CallOutcome answer = query(reference, step);
            int remaining = steps.size() - 1 - expected.size();
            long budgetBytes =
                    !isDetailed ? QUICK_BUDGET_BYTES : remaining < SPARSE ? MAX_BUDGET_BYTES : DETAILED_BUDGET_BYTES;
            byte[] state = null;
            boolean isDue = usedBytes < budgetBytes || remaining == 0 || expected.size() % SPARSE == 0;
            if (isDue && !subject.hasDirectory()) {
                state = reference.snapshot(() -> subject.describe(step));
                usedBytes += state.length;
            }
            expected.add(new Expected(outcome, deadlineMs, answer, state));
        }
        subject.close(reference);
    }

    /** Returns the violation for the exception that stopped the reference, or null. */
    @Nullable Violation failure() {
        return failure;
    }

    /** Replays the steps before position {@code end} on a new instance, and returns its first difference or null. */
    @Nullable Mismatch compare(Variation variation, int end) {
        return subject.<@Nullable Mismatch>closing(() -> compare(new Pass(variation), end));
    }

    private @Nullable Mismatch compare(Pass pass, int end) {
        for (int position = 0; position < Math.min(end, expected.size()); position++) {
            Mismatch mismatch = pass.advance(position);
            if (mismatch != null) {
                return mismatch;
            }
        }
        return null;
    }

    private CallOutcome query(Instance<C, R> instance, Step step) {
        byte[] query = step.query();
        return query == null ? CallOutcome.NOTHING : instance.query(query);
    }

    /** One instance on its way through the steps. */
    private final class Pass {
        private final Variation variation;
        private Instance<C, R> instance = subject.create();

        /** The view that waits to be written, and the position at which it was taken. */
        private StateMachine.@Nullable View view;

        private int viewPosition;
        /** The reads that wait to run, one for each of the latest positions. */
        private final Queue<Supplier<CallOutcome>> reads = new ArrayDeque<>();

        private final RandomGenerator batchEnds = new SplittableRandom(0);

        Pass(Variation variation) {
            this.variation = variation;
        }

        @Nullable Mismatch advance(int position) {
            Step step = steps.get(position);
            Expected reference = expected.get(position);
            boolean endsBatch =
                    variation != Variation.LONG_BATCHES || batchEnds.nextInt(8) == 0 || position == steps.size() - 1;
            CallOutcome outcome = endsBatch ? instance.apply(step) : instance.applyInBatch(step);
            if (!outcome.isSameAs(reference.outcome(), subject.results())) {
                Mismatch found = mismatch(position, "The result", reference.outcome(), outcome, subject.results());
                return new Mismatch(position, found.text(), found.cause(), true);
            } else if (outcome.failure() != null) {
                return null;
            }
            if (variation == Variation.RESTORES && reference.state() != null) {
                Instance<C, R> original = instance;
                String lost = replaceWithRestored(after(position));
                subject.close(original);
                if (!lost.isEmpty()) {
                    return new Mismatch(position, "Restoring the snapshot changes the state. " + lost, null);
                }
            }
            boolean reopens = variation == Variation.RESTORES || variation == Variation.LATE_VIEWS;
            Mismatch changed = reopens && subject.hasDirectory() && position % LAG == 0 ? reopen(position) : null;
            if (changed != null) {
                return changed;
            }
            long deadlineMs = instance.nextDeadlineMs();
            if (deadlineMs != reference.deadlineMs()) {
                return mismatch(position, "The next deadline", text(reference.deadlineMs()), text(deadlineMs), null);
            }
            if (!endsBatch) {
                return null;
            }
            Mismatch answered = runQuery(position);
            if (answered != null || reference.state() == null) {
                return answered;
            }
            return variation == Variation.LATE_VIEWS
                    ? exchangeView(position)
                    : compareState(position, instance.snapshot(after(position)));
        }

        private @Nullable Mismatch runQuery(int position) {
            byte[] query = steps.get(position).query();
            if (query == null || variation == Variation.NO_QUERIES) {
                return null;
            }
            if (variation == Variation.LATE_READS) {
                reads.add(instance.beginRead(query));
                int begun = position - LAG;
                return begun < 0
                        ? null
                        : compareAnswers(
                                begun,
                                steps.get(begun),
                                expected.get(begun).answer(),
                                reads.remove().get());
            }
            CallOutcome answer = instance.query(query);
            answer = variation == Variation.QUERIES_TWICE ? instance.query(query) : answer;
            return compareAnswers(
                    position, steps.get(position), expected.get(position).answer(), answer);
        }

        private @Nullable Mismatch compareAnswers(int position, Step asked, CallOutcome reference, CallOutcome found) {
            CheckedCodec<?> results = subject.queries().results();
            if (found.isSameAs(reference, results)) {
                return null;
            }
            String what = "The result of query " + subject.queries().show(Objects.requireNonNull(asked.query()));
            return mismatch(position, what, reference, found, results);
        }

        /** Continues in a new directory from a snapshot, where the first queries must have the same results as now. */
        private @Nullable Mismatch reopen(int position) {
            List<Step> probes = steps.subList(0, Math.min(position + 1, SPARSE));
            List<CallOutcome> before =
                    probes.stream().map(step -> query(instance, step)).toList();
            Optional<StateMachine.View> taken = instance.view(after(position));
            boolean isLate = variation == Variation.LATE_VIEWS && taken.isPresent();
            if (isLate) {
                int end = expected.size() - (failure == null ? 0 : 1);
                steps.stream().limit(end).skip(position + 1L).limit(LAG).forEach(instance::apply);
            }
            try {
                byte[] snapshot =
                        Instance.write(taken.orElse(instance.machine()::snapshot), Check.SNAPSHOT, after(position));
                subject.close(instance);
                instance = subject.restore(snapshot, after(position));
            } catch (Violation failed) {
                if (!isLate || failed.getCause() == null) {
                    throw failed;
                }
                return new Mismatch(
                        position,
                        "A snapshot written after later commands fails with " + failed.getCause(),
                        failed.getCause());
            }
            Mismatch first = null;
            for (int i = 0; first == null && i < probes.size(); i++) {
                first = compareAnswers(position, probes.get(i), before.get(i), query(instance, probes.get(i)));
            }
            return first;
        }

        /** Continues with a restored instance. Describes the fields that a snapshot holds and the restore drops. */
        private String replaceWithRestored(Supplier<String> after) {
            Instance<C, R> original = instance;
            byte[] snapshot = original.snapshot(after);
            instance = subject.restore(snapshot, after);
            if (haveSameBytes(snapshot, instance.snapshot(after))
                    || !Arrays.equals(snapshot, original.snapshot(after))) { // such as a snapshot with a date
                return "";
            }
            Fields restored = instance.fields().sharedWith(subject.fieldsIn(snapshot, after));
            return original.fields().contrast("before", restored, "after the restore");
        }

        /** Writes the waiting view, which later commands must not have changed, and takes the next one. */
        private @Nullable Mismatch exchangeView(int position) {
            Mismatch mismatch = view == null
                    ? null
                    : compareState(viewPosition, Instance.write(view, Check.MUTABLE_VIEW, after(viewPosition)));
            view = instance.view(after(position)).orElse(null);
            viewPosition = position;
            return mismatch;
        }

        private @Nullable Mismatch compareState(int position, byte[] state) {
            byte[] reference = expected.get(position).state();
            String difference = reference == null
                    ? ""
                    : subject.contrastStates(
                            reference, variation.referenceSide, state, variation.side, after(position));
            return difference.isEmpty() ? null : new Mismatch(position, "The state differs. " + difference, null);
        }

        private Mismatch mismatch(
                int position, String what, CallOutcome reference, CallOutcome found, CheckedCodec<?> results) {
            Throwable cause = found.failure() != null ? found.failure() : reference.failure();
            return mismatch(position, what, reference.text(results), found.text(results), cause);
        }

        private Mismatch mismatch(
                int position, String what, String reference, String found, @Nullable Throwable cause) {
            String referenceSide = variation == Variation.LATE_VIEWS && subject.takesCheckpoints()
                    ? "after a checkpoint written at once"
                    : variation.referenceSide;
            String both = ValueText.contrast(reference, referenceSide, found, variation.side);
            return new Mismatch(position, what + " is " + both + ".", cause);
        }

        private Supplier<String> after(int position) {
            return () -> subject.describe(steps.get(position));
        }
    }

    static String text(long deadlineMs) {
        return deadlineMs == StateMachine.NO_DEADLINE ? "none" : deadlineMs + " ms";
    }

    /** Returns whether two snapshots consist of the same bytes, in any order. */
    private static boolean haveSameBytes(byte[] one, byte[] other) {
        int[] surplus = new int[256];
        for (byte each : one) {
            surplus[each & 0xff]++;
        }
        for (byte each : other) {
            surplus[each & 0xff]--;
        }
        return Arrays.stream(surplus).allMatch(count -> count == 0);
    }
}
