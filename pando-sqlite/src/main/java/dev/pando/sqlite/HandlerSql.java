package dev.pando.sqlite;

import java.util.List;

/** The SQL that a handler has passed to one JDBC call, with the {@linkplain SqlText tokens} of its statements. */
record HandlerSql(
        String text, List<List<String>> statements, List<Control> controls, boolean mayWrite, boolean hasReturning) {
    static HandlerSql of(String text) {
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
