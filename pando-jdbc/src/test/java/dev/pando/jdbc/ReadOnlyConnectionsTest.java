package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConfig;
import org.sqlite.core.Codes;

/** Opens connections that only read, beside one that writes. No lease ever ends. */
@Tag("real-clock")
@Tag("extended")
final class ReadOnlyConnectionsTest {
    private Path data;
    private String url;

    @BeforeEach
    void chooseDirectory(@TempDir Path dir) {
        data = dir.resolve("data");
        url = "jdbc:pando:" + data + "?lease=60m";
    }

    @AfterEach
    void stop() {
        PandoDriver.stop(url);
    }

    private Connection connect(String option) throws SQLException {
        return DriverManager.getConnection(url + "&" + option);
    }

    private void createBooksAndStop() throws SQLException {
        try (Connection writer = connect("")) {
            rows(writer, "CREATE TABLE books (title)", "INSERT INTO books VALUES ('a')");
        }
        PandoDriver.stop(url);
    }

    private static void isRejected(Connection db, String sql) {
        assertThatThrownBy(() -> rows(db, sql))
                .hasMessageContaining("attempt to write a readonly database")
                .hasFieldOrPropertyWithValue("errorCode", Codes.SQLITE_READONLY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"open_mode=1", "open_mode=65", "mode=ro", "query_only=true", "open_mode=6&mode=ro"})
    void readerThatConnectsFirstTakesNoLockAndCannotWrite(String option) throws Exception {
        createBooksAndStop();
        try (Connection reader = connect(option);
                Connection writer = connect("busy_timeout=0")) {
            reader.setAutoCommit(false);
            assertThat(rows(reader, "PRAGMA optimize", "SELECT title FROM books"))
                    .isEqualTo("a");
            isRejected(reader, "DELETE FROM books WHERE 0");
            isRejected(reader, "CREATE TABLE IF NOT EXISTS shelves (name)");
            isRejected(reader, "PRAGMA user_version = 2");
            rows(reader, "CREATE TABLE IF NOT EXISTS books (title)", "DROP TABLE IF EXISTS shelves");

            elsewhere(() -> rows(writer, "INSERT INTO books VALUES ('b')")).get();

            assertThat(rows(reader, "SELECT title FROM books")).isEqualTo("a");
            reader.commit();
            assertThat(rows(reader, "SELECT title FROM books")).isEqualTo("a b");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"open_mode=1", "open_mode=2", "mode=ro", "mode=rw", "query_only=true"})
    void missingDatabaseIsNotCreated(String option) {
        assertThatThrownBy(() -> connect(option)).hasMessageContaining("SQLITE_CANTOPEN");

        assertThat(data).doesNotExist();
    }

    @Test
    void onlyQueryOnlyCanBeTurnedOff() throws Exception {
        createBooksAndStop();
        try (Connection readOnly = connect("mode=ro");
                Connection queryOnly = connect("query_only=true&busy_timeout=0")) {
            readOnly.setReadOnly(false);
            rows(readOnly, "PRAGMA query_only = OFF", "BEGIN IMMEDIATE");
            isRejected(readOnly, "DELETE FROM books");
            isRejected(queryOnly, "BEGIN IMMEDIATE");

            assertThat(rows(queryOnly, "PRAGMA query_only = OFF", "DELETE FROM books RETURNING title"))
                    .isEqualTo("a");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hikariLendsOutReadOnlyConnections(boolean poolIsReadOnly) throws SQLException {
        createBooksAndStop();
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setDataSourceProperties(config.toProperties());
            pool.setReadOnly(poolIsReadOnly);
            try (Connection reader = pool.getConnection()) {
                isRejected(reader, "DELETE FROM books");
                assertThat(reader.isReadOnly()).isTrue();
                assertThat(rows(reader, "SELECT title FROM books")).isEqualTo("a");
            }
        }
    }
}
