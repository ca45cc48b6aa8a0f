package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.ParsedSql.Kind;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Classifies the statements of transactional handlers. A statement counts as a write unless it provably is none.
 * Stateless.
 */
public final class SqlClassifier {
    /** After these tokens, SQLite also accepts a string literal as the name of a table. */
    private static final Set<String> BEFORE_TABLE = Set.of(
            "FROM",
            "JOIN",
            "INTO",
            "UPDATE",
            "TABLE",
            "EXISTS",
            "ON",
            "TO",
            "REFERENCES",
            "ANALYZE",
            "IN",
            ".",
            "ROLLBACK",
            "ABORT",
            "REPLACE",
            "FAIL",
            "IGNORE");

    private SqlClassifier() {}

    public static List<String> split(String script) {
        return partsOf(script).stream().map(SqlText.Part::text).toList();
    }

    /** SQLite reads no further than a NUL character. */
    private static List<SqlText.Part> partsOf(String sql) {
        int end = sql.indexOf('\0');
        return SqlText.parts(end < 0 ? sql : sql.substring(0, end));
    }

    /** Classifies the first statement in some SQL. */
    public static ParsedSql classify(String sql) {
        List<SqlText.Part> parts = partsOf(sql);
        if (parts.isEmpty()) {
            return ParsedSql.ignored();
        }
        String text = parts.get(0).text();
        List<String> tokens = parts.get(0).tokens();
        return switch (tokens.get(0)) {
            case "SELECT", "VALUES", "WITH", "INSERT", "REPLACE", "UPDATE", "DELETE" -> ofRows(text, tokens);
            case "BEGIN" ->
                ParsedSql.of(
                        Kind.BEGIN,
                        text,
                        tokens.contains("IMMEDIATE") || tokens.contains("EXCLUSIVE") ? "IMMEDIATE" : "");
            case "COMMIT", "END" -> ParsedSql.of(Kind.COMMIT, text, "");
            case "ROLLBACK" ->
                ParsedSql.of(tokens.contains("TO") ? Kind.ROLLBACK_TO : Kind.ROLLBACK, text, lastName(text, tokens));
            case "SAVEPOINT" -> ParsedSql.of(Kind.SAVEPOINT, text, lastName(text, tokens));
            case "RELEASE" -> ParsedSql.of(Kind.RELEASE, text, lastName(text, tokens));
            case "PRAGMA" -> Pragmas.classify(text, tokens);
            case "EXPLAIN" ->
                tokens.contains("PRAGMA")
                        ? ParsedSql.rejected("Pando cannot explain a PRAGMA.")
                        : ParsedSql.of(Kind.REPORT, text, "");
            case "VACUUM" -> tokens.contains("INTO") ? usesFiles("VACUUM INTO") : ParsedSql.ignored();
            case "ATTACH", "DETACH", "BACKUP", "RESTORE" -> usesFiles(tokens.get(0));
            case "ANALYZE" -> write(Kind.ANALYZE, tokens.size() == 1 ? "ANALYZE main" : text, tokens);
            default -> write(Kind.DEFINITION, text, tokens);
        };
    }

    private static ParsedSql ofRows(String text, List<String> tokens) {
        if (SqlRules.mayWrite(tokens)) {
            return write(tokens.contains("INTO") ? Kind.INSERT : Kind.UPDATE_OR_DELETE, text, tokens);
        }
        if (namesIn(tokens).contains("PRAGMA_OPTIMIZE")) {
            return ParsedSql.rejected("Pando does not allow pragma_optimize, which writes. Run ANALYZE instead.");
        }
        return ParsedSql.of(Kind.SELECT, text, "");
    }

    private static ParsedSql write(Kind kind, String text, List<String> tokens) {
        Set<String> names = namesIn(tokens);
        configTableOf(tokens).ifPresent(names::add);
        String objection = names.stream()
                .filter(SqlClassifier::isLocalTable)
                .findFirst()
                .map(name -> "A statement that writes cannot use " + name.toLowerCase(Locale.ROOT)
                        + ", which belongs to Pando or differs between members. Read it with a SELECT of its own.")
                .orElse(null);
        return new ParsedSql(kind, text, "", names, objection);
    }

    /** Returns the table in which FTS5 stores an option that is set with {@code INSERT INTO t (t, rank)}. */
    private static Optional<String> configTableOf(List<String> tokens) {
        int into = tokens.indexOf("INTO");
        if (into < 0) {
            return Optional.empty();
        }
        List<String> rest = tokens.subList(into, tokens.size());
        int open = rest.indexOf("(");
        int close = rest.indexOf(")");
        if (open < 0 || close < open) {
            return Optional.empty();
        }
        String table = unquote(rest.get(open - 1));
        List<String> columns =
                rest.subList(open, close).stream().map(SqlClassifier::unquote).toList();
        boolean setsOption = columns.contains(table) && columns.contains("RANK");
        return setsOption ? Optional.of(table + "_CONFIG") : Optional.empty();
    }

    private static boolean isLocalTable(String name) {
        return SqlRules.LOCAL_TABLES.contains(name) || name.equals("PANDO_CHUNKS") || Pragmas.isLocalTable(name);
    }

    private static Set<String> namesIn(List<String> tokens) {
        Set<String> names = new LinkedHashSet<>();
        for (int i = 1; i < tokens.size(); i++) {
            boolean isQualifier = i + 1 < tokens.size() && tokens.get(i + 1).equals(".");
            if (!tokens.get(i).startsWith("'") || isQualifier || BEFORE_TABLE.contains(tokens.get(i - 1))) {
                names.add(unquote(tokens.get(i)));
            }
        }
        return names;
    }

    /** Returns the name that ends a statement. A name with doubled quotes consists of several tokens. */
    private static String lastName(String text, List<String> tokens) {
        int last = tokens.size() - 1;
        char quote = tokens.get(last).charAt(0);
        if (Character.isLetter(quote) || quote == '_') {
            return SqlText.lastTokenAsWritten(text); // SQLite's errors repeat the name
        }
        StringBuilder name = new StringBuilder(unquote(tokens.get(last)));
        for (int i = last - 1; i > 0 && tokens.get(i).charAt(0) == quote; i--) {
            name.insert(0, unquote(tokens.get(i)) + quote);
        }
        return name.toString();
    }

    /** Like {@link SqlText#nameOf}, for a position in which a string literal is a name too. */
    static String unquote(String token) {
        return SqlText.nameOf(token.startsWith("'") ? token.replace('\'', '"') : token);
    }

    private static ParsedSql usesFiles(String verb) {
        return ParsedSql.rejected(SqlRules.usesFiles(verb));
    }
}
