package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.jdbc.internal.transaction.MigrationLock;
import dev.pando.jdbc.internal.transaction.Proposal;
import dev.pando.jdbc.internal.transaction.TrackedTransaction;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Access;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Freshness;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Need;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the SQL of one {@link TrackedTransaction}. Until its first write, it reads a snapshot, unless it must see
 * pending commits. From then on, it works on a {@link Draft}, which its commit sends to the leader. One thread uses it
 * at a time.
 *
 * <p>A write in auto-commit mode is drafted here too. As a command on the leader, it would need the connection's
 * settings and a second way to return rows and errors.
 */
final class SqlTransaction implements Draft.Owner {
    /** A commit is tried this often however short {@code busy_timeout} is, which is meant to limit waits. */
    private static final int MIN_ATTEMPTS = 3;

    final TemporaryWork temporary;

    private final Context context;
    private final TransactionRunner runner;
    private final CallLimits limits;
    private final @Nullable MigrationLock migration;
    private final SnapshotReads reads = new SnapshotReads();

    private Recording.State start;
    private TrackedTransaction life;
    /** Null until a step needs it. */
    private @Nullable Draft draft;
    /** The error that has rolled the transaction back; null if there is none. */
    private @Nullable SQLException failure;

    private int successfulWrites;

    /** What the transactions of one connection share. */
    record Context(
            MemberDatabase database,
            ConnectionOptions options,
            CallLimits limits,
            OpenSnapshots snapshots,
            ResultFiles files,
            TemporaryTables temporary,
            DataVersion dataVersion) {}

    /** @param migration null unless the connection keeps the lock between its transactions */
    SqlTransaction(Context context, Recording.State start, @Nullable MigrationLock migration) {
        this.context = context;
        this.runner = context.database.transactions;
        this.limits = context.limits;
        this.start = start;
        this.temporary = new TemporaryWork(context.temporary, start);
        this.migration = migration;
        this.life = new TrackedTransaction(migration);
    }

    /** Returns whether a statement has taken the lock, has read or has failed the transaction. */
    boolean isStarted() {
        return life.access() != Access.NONE || failure != null;
    }

    boolean hasOnlyRead() {
        return life.access() != Access.WRITTEN && !temporary.hasWritten() && failure == null;
    }

    boolean hasSucceededInWriting() {
        return successfulWrites > 0;
    }

    private Draft draft() {
        if (draft == null) {
            draft = new Draft(context.database, limits, start, reads, context.options.statementTimeout(), this);
        }
        return draft;
    }

    @Override
    public boolean isGuess() {
        return life.freshness() == Freshness.GUESS && life.access() == Access.NONE;
    }

    @Override
    public void touch() {
        runner.touch(life);
        context.temporary.touch();
    }

    @Override
    public void awaitDecision(Chain chain) throws SQLException {
        if (life.state() != TrackedTransaction.State.RUNNING || !isGuess()) {
            runner.lock(life, Need.LOCK, limits);
        }
        runner.awaitDecision(life, chain, limits);
    }

    // Failures

    private void requireUsable() throws SQLException {
        if (failure != null) {
            throw new SQLException(
                    "The transaction has failed, so call rollback(). Cause: " + failure.getMessage(),
                    failure.getSQLState(),
                    failure.getErrorCode(),
                    failure);
        }
    }

    /** Runs work, and rolls the whole transaction back if it fails, because the application will retry all of it. */
    private <T> T failOnError(Backend.Call<T> work) throws SQLException {
        try {
            return work.run();
        } catch (SQLException e) {
            fail(e);
            throw e;
        }
    }

    /** Rolls the transaction back. Its further statements and its commit fail. */
    void fail(SQLException error) {
        failure = error;
        close();
    }

    /** Takes the write lock, like {@code BEGIN IMMEDIATE}. A transaction that has not started survives a failure. */
    void lock() throws SQLException {
        requireUsable();
        try {
            runner.lock(life, Need.LOCK, limits);
        } catch (SQLException e) {
            if (isStarted()) {
                fail(e);
            } else {
                life = new TrackedTransaction(migration);
            }
            throw e;
        }
        life.note(Access.LOCKED);
    }

    // Reading

    /** Returns the shape of a statement, without a barrier. Returns null if that fails. */
    Compiled.@Nullable Shape tryToDescribe(String sql, boolean needsTemporary) throws SQLException {
        Step<Compiled.Shape> step = Step.describing(sql);
        if (failure != null) {
            return null;
        }
        if (life.access() == Access.WRITTEN) {
            if (needsTemporary) {
                lendTemporary();
            }
            lock(); // without it, the draft could displace the preparation of another member's commit
            return failOnError(() -> draft().peek(step)).value();
        }
        if (needsTemporary) {
            return temporary
                    .read((pool, backend) -> StepResult.of(step, pool, backend))
                    .value();
        }
        Snapshot own = reads.snapshot();
        return own != null
                ? StepResult.of(step, own.pool(), own).value()
                : runOnApplied(step).outcome.value();
    }

    private record Applied<T>(StepResult<T> outcome, Head head) {}

    private <T> Applied<T> runOnApplied(Step<T> step) throws SQLException {
        Snapshot snapshot = context.snapshots.take(start);
        try {
            return new Applied<>(StepResult.of(step, snapshot.pool(), snapshot), snapshot.head);
        } finally {
            snapshot.removeUser();
        }
    }

    /** @param locks whether the transaction takes the write lock, if this is its first statement */
    <T> T read(Step<T> step, boolean locks) throws SQLException {
        Optional<StepResult<T>> drafted = readDraftIfNeeded(step, locks);
        if (drafted.isPresent()) {
            return drafted.get().get();
        }
        Snapshot snapshot = snapshot();
        reads.add(step);
        return step.run(snapshot.pool(), snapshot);
    }

    /**
     * Starts a {@code SELECT}. A draft may be dropped at any time, so there the whole result is read at once, and a
     * large one goes to a {@link ResultFile}.
     */
    Backend.Opened open(String sql, List<@Nullable Object> values, long maxRows, boolean locks) throws SQLException {
        Step<Backend.Result> step = Step.reading(sql, values, maxRows, context.files);
        Optional<StepResult<Backend.Result>> drafted = readDraftIfNeeded(step, locks);
        if (drafted.isPresent()) {
            return new Backend.Opened(null, drafted.get().get().rows());
        }
        Snapshot snapshot = snapshot();
        reads.add(new StreamedRead(sql, values, maxRows, snapshot.extensions()));
        return new Backend.Opened(SnapshotCursor.open(snapshot, sql, values, maxRows, limits), null);
    }

    /** Returns the transaction's snapshot. A transaction without the lock takes one after a barrier. */
    private Snapshot snapshot() throws SQLException {
        Snapshot snapshot = reads.snapshot();
        if (snapshot == null) {
            context.database.barrier(context.options.consistency(), limits);
            snapshot = context.temporary.exist() ? takeWithTemporary() : context.snapshots.take(start);
            reads.begin(snapshot);
            life.note(Access.SNAPSHOT);
        }
        return snapshot;
    }

    /** Returns an empty value if the step is to run on the transaction's snapshot. */
    private <T> Optional<StepResult<T>> readDraftIfNeeded(Step<T> step, boolean locks) throws SQLException {
        requireUsable();
        if (!needsLock(locks)) {
            return Optional.empty();
        }
        while (true) {
            lock();
            Optional<StepResult<T>> outcome = failOnError(() -> readUnderLock(step));
            if (outcome.isEmpty()) {
                return outcome;
            }
            boolean mayShow = failOnError(() -> settle(step, outcome.get()));
            if (mayShow) {
                return outcome;
            }
        }
    }

    /** As on SQLite, a transaction can read beside the uncommitted writes of another one on its thread. */
    private boolean needsLock(boolean locks) {
        if (life.access() != Access.NONE) {
            return life.access() != Access.SNAPSHOT;
        }
        return life.isMigration() || (locks && !runner.isLockedByOwnThread(limits));
    }

    private <T> Optional<StepResult<T>> readUnderLock(Step<T> step) throws SQLException {
        if (life.access() == Access.WRITTEN) {
            return Optional.of(draft().run(step));
        }
        if (followsOwnThread()) {
            beginLatestSnapshot();
            return Optional.empty();
        }
        if (reads.snapshot() != null) {
            return Optional.empty();
        }
        Optional<StepResult<T>> onPending = draft().runIfPending(step);
        if (onPending.isPresent()) {
            return onPending;
        }
        boolean hasSnapshot = tryToBeginSnapshot();
        return hasSnapshot ? Optional.empty() : Optional.of(draft().run(step));
    }

    /** Returns false if the draft has shown the application another state than the applied one. */
    private boolean tryToBeginSnapshot() throws SQLException {
        Snapshot snapshot = context.snapshots.take(start);
        Chain seen = draft().base();
        if (seen != null && !seen.tip().equals(snapshot.head)) {
            snapshot.removeUser();
            return false;
        }
        reads.begin(snapshot);
        return true;
    }

    /** Returns whether a migration still sees its thread's commits. After a temporary write, it stays on one state. */
    private boolean followsOwnThread() {
        return life.isMigration() && life.access() != Access.WRITTEN && !temporary.hasWritten();
    }

    /**
     * While a migration's transaction is open, only its own thread can write, through further connections. Until its
     * first write, the transaction sees those commits, and does not conflict with them.
     */
    private void beginLatestSnapshot() throws SQLException {
        reads.forget();
        awaitDecision(runner.chainOn(context.database.store(limits)));
        reads.begin(context.snapshots.take(start));
    }

    /**
     * Decides whether the application may see the outcome of the draft's latest step, which may rest on pending
     * commits. Returns false if those are lost, and the step must run again.
     */
    private <T> boolean settle(Step<T> step, StepResult<T> outcome) throws SQLException {
        Chain beneath = draft().beneath();
        boolean hasWritten = life.access() == Access.WRITTEN;
        if (beneath.isDurable() || (hasWritten && outcome.error() == null)) {
            life.dependOn(beneath);
            return true;
        }
        if (!hasWritten) {
            Applied<T> durable = runOnApplied(step.forComparison());
            if (durable.outcome.isSameAs(outcome)) {
                life.noteMatch(beneath, durable.head);
                return true;
            }
        }
        awaitDecision(beneath);
        if (!beneath.isDurable()) {
            draft().retract(step);
            return false;
        }
        life.dependOn(beneath);
        return true;
    }

    // Temporary tables

    /** Like {@link #read}, for a step that needs the connection's temporary tables. */
    <T> T readWithTemporary(Step<T> step, boolean locks) throws SQLException {
        if (life.access() == Access.WRITTEN) {
            lendTemporary();
            return read(step, locks);
        }
        pinTemporary(locks);
        return temporary.read(step);
    }

    /** Like {@link #write}, for a statement that needs the connection's temporary tables. */
    <T> T writeWithTemporary(ParsedSql sql, Step<T> step, boolean locks) throws SQLException {
        requireUsable();
        if (life.access() == Access.WRITTEN || !temporary.confines(sql.text())) {
            lendTemporary();
            return write(step);
        }
        pinTemporary(locks);
        T result = temporary.write(step, sql.isDml());
        successfulWrites++;
        return result;
    }

    private void lendTemporary() throws SQLException {
        if (!temporary.isLent()) {
            lock();
            Step<Boolean> loan = temporary.lend();
            boolean unused = failOnError(() -> write(loan));
        }
    }

    /** Makes the private reader see the state that the transaction's other reads see. */
    private void pinTemporary(boolean locks) throws SQLException {
        requireUsable();
        if (needsLock(locks)) {
            lock();
        } else {
            Snapshot unused = snapshot();
        }
        if (followsOwnThread()) {
            temporary.unpinIfUnchanged();
            reads.forget();
        }
        if (!temporary.isPinned()) {
            boolean unused = failOnError(this::moveToLatestState);
        }
        reads.addUnrepeatable();
    }

    /** SQLite cannot pin an older state on a further connection, so the earlier reads must hold on the latest. */
    private boolean moveToLatestState() throws SQLException {
        if (life.access() == Access.LOCKED) {
            awaitDecision(runner.chainOn(context.database.store(limits)));
        }
        Snapshot latest = takeWithTemporary();
        Chain drafted = draft == null ? null : draft.base();
        boolean holds = (drafted == null || drafted.tip().equals(latest.head))
                && reads.holdAt(latest.head, read -> StepResult.of(read, latest.pool(), latest));
        if (!holds) {
            latest.removeUser();
            throw Errors.outdatedReads();
        }
        reads.end();
        reads.begin(latest);
        return true;
    }

    /** Takes a snapshot, and pins the private reader on the same state. */
    private Snapshot takeWithTemporary() throws SQLException {
        while (true) {
            Head pinned = temporary.pin();
            Snapshot snapshot = context.snapshots.take(start);
            if (snapshot.head.equals(pinned)) {
                return snapshot;
            }
            snapshot.removeUser();
            temporary.unpinIfUnchanged();
            limits.requireNotStopped();
        }
    }

    // Writing

    <T> T write(Step<T> step) throws SQLException {
        while (true) {
            lock();
            if (followsOwnThread()) {
                reads.forget();
            }
            if (draft != null && life.access() != Access.WRITTEN) {
                Backend.Counters counters = start.counters(); // they may have changed since the draft began
                draft.defer(backend -> backend.setCounters(counters));
            }
            life.note(Access.WRITTEN);
            StepResult<T> outcome = failOnError(() -> draft().run(step));
            boolean mayShow = failOnError(() -> settle(step, outcome));
            if (mayShow) {
                T result = outcome.get();
                successfulWrites++;
                return result;
            }
        }
    }

    /**
     * Runs and commits a write in auto-commit mode. The application sees nothing of it before the commit, so it needs no
     * lock beforehand. If it is slow, the leader rejects it, or an outdated state may have caused its error, it runs again.
     */
    <T> T writeAlone(Step<T> step) throws SQLException {
        long startNanos = context.database.environment.nowNanos();
        runner.lock(life, Need.LOCK_OR_GUESS, limits);
        for (int attempt = 1; ; attempt++) {
            Optional<T> result = tryAlone(step);
            draft().close();
            draft = null;
            if (result.isPresent()) {
                return result.get();
            }
            requireTimeFor(attempt + 1, startNanos);
            runner.lock(life, Need.GRANT, limits);
        }
    }

    private <T> Optional<T> tryAlone(Step<T> step) throws SQLException {
        T result;
        Proposal proposal;
        try {
            result = draft().run(step).get();
            proposal = draft().finish();
        } catch (SQLException e) {
            if (life.isOver() || Errors.isStopOrOutage(e)) {
                throw e;
            }
            if (Errors.isConflict(e) || !isOnLatestDurableState()) {
                return Optional.empty();
            }
            throw e;
        }
        boolean isAccepted = submit(proposal);
        return isAccepted ? Optional.of(result) : Optional.empty();
    }

    private boolean isOnLatestDurableState() {
        Chain beneath = draft().base();
        return life.freshness() == Freshness.PROVEN && (beneath == null || beneath.isDurable());
    }

    /** Shows the connection's counters to the statements that do not run on the draft. */
    void showCounters(Backend.Counters counters) {
        start = start.with(counters);
        temporary.setCounters(counters);
        Snapshot snapshot = reads.snapshot();
        if (snapshot != null) {
            snapshot.setCounters(counters);
        }
    }

    /** Adds a step that has no result, and that only matters once the transaction writes. */
    void defer(Consumer<Backend> action) {
        draft().defer(action);
    }

    // Ending

    /** Throws only for a violated constraint, which the application may still correct. Any other failure fails the commit. */
    void checkDeferred() throws SQLException {
        if (failure != null || !start.hasForeignKeys()) {
            return;
        }
        temporary.checkDeferred();
        if (life.access() != Access.WRITTEN) {
            return;
        }
        StepResult<Boolean> outcome;
        try {
            outcome = failOnError(this::findViolation);
        } catch (SQLException e) {
            return; // the commit throws it
        }
        outcome.get();
    }

    private StepResult<Boolean> findViolation() throws SQLException {
        while (true) {
            lock();
            StepResult<Boolean> outcome = draft().peek((pool, backend) -> {
                backend.checkDeferred();
                return true;
            });
            Chain beneath = draft().beneath();
            life.dependOn(beneath);
            if (outcome.error() == null || beneath.isDurable()) {
                return outcome;
            }
            awaitDecision(beneath);
        }
    }

    /** Returns once the changes are durable, and this member has applied them. The caller then calls {@link #close}. */
    void commit() throws SQLException {
        if (failure != null) {
            throw failure;
        }
        if (life.state() == TrackedTransaction.State.ENDED) { // a write in auto-commit mode has committed by itself
            return;
        }
        if (life.access() == Access.WRITTEN) {
            commitWrites();
            commitTemporaryAfterWrites();
        } else {
            commitReads();
            temporary.commit();
        }
    }

    /** The writes are committed, so a failure must not fail the call. It closes the connection instead. */
    private void commitTemporaryAfterWrites() {
        try {
            temporary.commit();
        } catch (SQLException e) {
            limits.closeFor(e);
        }
    }

    private void commitWrites() throws SQLException {
        temporary.unpinIfUnchanged();
        if (temporary.isLent()) {
            boolean unused = write(temporary.takeBack());
        }
        long startNanos = context.database.environment.nowNanos();
        for (int attempt = 1; ; attempt++) {
            requireTimeFor(attempt, startNanos);
            // In an outage, a request for the lock fails with a known outcome, which a commit would not.
            runner.lock(life, context.database.canServe() ? Need.LOCK : Need.GRANT, limits);
            Proposal proposal = draft().finish();
            life.dependOn(draft().beneath());
            if (proposal.isEmpty()) {
                commitReads();
                return;
            }
            boolean isAccepted = submit(proposal);
            if (isAccepted) {
                return;
            }
        }
    }

    private void requireTimeFor(int attempt, long startNanos) throws SQLException {
        if (attempt <= MIN_ATTEMPTS) {
            return;
        }
        limits.requireNotStopped();
        if (context.database.environment.nowNanos() - startNanos > CallLimits.nanosOf(limits.busyTimeout())) {
            throw Errors.conflict("Other transactions kept taking the write lock, and busy_timeout has passed.");
        }
    }

    /**
     * SQLite can reuse its write-ahead log only if no snapshot is open when the member applies a commit. The transaction
     * therefore keeps its snapshot only if it may have lost the lock, and must then check its reads again.
     */
    private boolean submit(Proposal proposal) throws SQLException {
        limits.requireNotStopped();
        if (reads.snapshot() != null && runner.isWithinLease(life)) {
            reads.end();
        }
        if (proposal.isStaged()) {
            boolean isVerified = stage(proposal);
            if (!isVerified) {
                return false;
            }
        }
        boolean isAccepted = runner.commit(life, proposal, limits);
        if (isAccepted) {
            context.dataVersion.onOwnCommit(proposal);
        }
        return isAccepted;
    }

    /** Returns false if the proposal's base is lost, or another transaction has taken the lock. */
    private boolean stage(Proposal proposal) throws SQLException {
        Chain beneath = draft().beneath();
        draft().discard();
        runner.lock(life, Need.LOCK, limits);
        awaitDecision(beneath);
        if (!beneath.isDurable()) {
            return false;
        }
        return new StagedSender(context.database, limits, proposal, this::touch).send(draft().spool());
    }

    /** If only the member's clock shows that the reads were up to date, the leader confirms that. */
    private void commitReads() throws SQLException {
        Head seen = seenHead();
        releaseData();
        touch();
        boolean isConfirmed = seen == null || !needsProof() || prove(seen);
        if (!isConfirmed && needsProof()) {
            throw Errors.outdatedReads();
        }
        if (life.hasAskedForTurn()) {
            runner.finish(life, limits);
        }
    }

    private boolean prove(Head seen) throws SQLException {
        boolean usesBarrier = runner.beginProof(life);
        if (!usesBarrier) {
            return runner.commit(life, Proposal.ofReads(seen), limits);
        }
        boolean isProven;
        try {
            context.database.barrierBeside(() -> runner.finish(life, limits), limits);
        } finally {
            isProven = runner.endProof(life, seen);
        }
        return isProven;
    }

    /** Returns the state on which the transaction's results rest; null if it has none. */
    private @Nullable Head seenHead() {
        Chain drafted = draft == null ? null : draft.base();
        return drafted != null ? drafted.tip() : reads.seen();
    }

    /** Returns the snapshot that the transaction's reads have seen; null if they have needed none. */
    @Nullable Snapshot openSnapshot() {
        return reads.snapshot();
    }

    /** Returns the state that a {@link #read} would see. */
    Head readHead(boolean locks) throws SQLException {
        read((pool, backend) -> true, locks);
        return Objects.requireNonNull(seenHead());
    }

    private boolean needsProof() {
        return life.freshness() == Freshness.CLOCK
                && !life.isMigration()
                && context.options.consistency() == Consistency.LINEARIZABLE;
    }

    /**
     * Rolls the transaction back. The application may act on what it has read, so this returns only once the commits
     * beneath it are durable. The caller then calls {@link #close}.
     */
    void rollBack() throws SQLException {
        releaseData();
        if (!life.hasAskedForTurn() || isKnownToBeVoid()) {
            return;
        }
        runner.abort(life);
        runner.finish(life.remainder(), limits);
    }

    /** Returns whether the application has already received an error that invalidates the transaction's results. */
    private boolean isKnownToBeVoid() {
        return failure != null && (Errors.isConflict(failure) || Errors.isOfConnection(failure));
    }

    /** Rolls back whatever is not committed, and ends the turn. It never waits, and open results stay readable. */
    void close() {
        try {
            releaseData();
        } finally {
            temporary.close();
            runner.abort(life);
        }
    }

    private void releaseData() {
        try {
            if (draft != null) {
                draft.close();
            }
        } finally {
            reads.end();
        }
    }
}
