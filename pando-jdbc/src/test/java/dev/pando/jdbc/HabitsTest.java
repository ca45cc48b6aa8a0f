package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.sql.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;

/** Checks calls that JDBC does not promise, and on which users of sqlite-jdbc rely. Most run on both drivers. */
@Tag("extended")
@Tag("real-clock")
class HabitsTest {
    private static final String PLAIN = "jdbc:sqlite::memory:";
    private static final String PANDO = "jdbc:pando::memory:";

    private static SQLiteConnection open(String url) throws SQLException {
        return DriverManager.getConnection(url).unwrap(SQLiteConnection.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void earlierResultShowsTheRowsOfTheLatestRun(String url) throws SQLException {
        try (Connection db = open(url);
                PreparedStatement query = db.prepareStatement("SELECT ?")) {
            query.setInt(1, 1);
            ResultSet first = query.executeQuery();
            assertThat(text(first)).isEqualTo("1");

            query.setInt(1, 2);
            query.executeQuery();

            assertThat(text(first)).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void closedStatementRunsNewSqlUntilItsConnectionCloses(String url) throws SQLException {
        Statement statement;
        try (Connection db = open(url)) {
            statement = db.createStatement();
            statement.executeUpdate("CREATE TABLE t (a)");
            statement.close();
            assertThat(statement.executeUpdate("INSERT INTO t VALUES (1)")).isOne();
            statement.close();
            assertThat(text(statement.executeQuery("SELECT a FROM t"))).isEqualTo("1");

            PreparedStatement prepared = db.prepareStatement("SELECT 1");
            prepared.close();
            assertThatThrownBy(prepared::executeQuery).isInstanceOf(SQLException.class);
        }
        assertThatThrownBy(() -> statement.execute("SELECT 1")).isInstanceOf(SQLException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void metadataResultAndItsStatementCloseTogether(String url) throws SQLException {
        try (Connection db = open(url)) {
            ResultSet first = db.getMetaData().getTables(null, null, null, null);
            Statement ofFirst = first.getStatement();
            first.close();
            ResultSet second = db.getMetaData().getTables(null, null, null, null);
            second.getStatement().close();

            assertThat(ofFirst.isClosed()).isTrue();
            assertThat(second.isClosed()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void preparedMetadataDescribesTheCurrentRow(String url) throws SQLException {
        try (Connection db = open(url);
                PreparedStatement query = db.prepareStatement("SELECT 'a'")) {
            ResultSetMetaData metadata = query.getMetaData();
            query.executeQuery();

            assertThat(metadata.getColumnType(1)).isEqualTo(Types.VARCHAR);
            assertThat(metadata.getColumnClassName(1)).isEqualTo("java.lang.String");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void keepingTheCurrentResultIsRejectedAndLeavesItOpen(String url) throws SQLException {
        try (Connection db = open(url);
                Statement statement = db.createStatement()) {
            ResultSet result = statement.executeQuery("SELECT 1");

            assertThatThrownBy(() -> statement.getMoreResults(Statement.KEEP_CURRENT_RESULT))
                    .isInstanceOf(SQLFeatureNotSupportedException.class);
            assertThat(text(result)).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void busyTimeoutCanBeSetOnTheConnection(String url) throws SQLException {
        try (SQLiteConnection db = open(url)) {
            db.setBusyTimeout(1234);

            assertThat(db.getBusyTimeout()).isEqualTo(1234);
            assertThat(rows(db, "PRAGMA busy_timeout")).isEqualTo("1234");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void configurationAppliesToAnOpenConnection(String url) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.enforceForeignKeys(true);
        try (Connection db = open(url)) {
            config.apply(db);

            assertThat(rows(db, "PRAGMA foreign_keys")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, PANDO})
    void connectionReportsTheUrlOfItsMetadata(String url) throws SQLException {
        try (SQLiteConnection db = open(url)) {
            assertThat(db.getUrl()).isEqualTo(db.getMetaData().getURL());
        }
    }

    @Test
    void rejectedCallsNameTheirReplacements() throws SQLException {
        try (SQLiteConnection db = open(PANDO)) {
            assertThatThrownBy(() -> db.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, 100))
                    .hasMessageContainingAll("SQLITE_LIMIT_LENGTH", "remove");
            assertThatThrownBy(db::getConnectionConfig).hasMessageContainingAll("transaction_mode", "BEGIN IMMEDIATE");
            assertThatThrownBy(db::getDatabase).hasMessageContainingAll("backup to", "import");
        }
        assertThatThrownBy(() -> open("jdbc:pando::resource:app.db"))
                .hasMessageContainingAll("?import=", "jdbc:sqlite:");
        assertThatThrownBy(() -> open(PANDO + "?enable_load_extension=true"))
                .hasMessageContaining("PandoDriver.function");
    }
}
