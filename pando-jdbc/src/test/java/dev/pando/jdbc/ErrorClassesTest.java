package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.exception.internal.SQLExceptionTypeDelegate;
import org.hibernate.exception.internal.SQLStateConversionDelegate;
import org.hibernate.exception.internal.StandardSQLExceptionConverter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Compares the driver's errors with those of plain sqlite-jdbc, and checks what frameworks make of them. */
@Tag("real-clock")
@Tag("extended")
final class ErrorClassesTest {
    private static final String INSERT = "INSERT INTO t (id) VALUES (7)";

    private static String plain;
    private static String pando;

    /** The calls by which an application runs a statement. */
    enum Call {
        STATEMENT,
        PREPARED,
        BATCH,
        PREPARED_BATCH,
        PREPARED_BATCH_IN_TRANSACTION;

        void run(Connection db, String sql) throws SQLException {
            db.setAutoCommit(this != PREPARED_BATCH_IN_TRANSACTION);
            switch (this) {
                case STATEMENT -> db.createStatement().execute(sql);
                case PREPARED -> db.prepareStatement(sql).execute();
                case BATCH -> {
                    Statement statement = db.createStatement();
                    statement.addBatch(sql);
                    statement.executeBatch();
                }
                case PREPARED_BATCH, PREPARED_BATCH_IN_TRANSACTION -> {
                    PreparedStatement statement = db.prepareStatement(sql);
                    statement.addBatch();
                    statement.executeBatch();
                }
            }
        }
    }

    private interface Use {
        void of(Connection db) throws SQLException;
    }

    @BeforeAll
    static void start(@TempDir Path dir) throws SQLException {
        String options = "?journal_mode=WAL&foreign_keys=true";
        plain = "jdbc:sqlite:" + dir.resolve("plain.db") + options;
        pando = "jdbc:pando:" + dir.resolve("data") + options;
        for (String url : new String[] {plain, pando}) {
            try (Connection db = DriverManager.getConnection(url)) {
                rows(
                        db,
                        "CREATE TABLE t (id INTEGER PRIMARY KEY, v UNIQUE CHECK (v > 0))",
                        "CREATE TABLE child (id NOT NULL REFERENCES t DEFERRABLE INITIALLY DEFERRED)",
                        "INSERT INTO t VALUES (1, 1), (2, 2)");
            }
        }
    }

    @AfterAll
    static void stop() {
        PandoDriver.stop(pando);
    }

    private static SQLException errorOf(String url, Use use) throws SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            return catchThrowableOfType(SQLException.class, () -> use.of(db));
        }
    }

    /** Returns what an application sees of an error, including the root cause that it digs out of a wrapper. */
    private static String describe(SQLException error) {
        Throwable root = NestedExceptionUtils.getMostSpecificCause(error);
        String kind = error instanceof BatchUpdateException ? "batch" : codeOf(error);
        return kind + " " + codeOf(root) + " " + error.getMessage();
    }

    private static String codeOf(Throwable error) {
        return error instanceof SQLiteException sqlite
                ? sqlite.getResultCode().name() + "/" + sqlite.getErrorCode()
                : error.getClass().getName();
    }

    /** Returns the SQLState, and the classes to which Spring and Hibernate translate the error. */
    private static String translations(SQLException error) {
        Exception spring = new JdbcTemplate().getExceptionTranslator().translate("task", "sql", error);
        SQLiteDialect dialect = new SQLiteDialect();
        StandardSQLExceptionConverter hibernate = new StandardSQLExceptionConverter(
                dialect.buildSQLExceptionConversionDelegate(),
                new SQLExceptionTypeDelegate(dialect),
                new SQLStateConversionDelegate(dialect));
        String names = error.getSQLState() + " "
                + (spring == null ? "none" : spring.getClass().getSimpleName()) + " "
                + hibernate.convert(error, "task", "sql").getClass().getSimpleName();
        return names.replace("Exception", "");
    }

    private static void assertSameError(Use use, String translations) throws SQLException {
        SQLException error = errorOf(pando, use);

        assertThat(translations(error)).isEqualTo(translations);
        assertThat(describe(error)).isEqualTo(describe(errorOf(plain, use)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            INSERT INTO t VALUES (1, 9)             | 23505 DuplicateKey ConstraintViolation
            INSERT OR ROLLBACK INTO t VALUES (9, 1) | 23505 DuplicateKey ConstraintViolation
            INSERT INTO t VALUES (9, 0)             | 23514 DataIntegrityViolation ConstraintViolation
            INSERT INTO child VALUES (NULL)         | 23502 DataIntegrityViolation ConstraintViolation
            INSERT INTO t VALUES ('a', 9)           | 22000 DataIntegrityViolation Data
            INSERT INTO t VALUES (9, zeroblob(2e9)) | 22001 DataIntegrityViolation Data
            INSERT INTO t VALUES (9, json('{'))     | 42000 BadSqlGrammar SQLGrammar
            DELETE FROM missing                     | 42000 BadSqlGrammar SQLGrammar
            CREATE TABLE t (v)                      | 42000 BadSqlGrammar SQLGrammar
            NONSENSE                                | 42000 BadSqlGrammar SQLGrammar
            RELEASE missing                         | 42000 BadSqlGrammar SQLGrammar
            """)
    void failedStatementThrowsAsOnSqlite(String sql, String translations) throws SQLException {
        for (Call call : Call.values()) {
            assertSameError(db -> call.run(db, sql), translations);
        }
    }

    @Test
    void deferredConstraintFailsTheCommitAsOnSqlite() throws SQLException {
        assertSameError(
                db -> {
                    db.setAutoCommit(false);
                    rows(db, "INSERT INTO child VALUES (9)");
                    db.commit();
                },
                "23503 DataIntegrityViolation ConstraintViolation");
    }

    @Test
    void laterRowFailsAsOnSqlite() throws SQLException {
        assertSameError(
                db -> rows(db, "SELECT json(iif(id = 2, '{', 1)) FROM t ORDER BY id"),
                "42000 BadSqlGrammar SQLGrammar");
    }

    @ParameterizedTest
    @EnumSource
    void writeOnAReadOnlyConnectionFailsAsOnSqlite(Call call) throws SQLException {
        assertSameError(
                db -> {
                    rows(db, "PRAGMA query_only = true");
                    call.run(db, INSERT);
                },
                "25006 none GenericJDBC");
    }

    @Test
    void cancelledQueryFailsAsOnSqlite() throws SQLException {
        assertSameError(ErrorClassesTest::runCancelledQuery, "57014 QueryTimeout GenericJDBC");
    }

    private static void runCancelledQuery(Connection db) throws SQLException {
        Statement statement = db.createStatement();
        ResultSet endless = statement.executeQuery(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n WHERE i = 1");
        AtomicBoolean hasEnded = new AtomicBoolean();
        Future<?> canceller = Sql.elsewhere(() -> {
            while (!hasEnded.get()) {
                statement.cancel();
                Thread.onSpinWait();
            }
            return true;
        });
        try {
            Sql.text(endless);
        } finally {
            hasEnded.set(true);
            assertThat(canceller).succeedsWithin(RealClock.TIMEOUT);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lockTimeoutIsBusyAsOnSqlite(Call call) throws Exception {
        SQLException error = errorBesideAWriter(pando, call);

        assertThat(translations(error)).isEqualTo("40001 CannotAcquireLock LockAcquisition");
        assertThat(describe(error)).startsWith(describe(errorBesideAWriter(plain, call)));
    }

    private static SQLException errorBesideAWriter(String url, Call call) throws Exception {
        try (Connection writer = DriverManager.getConnection(url)) {
            writer.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
            rows(writer, "BEGIN", INSERT);
            return Sql.elsewhere(() -> errorOf(url + "&busy_timeout=1", db -> call.run(db, INSERT)))
                    .get();
        }
    }

    @Test
    void waitForTheOwnThreadIsBusyAsOnSqlite() throws SQLException {
        try (Connection writer = DriverManager.getConnection(pando)) {
            rows(writer, "BEGIN", INSERT);

            SQLException error = errorOf(pando, db -> rows(db, INSERT));

            assertThat(translations(error)).isEqualTo("55006 none LockAcquisition");
            assertThat(describe(error)).startsWith("SQLITE_BUSY/5 SQLITE_BUSY/5 [SQLITE_BUSY]");
        }
    }

    @Test
    void writeAfterAnOutdatedReadIsBusySnapshotAsOnSqlite() throws SQLException {
        SQLException error = errorOf(pando, db -> writeAfterOutdatedRead(db, pando));

        assertThat(translations(error)).isEqualTo("40001 CannotAcquireLock LockAcquisition");
        assertThat(describe(error))
                .contains(SQLiteErrorCode.SQLITE_BUSY_SNAPSHOT.name())
                .startsWith(describe(errorOf(plain, db -> writeAfterOutdatedRead(db, plain))));
    }

    private static void writeAfterOutdatedRead(Connection db, String url) throws SQLException {
        db.setReadOnly(url.equals(pando)); // so that the read takes no lock
        rows(db, "BEGIN", "SELECT count(*) FROM child");
        try (Connection other = DriverManager.getConnection(url)) {
            rows(other, "INSERT INTO child VALUES (1)");
        }
        rows(db, INSERT);
    }
}
