package dev.pando.sqlite.internal.query;

/** SQL that lists the application's part of a schema, without the objects of SQLite and of Pando. */
public final class SchemaQueries {
    /** A condition on a row of {@code sqlite_schema}. */
    public static final String IS_OF_APPLICATION = "name NOT LIKE 'sqlite^_%' ESCAPE '^' AND tbl_name NOT IN"
            + " ('pando_agenda', 'pando_chunks', 'pando_local', 'pando_records', 'pando_reset')";

    /** Returns the names of the tables and views. */
    public static final String TABLES = "SELECT name AS \"table\" FROM sqlite_schema WHERE type IN ('table', 'view')"
            + " AND " + IS_OF_APPLICATION + " ORDER BY name";

    private SchemaQueries() {}
}
