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

    /**
     * Returns the same object until the schema may have changed. Call it before a statement is compiled or opened,
     * because a reload would abort that statement.
     */
    public SchemaFacts facts() {
        if (needsReload) {
            link.reloadSchema();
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
            boolean affectsCache = namesCachedTable || mayChangeStatistics(sql, before);
            isCacheAffected |= affectsCache;
            invalidate(affectsCache);
        }
    }

    /** A new object has no statistics, unless it takes the name of a table that was renamed. */
    private static boolean mayChangeStatistics(ParsedSql sql, SchemaFacts before) {
        if (sql.hasVerb("CREATE")) {
            return before.hasStaleStatistics();
        }
        return before.hasStatistics() || sql.kind() == ParsedSql.Kind.ANALYZE;
    }

    /** Called after a rollback of the transaction or a part of it. */
    public void undone() {
        if (isChangedInTransaction) {
            invalidate(isCacheAffected);
        }
    }

    void transactionEnded() {
        isChangedInTransaction = false;
        isCacheAffected = false;
    }

    private void invalidate(boolean reloads) {
        facts = null;
        needsReload |= reloads;
        pool.clear();
    }
}
