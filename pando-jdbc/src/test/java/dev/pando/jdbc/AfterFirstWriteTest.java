package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction streams its results before its first write, and buffers them afterwards. */
@Tag("real-clock")
final class AfterFirstWriteTest {
    @Test
    void valuesAndTypesAreTheSameBeforeAndAfterTheFirstWrite(@TempDir Path directory) throws SQLException {
        String url = "jdbc:pando:" + directory.resolve("data");
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, "CREATE TABLE t (v NUMERIC NOT NULL)", "CREATE TABLE audit (v)");
            rows(db, "INSERT INTO t VALUES (10.00), (10.75), (x'89' || x'ff')");
            db.setAutoCommit(false);
            List<String> before = describeRows(db);
            rows(db, "INSERT INTO audit VALUES (1)");

            String notNull = " " + ResultSetMetaData.columnNoNulls + " ";
            assertThat(describeRows(db))
                    .isEqualTo(before)
                    .containsExactly(
                            Types.INTEGER + notNull + "3130", // "10"
                            Types.NUMERIC + notNull + "31302e3735", // "10.75"
                            Types.VARCHAR + notNull + "89ff"); // text that is not valid UTF-8
        } finally {
            PandoDriver.stop(url);
        }
    }

    /** Returns each value's type, its nullability and its bytes in hexadecimal. */
    private static List<String> describeRows(Connection db) throws SQLException {
        List<String> descriptions = new ArrayList<>();
        try (ResultSet result = db.createStatement().executeQuery("SELECT v FROM t")) {
            while (result.next()) {
                int type = result.getMetaData().getColumnType(1);
                int nullability = result.getMetaData().isNullable(1);
                descriptions.add(type + " " + nullability + " " + HexFormat.of().formatHex(result.getBytes(1)));
            }
        }
        return descriptions;
    }
}
