package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.NOT_ALLOWED;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.NonTransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checks what HikariCP and Spring make of the driver's errors. */
@Tag("real-clock")
@Tag("extended")
final class PooledErrorsTest {
    private PandoDataSource source;
    private Connection other;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        source = new PandoDataSource("jdbc:pando:" + dir);
        other = source.getConnection();
        rows(other, "CREATE TABLE t (v PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    }

    @AfterEach
    void stop() throws SQLException {
        other.close();
        source.close();
    }

    private HikariDataSource poolOfOne() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(source.getUrl());
        pool.setMaximumPoolSize(1);
        return pool;
    }

    @Test
    void poolResetsTheConnectionOfAnInterruptedRequest() throws SQLException {
        try (HikariDataSource pool = poolOfOne()) {
            try (Connection borrowed = pool.getConnection()) {
                rows(borrowed, "DELETE FROM t", "INSERT INTO t VALUES (1)");
                borrowed.setAutoCommit(false);
                rows(borrowed, "INSERT INTO t VALUES (2)");
                Thread.currentThread().interrupt();
            }
            assertThat(Thread.interrupted()).isTrue();

            new JdbcTemplate(pool).update("INSERT INTO t VALUES (3)");
        }

        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("1 3");
    }

    @Test
    void poolKeepsAnOpenTransactionAfterAStatementThatIsNotAllowed() throws SQLException {
        try (HikariDataSource pool = poolOfOne();
                Connection borrowed = pool.getConnection()) {
            borrowed.setAutoCommit(false);
            rows(borrowed, "INSERT INTO t VALUES (2)");

            failsWith(NOT_ALLOWED, () -> rows(borrowed, "ATTACH 'other.db' AS other"));

            borrowed.commit();
        }
        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("1 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ATTACH 'other.db' AS other", "INSERT INTO pando_records VALUES (1, 1)"})
    void springTreatsAForbiddenStatementAsNonTransient(String sql) {
        JdbcTemplate jdbc = new JdbcTemplate(source);

        assertThatThrownBy(() -> jdbc.execute(sql)).isInstanceOf(NonTransientDataAccessException.class);
        assertThatThrownBy(() -> jdbc.batchUpdate(sql)).isInstanceOf(NonTransientDataAccessException.class);
    }
}
