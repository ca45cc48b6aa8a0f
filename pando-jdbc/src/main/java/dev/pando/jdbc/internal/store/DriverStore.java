package dev.pando.jdbc.internal.store;

import dev.pando.Codec;
import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.changes.DriverChanges;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The driver's database on one member. The state machine thread applies commits to it. In between, it lends the writing
 * connection to application threads, one statement at a time. What they leave there is a <i>draft</i>, which the store
 * rolls back whenever another thread needs the connection. Thread-safe.
 */
public final class DriverStore implements EffectStore<Decision, WriteLock>, Browsable {
    /** The records of the lock and the last commit. Their names sort before those of the request keys' expiries. */
    private static final String LOCK = "lock";

    static final String HEAD = "head";

    public final Snapshots snapshots;

    private final RecordedDatabase database;
    private final DeferredRecords records;

    /** Guards the database. It is fair, so that a long transaction lets the state machine thread in. */
    private final ReentrantLock mutex = new ReentrantLock(true);

    private volatile WriteLock lock;
    private volatile boolean isClosed;

    /** The number of applied commits, which names the same state on every member. Changed under the mutex. */
    private volatile long head;

    /** The transaction whose draft is in the connection; null if there is none. Guarded by the mutex. */
    private @Nullable Drafter drafter;

    /** The leader's last decision in the running batch; null if there is none. Used on the state machine thread. */
    private @Nullable Decision decided;

    /** Whether the running batch has applied a commit. Used on the state machine thread. */
    private boolean hasCommit;

    /** Work on the writing connection. */
    public interface Loan<T> {
        /** @param hasDraft whether the borrower's draft is still in the connection */
        T run(RecordedDatabase database, boolean hasDraft) throws SQLException;
    }

    DriverStore(MachineContext context, DatabaseOptions options) {
        DatabaseFiles.requireOwnFiles(context);
        database = new RecordedDatabase(context, DatabaseFiles.DATA, options);
        snapshots = new Snapshots(database::openForReading);
        records = new DeferredRecords(guarded(database.records()));
        byte[] storedLock = database.records().read(LOCK);
        lock = storedLock == null ? WriteLock.FREE : WriteLock.decode(storedLock);
        head = headIn(database.records().read(HEAD));
    }

    static long headIn(byte @Nullable [] record) {
        return record == null ? 0 : Codec.longs().decode(record);
    }

    // Application threads

    public WriteLock lock() {
        return lock;
    }

    public long head() {
        return head;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Lends out the writing connection. Returns an empty value if the store is closed. Any failure drops the draft. */
    public <T> Optional<T> lendTo(Drafter borrower, Loan<T> loan) throws SQLException {
        mutex.lock();
        try {
            if (isClosed) {
                return Optional.empty();
            }
            boolean hasDraft = borrower.equals(drafter);
            if (!hasDraft) {
                dropDraft();
            }
            drafter = null;
            try {
                T result = loan.run(database, hasDraft);
                drafter = borrower;
                return Optional.of(result);
            } catch (SQLException | RuntimeException | Error e) {
                database.rollBack();
                throw e;
            }
        } finally {
            mutex.unlock();
        }
    }

    /** Rolls back a transaction's draft, if it is still in the connection. */
    public void discard(Drafter ended) {
        locked(() -> {
            if (ended.equals(drafter)) {
                drafter = null;
                database.rollBack();
            }
            return true;
        });
    }

    private void dropDraft() {
        Drafter dropped = drafter;
        if (dropped != null) {
            drafter = null;
            try {
                dropped.beforeDrop();
            } finally {
                database.rollBack();
            }
        }
    }

    private <T extends @Nullable Object> T locked(Supplier<T> work) {
        mutex.lock();
        try {
            return work.get();
        } finally {
            mutex.unlock();
        }
    }

    private void withoutDraft(Runnable work) {
        locked(() -> {
            dropDraft();
            work.run();
            return true;
        });
    }

    // The state machine thread

    @Override
    public byte[] evaluate(Attempt attempt, Update<Decision> handler) throws Exception {
        if (attempt.protocolLevel() < FeatureLevel.CHECKED_EFFECTS) {
            throw new CommandRejectedException(
                    "The JDBC driver needs protocol level 6. Unset max-protocol-level on all members.");
        }
        Decision before = decided == null ? new Decision(head, lock) : decided;
        Decision decision = new Decision(before.head, before.lock);
        handler.run(decision);
        DriverService.Commit commit = decision.accepted;
        byte[] changes = encode(before, decision);
        attempt.checkLimits(changes.length);
        if (commit != null) {
            verify(attempt, commit);
        }
        decided = new Decision(before.head + (commit == null ? 0 : 1), decision.lock);
        return changes;
    }

    private static byte[] encode(Decision before, Decision after) {
        DriverService.Commit commit = after.accepted;
        if (commit != null) {
            return new DriverChanges(after.lock.encode(), commit.dateMs(), commit.changes()).encode();
        }
        return after.lock.equals(before.lock)
                ? new byte[0]
                : new DriverChanges(after.lock.encode(), 0, new byte[0]).encode();
    }

    /** A member drafts only on an applied state, so a batch has at most one commit. */
    private void verify(Attempt attempt, DriverService.Commit commit) {
        if (commit.base() != head || commit.changes().length == 0) {
            throw new CommandRejectedException("The commit was not drafted by Pando's driver.");
        }
        withoutDraft(() -> database.verify(attempt, commit.changes(), commit.dateMs()));
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<WriteLock, T> lookup) throws Exception {
        return lookup.run(decided == null ? lock : decided.lock);
    }

    @Override
    public void rollBack() {
        decided = null;
    }

    @Override
    public void apply(byte[] encoded, long leaderDateMs) {
        DriverChanges changes = DriverChanges.decode(encoded);
        if (changes.statements().length > 0) {
            hasCommit = true;
            withoutDraft(() -> applyCommit(changes));
        }
        records.write(Map.of(LOCK, changes.lock()), List.of());
        lock = WriteLock.decode(changes.lock());
    }

    private void applyCommit(DriverChanges changes) {
        try {
            database.apply(changes.statements(), changes.dateMs());
        } catch (RuntimeException | Error e) {
            isClosed = true; // the member halts, and no draft may build on half a commit meanwhile
            throw e;
        }
        long next = head + 1;
        head = next;
        database.records().write(Map.of(HEAD, Codec.longs().encode(next)), List.of());
    }

    /** A batch that only changes the lock leaves the database and any draft alone. */
    @Override
    public void endBatch() {
        if (hasCommit) {
            save();
            hasCommit = false;
        }
        snapshots.endIdle();
    }

    private void save() {
        withoutDraft(() -> {
            records.save();
            database.endBatch();
            snapshots.noteReloads(database.schemaReloads());
        });
    }

    @Override
    public Records records() {
        return records;
    }

    private Records guarded(Records stored) {
        return new Records() {
            @Override
            public byte @Nullable [] read(String name) {
                return locked(() -> stored.read(name));
            }

            @Override
            public List<String> list(String from, int limit) {
                return locked(() -> stored.list(from, limit));
            }

            @Override
            public void write(Map<String, byte[]> written, List<String> deleted) {
                withoutDraft(() -> stored.write(written, deleted));
            }
        };
    }

    /** Needs no connection, so a barrier waits for no draft. */
    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<WriteLock, T> query) {
        WriteLock current = lock;
        return () -> query.run(current);
    }

    @Override
    public boolean hasSql() {
        return true;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        return locked(() -> database.beginBrowse(request));
    }

    @Override
    public boolean hasCostlyReplay() {
        return true;
    }

    @Override
    public String replayCode() {
        return database.replayCode();
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        return locked(() -> {
            save();
            return database.checkpoint(empty);
        });
    }

    /** The member may keep the file, so it must have all records. A batch that has failed is never committed. */
    @Override
    public void close() {
        isClosed = true; // interrupts a running statement
        snapshots.close();
        mutex.lock();
        try (database) {
            drafter = null;
            if (!hasCommit) {
                saveRecordsAtClose();
            }
        } finally {
            mutex.unlock();
        }
    }

    private void saveRecordsAtClose() {
        if (records.hasUnsaved()) {
            database.rollBack();
            save();
        }
    }
}
