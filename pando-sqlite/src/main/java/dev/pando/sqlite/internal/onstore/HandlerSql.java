package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.sql.Control;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The SQL that an {@code onStore} handler has passed to one JDBC call, with the {@linkplain SqlText tokens} of its
 * statements. Any thread may share an instance.
 */
record HandlerSql(
        String text, List<List<String>> statements, List<Control> controls, boolean mayWrite, boolean hasReturning) {
    private static final int MAX_KEPT_SQL_CHARS = 1_024;

    /** Handlers repeat a few statements, so the process keeps the latest one for each hash. */
    private static final AtomicReferenceArray<@Nullable HandlerSql> RECENT = new AtomicReferenceArray<>(128);

    @SuppressWarnings("ReferenceEquality") // SqlChecksum distinguishes a constant from an equal computed string
    static HandlerSql of(String text) {
        if (text.length() > MAX_KEPT_SQL_CHARS) {
            return parse(text);
        }
        int slot = Math.floorMod(text.hashCode(), RECENT.length());
        HandlerSql sql = RECENT.get(slot);
        if (sql == null || sql.text != text) {
            sql = parse(text);
            RECENT.set(slot, sql);
        }
        return sql;
    }

    private static HandlerSql parse(String text) {
        List<List<String>> statements = SqlText.statements(text);
        List<Control> controls = statements.stream().map(Control::of).toList();
        boolean mayWrite = statements.stream().anyMatch(SqlRules::mayWrite);
        boolean hasReturning = statements.stream().anyMatch(tokens -> tokens.contains("RETURNING"));
        return new HandlerSql(text, statements, controls, mayWrite, hasReturning);
    }

    boolean undoes() {
        return controls.contains(Control.ROLLBACK) || controls.contains(Control.ROLLBACK_TO_SAVEPOINT);
    }

    /** Returns whether this is a single {@code BEGIN}, {@code COMMIT} or {@code ROLLBACK}. */
    boolean onlyBeginsOrEnds() {
        return controls.size() == 1 && controls.get(0).beginsOrEnds() && Control.isPlain(statements.get(0));
    }
}
