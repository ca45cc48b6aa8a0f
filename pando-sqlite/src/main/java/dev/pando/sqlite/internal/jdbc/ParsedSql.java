package dev.pando.sqlite.internal.jdbc;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One classified statement.
 *
 * @param text what SQLite compiles, which may be a replacement for the handler's SQL
 * @param argument the name of a savepoint or a setting, the value that a pragma assigns, or {@code IMMEDIATE} for a
 *     {@code BEGIN} that locks; otherwise empty
 * @param names the words and quoted names in a write, and any table of FTS5 options that it changes; or the
 *     name of a pragma that reports a value or tunes SQLite. In upper case
 * @param objection why no handler may run the statement; null if it is allowed
 */
public record ParsedSql(
        Kind kind,
        String text,
        String argument,
        Set<String> names,
        @Nullable String objection) {
    /** Decides how a statement runs. */
    public enum Kind {
        SELECT,

        /** A pragma or an {@code EXPLAIN} that only reads. While it is open, SQLite may count it as a write. */
        REPORT,

        INSERT,
        UPDATE_OR_DELETE,
        ANALYZE,

        /** Any other write, such as DDL. */
        DEFINITION,

        BEGIN,
        COMMIT,
        ROLLBACK,
        SAVEPOINT,
        RELEASE,
        ROLLBACK_TO,
        SWITCH_ON,
        SWITCH_OFF,
        /** {@code PRAGMA foreign_keys}. */
        KEYS_ON,
        KEYS_OFF,
        /** {@code PRAGMA optimize}, with its mask as the argument. */
        OPTIMIZE,
        /** {@code PRAGMA query_only}, which belongs to the logical connection. Without an argument, it is a read. */
        QUERY_ONLY,
        /** Writes the database to a file, whose name the text selects. The verb is the argument. Not for handlers. */
        COPY,
        IGNORED
    }

    public static ParsedSql of(Kind kind, String text, String argument) {
        return new ParsedSql(kind, text, argument, Set.of(), null);
    }

    /** Returns a pragma that reports a value, possibly after assigning the argument. */
    public static ParsedSql pragma(String text, String name, String argument) {
        return new ParsedSql(Kind.REPORT, text, argument, Set.of(name), null);
    }

    /** Returns a statement whose own text must not be compiled, because compiling a pragma already applies it. */
    public static ParsedSql withoutText(Kind kind, String argument) {
        return of(kind, "RELEASE pando_nothing", argument);
    }

    public static ParsedSql ignored() {
        return withoutText(Kind.IGNORED, "");
    }

    public static ParsedSql rejected(String objection) {
        return new ParsedSql(Kind.IGNORED, ignored().text, "", Set.of(), objection);
    }

    /** Returns an assignment that has no effect on SQLite, and that a connection may remember. */
    public static ParsedSql tuning(String name, String value) {
        return new ParsedSql(Kind.IGNORED, ignored().text, value, Set.of(name), null);
    }

    /** Returns the name of a {@link #pragma} or a {@link #tuning} in lower case; otherwise an empty string. */
    public String pragmaName() {
        return isWrite() || names.isEmpty() ? "" : names.iterator().next().toLowerCase(Locale.ROOT);
    }

    public boolean isDml() {
        return kind == Kind.INSERT || kind == Kind.UPDATE_OR_DELETE;
    }

    /** Returns whether the statement begins with a keyword. */
    public boolean hasVerb(String verb) {
        return text.regionMatches(true, 0, verb, 0, verb.length());
    }

    /** Returns whether the statement is a {@code CREATE TABLE AS}. */
    public boolean copiesIntoNewTable() {
        return hasVerb("CREATE") && names.contains("TABLE") && (names.contains("SELECT") || names.contains("VALUES"));
    }

    public boolean isWrite() {
        return isDml() || kind == Kind.ANALYZE || kind == Kind.DEFINITION;
    }
}
