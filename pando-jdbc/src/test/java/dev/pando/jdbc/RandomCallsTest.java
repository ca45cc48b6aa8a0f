package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.Sweep;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.sqlite.core.Codes;

/**
 * Checks that Pando's driver behaves like plain sqlite-jdbc, by making the same random calls on two connections of
 * each. Only one connection at a time has a transaction, because the other would wait.
 */
@Tag("extended")
@Tag("real-clock")
final class RandomCallsTest {
    private static final String SCHEMA = """
            CREATE TABLE p (id INTEGER PRIMARY KEY AUTOINCREMENT, u UNIQUE, v CHECK (v IS NOT 7));
            CREATE TABLE c (p REFERENCES p ON DELETE CASCADE, v TEXT NOT NULL);
            CREATE TABLE k (k PRIMARY KEY, v) WITHOUT ROWID;
            CREATE TRIGGER five AFTER UPDATE ON p BEGIN SELECT RAISE(ROLLBACK, 'five') WHERE new.v = 5; END""";

    /** {@code #} stands for a small number. */
    private static final List<String> STATEMENTS = """
            INSERT INTO p (u, v) VALUES (#, ?)
            INSERT INTO p (u, v) VALUES (?, #) RETURNING id, v AS "a""b"
            INSERT OR ROLLBACK INTO p VALUES (#, #, ?)
            REPLACE INTO p VALUES (#, #, ?)
            INSERT INTO c VALUES (#, ?)
            INSERT INTO k VALUES (#, ?) ON CONFLICT DO UPDATE SET v = excluded.v
            UPDATE p SET v = # WHERE id % 3 = # % 3
            DELETE FROM p WHERE id % 5 = #
            SELECT * FROM p WHERE id > #
            SELECT count(*), ? FROM c
            SELECT * FROM k
            SELECT missing FROM p
            SELECT name FROM sqlite_master ORDER BY name
            CREATE TABLE x AS SELECT * FROM k
            ALTER TABLE x ADD c# DEFAULT #
            SELECT * FROM x
            DROP TABLE x
            PRAGMA table_info(x)
            PRAGMA user_version = #
            PRAGMA user_version
            CREATE TEMP TABLE m (id INTEGER PRIMARY KEY, v UNIQUE, g AS (id + 1))
            CREATE TEMP TABLE IF NOT EXISTS n AS SELECT * FROM k
            CREATE TEMP VIEW w AS SELECT * FROM p JOIN m USING (id)
            CREATE INDEX by_value ON n (v)
            CREATE TEMP TRIGGER noted AFTER INSERT ON c BEGIN INSERT INTO n VALUES (new.p, new.v); END
            INSERT INTO m (v) VALUES (#)
            INSERT INTO m (v) VALUES (?) RETURNING id
            INSERT OR ROLLBACK INTO m VALUES (#, ?)
            INSERT INTO n SELECT id, v FROM p WHERE id > #
            DELETE FROM n WHERE rowid % 3 = # % 3
            UPDATE p SET v = # WHERE id IN (SELECT id FROM m)
            INSERT INTO k VALUES (last_insert_rowid(), changes())
            SELECT last_insert_rowid(), changes()
            SELECT * FROM m
            SELECT rowid, * FROM temp.n
            SELECT * FROM w ORDER BY id
            PRAGMA table_info(m)
            DROP TABLE m
            DROP TRIGGER noted
            SAVEPOINT a
            RELEASE a
            ROLLBACK TO a
            BEGIN IMMEDIATE
            COMMIT
            ROLLBACK""".lines().toList();

    private static final int CONTEXT_CALLS = 20;

    private static final List<Object> VALUES =
            Arrays.asList(null, 3, Long.MIN_VALUE, 0.1, true, "", "\u00e9", new byte[] {65}, new Timestamp(86_400_123));

    @TempDir
    Path dir;

    static int[] seeds() {
        return Sweep.seeds(/* fullCount= */ 20, /* sampledCount= */ 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void resultsMetadataAndErrorsEqualThoseOfThePlainDriver(int seed) throws SQLException {
        String parameters = seed % 2 == 0 ? "?foreign_keys=true&date_class=TEXT" : "?foreign_keys=false";
        parameters += seed % 4 < 2 ? "&transaction_mode=DEFERRED" : "";
        String url = "jdbc:pando:" + dir.resolve("data") + parameters;
        try {
            List<String> actual = outcomesOf(url, seed);
            List<String> expected = outcomesOf("jdbc:sqlite:" + dir.resolve("plain.db") + parameters, seed);
            for (int i = 0; i < expected.size(); i++) {
                assertThat(actual.get(i))
                        .as("after%n%s%n", String.join("\n", expected.subList(Math.max(0, i - CONTEXT_CALLS), i)))
                        .isEqualTo(expected.get(i));
            }
        } finally {
            PandoDriver.stop(url);
        }
    }

    private static List<String> outcomesOf(String url, int seed) throws SQLException {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> outcomes = new ArrayList<>();
        try (Connection first = DriverManager.getConnection(url);
                Connection second = DriverManager.getConnection(url)) {
            first.createStatement().executeUpdate(SCHEMA);
            for (int round = 0; round < 20; round++) {
                Connection db = random.nextBoolean() ? first : second;
                rows(db, "SELECT count(*) FROM sqlite_master"); // makes the plain driver notice the other's DDL
                for (int left = random.nextInt(25); left > 0; left--) {
                    outcomes.add(attempt(() -> callAndResume(db, random)));
                }
                outcomes.add(attempt(() -> rows(db, "COMMIT")));
                outcomes.add(attempt(() -> setAutoCommit(db, true)));
            }
        }
        return outcomes;
    }

    /**
     * Returns a call's result, or its error's code and message. The drivers' classes and SQLStates differ on purpose.
     */
    private static String attempt(Callable<String> call) {
        try {
            return call.call();
        } catch (SQLException e) {
            return e.getErrorCode() + " " + e.getMessage().toLowerCase(Locale.ROOT) + " "
                    + Arrays.toString(e.getSuppressed());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static String setAutoCommit(Connection db, boolean isOn) throws SQLException {
        db.setAutoCommit(isOn);
        return "auto-commit " + isOn;
    }

    /**
     * Makes a random call, and hides an intended difference: after a statement has rolled its transaction back, only
     * Pando's driver begins the next transaction, and it may demand a call of {@code rollback()}.
     */
    private static String callAndResume(Connection db, SplittableRandom random) throws SQLException {
        try {
            return call(db, random);
        } catch (SQLException e) {
            if (e.getErrorCode() == Codes.SQLITE_CONSTRAINT && !db.getAutoCommit()) {
                String unused = attempt(() -> rows(db, "BEGIN")); // fails if a transaction is open
                if (attempt(() -> rows(db, "SELECT count(*) FROM p")).contains("call rollback()")) {
                    db.rollback();
                }
            }
            throw e;
        }
    }

    private static String call(Connection db, SplittableRandom random) throws SQLException {
        switch (random.nextInt(20)) {
            case 0 -> db.setAutoCommit(random.nextInt(3) == 0);
            case 1 -> db.commit();
            case 2 -> db.rollback();
            case 3 -> {
                try (ResultSet columns = db.getMetaData().getColumns(null, null, "x", "%")) {
                    return Sql.text(columns);
                }
            }
            default -> {
                return execute(db, random);
            }
        }
        return "auto-commit " + db.getAutoCommit();
    }

    private static String execute(Connection db, SplittableRandom random) throws SQLException {
        String template = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
        String sql = Pattern.compile("#").matcher(template).replaceAll(match -> "" + random.nextInt(9));
        Object value = VALUES.get(random.nextInt(VALUES.size()));
        try {
            return execute(db, sql, value);
        } catch (SQLException e) {
            e.addSuppressed(new SQLException(sql));
            throw e;
        }
    }

    private static String execute(Connection db, String sql, Object value) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            if (statement.getParameterMetaData().getParameterCount() > 0) {
                statement.setObject(1, value);
            }
            boolean hasRows = statement.execute();
            if (hasRows) {
                ResultSet result = statement.getResultSet();
                return sql + ": " + result.getMetaData().getColumnLabel(1) + " " + Sql.text(result);
            }
            boolean isInsert = sql.startsWith("INSERT INTO p");
            return isInsert
                    ? sql + ": " + statement.getUpdateCount() + " " + Sql.text(statement.getGeneratedKeys())
                    : sql;
        }
    }
}
