package dev.pando.sqlite.internal.migration;

import dev.pando.sqlite.internal.sql.ShadowTables;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the output of the shell's {@code .dump} and {@code .schema} into ordinary SQL, and leaves other SQL unchanged.
 *
 * <p>That output creates SQLite's own tables, and may insert a virtual table directly into {@code sqlite_schema}. It
 * also creates and fills the <i>shadow tables</i>, which hold a virtual table's data. After the rewrite,
 * {@code CREATE VIRTUAL TABLE} creates the shadow tables, and the dump's rows replace their initial rows. An instance
 * serves one call of {@link #rewrite}.
 */
final class Dump {
    private static final Pattern SHADOW_TABLE =
            Pattern.compile("(.+)(" + String.join("|", ShadowTables.SUFFIXES) + ")");
    private static final Pattern INSERT = Pattern.compile("(?i)^\\s*INSERT");
    private static final Pattern CREATE_TABLE = Pattern.compile("(?i)^\\s*CREATE\\s+TABLE(\\s+IF\\s+NOT\\s+EXISTS)?");
    private static final List<String> IF_NOT_EXISTS = List.of("IF", "NOT", "EXISTS");
    private static final String SEQUENCES = "SQLITE_SEQUENCE";

    /** The statements that create virtual tables, by the table's name. */
    private final Map<String, String> virtualTables = new HashMap<>();

    private final Set<String> created = new HashSet<>();
    private final Set<String> shadowTables = new HashSet<>();
    private final List<String> statements = new ArrayList<>();

    private Dump() {}

    static List<String> rewrite(List<SqlText.Part> script) {
        List<SqlText.Part> parts = script.stream().map(Dump::unwrapVirtualTable).toList();
        Dump dump = new Dump();
        // A script that drops or alters something is no dump, and may use one name for several tables.
        boolean mayBeDump = parts.stream().noneMatch(Dump::dropsOrAlters);
        if (mayBeDump) {
            parts.forEach(dump::noteVirtualTable);
        }
        parts.stream().filter(part -> !unlocksSchema(part)).forEach(dump::add);
        return dump.statements;
    }

    /** A dump needs this pragma only for the inserts that {@link #unwrapVirtualTable} replaces. */
    private static boolean unlocksSchema(SqlText.Part part) {
        return part.tokens().equals(List.of("PRAGMA", "WRITABLE_SCHEMA", "=", "ON"));
    }

    private static boolean dropsOrAlters(SqlText.Part part) {
        String verb = part.tokens().get(0);
        return verb.equals("DROP") || verb.equals("ALTER");
    }

    /** Turns an insert of a virtual table into {@code sqlite_schema} into the statement that the insert quotes. */
    private static SqlText.Part unwrapVirtualTable(SqlText.Part part) {
        if (!List.of("SQLITE_SCHEMA", "SQLITE_MASTER").contains(nameAfter(part, "INSERT", "INTO"))) {
            return part;
        }
        List<String> tokens = part.tokens();
        String lastValue = String.join("", tokens.subList(tokens.lastIndexOf(",") + 1, tokens.size() - 1));
        if (!lastValue.startsWith("'CREATE VIRTUAL TABLE")) {
            return part;
        }
        String create = lastValue.substring(1, lastValue.length() - 1).replace("''", "'");
        return SqlText.parts(create).get(0);
    }

    private void noteVirtualTable(SqlText.Part part) {
        String name = nameAfter(part, "CREATE", "VIRTUAL", "TABLE");
        if (!name.isEmpty()) {
            virtualTables.putIfAbsent(name, part.text());
        }
    }

    private void add(SqlText.Part part) {
        String table = nameAfter(part, "CREATE", "TABLE");
        String virtualTable = nameAfter(part, "CREATE", "VIRTUAL", "TABLE");
        Matcher shadow = SHADOW_TABLE.matcher(table);
        if (table.equals(SEQUENCES)) {
            createSequences();
        } else if (nameAfter(part, "DELETE", "FROM").equals(SEQUENCES)) {
            createSequences();
            statements.add(part.text());
        } else if (table.startsWith("SQLITE_STAT")) {
            statements.add("ANALYZE sqlite_schema"); // creates the tables for statistics
        } else if (virtualTables.containsKey(virtualTable)) {
            createVirtualTable(virtualTable);
        } else if (shadow.matches() && virtualTables.containsKey(shadow.group(1)) && hasQuotedName(part)) {
            createVirtualTable(shadow.group(1)); // after a VACUUM, the shadow tables come first
            shadowTables.add(table);
            statements.add(CREATE_TABLE.matcher(part.text()).replaceFirst("CREATE TABLE IF NOT EXISTS"));
        } else if (shadowTables.contains(nameAfter(part, "INSERT", "INTO"))) {
            statements.add(INSERT.matcher(part.text()).replaceFirst("REPLACE"));
        } else {
            statements.add(part.text());
        }
    }

    /** SQLite always quotes the name of a shadow table. */
    private static boolean hasQuotedName(SqlText.Part create) {
        int columns = create.tokens().indexOf("(");
        return columns > 0 && create.tokens().get(columns - 1).matches("['\"].*");
    }

    /** Creates {@code sqlite_sequence}. That takes a table with AUTOINCREMENT, which the dump may no longer have. */
    private void createSequences() {
        statements.add("CREATE TABLE creates_sqlite_sequence (id INTEGER PRIMARY KEY AUTOINCREMENT)");
        statements.add("DROP TABLE creates_sqlite_sequence");
    }

    private void createVirtualTable(String name) {
        boolean isNew = created.add(name);
        if (isNew) {
            statements.add(Objects.requireNonNull(virtualTables.get(name)));
        }
    }

    /** Returns the name that follows a statement's first words; empty if it begins with other words. */
    private static String nameAfter(SqlText.Part part, String... words) {
        List<String> tokens = part.tokens();
        if (!hasAt(tokens, 0, List.of(words))) {
            return "";
        }
        int position = words.length + (hasAt(tokens, words.length, IF_NOT_EXISTS) ? IF_NOT_EXISTS.size() : 0);
        boolean isQualified = hasAt(tokens, position + 1, List.of("."));
        return nameOf(tokens.get(isQualified ? position + 2 : position));
    }

    /** Returns whether the words are at a position, and another token follows them. */
    private static boolean hasAt(List<String> tokens, int position, List<String> words) {
        int end = position + words.size();
        return end < tokens.size() && tokens.subList(position, end).equals(words);
    }

    /** Like {@link SqlText#nameOf}, where SQLite also accepts a string as a name. */
    static String nameOf(String token) {
        return SqlText.nameOf(token.replace('\'', '"'));
    }
}
