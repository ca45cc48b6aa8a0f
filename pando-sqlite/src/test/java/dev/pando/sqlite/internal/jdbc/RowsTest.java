package dev.pando.sqlite.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.internal.limit.CallMemory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Checks that a result which {@link Rows} buffers in memory stays within the memory budget of calls. */
final class RowsTest {
    /** Has a budget of 1 MiB. */
    private final CallMemory memory = new CallMemory(3 << 19);

    private Rows readKilobytes(int count) throws SQLException {
        String sql = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT zeroblob(1000) FROM n";
        try (Connection connection = new SQLiteConfig().createConnection("jdbc:sqlite::memory:");
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql + " LIMIT " + count)) {
            return Rows.read(result, memory);
        }
    }

    @Test
    void resultBeyondTheBudgetFailsItsStatementAndReleasesItsMemory() throws SQLException {
        assertThatExceptionOfType(SQLiteException.class)
                .isThrownBy(() -> readKilobytes(2_000))
                .withMessageContaining("Return fewer rows")
                .extracting(SQLiteException::getResultCode)
                .isEqualTo(SQLiteErrorCode.SQLITE_TOOBIG);
        assertThat(readKilobytes(700).values()).hasSize(700);
    }
}
