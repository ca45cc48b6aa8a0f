package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.Drafter;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.transaction.Proposal;
import dev.pando.sqlite.internal.changes.DriverChanges;
import dev.pando.sqlite.internal.changes.Spool;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a transaction's {@link Step}s on the local member's writing connection, without committing them. It runs all
 * steps from the first write on, and earlier reads that must see pending commits. The store may roll this uncommitted
 * work, the <i>draft</i>, back between any two steps. If the database is unchanged, the next step first repeats the
 * recorded writes. Otherwise it repeats all steps, and requires the same results. One thread uses it at a time, except
 * for {@link #beforeDrop}.
 */
final class Draft implements Drafter {
    private static final Logger log = LoggerFactory.getLogger(Draft.class);

    /** A slower transaction is staged, because every member's reads would wait while it applies the commit. */
    private static final long MAX_DIRECT_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final MemberDatabase database;
    private final CallLimits limits;
    private final Recording.State start;
    private final DraftAttempt attempt;
    private final SnapshotReads earlierReads;
    private final Owner owner;
    private final History<Seen> steps = new History<>();

    /** Steps without a result, such as savepoints, that run before the next one with a result. */
    private final Queue<Step<?>> deferred = new ArrayDeque<>();

    private @Nullable DriverStore store;

    /** Null before the first step, and after a failure. */
    private @Nullable Recording recording;

    /** The changes of the last proposal, if that is staged. They belong to the {@link #recording}. */
    private @Nullable Spool spool;

    /** The state on which the {@link #steps} have had their results; null before the first. */
    private @Nullable Chain base;

    /** The time that the steps have taken, which the leader and then this member need again. */
    private long workNanos;

    /** The transaction to which a draft belongs. */
    interface Owner {
        /** Returns whether the transaction has no lock, so that a slow statement would delay other members' commits. */
        boolean isGuess();

        /** Notes that the transaction is active. */
        void touch();

        /** Waits until the leader has decided some commits. */
        void awaitDecision(Chain chain) throws SQLException;
    }

    private record Seen(Step<?> step, long dateMs, Predicate<StepResult<?>> isSame) {}

    private interface Work<T> {
        T run(Recording current, long dateMs) throws SQLException;
    }

    Draft(
            MemberDatabase database,
            CallLimits limits,
            Recording.State start,
            SnapshotReads earlierReads,
            Duration statementTimeout,
            Owner owner) {
        this.database = database;
        this.limits = limits;
        this.start = start;
        this.earlierReads = earlierReads;
        this.owner = owner;
        this.attempt = new DraftAttempt(database, statementTimeout, this::stopError);
    }

    private @Nullable SQLException stopError() {
        owner.touch();
        database.heartbeat.noteProgress();
        return store != null && store.writer.isClosed() ? Errors.cancelled() : limits.stopError();
    }

    /** Returns the state on which the draft's steps have had their results; null if it has none. */
    @Nullable Chain base() {
        return steps.isEmpty() ? null : base;
    }

    /** Returns the state on which the latest call has run. */
    Chain beneath() {
        return Objects.requireNonNull(base);
    }

    void defer(Consumer<Backend> action) {
        deferred.add((pool, backend) -> {
            action.accept(backend);
            return true;
        });
    }

    /**
     * Runs a step on top of the earlier ones.
     *
     * @throws SQLException if the transaction cannot continue. The step's own error is in the outcome
     */
    <T> StepResult<T> run(Step<T> step) throws SQLException {
        return onWriter((current, dateMs) -> runAndKeep(current, step, dateMs));
    }

    /** Like {@link #run}, but returns an empty value if no commit is pending, or the step has waited for them. */
    <T> Optional<StepResult<T>> runIfPending(Step<T> step) throws SQLException {
        while (true) {
            DriverStore current = database.store(limits);
            Chain chain = database.transactions.chainOn(current);
            if (chain.isEmpty()) {
                return Optional.empty();
            }
            Optional<StepResult<T>> outcome =
                    tryOn(current, chain, (restored, dateMs) -> runAndKeep(restored, step, dateMs));
            if (outcome.isPresent()) {
                return outcome;
            }
        }
    }

    private <T> StepResult<T> runAndKeep(Recording current, Step<T> step, long dateMs) {
        long startNanos = database.environment.nowNanos();
        StepResult<T> outcome = runOn(current, step, dateMs);
        if (!outcome.isRepeatable()) {
            attempt.yieldToCommits(); // a result that is too large for the heap or the disk can still stream from a
            // snapshot
        }
        workNanos += database.environment.nowNanos() - startNanos;
        steps.add(new Seen(step.forComparison(), dateMs, outcome.matcher()), step);
        return outcome;
    }

    /** Removes the latest step, whose outcome the application has not seen. */
    void retract(Step<?> last) {
        steps.removeLast(last);
        close();
    }

    private void forgetRecording() {
        if (recording != null) {
            recording.close();
        }
        recording = null;
    }

    /** Like {@link #run}, for a step that need not give the same result on a later state. */
    <T> StepResult<T> peek(Step<T> step) throws SQLException {
        return onWriter((current, dateMs) -> runOn(current, step, dateMs));
    }

    /**
     * Returns the transaction's changes, which are empty if all writes were undone. The next draft builds on them,
     * unless they are to be staged. They are in the {@link #spool} then.
     */
    Proposal finish() throws SQLException {
        return onWriter((current, dateMs) -> {
            if (needsStaging(current)) {
                spool = current.finishInFile();
                byte[] marker = {DriverChanges.STAGED};
                return new Proposal(beneath().tip(), database.nextTag(), attempt.dateMs(), marker, workNanos);
            }
            byte[] changes = current.finish(attempt.dateMs());
            Proposal proposal = new Proposal(beneath().tip(), database.nextTag(), attempt.dateMs(), changes, workNanos);
            if (!proposal.isEmpty()) {
                Objects.requireNonNull(store).writer.keepAs(proposal.head());
            }
            return proposal;
        });
    }

    private boolean needsStaging(Recording current) {
        boolean isLarge = current.size() > database.maxChangeBytes;
        boolean isSlow = current.size() > 0 && workNanos > MAX_DIRECT_WORK_NANOS;
        boolean wasStaged = current.size() > 0 && spool != null;
        return attempt.mayStage() && (isLarge || isSlow || wasStaged);
    }

    Spool spool() {
        return Objects.requireNonNull(spool);
    }

    private <T> T onWriter(Work<T> work) throws SQLException {
        while (true) {
            DriverStore current = database.store(limits);
            Optional<T> result = tryOn(current, database.transactions.chainOn(current), work);
            if (result.isPresent()) {
                return result.get();
            }
        }
    }

    /** Returns an empty value if the work must wait, for the pending commits or for the next store. */
    private <T> Optional<T> tryOn(DriverStore current, Chain chain, Work<T> work) throws SQLException {
        Optional<T> result = chain.mayGrow(start.hasForeignKeys()) ? borrow(current, chain, work) : Optional.empty();
        if (result.isEmpty()) {
            owner.awaitDecision(chain);
        }
        return result;
    }

    private <T> Optional<T> borrow(DriverStore current, Chain chain, Work<T> work) throws SQLException {
        long dateMs = database.environment.dateMs();
        attempt.startStatement(dateMs);
        try {
            return current.writer.lendTo(this, chain, (writer, beneath, hasDraft) -> {
                database.heartbeat.start(owner::touch);
                try {
                    attempt.setDelaysCommits(owner.isGuess() || !beneath.isEmpty());
                    attempt.startStatement(dateMs);
                    Recording restored =
                            hasDraft ? Objects.requireNonNull(recording) : restore(current, writer, beneath);
                    base = beneath;
                    runDeferred(restored, dateMs);
                    return work.run(restored, dateMs);
                } finally {
                    database.heartbeat.stop();
                }
            });
        } catch (RuntimeException e) {
            forgetRecording();
            if (owner.isGuess() && attempt.hasYielded()) {
                throw Errors.conflict("The statement needs the write lock.");
            }
            if (current.writer.isClosed() || attempt.hasYielded()) {
                return Optional.empty();
            }
            SQLException exceeded = attempt.exceeded();
            if (exceeded != null) {
                throw exceeded;
            }
            database.awaitRebuild(e, limits);
            return Optional.empty();
        } catch (OutOfMemoryError e) {
            forgetRecording(); // it may end in half a write
            throw Errors.outOfMemory(e);
        } catch (Error e) {
            forgetRecording();
            throw e;
        }
    }

    private void runDeferred(Recording current, long dateMs) {
        while (!deferred.isEmpty()) {
            runAndKeep(current, deferred.element(), dateMs);
            deferred.remove();
        }
    }

    private <T> StepResult<T> runOn(Recording current, Step<T> step, long dateMs) {
        attempt.startStatement(dateMs);
        current.limitValues(limits.maxValueBytes());
        try {
            return StepResult.of(step, current.pool(), current.backend());
        } finally {
            current.limitValues(0);
        }
    }

    private Recording restore(DriverStore current, RecordedDatabase writer, Chain beneath) throws SQLException {
        Recording earlier = recording;
        boolean isSameState = base != null && base.tip().equals(beneath.tip());
        if (earlier != null && current.equals(store) && isSameState) {
            earlier.resume();
            return earlier;
        }
        forgetRecording();
        store = current;
        attempt.begin(current);
        Recording fresh = writer.record(attempt, start, new Spool.Rule(database.directory, database.maxChangeBytes));
        recording = fresh;
        boolean isSame = repeatOn(fresh, beneath);
        if (!isSame) {
            forgetRecording();
            throw Errors.outdatedReads();
        }
        return fresh;
    }

    /** Runs the transaction's reads and steps again, and returns whether they give the same results. */
    private boolean repeatOn(Recording fresh, Chain beneath) {
        if (!steps.isComplete()) {
            return false;
        }
        long nowMs = attempt.statementDateMs();
        boolean isSame = earlierReads.holdAt(beneath.tip(), step -> runOn(fresh, step, nowMs));
        List<Seen> seen = steps.entries();
        for (int i = 0; i < seen.size() && isSame; i++) {
            StepResult<?> again = runOn(fresh, seen.get(i).step, seen.get(i).dateMs);
            isSame = again.isRepeatable() && seen.get(i).isSame.test(again);
        }
        return isSame;
    }

    @Override
    public void whileWaiting(long waitedNanos) throws SQLException {
        owner.touch();
        limits.requireMayWait(waitedNanos);
    }

    @Override
    public void beforeDrop() {
        Objects.requireNonNull(recording).suspend();
    }

    /** Rolls the draft back, and deletes what it has recorded. */
    void close() {
        discard();
        forgetRecording();
    }

    /** Never fails, because a pool does not reset a connection whose rollback has thrown. */
    void discard() {
        if (store == null || store.writer.isClosed()) {
            return;
        }
        try {
            store.writer.discard(this);
        } catch (RuntimeException e) {
            log.debug("The draft's database is broken, so the member will replace it.", e);
        }
    }
}
