package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the metadata of prepared statements that have not run with that of plain sqlite-jdbc. */
@Tag("real-clock")
@Tag("extended")
final class PreparedMetadataTest {
    private static final List<String> STATEMENTS = List.of(
            "SELECT * FROM items",
            "SELECT name AS title, price + ?, CAST(id AS VARCHAR(5)), count(*) FROM items WHERE id = :id",
            "SELECT * FROM cheap JOIN items USING (name)",
            "SELECT name, name FROM sqlite_schema, (SELECT ?3)",
            "SELECT * FROM pragma_table_info(?)",
            "INSERT INTO items (name, added) VALUES (?, ?) RETURNING id, price",
            "UPDATE items SET name = ?",
            "PRAGMA table_info(items)");

    @Test
    void metadataIsEqualBeforeAndAfterAChangeOfTheSchema(@TempDir Path dir) throws Exception {
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir);
                Connection db = source.getConnection();
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            assertThat(describeAll(db)).containsExactlyElementsOf(describeAll(plain));
        }
    }

    @Test
    void metadataFollowsTheOpenResult(@TempDir Path dir) throws Exception {
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir);
                Connection db = source.getConnection();
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            assertThat(describeRunning(db)).containsExactlyElementsOf(describeRunning(plain));
        }
    }

    private static List<String> describeRunning(Connection db) throws Exception {
        List<String> facts = new ArrayList<>();
        try (PreparedStatement statement = db.prepareStatement("SELECT 1, 's', 0.5")) {
            ResultSetMetaData early = statement.getMetaData();
            statement.executeQuery();
            callGetters("early", ResultSetMetaData.class, early, facts);
            callGetters("late", ResultSetMetaData.class, statement.getMetaData(), facts);
        }
        return facts;
    }

    private static List<String> describeAll(Connection db) throws Exception {
        List<String> facts = new ArrayList<>();
        rows(db, "CREATE VIEW cheap AS SELECT name, price FROM items");
        for (String price : List.of("DECIMAL(10, 2) NOT NULL", "unsigned big int")) {
            rows(
                    db,
                    "DROP TABLE IF EXISTS items",
                    "CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, name VARCHAR(20), added DATE,"
                            + " picture BLOB, untyped, price " + price + ")");
            for (String sql : STATEMENTS) {
                describe(db, sql, facts);
            }
            db.setAutoCommit(false); // the second round sees an uncommitted schema
        }
        return facts;
    }

    private static void describe(Connection db, String sql, List<String> facts) throws Exception {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            callGetters(sql, ResultSetMetaData.class, statement.getMetaData(), facts);
            if (statement.getParameterMetaData().getParameterCount() > 0) {
                statement.setLong(1, 7);
            }
            callGetters(sql, ParameterMetaData.class, statement.getParameterMetaData(), facts);
        }
    }

    private static void callGetters(String sql, Class<?> type, Object metadata, List<String> facts)
            throws IllegalAccessException {
        for (Method getter : type.getDeclaredMethods()) {
            for (int position = 1; position <= 9; position++) {
                Object[] arguments = getter.getParameterCount() == 0 ? new Object[0] : new Object[] {position};
                String call = sql + ": " + getter.getName() + " " + position;
                try {
                    facts.add(call + " = " + getter.invoke(metadata, arguments));
                } catch (InvocationTargetException e) {
                    facts.add(call + " fails");
                }
            }
        }
    }
}
