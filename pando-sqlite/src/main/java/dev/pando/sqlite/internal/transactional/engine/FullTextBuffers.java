package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the buffers of full-text indexes at the same statements on every member. Otherwise an index's rows would
 * depend on how a member batches commands into transactions. Each flush adds a segment to the index, so consecutive
 * inserts with the same SQL share one flush. Runs on the state machine thread.
 */
final class FullTextBuffers {
    private final Link link;
    private final Scratch scratch;

    /** The insert whose rows may still be buffered; null if there is none. */
    private @Nullable String pendingSql;

    FullTextBuffers(Link link, Scratch scratch) {
        this.link = link;
        this.scratch = scratch;
        link.onRollback(() -> pendingSql = null);
    }

    /** Returns whether a statement inserts into a virtual table, and ignores the last row id that a flush resets. */
    static boolean mayBuffer(ParsedSql sql, SchemaFacts facts) {
        return sql.kind() == ParsedSql.Kind.INSERT
                && !Collections.disjoint(sql.names(), facts.virtualTables().keySet())
                && !facts.readsLastRowId()
                && !sql.names().contains("LAST_INSERT_ROWID");
    }

    /** Leaves the rows of a statement in the buffers, until a different statement follows. */
    void defer(ParsedSql sql) {
        pendingSql = sql.text();
    }

    /** Flushes any deferred rows, unless the next statement continues their series. */
    void flushBefore(@Nullable String nextSql) {
        if (pendingSql != null && !pendingSql.equals(nextSql)) {
            flush();
        }
    }

    /** A savepoint makes each index write what it has buffered. FTS3 and FTS4 then reset the last row id. */
    void flush() {
        pendingSql = null;
        long ofWrite = scratch.lastRowId();
        link.run("SAVEPOINT pando_flush");
        link.run("RELEASE pando_flush");
        if (scratch.lastRowId() != ofWrite) {
            scratch.setLastRowId(ofWrite);
        }
    }
}
