package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.ParsedSql.Kind;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Classifies the pragmas of transactional handlers. Pando tunes the connection itself, so it ignores most settings.
 * Stateless.
 */
final class Pragmas {
    /** The pragmas that take an argument, and only read. */
    private static final Set<String> REPORTS = Set.of(
            "TABLE_INFO",
            "TABLE_XINFO",
            "TABLE_LIST",
            "INDEX_INFO",
            "INDEX_XINFO",
            "INDEX_LIST",
            "FOREIGN_KEY_LIST",
            "FOREIGN_KEY_CHECK",
            "INTEGRITY_CHECK",
            "QUICK_CHECK");

    /** The pragmas that act without an argument. */
    private static final Set<String> MAINTENANCE = Set.of("INCREMENTAL_VACUUM", "SHRINK_MEMORY");

    /** The settings that are part of the database file. */
    private static final Set<String> STORED = Set.of("USER_VERSION", "APPLICATION_ID");

    /** The settings that return their value when they are assigned. */
    private static final Set<String> ECHOED = Set.of(
            "JOURNAL_MODE",
            "JOURNAL_SIZE_LIMIT",
            "BUSY_TIMEOUT",
            "LOCKING_MODE",
            "MMAP_SIZE",
            "WAL_AUTOCHECKPOINT",
            "SECURE_DELETE",
            "ANALYSIS_LIMIT",
            "THREADS",
            "SOFT_HEAP_LIMIT",
            "HARD_HEAP_LIMIT",
            "MAX_PAGE_COUNT");

    /** The settings that must stay off. Ignoring one would silently change the results of the application's SQL. */
    private static final Set<String> ALWAYS_OFF = Set.of("CASE_SENSITIVE_LIKE", "COUNT_CHANGES");

    /** Pragmas whose tables may differ between members, besides {@link #ECHOED} and {@link SqlRules#LOCAL_TABLES}. */
    private static final Set<String> LOCAL = Set.of("COLLATION_LIST", "PRAGMA_LIST", "INTEGRITY_CHECK", "QUICK_CHECK");

    private static final Set<String> OFF = Set.of("0", "OFF", "NO", "FALSE");
    private static final Pattern ON = Pattern.compile("ON|YES|TRUE|0*[1-9]\\d*");
    private static final String DEFAULT_OPTIMIZATIONS = "0xfffe";
    private static final String TABLE_PREFIX = "PRAGMA_";

    private Pragmas() {}

    static ParsedSql classify(String text, List<String> tokens) {
        List<String> words = tokens.stream().map(SqlClassifier::unquote).toList();
        int position = SqlText.pragmaNamePosition(tokens);
        String name = position < words.size() ? words.get(position) : "";
        if (MAINTENANCE.contains(name)) {
            return ParsedSql.ignored();
        }
        if (name.equals("OPTIMIZE")) {
            return optimize(tokens.subList(position + 1, tokens.size()));
        }
        if (name.equals("WAL_CHECKPOINT")) {
            return ParsedSql.of(Kind.SELECT, "SELECT 0 AS busy, 0 AS log, 0 AS checkpointed", "");
        }
        if (REPORTS.contains(name) || words.size() <= position + 1) {
            return ParsedSql.of(Kind.REPORT, text, "");
        }
        if (!isAssignment(tokens.subList(position + 1, tokens.size()))) {
            return ParsedSql.rejected(
                    "PRAGMA " + name + " has a syntax error. Give it one value, and end it with a semicolon.");
        }
        boolean isOfMain = position == 1 || words.get(1).equals("MAIN");
        if (STORED.contains(name) && isOfMain) {
            return ParsedSql.of(Kind.DEFINITION, text, "");
        }
        if (name.equals("FOREIGN_KEYS")) {
            boolean isOn = ON.matcher(words.get(position + 2)).matches();
            return ParsedSql.withoutText(isOn ? Kind.KEYS_ON : Kind.KEYS_OFF, "");
        }
        String assignment = name + "=" + words.get(position + 2);
        if (name.equals("BUSY_TIMEOUT")) {
            return ParsedSql.of(Kind.REPORT, "PRAGMA " + name, assignment);
        }
        if (name.equals("QUERY_ONLY")) {
            return ParsedSql.withoutText(
                    Kind.IGNORED,
                    name + "=" + (ON.matcher(words.get(position + 2)).matches() ? 1 : 0));
        }
        return ofSetting(name, !OFF.contains(words.get(position + 2)));
    }

    /**
     * Returns whether only one value follows the name. After a missing semicolon, ignoring the pragma would also ignore
     * the next statement.
     */
    private static boolean isAssignment(List<String> rest) {
        long values = rest.stream().filter(token -> !"=()+-".contains(token)).count();
        return values == 1 && "=(".contains(rest.get(0));
    }

    private static ParsedSql optimize(List<String> rest) {
        String mask = rest.stream()
                .filter(token -> !"=()".contains(token))
                .map(SqlClassifier::unquote)
                .collect(Collectors.joining());
        boolean isNumber = mask.matches("[+-]?(0|[1-9]\\d{0,8}|0X\\p{XDigit}{1,7})");
        return ParsedSql.withoutText(Kind.OPTIMIZE, isNumber ? mask : DEFAULT_OPTIMIZATIONS);
    }

    private static ParsedSql ofSetting(String name, boolean isOn) {
        if (Arrays.stream(Setting.values()).anyMatch(setting -> setting.name().equals(name))) {
            return ParsedSql.withoutText(isOn ? Kind.SWITCH_ON : Kind.SWITCH_OFF, name);
        }
        if (ALWAYS_OFF.contains(name) && isOn) {
            return ParsedSql.rejected("Pando cannot turn on PRAGMA " + name + ", because all transactions share one"
                    + " connection. Write the SQL so that it works without that setting.");
        }
        return ECHOED.contains(name) ? ParsedSql.of(Kind.REPORT, "PRAGMA " + name, "") : ParsedSql.ignored();
    }

    static boolean isLocalTable(String name) {
        String pragma = name.startsWith(TABLE_PREFIX) ? name.substring(TABLE_PREFIX.length()) : "";
        return ECHOED.contains(pragma) || LOCAL.contains(pragma);
    }
}
