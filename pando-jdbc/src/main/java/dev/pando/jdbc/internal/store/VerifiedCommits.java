package dev.pando.jdbc.internal.store;

import dev.pando.service.store.Attempt;
import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the leader apply commits without running their SQL again. It has just run them from their recorded form, to
 * verify them, so it leaves that transaction open. Like a draft, the transaction is only a cache: if the log continues
 * otherwise, or another thread has needed the connection, the commits run again. Used on the state machine thread.
 */
final class VerifiedCommits {
    private final RecordedDatabase database;
    private final SharedWriter writer;

    /** The commits of the latest evaluation, until the store has applied or discarded them. */
    private final List<DriverService.Commit> commits = new ArrayList<>();

    /** How many of the {@link #commits} the running batch has reached, although the connection may lack them. */
    private int reached;

    /** How long the {@link #commits} have run. */
    private long runNanos;

    /** The time that applying has saved, until {@link #takeSavedNanos} returns it. */
    private long savedNanos;

    VerifiedCommits(RecordedDatabase database, SharedWriter writer) {
        this.database = database;
        this.writer = writer;
    }

    /** Forgets the latest evaluation. */
    void clear() {
        commits.clear();
        reached = 0;
        runNanos = 0;
    }

    /** See {@link RecordedDatabase#verify}. */
    void verify(Attempt attempt, DriverService.Commit commit) {
        RecordedDatabase reserved = writer.reserve();
        long startNanos = System.nanoTime();
        reserved.verify(attempt, commit.changes(), commit.dateMs());
        runNanos += System.nanoTime() - startNanos;
        commits.add(commit);
    }

    /**
     * Ends an evaluation that has reserved the connection.
     *
     * @param applied the state before the evaluation
     */
    void endEvaluation(Head applied) {
        boolean followsApplied = !commits.isEmpty() && commits.getFirst().base().equals(applied);
        boolean isKept = followsApplied && database.keepVerified(commits.size());
        if (isKept) {
            writer.releaseVerified(commits.getLast().head());
        } else {
            clear();
            database.rollBack();
            writer.release();
        }
    }

    /** Returns whether the commit that produces a state is the next verified one. */
    boolean continuesWith(Head next) {
        return reached < commits.size() && commits.get(reached).head().equals(next);
    }

    /** Applies the next verified commit. The connection has it after the last one, or after {@link #flush}. */
    void applyNext() {
        reached++;
        if (reached < commits.size()) {
            return;
        }
        boolean isThere = writer.reserveVerified(commits.getLast().head());
        if (isThere) {
            database.applyVerified();
            savedNanos += runNanos;
            clear();
        } else {
            flush();
        }
    }

    /** Runs the commits that the batch has reached, because it ends or changes something else. */
    void flush() {
        if (reached == 0) {
            return;
        }
        List<DriverService.Commit> due = List.copyOf(commits.subList(0, reached));
        clear();
        due.forEach(commit -> writer.reserve().apply(commit.changes(), commit.dateMs()));
    }

    /** A restarted member would need this time to replay the log, so it counts towards the next checkpoint. */
    long takeSavedNanos() {
        long taken = savedNanos;
        savedNanos = 0;
        return taken;
    }
}
