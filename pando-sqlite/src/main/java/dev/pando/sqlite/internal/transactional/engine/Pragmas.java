package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.ParsedSql.Kind;
import dev.pando.sqlite.internal.sql.PragmaRules;
import dev.pando.sqlite.internal.sql.SettingRule;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Classifies the pragmas of transactional handlers and of the driver. An assignment must satisfy the {@link
 * PragmaRules}. Stateless.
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

    /** Pragmas whose tables may differ between members, besides {@link #ECHOED} and {@link SqlRules#LOCAL_TABLES}. */
    private static final Set<String> LOCAL = Set.of("COLLATION_LIST", "PRAGMA_LIST", "INTEGRITY_CHECK", "QUICK_CHECK");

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
        List<String> rest = tokens.subList(Math.min(position + 1, tokens.size()), tokens.size());
        if (name.equals("OPTIMIZE")) {
            return optimize(valueOf(rest));
        }
        if (name.equals("WAL_CHECKPOINT")) {
            return ParsedSql.of(Kind.SELECT, "SELECT 0 AS busy, 0 AS log, 0 AS checkpointed", "");
        }
        boolean hasValue = !rest.isEmpty();
        if (name.equals("QUERY_ONLY") && !hasValue) {
            return ParsedSql.of(Kind.QUERY_ONLY, "SELECT 0 AS query_only", "");
        }
        if (REPORTS.contains(name) || !hasValue) {
            return ParsedSql.pragma(text, name, "");
        }
        if (!isAssignment(rest)) {
            return rejected(name, "has a syntax error. Give it one value, and end it with a semicolon");
        }
        boolean isOfMain = position == 1 || words.get(1).equals("MAIN");
        if (STORED.contains(name) && isOfMain) {
            return ParsedSql.of(Kind.DEFINITION, text, "");
        }
        String value = valueOf(rest);
        return PragmaRules.of(name.toLowerCase(Locale.ROOT))
                .objectionTo(value)
                .map(objection -> rejected(name, objection))
                .orElseGet(() -> ofSetting(name, value, isOfMain));
    }

    private static ParsedSql rejected(String name, String objection) {
        return ParsedSql.rejected("PRAGMA " + name.toLowerCase(Locale.ROOT) + " " + objection + ".");
    }

    /**
     * Returns whether only one value follows the name. After a missing semicolon, ignoring the pragma would also ignore
     * the next statement.
     */
    private static boolean isAssignment(List<String> rest) {
        long values = rest.stream().filter(token -> !"=()+-".contains(token)).count();
        return values == 1 && "=(".contains(rest.get(0));
    }

    private static String valueOf(List<String> rest) {
        return rest.stream()
                .filter(token -> !"=()".contains(token))
                .map(SqlClassifier::unquote)
                .collect(Collectors.joining());
    }

    private static ParsedSql optimize(String mask) {
        if (!mask.matches("|[+-]?(0|[1-9]\\d{0,8}|0X\\p{XDigit}{1,7})")) {
            return rejected("optimize", "needs a mask such as 0x10002, but has '" + mask + "'");
        }
        return ParsedSql.withoutText(Kind.OPTIMIZE, mask.isEmpty() ? DEFAULT_OPTIMIZATIONS : mask);
    }

    private static ParsedSql ofSetting(String name, String value, boolean isOfMain) {
        boolean isOn = SettingRule.isOn(value);
        return switch (name) {
            case "FOREIGN_KEYS" -> ParsedSql.withoutText(isOn ? Kind.KEYS_ON : Kind.KEYS_OFF, "");
            case "DEFER_FOREIGN_KEYS", "LEGACY_ALTER_TABLE", "RECURSIVE_TRIGGERS" ->
                ParsedSql.withoutText(isOn ? Kind.SWITCH_ON : Kind.SWITCH_OFF, name);
            case "QUERY_ONLY" -> ParsedSql.withoutText(Kind.QUERY_ONLY, Boolean.toString(isOn));
            case "BUSY_TIMEOUT" -> ParsedSql.pragma("PRAGMA " + name, name, value);
            default -> {
                String ofMain = isOfMain ? value : "";
                yield ECHOED.contains(name)
                        ? ParsedSql.pragma("PRAGMA " + name, name, ofMain)
                        : ParsedSql.tuning(name, ofMain);
            }
        };
    }

    static boolean isLocalTable(String name) {
        String pragma = name.startsWith(TABLE_PREFIX) ? name.substring(TABLE_PREFIX.length()) : "";
        return ECHOED.contains(pragma) || LOCAL.contains(pragma);
    }
}
