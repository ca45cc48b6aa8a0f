package dev.pando.testkit.machine;

import dev.pando.testkit.Violation;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The ways in which a state machine can fail, each with its {@link Violation#what} and its remedy. */
enum Check {
    DIVERGENCE(
            "Divergence",
            "Depend only on the commands and the CommandContext: use its timeMs() and random(), and iterate over"
                    + " sorted or linked collections instead of hash tables."),
    INCOMPLETE_SNAPSHOT(
            "IncompleteSnapshot",
            "Write the whole state in snapshot() or view(), and read all of it in restore()."
                    + " In a service, keep no state in static or transient fields."),
    MUTABLE_VIEW("MutableView", "Copy the state in view(), or let the view refer only to immutable data."),
    INCOMPLETE_CHECKPOINT(
            "IncompleteSnapshot",
            "Put the whole state into each checkpoint or snapshot, including what is only in memory, and load all"
                    + " of it in the factory or in restore()."),
    LATE_CHECKPOINT(
            "MutableView",
            "Fix the state before checkpoint() or view() returns: commands continue while the copy is written."),
    CHANGED_FILE("MutableView", "Copy a file that changes, and do not declare it immutable."),
    BATCHES(
            "BatchDependence",
            "Let apply() see the writes that it has buffered, and let endBatch() do nothing but store them."),
    UNPINNED_READ("UnpinnedRead", "Pin a version of the state in beginRead(), and read only that version in run()."),
    MUTATING_QUERY("MutatingQuery", "Change the state only in commands and deadlines."),
    SHARED_STATE("SharedState", "Let the factory create a new instance with its own state on every call."),
    THROWS(
            "StateMachineThrew",
            "A member would halt. Return a result for every command, or throw CommandRejectedException from apply()."),
    FACTORY("FactoryFailed", "Let the factory return a new state machine on every call."),
    SNAPSHOT("SnapshotFailed", "Make snapshot() or view() work in every state."),
    CHECKPOINT("SnapshotFailed", "Make checkpoint() and its task work in every state."),
    LIFECYCLE("StateMachineThrew", "Make that method work in every state."),
    RESTORE("RestoreFailed", "Make restore() read exactly what snapshot() or view() writes."),
    CODEC("CodecFailed", "Make decode() return a value equal to the one given to encode()."),
    CHECKSUM("CodecFailed", "Override Codec.resultChecksum, so that equal results have equal checksums."),
    CHANGED_BEHAVIOUR(
            "IncompatibleRelease",
            "Raise the version of the MachineType if you have not, and keep the old behaviour while"
                    + " context.version() is lower."
                    + "\nThe new codec must also decode the old commands."),
    OLD_SNAPSHOT(
            "IncompatibleRelease",
            "Let the new release read all of an old snapshot or checkpoint, and change no data when it opens a store."),
    NEW_SNAPSHOT(
            "IncompatibleRelease",
            "An old member may receive a new member's snapshot. Write the old format until the new version is active."),
    MIGRATION("MigrationFailed", "Make the migration work on all data that the commands can produce."),
    OUTSIDE_STORE("Divergence", "Keep all state in the store, and let queries read nothing else."),
    EARLY_QUERY(
            "IncompatibleRelease",
            "A new release serves queries before its migrations run, so let them work on the old schema too."),
    GENERATOR("GeneratorFailed", "Fix the generator; the state machine is not at fault.");

    private final String what;
    private final String remedy;

    Check(String what, String remedy) {
        this.what = what;
        this.remedy = remedy;
    }

    Violation violation(String problem) {
        return violation(problem, null);
    }

    Violation violation(String problem, @Nullable Throwable cause) {
        return new Violation(what, problem + "\n" + remedy, cause);
    }

    /** Returns the text of a check's violation without its remedy. */
    static String problemOf(Violation violation) {
        return violation.detail().substring(0, violation.detail().lastIndexOf('\n'));
    }

    /** Calls the application's code, and fails this check if the code throws or returns null. */
    <T> T call(Supplier<String> subject, Callable<T> code) {
        T value;
        try {
            value = code.call();
        } catch (Exception | Error e) {
            rethrowFatal(e);
            throw violation(subject.get() + " threw " + e, e);
        }
        if (value == null) {
            throw violation(subject.get() + " returned null.");
        }
        return value;
    }

    interface Action {
        void run() throws Exception;
    }

    /** Like {@link #call}, for a method without a result. */
    void run(String method, Action code) {
        call(() -> method, () -> {
            code.run();
            return true;
        });
    }

    /** Rethrows a failure that is not the application's, or that has been reported already. */
    static void rethrowFatal(Throwable failure) {
        if (failure instanceof Violation
                || (failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError))) {
            throw (Error) failure;
        }
    }
}
