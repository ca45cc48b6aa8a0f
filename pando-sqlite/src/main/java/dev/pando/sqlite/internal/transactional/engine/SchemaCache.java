package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the writing connection knows about its schema equal to what a restarted member would load. For example,
 * SQLite keeps statistics that were rolled back, and would then visit rows in another order. Runs on the state machine
 * thread.
 */
public final class SchemaCache {
    private final Link link;
    private final StatementPool pool;

    /** Null after a possible change. */
    private @Nullable SchemaFacts facts;

    private boolean isChangedInTransaction;

    /** Whether the open transaction may have changed tables that SQLite caches. */
    private boolean isCacheAffected;

    private boolean needsReload;

    SchemaCache(Link link, StatementPool pool) {
        this.link = link;
        this.pool = pool;
    }

    /** Returns the same object until the schema may have changed. */
    public SchemaFacts facts() {
        if (needsReload) {
            link.set("writable_schema = RESET");
            needsReload = false;
        }
        if (facts == null) {
            facts = SchemaFacts.read(link);
        }
        return facts;
    }

    /** Called after each write, whether it has succeeded or not. */
    void written(ParsedSql sql, SchemaFacts before) {
        boolean hasCachedTables = before.hasStatistics() || before.hasVirtualTables();
        boolean namesCachedTable = hasCachedTables && sql.names().stream().anyMatch(before::isCachedTable);
        if (namesCachedTable || !sql.isDml()) {
            isChangedInTransaction = true;
            isCacheAffected |= namesCachedTable || before.hasStatistics() || sql.kind() == ParsedSql.Kind.ANALYZE;
            invalidate();
        }
    }

    /** Called after a rollback of the transaction or a part of it. */
    public void undone() {
        if (isChangedInTransaction) {
            invalidate();
        }
    }

    void transactionEnded() {
        isChangedInTransaction = false;
        isCacheAffected = false;
    }

    private void invalidate() {
        facts = null;
        needsReload |= isCacheAffected;
        pool.clear();
    }
}
