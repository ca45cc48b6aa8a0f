package dev.pando.jdbc.internal.store;

import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.Attendance;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.RowPage;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.sqlite.internal.changes.DriverChanges;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import dev.pando.sqlite.internal.transactional.RecordedDates;
import dev.pando.sqlite.internal.transactional.SqlAgenda;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds one member's copy of the database and of the {@link WriteLock}. Application threads use its {@link #writer} and
 * its {@link #snapshots}, and may read the lock and the head. The other methods run on the state machine thread.
 */
public final class DriverStore implements EffectStore<Connection, Connection>, SharedStore, Browsable {
    /** The record of the lock. Its name sorts before those of the request keys' expiries. */
    private static final String LOCK = "lock";

    /** The application's declaration, which includes the {@link DriverService}. */
    public final Service service;

    public final SharedWriter writer;
    public final Snapshots snapshots;
    public final RecordedDates dates;
    public final Staging staging;
    public final Extensions extensions;

    final boolean handlersHaveForeignKeys;
    final Verifier verifier = new Verifier();
    final VerifiedCommits verified;

    private final RecordedDatabase database;
    private final DeferredRecords records;
    private final Exports exports;
    private final IntSupplier committedLevel;

    /** The lock after the last batch, so that an application thread never sees a grant before the commits ahead of it. */
    private volatile WriteLock lock;

    /** The lock after the running batch so far. */
    private WriteLock batchLock;

    /** Identifies the grant in {@link #lock}, and in {@link #batchLock}. */
    private volatile Object grant = new Object();

    private Object batchGrant = grant;

    /** When this member applied the grant to the current holder, or that holder's last commit. */
    private volatile long grantedNanos = System.nanoTime();

    /** The state after the last batch. Changed while no draft runs. */
    private volatile Head head;

    /** The state after the running batch so far. */
    private Head batchHead;

    /** The state on which the leader decides about the commits of the next batch. */
    private Head evaluatedHead;

    private volatile Runnable lockListener = () -> {};
    private volatile Runnable closeListener = () -> {};

    /** Null except during the leader's evaluation of a batch. */
    private @Nullable Decisions decisions;

    /** Whether the running batch has applied a commit. */
    private boolean hasCommit;

    DriverStore(MachineContext context, Service service, DatabaseOptions options, IntSupplier committedLevel) {
        DatabaseFiles.requireOwnFiles(context);
        this.service = service;
        this.extensions = options.extensions();
        this.committedLevel = committedLevel;
        handlersHaveForeignKeys = options.enforcesForeignKeys();
        database = new RecordedDatabase(context, DatabaseFiles.DATA, options);
        writer = new SharedWriter(database, this::head);
        verified = new VerifiedCommits(database, writer);
        snapshots = new Snapshots(database::openForReading);
        database.onLargeLog(snapshots::unpinIdle);
        exports = new Exports(snapshots);
        records = new DeferredRecords(database.records(), database.openCommittedRecords(), writer);
        byte[] storedLock = records.read(LOCK);
        lock = storedLock == null ? WriteLock.FREE : WriteLock.decode(storedLock);
        batchLock = lock;
        batchHead = Head.decode(records.read(Head.RECORD));
        head = batchHead;
        evaluatedHead = head;
        dates = new RecordedDates(options.dates(), records);
        staging = new Staging(writer, database.newStagedChanges(), records, () -> lockListener.run());
    }

    public WriteLock lock() {
        return lock;
    }

    /** Returns an object that is replaced whenever the lock changes its holder, also within one batch. */
    public Object grant() {
        return grant;
    }

    public Head head() {
        return head;
    }

    /**
     * Returns the protocol level at which a transaction records its writes. That level is committed, so every later
     * leader accepts them. Called by any thread.
     */
    public int protocolLevel() {
        return Math.max(FeatureLevel.CHECKED_EFFECTS, committedLevel.getAsInt());
    }

    /** @param listener runs after each batch, after a {@link Preparation} and when the store closes, and must not block */
    public void onLockChange(Runnable listener) {
        lockListener = listener;
    }

    void onClose(Runnable listener) {
        closeListener = listener;
    }

    /** See {@link RecordedDatabase#freeBytes}. */
    public long freeBytes() {
        return database.freeBytes();
    }

    @Override
    public long progress() {
        return staging.progress();
    }

    @Override
    public long takeBackgroundNanos() {
        return staging.takePreparedNanos() + verified.takeSavedNanos();
    }

    @Override
    public LockStatus lockStatus() {
        WriteLock current = lock;
        String holder = current.holdingMember();
        long heldMs = holder.isEmpty() ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - grantedNanos);
        return new LockStatus(holder, heldMs, Math.max(0, current.queue().size() - 1), staging.status());
    }

    @Override
    public @Nullable String objection() {
        return dates.objection();
    }

    // Evaluating

    /**
     * A record of the date settings counts as a commit, so that no transaction from before it is accepted unchecked. The
     * first record waits until no transaction has the lock.
     */
    @Override
    public List<byte[]> upkeep(int maxChangeBytes, int protocolLevel) {
        boolean mayRecord = dates.hasRecord() || lock.holder().isEmpty();
        List<byte[]> changes = mayRecord ? dates.changesAt(protocolLevel) : List.of();
        evaluatedHead = changes.isEmpty() ? head : head.afterHandler();
        return changes;
    }

    @Override
    public byte[] beginEvaluation(Attendance members, long timeMs) {
        verified.clear();
        decisions = new Decisions(this, members, evaluatedHead);
        return decisions.removeDeadOwners(timeMs);
    }

    private Decisions decisions() {
        return Objects.requireNonNull(decisions);
    }

    @Override
    public Evaluated evaluateOwn(Attempt attempt, Command<?> request, long timeMs) {
        return decisions().decide(attempt, request, timeMs);
    }

    @Override
    public Admission admit(long session, long timeMs) {
        return decisions().admit(session, timeMs);
    }

    @Override
    public boolean isOpenToHandlers() {
        return (decisions == null ? lock : decisions.lock()).isOpenToHandlers();
    }

    @Override
    public byte[] evaluate(Attempt attempt, Update<Connection> handler) throws Exception {
        dates.requireNoObjection();
        return decisions().runHandler(attempt, handler);
    }

    @Override
    public boolean hasDiskSpace() {
        return database.hasSpaceFor(0);
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<Connection, T> lookup) throws Exception {
        if (writer.isReserved()) {
            return database.inspect(attempt, lookup);
        }
        // Every batch looks for the next deadline, and one that only renews the lock must leave the draft alone.
        ConcurrentQueryable.Read<T> read = database.beginRead(lookup);
        return AbandonableRun.current().withCleanup(() -> Objects.requireNonNull(read.run()), read::close);
    }

    @Override
    public void rollBack() {
        decisions = null;
        if (writer.isReserved()) {
            verified.endEvaluation(head);
        }
    }

    // Applying

    @Override
    public void apply(byte[] encoded, long leaderDateMs) {
        try {
            applyChange(encoded, leaderDateMs);
        } catch (RuntimeException | Error e) {
            writer.stopLending(); // the member halts, which the waiting transactions must learn
            throw e;
        }
        staging.follow(batchHead, batchLock);
    }

    private void applyChange(byte[] encoded, long leaderDateMs) {
        if (encoded[0] == DriverChanges.STAGED) {
            applyStep(StagedCommit.Step.decode(encoded));
            return;
        }
        if (encoded[0] == DateSettings.FORMAT) {
            dates.apply(encoded);
            applyCommit(new byte[0], /* dateMs= */ 0, batchHead.afterHandler());
            return;
        }
        if (encoded[0] != DriverChanges.FORMAT) { // a handler's changes
            applyCommit(encoded, leaderDateMs, batchHead.afterHandler());
            return;
        }
        DriverChanges changes = DriverChanges.decode(encoded);
        boolean isCommit = changes.statements().length > 0;
        if (isCommit) {
            applyCommit(changes.statements(), changes.dateMs(), batchHead.next(changes.tag()));
        }
        records.write(Map.of(LOCK, changes.lock()), List.of());
        WriteLock next = WriteLock.decode(changes.lock());
        boolean isNewGrant =
                next.sinceMs() != batchLock.sinceMs() || !next.holder().equals(batchLock.holder());
        if (isNewGrant) {
            batchGrant = new Object();
        }
        if (isCommit || isNewGrant) {
            grantedNanos = System.nanoTime();
        }
        batchLock = next;
    }

    private void applyStep(StagedCommit.Step step) {
        verified.flush();
        if (step.chunk().length > 0) {
            beforeWriting();
        }
        staging.apply(step);
    }

    private void beforeWriting() {
        hasCommit = true;
        snapshots.beforeChange();
    }

    private void applyCommit(byte[] statements, long dateMs, Head next) {
        beforeWriting();
        if (verified.continuesWith(next)) {
            verified.applyNext();
        } else {
            verified.flush();
            run(statements, dateMs, next);
        }
        batchHead = next;
        records.write(Map.of(Head.RECORD, next.encode()), List.of());
    }

    private void run(byte[] statements, long dateMs, Head next) {
        verified.clear();
        if (!DriverChanges.areStaged(statements)) {
            writer.reserve().apply(statements, dateMs);
            return;
        }
        if (writer.isReserved()) {
            records.save(); // a preparation first commits the batch so far, which must include its head
        }
        staging.publish(next.tag());
    }

    /** A batch that only changes the lock leaves the database and any draft alone. */
    @Override
    public void endBatch() {
        verified.flush();
        if (records.isFull()) {
            writer.reserveIfUnused();
        }
        if (writer.isReserved()) {
            save();
            hasCommit = false;
        }
        snapshots.endIdle();
        exports.endIdle();
        grant = batchGrant;
        lock = batchLock;
        staging.afterBatch();
        lockListener.run();
    }

    private void save() {
        snapshots.beforeChange();
        records.save();
        RecordedDatabase reserved = writer.reserve();
        staging.beforeSave();
        reserved.endBatch();
        snapshots.afterChange(database.schemaReloads());
        head = batchHead;
        writer.release();
    }

    @Override
    public Records records() {
        return records;
    }

    @Override
    public boolean hasCostlyReplay() {
        return true;
    }

    @Override
    public String replayCode() {
        return database.replayCode();
    }

    // Reading

    /** Needs no connection, so a barrier waits for no draft. */
    @Override
    public Object readOwn(Query<?> holder) {
        return lock.activeHolder();
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<Connection, T> query) {
        return database.beginRead(connection -> {
            dates.requireNoObjection();
            return query.run(connection);
        });
    }

    @Override
    public boolean hasAgenda() {
        return true;
    }

    @Override
    public AgendaRows agendaOf(Object state) {
        return new SqlAgenda((Connection) state);
    }

    @Override
    public boolean hasSql() {
        return true;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        if (request.kind() == Browse.Kind.FILE) {
            return () -> exports.page(request);
        }
        return database.beginBrowse(request);
    }

    /** Adds the unsaved records to the copy, so it leaves the writer and any draft alone. */
    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        if (hasCommit) {
            throw new IllegalStateException("A checkpoint cannot begin before the batch has ended.");
        }
        return database.checkpoint(empty, records.unsavedChanges());
    }

    /** The member may keep the file, so it must have all records. A batch that has failed is never committed. */
    @Override
    public void close() {
        closeListener.run();
        writer.stopLending();
        lockListener.run();
        snapshots.close();
        exports.close();
        try (database) {
            if (!hasCommit && records.hasUnsaved()) {
                database.rollBack();
                save();
            }
        }
    }
}
