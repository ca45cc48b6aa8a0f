package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.NotDoneException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.service.EffectMismatchException;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.Spool;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.files.Checkpoints;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.files.RecordTable;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.query.Readers;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One database file of a transactional service, with the operations of an {@link EffectStore} apart from migrations.
 * One thread uses it at a time: the state machine thread, or that of a transaction of the JDBC driver.
 *
 * <p>The driver exposes neither change sets nor pages, so the changes are statements. On the leader, an {@link
 * EvaluationTransaction} gives each handler a {@link Recorder}. On every member, the {@link WriteEngine} replays what was
 * recorded.
 */
public final class RecordedDatabase implements AutoCloseable {
    /** The writing connection. What runs directly on it is neither checked nor recorded. */
    final Link link;

    final DatabaseOptions options;

    /** Separate from the writer's, so that an I/O error in a query or a checkpoint fails only that. */
    private final Links readerLinks;

    private final Path file;

    private final WriteEngine engine;
    private final EvaluationTransaction batch;
    private final Records records;
    private final Readers readers;
    private final Checkpoints checkpoints;

    /** Whether the last applied writes had no checksums. Once others have, a checkpoint ends the replay of those. */
    private boolean hasUncheckedWrites;

    private boolean wantsCheckpoint;

    /** The disk space that further evaluations may use without another measurement. Reset after each batch. */
    private long spareBytes;

    public RecordedDatabase(MachineContext context, String fileName, DatabaseOptions options) {
        this.options = options;
        file = context.directory().resolve(fileName);
        Links writerLinks = new Links(context, options);
        context.closeIfFactoryFails(writerLinks);
        ImportedFile.prepare(writerLinks, file);
        engine = new WriteEngine(writerLinks, file, options);
        link = engine.link;
        writerLinks.protect(file, link);
        batch = new EvaluationTransaction(engine);
        readerLinks = writerLinks.forReaders();
        context.closeIfFactoryFails(readerLinks);
        readers = new Readers(readerLinks, file, link, SqlClassifier::classify);
        checkpoints = new Checkpoints(readerLinks, file, link);
        checkpoints.onLargeLog(readers::endVersion);
        records = new RecordTable(link, this::beginApplying);
    }

    /** Returns whether changes can join the running evaluation. SQLite switches foreign keys only between transactions. */
    public boolean canEvaluateWith(boolean hasForeignKeys) {
        return !batch.isOpen() || engine.hasForeignKeys() == hasForeignKeys;
    }

    /**
     * Returns whether the disk has space for more changes. A leader rejects a write that it could not apply, because it
     * would then halt, and serve no reads either. Called on the state machine thread.
     *
     * @param changeBytes the size of the changes; 0 if it is not known yet
     */
    public boolean hasSpaceFor(long changeBytes) {
        long neededBytes = 2 * changeBytes; // in the write-ahead log, and then in the database
        if (spareBytes <= neededBytes) {
            spareBytes = link.links.space.spareBytes();
        }
        spareBytes -= neededBytes;
        return spareBytes > 0;
    }

    public byte[] evaluate(Attempt attempt, EffectStore.Update<Connection> handler) throws Exception {
        beforeEvaluation(attempt, options.enforcesForeignKeys());
        return batch.evaluate(attempt, newKeyCheck(/* isMigration= */ false), handler);
    }

    public <T> T inspect(Attempt attempt, EffectStore.Lookup<Connection, T> lookup) throws Exception {
        beforeEvaluation(attempt, engine.hasForeignKeys());
        boolean isAlone = !batch.isOpen();
        try {
            return batch.inspect(attempt, newKeyCheck(/* isMigration= */ false), lookup);
        } finally {
            if (isAlone) {
                endEvaluation();
            }
        }
    }

    /** Evaluates a migration, and rolls it back. */
    byte[] evaluateAlone(Attempt attempt, boolean hasForeignKeys, EffectStore.Update<Connection> work)
            throws Exception {
        requireNoEvaluation();
        beforeEvaluation(attempt, hasForeignKeys);
        try {
            return batch.evaluate(attempt, newKeyCheck(/* isMigration= */ true), work);
        } finally {
            endEvaluation();
        }
    }

    /** Adds changes that this member has recorded, until {@link #rollBack}. */
    public void repeat(byte[] changes, long dateMs) {
        commitApplied();
        startChecking();
        useForeignKeys(new ChangesReader(changes).hasForeignKeys());
        batch.repeat(changes, dateMs);
    }

    /** Begins a transaction of Pando's driver, on top of any earlier ones. It lasts until {@link #rollBack}. */
    public Recording record(Attempt attempt, Recording.State start, Spool.@Nullable Rule spooling) {
        beforeEvaluation(attempt, start.hasForeignKeys());
        Recorder recorder = batch.beginAlone(
                attempt, new ForeignKeyCheck(engine, start.hasForeignKeys(), /* isMigration= */ false), spooling);
        return new Recording(engine, batch, recorder, start, () -> {
            beforeEvaluation(attempt, start.hasForeignKeys());
            batch.watch(recorder);
        });
    }

    /**
     * Adds changes that a JDBC transaction has recorded to the running evaluation.
     *
     * @throws CommandRejectedException unless {@link #apply} is certain to accept them on this state
     */
    public void verify(Attempt attempt, byte[] changes, long dateMs) {
        boolean hasSpace = hasSpaceFor(changes.length);
        if (!hasSpace) {
            throw new NotDoneException(EffectStore.DISK_FULL);
        }
        ChangesReader writes = new ChangesReader(changes);
        if (writes.isDated() && attempt.protocolLevel() < FeatureLevel.DATED_WRITES) {
            throw new CommandRejectedException("The transaction needs protocol level " + FeatureLevel.DATED_WRITES
                    + ", but the cluster is at level " + attempt.protocolLevel() + ".");
        }
        requireRecordedByDriver(changes);
        try {
            beforeEvaluation(attempt, writes.hasForeignKeys());
            batch.adopt(attempt, newKeyCheck(/* isMigration= */ false), changes, dateMs);
        } catch (EffectMismatchException | SQLException e) {
            throw new CommandRejectedException("The leader cannot reproduce the transaction. " + e.getMessage());
        }
    }

    /** @throws CommandRejectedException if the changes have a statement that the driver would not have run */
    void requireRecordedByDriver(byte[] changes) {
        ChangesReader writes = new ChangesReader(changes);
        while (writes.offset() < changes.length) {
            ParsedSql sql = engine.pool.parse(writes.next().sql());
            if (writes.code() == null || !sql.isWrite() || sql.objection() != null) {
                throw new CommandRejectedException("The changes were not recorded by Pando's driver.");
            }
        }
    }

    /** Returns a new accessor of the driver's staged changes. Its store needs one. */
    public StagedChanges newStagedChanges() {
        return new StagedChanges(this, engine, batch);
    }

    void beforePreparing(boolean hasForeignKeys) {
        requireNoEvaluation();
        commitApplied();
        startChecking();
        useForeignKeys(hasForeignKeys);
    }

    /** Makes the file shrink after the open transaction, if that has freed pages. */
    void noteFreedPages() {
        checkpoints.beforeCommit();
    }

    /** Returns how many bytes can be written before the disk counts as full. Called by any thread. */
    public long freeBytes() {
        return link.links.space.spareBytes();
    }

    /** Opens a connection that only reads. Called by any thread. */
    public Link openForReading() {
        return readerLinks.openForReading(file);
    }

    /** See {@link Checkpoints#onLargeLog}. */
    public void onLargeLog(Runnable unpinIdle) {
        checkpoints.onLargeLog(unpinIdle);
    }

    /** See {@link Link#schemaReloads}. */
    public long schemaReloads() {
        return link.schemaReloads();
    }

    private void beforeEvaluation(Attempt attempt, boolean hasForeignKeys) {
        commitApplied();
        if (attempt.protocolLevel() >= FeatureLevel.CHECKED_EFFECTS) {
            startChecking();
        }
        useForeignKeys(hasForeignKeys);
    }

    private ForeignKeyCheck newKeyCheck(boolean isMigration) {
        return new ForeignKeyCheck(engine, options.enforcesForeignKeys(), isMigration);
    }

    private void startChecking() {
        if (!engine.isChecking()) {
            requireNoEvaluation();
            commitApplied();
            engine.startChecking();
        }
    }

    /** Throws if another program has changed the database. */
    public void requireUnedited() {
        link.links.requireUnedited();
    }

    public void rollBack() {
        requireReliableResults();
        endEvaluation();
        checkpoints.afterRollback();
    }

    private void requireReliableResults() {
        if (batch.hasUncheckedResults()) {
            link.links.requireOwnContent();
        }
        link.links.requireIntact();
    }

    /**
     * Ends an evaluation without rolling it back, if it holds only the changes of this many calls of {@link #verify}.
     * They stay until {@link #applyVerified} or {@link #rollBack}.
     *
     * @return false if the evaluation holds anything else
     */
    public boolean keepVerified(int count) {
        if (!batch.holdsExactly(count)) {
            return false;
        }
        requireReliableResults();
        batch.noteChecked();
        return true;
    }

    /** Makes the {@linkplain #keepVerified kept} changes part of the batch that is being applied. */
    public void applyVerified() {
        link.links.requireIntact();
        noteCheckedWrites();
        batch.publish();
    }

    private void noteCheckedWrites() {
        wantsCheckpoint |= hasUncheckedWrites;
        hasUncheckedWrites = false;
    }

    private void endEvaluation() {
        batch.rollBack();
        if (!engine.isInTransaction()) {
            link.gate.leave();
        }
    }

    public void apply(byte[] changes, long dateMs) {
        ChangesReader header = new ChangesReader(changes);
        if (header.code() != null) {
            startChecking();
            noteCheckedWrites();
        } else {
            hasUncheckedWrites |= changes.length > 0;
        }
        useForeignKeys(header.hasForeignKeys());
        beginApplying();
        try {
            engine.replayer.replay(changes, dateMs);
        } catch (RuntimeException e) {
            link.links.requireOwnFiles(); // after an edit, the member needs no other member's checkpoint
            throw e;
        }
    }

    /** See {@link EffectStore#replayCode}. */
    public String replayCode() {
        Extensions extensions = options.extensions();
        int names = List.of(
                        extensions.functions().keySet(), extensions.collations().keySet())
                .hashCode();
        return engine.code.sqliteVersion() + " " + Integer.toHexString(names);
    }

    void requestCheckpoint() {
        wantsCheckpoint = true;
    }

    /** See {@link EffectStore#takeCheckpointRequest}. */
    boolean takeCheckpointRequest() {
        boolean isWanted = wantsCheckpoint;
        wantsCheckpoint = false;
        return isWanted;
    }

    /** Applies and commits the changes of a migration, which may be empty. */
    void applyAlone(byte[] changes, long dateMs) {
        apply(changes, dateMs);
        commitApplied();
    }

    private void useForeignKeys(boolean isOn) {
        if (engine.hasForeignKeys() != isOn) {
            requireNoEvaluation();
            commitApplied(); // SQLite ignores the setting inside a transaction
            engine.useForeignKeys(isOn);
        }
    }

    public Records records() {
        return records;
    }

    /** Opens a connection on which the committed records can be read while another thread uses the writer. */
    public Records openCommittedRecords() {
        return new RecordTable(openForReading(), () -> {});
    }

    public void endBatch() {
        requireNoEvaluation();
        commitApplied();
        spareBytes = 0;
        readers.endVersion();
        checkpoints.limitWriteAheadLog();
        checkpoints.shrinkFile();
    }

    void beginApplying() {
        requireNoEvaluation();
        if (!engine.isInTransaction()) {
            engine.begin();
        }
    }

    private void commitApplied() {
        if (!batch.isOpen() && engine.isInTransaction()) {
            checkpoints.beforeCommit();
            engine.commit();
        }
    }

    private void requireNoEvaluation() {
        if (batch.isOpen()) {
            throw new IllegalStateException("The evaluated changes were not rolled back.");
        }
    }

    public <T> ConcurrentQueryable.Read<T> beginRead(EffectStore.Lookup<Connection, T> query) {
        return readers.begin(reader -> QueryBackend.run(reader, query));
    }

    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        return readers.beginBrowse(request);
    }

    public Callable<Set<Path>> checkpoint(Path empty) {
        return checkpoints.begin(empty.resolve(DatabaseFiles.DATA));
    }

    /**
     * Like {@link #checkpoint(Path)}, and changes the records of the copy. Another thread may use the writer meanwhile.
     *
     * @param changes runs in the returned task
     */
    public Callable<Set<Path>> checkpoint(Path empty, Consumer<Records> changes) {
        return checkpoints.begin(empty.resolve(DatabaseFiles.DATA), changes);
    }

    @Override
    public void close() {
        checkpoints.close();
        try {
            readerLinks.close();
        } finally {
            link.links.close();
        }
    }
}
