package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a leader and a follower with the table {@code t}. */
abstract class RecordedFixture {
    static final String VALUES = "SELECT v FROM t ORDER BY id";

    @TempDir
    Path dir;

    RecordedPair pair;

    @BeforeEach
    void open() throws Exception {
        pair = new RecordedPair(dir, "CREATE TABLE t (id INTEGER PRIMARY KEY, v UNIQUE)");
    }

    @AfterEach
    void close() {
        pair.close();
    }

    static String insert(Object expression) {
        return "INSERT INTO t (v) VALUES (" + expression + ")";
    }

    /** Returns a prefix that defines the numbers {@code n(i)} from 1; endless for a negative count. */
    static String numbers(int count) {
        return "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT " + count + ") ";
    }

    static void fails(Connection db, String sql, String message) {
        assertThatThrownBy(() -> rows(db, sql), "%s", sql)
                .isInstanceOf(SQLException.class)
                .hasMessageContaining(message);
    }
}
