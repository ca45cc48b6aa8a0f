package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.sql.SqlText;
import dev.pando.sqlite.internal.transactional.SqlAgenda;
import dev.pando.sqlite.internal.transactional.StagedChanges;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Hides Pando's tables from the application, because tools such as Flyway refuse a schema that is not empty. Stateless. */
final class OwnTables {
    private static final List<String> TABLES = List.of("pando_records", SqlAgenda.TABLE, StagedChanges.TABLE);
    private static final Set<String> SCHEMA_TABLES = Set.of("SQLITE_MASTER", "SQLITE_SCHEMA");
    private static final Pattern MENTION = Pattern.compile("(?i)sqlite_(master|schema)");

    /** Matches a string literal as the first group, or else the database's name before one of those tables. */
    private static final Pattern QUALIFIER =
            Pattern.compile("(?i)('[^']*')|[\"`\\[]?\\bmain[\"`\\]]?\\.(?=[\"`\\[]?sqlite_(master|schema))");

    /** Begins the names of the temporary triggers on the writing connection. */
    private static final String TRIGGER_PREFIX = "pando_key_";

    private static final Pattern TEMPORARY_SCHEMA = Pattern.compile("(?i)sqlite_temp_(master|schema)");

    /** The database that is attached to the writing connection. */
    private static final String SCRATCH = "pando_local";

    private static final Pattern TABLE_LIST = Pattern.compile("(?i)pragma_table_list");
    private static final Pattern ROW_ID = Pattern.compile("(?i)\\browid\\b");

    private OwnTables() {}

    /** Returns a {@code SELECT} in which common table expressions replace the schema's tables. */
    static String hideIn(String select) {
        return hideInSchema(hideInTemporarySchema(hideInTableList(select)));
    }

    private static String hideInTemporarySchema(String select) {
        if (!TEMPORARY_SCHEMA.matcher(select).find()) {
            return select;
        }
        String columns = ROW_ID.matcher(select).find() ? "*, rowid" : "*";
        String visible = " AS (SELECT " + columns + " FROM temp.sqlite_temp_master WHERE name NOT GLOB '"
                + TRIGGER_PREFIX + "*')";
        return CommonTables.addTo(select, List.of("sqlite_temp_master" + visible, "sqlite_temp_schema" + visible));
    }

    /** A common table expression has no schema and no arguments, so a reference with either keeps SQLite's table. */
    private static String hideInTableList(String select) {
        if (!TABLE_LIST.matcher(select).find()) {
            return select;
        }
        List<SqlText.Token> tokens = SqlText.tokens(select);
        if (tokens.stream().anyMatch(token -> token.text().equals("ARG"))) {
            return select; // the hidden column that holds the argument
        }
        StringBuilder text = new StringBuilder(select);
        for (int i = tokens.size() - 2; i > 0; i--) { // backwards, so that the offsets stay valid
            boolean isCall = SqlText.nameOf(tokens.get(i).text()).equals("PRAGMA_TABLE_LIST")
                    && tokens.get(i + 1).text().equals("(");
            if (isCall && !tokens.get(i - 1).text().equals(".")) {
                text.insert(tokens.get(i).start(), " main.");
            }
        }
        String visible = "pragma_table_list AS (SELECT * FROM main.pragma_table_list WHERE schema <> '" + SCRATCH
                + "' AND name NOT IN ('" + String.join("', '", TABLES) + "'))";
        return CommonTables.addTo(text.toString(), List.of(visible));
    }

    private static String hideInSchema(String select) {
        if (!MENTION.matcher(select).find() || !namesSchemaTable(select)) {
            return select;
        }
        String unqualified = QUALIFIER.matcher(select).replaceAll("$1");
        String columns = ROW_ID.matcher(select).find() ? "*, rowid" : "*";
        String visible = " AS (SELECT " + columns + " FROM main.sqlite_schema WHERE tbl_name NOT IN ('"
                + String.join("', '", TABLES) + "'))";
        return CommonTables.addTo(unqualified, List.of("sqlite_master" + visible, "sqlite_schema" + visible));
    }

    private static boolean namesSchemaTable(String select) {
        return SqlText.statements(select).stream()
                .flatMap(List::stream)
                .map(SqlText::nameOf)
                .anyMatch(SCHEMA_TABLES::contains);
    }

    /** Removes the rows about Pando's tables from the result of a pragma. */
    static Rows hideInPragma(String name, Rows report) {
        if (!name.equals("table_list") || report.overflow() != null) {
            return report;
        }
        return new Rows(
                report.columns(),
                report.values().stream()
                        .filter(row -> !SCRATCH.equals(row.get(0)) && !TABLES.contains(String.valueOf(row.get(1))))
                        .toList());
    }

    /** Removes the rows about Pando's tables from a result of the metadata. */
    static Rows hideInMetadata(Rows metadata) {
        int column = metadata.columns().stream().map(Rows.Column::name).toList().indexOf("TABLE_NAME");
        if (column < 0) {
            return metadata;
        }
        return new Rows(
                metadata.columns(),
                metadata.values().stream()
                        .filter(row -> !isOwn(String.valueOf(row.get(column))))
                        .toList());
    }

    private static boolean isOwn(String name) {
        return TABLES.contains(name) || name.startsWith(TRIGGER_PREFIX);
    }
}
