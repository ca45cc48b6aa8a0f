package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hides Pando's table from the application, because tools such as Flyway refuse a schema that is not empty. Stateless. */
final class OwnTables {
    private static final String TABLE = "pando_records";
    private static final Set<String> SCHEMA_TABLES = Set.of("SQLITE_MASTER", "SQLITE_SCHEMA");
    private static final Pattern MENTION = Pattern.compile("(?i)sqlite_(master|schema)");
    private static final Pattern QUALIFIER =
            Pattern.compile("(?i)[\"`\\[]?\\bmain[\"`\\]]?\\.(?=[\"`\\[]?sqlite_(master|schema))");
    private static final Pattern WITH = Pattern.compile("(?i)^WITH\\b(\\s+RECURSIVE\\b)?");
    private static final String VISIBLE = " AS (SELECT * FROM main.sqlite_schema WHERE tbl_name <> '" + TABLE + "')";
    private static final String VIEWS = " sqlite_master" + VISIBLE + ", sqlite_schema" + VISIBLE;

    private OwnTables() {}

    /** Returns a {@code SELECT} in which common table expressions replace the schema's tables. */
    static String hideIn(String select) {
        if (!MENTION.matcher(select).find() || !namesSchemaTable(select)) {
            return select;
        }
        String unqualified = QUALIFIER.matcher(select).replaceAll("");
        Matcher with = WITH.matcher(unqualified);
        return with.find()
                ? with.group() + VIEWS + "," + unqualified.substring(with.end())
                : "WITH" + VIEWS + " " + unqualified;
    }

    private static boolean namesSchemaTable(String select) {
        return SqlText.statements(select).stream()
                .flatMap(List::stream)
                .map(SqlText::nameOf)
                .anyMatch(SCHEMA_TABLES::contains);
    }

    /** Removes the rows about Pando's table from a result of the metadata. */
    static Rows hideInMetadata(Rows metadata) {
        int column = metadata.columns().stream().map(Rows.Column::name).toList().indexOf("TABLE_NAME");
        if (column < 0) {
            return metadata;
        }
        return new Rows(
                metadata.columns(),
                metadata.values().stream()
                        .filter(row -> !TABLE.equals(row.get(column)))
                        .toList());
    }
}
