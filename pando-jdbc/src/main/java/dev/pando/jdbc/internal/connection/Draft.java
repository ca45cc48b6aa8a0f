package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Drafter;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's steps from its first write on. They run on the local member's writing connection, and never commit
 * there. That open SQLite transaction is only a cache: the store may roll it back between any two steps. On the same
 * state, the next step then repeats the recorded writes. On a later state, it repeats all steps, and requires the same
 * results. One thread uses it at a time, except for {@link #beforeDrop}.
 */
final class Draft implements Drafter {
    private final Database database;
    private final Recording.State start;
    private final DraftAttempt attempt;
    private final SnapshotReads earlierReads;
    private final Duration timeout;
    private final History<Seen> steps = new History<>();

    /** Steps without a result, such as savepoints, that run before the next one with a result. */
    private final List<Step<?>> pending = new ArrayList<>();

    private @Nullable DriverStore store;

    /** Null before the first step, and after a failure. */
    private @Nullable Recording recording;

    /** The number of the commit on which the {@link #recording} builds. */
    private long base;

    /** The time that the steps have taken, which the leader and then this member need again. */
    private long workNanos;

    private record Seen(Step<?> step, String digest) {}

    /** @param shouldStop called often while a statement runs */
    Draft(
            Database database,
            Recording.State start,
            SnapshotReads earlierReads,
            ConnectionOptions options,
            BooleanSupplier shouldStop) {
        this.database = database;
        this.start = start;
        this.earlierReads = earlierReads;
        this.timeout = options.busyTimeout();
        this.attempt = new DraftAttempt(
                database.maxChangeBytes,
                options.statementTimeout(),
                () -> isStoreClosed() || shouldStop.getAsBoolean());
    }

    private boolean isStoreClosed() {
        return store != null && store.writer.isClosed();
    }

    void defer(Consumer<Backend> action) {
        pending.add((pool, backend) -> {
            action.accept(backend);
            return true;
        });
    }

    /**
     * Runs a step on top of the earlier ones.
     *
     * @throws SQLException if the transaction cannot continue. The step's own error is in the outcome
     */
    <T> Outcome<T> run(Step<T> step) throws SQLException {
        return onWriter(current -> {
            long startNanos = System.nanoTime();
            Outcome<T> outcome = runOn(current, step);
            workNanos += System.nanoTime() - startNanos;
            steps.add(new Seen(step, outcome.digest()), step);
            return outcome;
        });
    }

    /** Like {@link #run}, for a step whose result tells the application nothing about the data. */
    <T> Outcome<T> peek(Step<T> step) throws SQLException {
        return onWriter(current -> runOn(current, step));
    }

    /** Returns the command that commits the transaction. Its changes are empty if all writes were undone. */
    DriverService.Commit finish(String owner, long keepMs) throws SQLException {
        return onWriter(current -> new DriverService.Commit(
                owner, base, attempt.dateMs(), current.finish(), replayTime().toMillis(), keepMs));
    }

    /** Returns how long the leader and then this member may need to repeat the statements. */
    Duration replayTime() {
        return Duration.ofNanos(workNanos).multipliedBy(4);
    }

    private interface Work<T> {
        T run(Recording current) throws SQLException;
    }

    private <T> T onWriter(Work<T> work) throws SQLException {
        while (true) {
            DriverStore current = database.store();
            Optional<T> result = tryOn(current, work);
            if (result.isPresent()) {
                return result.get();
            }
            database.barrier(timeout); // waits for the next store, or fails if the member has stopped or halted
        }
    }

    private <T> Optional<T> tryOn(DriverStore current, Work<T> work) throws SQLException {
        try {
            return current.writer.lendTo(this, (writer, hasDraft) -> {
                attempt.startStatement();
                Recording restored = hasDraft ? Objects.requireNonNull(recording) : restore(current, writer);
                for (Step<?> step : pending) {
                    steps.add(new Seen(step, runOn(restored, step).digest()), step);
                }
                pending.clear();
                return work.run(restored);
            });
        } catch (RuntimeException e) {
            recording = null;
            if (current.writer.isClosed()) {
                return Optional.empty();
            }
            throw Objects.requireNonNullElse(attempt.exceeded(), Errors.unavailable(e));
        }
    }

    private <T> Outcome<T> runOn(Recording current, Step<T> step) {
        attempt.startStatement();
        return Outcome.of(step, current.pool(), current.backend());
    }

    private Recording restore(DriverStore current, RecordedDatabase writer) throws SQLException {
        Recording earlier = recording;
        if (earlier != null && current.equals(store) && current.head() == base) {
            earlier.resume();
            return earlier;
        }
        store = current;
        base = current.head();
        attempt.begin();
        Recording fresh = writer.record(attempt, start);
        recording = fresh;
        boolean isSame = steps.isComplete() && earlierReads.holdAt(base, step -> runOn(fresh, step));
        List<Seen> seen = steps.entries();
        for (int i = 0; i < seen.size() && isSame; i++) {
            Outcome<?> again = runOn(fresh, seen.get(i).step);
            isSame = again.isRepeatable() && again.digest().equals(seen.get(i).digest);
        }
        if (!isSame) {
            throw Errors.conflict("The transaction did not hold the write lock all the time, and another one may have"
                    + " changed what it has read. It was rolled back, so run it again.");
        }
        return fresh;
    }

    @Override
    public void beforeDrop() {
        Objects.requireNonNull(recording).suspend();
    }

    void discard() {
        if (store != null && !store.writer.isClosed()) {
            store.writer.discard(this);
        }
    }
}
