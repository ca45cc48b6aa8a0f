package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.internal.service.EffectMismatchException;
import dev.pando.sqlite.internal.changes.ChangesReader;
import dev.pando.sqlite.internal.changes.RowChecksum;
import dev.pando.sqlite.internal.changes.SqlCode;
import dev.pando.sqlite.internal.changes.Write;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Repeats recorded writes in the open transaction, and compares their results with the leader's. One thread uses it at a
 * time.
 */
public final class Replayer {
    private final WriteEngine engine;

    Replayer(WriteEngine engine) {
        this.engine = engine;
    }

    /** Replays all writes of a handler. */
    public void replay(byte[] changes, long dateMs) {
        replay(new ChangesReader(changes), changes.length, dateMs);
        engine.resetSettings();
    }

    /**
     * Replays the writes before an offset.
     *
     * @throws EffectMismatchException if a write with a checksum fails or changes other rows
     */
    public void replay(ChangesReader changes, int endOffset, long dateMs) {
        SqlCode leader = changes.code();
        while (changes.offset() < endOffset) {
            Write write = changes.next();
            if (leader == null) {
                replayUnchecked(write, dateMs);
            } else {
                replayChecked(write, dateMs, leader, changes.isDated());
            }
        }
        engine.fullText.flushBefore(null);
    }

    private void replayUnchecked(Write write, long dateMs) {
        long changedRows;
        try {
            changedRows = run(write, dateMs, WriteEngine.Purpose.COUNT).changedRows();
        } catch (SQLException e) {
            throw engine.link.links.failure(e);
        }
        if (changedRows != write.changedRows()) {
            throw new IllegalStateException("A statement changed " + changedRows + " rows on this member, but "
                    + write.changedRows() + " on the leader, so their databases differ: " + write.sql());
        }
    }

    private void replayChecked(Write write, long dateMs, SqlCode leader, boolean isDated) {
        RowChecksum expected = write.checksum();
        // A bulk write's checksum costs several times the write, so a member with the leader's SqlCode skips it.
        boolean isCompared = expected != null && (!expected.isSampled() || !leader.isSameAs(engine.code));
        WriteEngine.Outcome outcome;
        try {
            outcome = run(write, dateMs, isCompared ? WriteEngine.Purpose.COMPARE : WriteEngine.Purpose.COUNT);
        } catch (SQLException e) {
            if (Fault.of(e).isOfMember()) {
                throw engine.link.links.failure(e);
            }
            throw mismatch(write, leader, "fails with " + e.getMessage(), e);
        }
        if (write.hasFailed() && outcome.failure() == null) {
            throw mismatch(write, leader, "violates no constraint", null);
        }
        if (outcome.changedRows() != write.changedRows()) {
            String difference = "changes " + outcome.changedRows() + " rows instead of " + write.changedRows();
            throw mismatch(write, leader, difference, null);
        }
        boolean differs = isCompared && !Objects.equals(expected, outcome.checksum());
        if (differs && (isDated || !mayStemFromReusedName(leader, expected))) {
            throw mismatch(write, leader, "gives other rows", null);
        }
    }

    /**
     * Returns whether {@link ReusedNames} may explain why the last write's checksum differs from the leader's. A schema
     * that merely allows a reuse is weak evidence. It counts only if the leader had the same {@link SqlCode}, and so
     * the same rows, or if the leader's checksum covers no row.
     */
    private boolean mayStemFromReusedName(SqlCode leader, @Nullable RowChecksum expected) {
        if (engine.isChecksumAmbiguous()) {
            return true;
        }
        boolean isHarmless = leader.isSameAs(engine.code) || RowChecksum.OF_NO_ROWS.equals(expected);
        return engine.changed.hasKeys() && isHarmless && engine.reusedNames.schemaAllowsReuse();
    }

    private WriteEngine.Outcome run(Write write, long dateMs, WriteEngine.Purpose purpose) throws SQLException {
        engine.fullText.flushBefore(write.sql());
        engine.useSettings(write.settings());
        Long lastRowId = write.lastRowId();
        if (lastRowId != null) {
            engine.scratch.setLastRowId(lastRowId);
        }
        engine.functions.use(write.inputs().dateMs(dateMs), write.inputs());
        engine.schema.facts(); // any reload must precede the compilation
        WriteEngine.OnViolation onViolation =
                write.hasFailed() ? WriteEngine.OnViolation.REPORT : WriteEngine.OnViolation.THROW;
        Compiled statement = engine.pool.take(write.sql());
        try {
            return engine.run(statement, write.values(), purpose, onViolation);
        } finally {
            engine.pool.release(statement);
        }
    }

    private EffectMismatchException mismatch(
            Write write, SqlCode leader, String difference, @Nullable SQLException cause) {
        String leaderVersion = leader.sqliteVersion();
        String finding =
                "The statement " + SqlText.excerpt(write.sql()) + " " + difference + ". This member has SQLite "
                        + engine.code.sqliteVersion() + ", and the leader had " + leaderVersion + ". ";
        String remedy = leaderVersion.equals(engine.code.sqliteVersion())
                ? "Declare the same functions and collations on all members. If a deterministicFunction() is not"
                        + " deterministic, declare it with function(), and skip this entry."
                : "Start this member with sqlite-jdbc " + leaderVersion + ".x, and always stop it gracefully. To"
                        + " change the driver anyway, stop all members once they are healthy, and start all with the new one.";
        return new EffectMismatchException(finding + remedy, cause);
    }
}
