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

    private static final Pattern ROW_ID = Pattern.compile("(?i)\\browid\\b");

    private OwnTables() {}

    /** Returns a {@code SELECT} in which common table expressions replace the schema's tables. */
    static String hideIn(String select) {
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

    /** Removes the rows about Pando's tables from a result of the metadata. */
    static Rows hideInMetadata(Rows metadata) {
        int column = metadata.columns().stream().map(Rows.Column::name).toList().indexOf("TABLE_NAME");
        if (column < 0) {
            return metadata;
        }
        return new Rows(
                metadata.columns(),
                metadata.values().stream()
                        .filter(row -> !TABLES.contains(String.valueOf(row.get(column))))
                        .toList());
    }
}
