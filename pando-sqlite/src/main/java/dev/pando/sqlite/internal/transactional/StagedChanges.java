package dev.pando.sqlite.internal.transactional;

import dev.pando.internal.service.EffectMismatchException;
import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.Spool;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Keeps the changes of a JDBC transaction that arrive in several log entries, and runs them. The file of the sender's
 * {@link Spool} is cut into <i>chunks</i>, which lie in a hidden table, so that checkpoints and backups include them.
 * One thread uses the database at a time.
 */
public final class StagedChanges {
    /** The first chunk creates this table, because a member of release 0.7 does not hide it. */
    public static final String TABLE = "pando_chunks";

    /** Bounds the time for which one batch deletes the chunks of an abandoned commit. */
    private static final int DELETIONS_PER_BATCH = 16;

    private final RecordedDatabase database;
    private final WriteEngine engine;
    private final EvaluationTransaction transaction;
    private final Link link;

    /** False only if the table is certainly empty or missing. */
    private boolean mayHaveChunks;

    private final AtomicLong preparedBytes = new AtomicLong();

    StagedChanges(RecordedDatabase database, WriteEngine engine, EvaluationTransaction transaction) {
        this.database = database;
        this.engine = engine;
        this.transaction = transaction;
        this.link = engine.link;
        mayHaveChunks = link.count("SELECT count(*) FROM sqlite_schema WHERE name = 'pando_chunks'") > 0;
    }

    /** Adds a chunk to the batch that is being applied. It replaces any chunk of an earlier commit. */
    public void add(int number, byte[] chunk) {
        database.beginApplying();
        link.run("CREATE TABLE IF NOT EXISTS pando_chunks (position INTEGER PRIMARY KEY, bytes BLOB NOT NULL)");
        link.run("REPLACE INTO pando_chunks VALUES (?, ?)", number, chunk);
        mayHaveChunks = true;
        preparedBytes.set(0);
    }

    /** Returns how much of the changes the latest preparation has run. Called by any thread. */
    public long preparedBytes() {
        return preparedBytes.get();
    }

    /** Deletes some chunks in the batch that is being applied. Call it only while no commit is staged. */
    public void deleteSome() {
        if (!mayHaveChunks) {
            return;
        }
        database.beginApplying();
        link.run(
                "DELETE FROM pando_chunks WHERE position > (SELECT max(position) FROM pando_chunks) - ?",
                DELETIONS_PER_BATCH);
        mayHaveChunks = link.count("SELECT EXISTS (SELECT 1 FROM pando_chunks)") != 0;
    }

    /**
     * Runs the changes in a transaction that stays open until {@link #publish} or {@link RecordedDatabase#rollBack}.
     *
     * @param shouldStop called often. Once it returns true, this method soon throws
     * @throws EffectMismatchException if the changes give other results than for their sender
     */
    public void prepare(int chunks, long dateMs, BooleanSupplier shouldStop) {
        preparedBytes.set(0);
        database.beforePreparing(startsWithForeignKeys(chunks));
        transaction.prepare(shouldStop, () -> {
            PartReader parts = new PartReader(chunks, /* deletes= */ true);
            while (parts.hasNext() && !shouldStop.getAsBoolean()) {
                replay(parts.next(), dateMs);
            }
            if (parts.hasNext()) {
                throw new IllegalStateException("The preparation was stopped.");
            }
            finish();
        });
    }

    private boolean startsWithForeignKeys(int chunks) {
        return new ChangesReader(new PartReader(chunks, /* deletes= */ false).next()).hasForeignKeys();
    }

    private void replay(byte[] part, long dateMs) {
        database.requireRecordedByDriver(part);
        engine.replayer.replay(new ChangesReader(part), part.length, dateMs);
        preparedBytes.addAndGet(Integer.BYTES + part.length);
    }

    /** Does here all that could make SQLite's commit fail or take long. */
    private void finish() {
        try (Statement statement = link.connection.createStatement()) {
            if (engine.hasForeignKeys()) {
                checkDeferred();
            }
            engine.resetSettings();
            database.noteFreedPages(); // the commit will find none
            statement.executeUpdate("PRAGMA main.incremental_vacuum");
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    private void checkDeferred() {
        try {
            engine.scratch.checkDeferred();
        } catch (SQLException e) {
            throw new EffectMismatchException("The transaction violates a foreign key on this member.", e);
        }
    }

    /** Makes the prepared changes part of the batch that is being applied. */
    public void publish() {
        transaction.publish();
    }

    /** Joins the chunks, and returns the spool's parts. It keeps no cursor open, which would block {@code DROP TABLE}. */
    private final class PartReader {
        private final int chunks;

        /** Whether to delete each chunk that was read, so that the new rows reuse its pages. */
        private final boolean deletes;

        private int nextChunk;
        private ByteBuffer chunk = ByteBuffer.allocate(0);

        PartReader(int chunks, boolean deletes) {
            this.chunks = chunks;
            this.deletes = deletes;
        }

        boolean hasNext() {
            return chunk.hasRemaining() || nextChunk < chunks;
        }

        byte[] next() {
            return read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
        }

        private byte[] read(int length) {
            byte[] bytes = new byte[length];
            int filled = 0;
            while (filled < length) {
                if (!chunk.hasRemaining()) {
                    loadChunk();
                }
                int count = Math.min(chunk.remaining(), length - filled);
                chunk.get(bytes, filled, count);
                filled += count;
            }
            return bytes;
        }

        private void loadChunk() {
            String select = "SELECT bytes FROM pando_chunks WHERE position = ?";
            byte[] bytes = link.query(select, row -> row.getBytes(1), nextChunk).stream()
                    .filter(_ -> nextChunk < chunks)
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("The staged commit lacks chunk " + nextChunk + "."));
            if (deletes) {
                link.run("DELETE FROM pando_chunks WHERE position = ?", nextChunk);
            }
            chunk = ByteBuffer.wrap(bytes);
            nextChunk++;
        }
    }
}
