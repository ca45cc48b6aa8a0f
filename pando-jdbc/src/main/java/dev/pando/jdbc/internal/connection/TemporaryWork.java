package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PrivateReader;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets one transaction use its connection's {@link TemporaryTables}. One thread uses it at a time.
 *
 * <p>Until the transaction writes to the database, a statement that needs them runs on the connection's
 * {@link PrivateReader}, and no other member learns of it. Afterwards such a statement must run on the draft. The
 * transaction then <i>lends</i> the objects: it copies them there as ordinary writes, which every member repeats. Before
 * its commit, it copies them back to a new reader, and drops them on the draft.
 */
final class TemporaryWork {
    private static final int NOT_LENT = -1;

    private final TemporaryTables tables;
    private Recording.State start;

    /** The settings that the transaction has switched since its start. */
    private final Map<Setting, Boolean> settings = new EnumMap<>(Setting.class);

    /** The reader on which this transaction is open; null if there is none. */
    private @Nullable PrivateReader pinned;

    /** Whether a write has run on that reader. */
    private boolean hasWritten;

    /** Whether such a write may have changed the schema. */
    private boolean hasDefined;

    private int savepoints;

    /** How many of the savepoints precede the copy on the draft, or {@link #NOT_LENT}. */
    private int savepointsBeforeLoan = NOT_LENT;

    /** The objects as the draft has left them; null before the commit. */
    private @Nullable Returned returned;

    /** @param triggers wait for the commit, because their tables may not exist before it */
    private record Returned(PrivateReader reader, List<TemporarySchema.Definition> triggers) {}

    TemporaryWork(TemporaryTables tables, Recording.State start) {
        this.tables = tables;
        this.start = start;
    }

    // On the private reader

    boolean isPinned() {
        return pinned != null;
    }

    boolean hasWritten() {
        return hasWritten;
    }

    /** Begins the transaction on the reader, and returns the state that it sees there. */
    Head pin() throws SQLException {
        PrivateReader reader = tables.reader();
        Head head = reader.begin(start);
        pinned = reader;
        settings.forEach(reader::set);
        for (int depth = 0; depth < savepoints; depth++) {
            reader.control("SAVEPOINT pando_" + depth);
        }
        return head;
    }

    /** Ends the transaction on the reader, unless that would undo a write. */
    void unpinIfUnchanged() {
        if (pinned != null && !hasWritten) {
            pinned.rollBack();
            pinned = null;
        }
    }

    /** Runs a step that only reads. Unless the reader is pinned, that sees the applied state. */
    <T> T read(Step<T> step) throws SQLException {
        if (pinned != null) {
            return run(step);
        }
        Head _ = pin();
        try {
            return run(step);
        } finally {
            unpinIfUnchanged();
        }
    }

    private <T> T run(Step<T> step) throws SQLException {
        PrivateReader reader = Objects.requireNonNull(pinned);
        try {
            return step.run(reader.pool(), reader);
        } catch (SQLException e) {
            tables.requireNotLost();
            throw e;
        }
    }

    /** Returns whether a statement would change nothing but temporary objects. */
    boolean confines(String write) throws SQLException {
        return read(new WriteProbe(write)) != WriteProbe.Target.DATABASE;
    }

    /** Runs a write that is {@linkplain #confines confined}, on the pinned reader. */
    <T> T write(Step<T> step, boolean isDml) throws SQLException {
        hasWritten = true;
        hasDefined |= !isDml;
        pushSavepoint();
        try {
            return run(step);
        } catch (SQLException e) {
            rollBackTo(savepoints - 1); // SQLite does not know that a collation has thrown
            throw e;
        } finally {
            release(savepoints - 1);
            if (!isDml) {
                tables.refresh();
            }
        }
    }

    void set(Setting setting, boolean isOn) {
        if (setting == Setting.DEFER_FOREIGN_KEYS && !isOn) {
            return; // SQLite would forget the pending violations
        }
        settings.put(setting, isOn);
        if (pinned != null) {
            pinned.set(setting, isOn);
        }
    }

    /** Throws if the writes on the reader violate a deferred constraint. After a loan, the draft checks that. */
    void checkDeferred() throws SQLException {
        if (pinned != null && hasWritten && !isLent()) {
            boolean defersAll = settings.containsKey(Setting.DEFER_FOREIGN_KEYS);
            new TemporarySchema(pinned.pool(), pinned).checkDeferred(defersAll);
        }
    }

    void setCounters(Backend.Counters counters) {
        start = start.with(counters);
        if (pinned != null) {
            pinned.setCounters(counters);
        }
    }

    // Savepoints, which the draft has too

    void pushSavepoint() {
        control("SAVEPOINT pando_" + savepoints);
        savepoints++;
    }

    void rollBackTo(int depth) {
        control("ROLLBACK TO pando_" + depth);
        savepoints = depth + 1;
        if (savepointsBeforeLoan > depth) {
            savepointsBeforeLoan = NOT_LENT;
        }
        if (hasDefined) {
            tables.refresh();
        }
    }

    void release(int depth) {
        control("RELEASE pando_" + depth);
        savepoints = depth;
        savepointsBeforeLoan = Math.min(savepointsBeforeLoan, depth);
    }

    private void control(String sql) {
        if (pinned != null) {
            pinned.control(sql);
        }
    }

    // On the draft

    boolean isLent() {
        return savepointsBeforeLoan != NOT_LENT;
    }

    /** Returns the write that copies the objects to the draft. The transaction must fail if that write does. */
    Step<Boolean> lend() throws SQLException {
        PrivateReader reader = tables.reader();
        TemporarySchema own = new TemporarySchema(reader.pool(), reader);
        own.requireMovable();
        savepointsBeforeLoan = savepoints;
        return (pool, draft) -> {
            Backend.Counters counters = draft.counters();
            TemporarySchema drafted = new TemporarySchema(pool, draft);
            own.copyTo(drafted);
            for (TemporarySchema.Definition trigger : triggersOf(own)) {
                drafted.createTrigger(trigger);
            }
            draft.setCounters(counters);
            return true;
        };
    }

    private static List<TemporarySchema.Definition> triggersOf(TemporarySchema schema) throws SQLException {
        return schema.definitions().stream()
                .filter(TemporarySchema.Definition::isTrigger)
                .toList();
    }

    /** Returns the last write of a transaction that has {@linkplain #lend lent} its objects. */
    Step<Boolean> takeBack() throws SQLException {
        PrivateReader next = tables.newReader();
        returned = new Returned(next, List.of());
        return (pool, draft) -> moveTo(next, pool, draft);
    }

    private boolean moveTo(PrivateReader next, StatementPool pool, Backend draft) throws SQLException {
        TemporarySchema drafted = new TemporarySchema(pool, draft);
        TemporarySchema kept = new TemporarySchema(next.pool(), next);
        drafted.requireMovable();
        Head _ = next.begin(new Recording.State(/* hasForeignKeys= */ false, 0, 0, 0));
        kept.dropAll(); // the draft may have been repeated
        drafted.copyTo(kept);
        next.commit();
        returned = new Returned(next, triggersOf(drafted));
        drafted.dropAll();
        return true;
    }

    // Ending

    /** Keeps the changes. Called once the transaction's writes to the database, if any, are applied. */
    void commit() throws SQLException {
        Returned result = returned;
        if (result != null) {
            returned = null;
            pinned = null;
            adopt(result);
        } else if (pinned != null) {
            pinned.commit();
            pinned = null;
        }
        hasDefined = false;
    }

    private void adopt(Returned result) throws SQLException {
        tables.replaceWith(result.reader);
        for (TemporarySchema.Definition trigger : result.triggers) {
            new TemporarySchema(result.reader.pool(), result.reader).createTrigger(trigger);
        }
        tables.refresh();
    }

    /** Undoes what was not committed. */
    void close() {
        if (returned != null) {
            returned.reader.close();
            returned = null;
        }
        if (pinned != null) {
            pinned.rollBack();
            pinned = null;
        }
        if (hasDefined) {
            hasDefined = false;
            tables.refresh();
        }
        tables.closeIfEmpty();
    }
}
