package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.TestStore;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.regex.Pattern;

/** A seeded sequence of JDBC calls, which notes every result and error. */
final class JdbcScript {
    static final String SCHEMA = """
            CREATE TABLE p (id INTEGER PRIMARY KEY AUTOINCREMENT, u UNIQUE, v CHECK (v IS NOT 7));
            CREATE TABLE c (p REFERENCES p ON DELETE CASCADE, v TEXT NOT NULL);
            CREATE TABLE k (k PRIMARY KEY, v) WITHOUT ROWID;
            CREATE TABLE log (v);
            CREATE INDEX c_v ON c (v);
            CREATE TRIGGER updated AFTER UPDATE ON p BEGIN
              INSERT INTO log VALUES (new.v), (last_insert_rowid());
              INSERT INTO log VALUES (changes());
              SELECT RAISE(ROLLBACK, 'five') WHERE new.v = 5;
            END""";

    /** Matches the documented reasons for which an incomparable script can fail its call. */
    static final String FAILURES = "FOREIGN KEY|temporary table|uncommitted|SQLITE_LOCKED";

    /** {@code #} stands for a small number, and {@code ?} for any value. */
    private static final List<String> COMPARABLE = """
            INSERT INTO p (u, v) VALUES (#, ?)
            INSERT INTO p (u, v) VALUES (?, #), (?, ?) RETURNING id, v AS "a""b"
            INSERT OR IGNORE INTO p VALUES (#, #, ?)
            INSERT OR ROLLBACK INTO p VALUES (#, ?, ?)
            /* ; */ REPLACE INTO p VALUES (#, #, ?) -- ;
            INSERT INTO c VALUES (#, ?)
            INSERT INTO c SELECT id, ? FROM p LIMIT 3
            INSERT INTO k VALUES (#, ?) ON CONFLICT DO UPDATE SET v = excluded.v
            WITH n(i) AS (VALUES (#), (#)) INSERT INTO k SELECT i, ? FROM n
            INSERT INTO log VALUES (last_insert_rowid()), (date(#, '+# days'))
            INSERT INTO log VALUES (#); DELETE FROM k WHERE k = #; INSERT INTO k VALUES (#, ';')
            UPDATE p SET v = # WHERE id % 9 = #
            UPDATE p SET u = u + 1
            UPDATE k SET v = ? WHERE k > # RETURNING *
            DELETE FROM p WHERE id % 5 = #
            DELETE FROM log WHERE rowid % 3 = # RETURNING v
            SELECT * FROM p WHERE id > #
            SELECT count(*), ? FROM c
            SELECT missing FROM p
            CREATE TABLE x AS SELECT * FROM k
            ALTER TABLE x ADD c# DEFAULT #
            SELECT * FROM x
            DROP TABLE x
            PRAGMA table_info(x)
            PRAGMA foreign_keys = ON
            BEGIN IMMEDIATE
            COMMIT
            ROLLBACK
            SAVEPOINT a
            SAVEPOINT "B"
            RELEASE SAVEPOINT A
            RELEASE b
            ROLLBACK TO 'a'
            ROLLBACK TRANSACTION TO [b]""".lines().toList();

    /** The results of these are random, or differ from the driver's in a documented way. */
    private static final List<String> INCOMPARABLE = """
            INSERT INTO p (u, v) VALUES (random(), datetime('now', 'localtime'))
            UPDATE c SET v = hex(randomblob(#)) WHERE random() % 2 AND v > ?
            INSERT INTO log SELECT total_changes() + changes() + p.id FROM p, c WHERE u > # AND c.v > ? LIMIT 3
            INSERT OR FAIL INTO k VALUES (#, ?), (#, ?), (#, ?)
            INSERT INTO log VALUES (#), (json(?))
            SELECT random(), * FROM log
            CREATE TABLE d (p REFERENCES p DEFERRABLE INITIALLY DEFERRED, at DEFAULT CURRENT_TIMESTAMP)
            INSERT INTO d (p) VALUES (#)
            DELETE FROM d
            PRAGMA defer_foreign_keys = #
            PRAGMA recursive_triggers = #
            CREATE INDEX log_v ON log (date(v))
            DROP INDEX log_v
            CREATE TRIGGER g# AFTER INSERT ON k BEGIN INSERT INTO log VALUES (#); END
            CREATE VIRTUAL TABLE f USING fts5(v)
            CREATE VIRTUAL TABLE f USING fts4(v)
            CREATE VIRTUAL TABLE f USING fts5(v, content = c)
            CREATE TRIGGER copied AFTER INSERT ON c BEGIN INSERT INTO f (rowid, v) VALUES (new.rowid, new.v); END
            INSERT INTO f (f, rowid, v) VALUES ('delete', #, 'a')
            INSERT INTO f (f, rank) VALUES ('secure-delete', # % 2), ('automerge', #)
            INSERT INTO f (rowid, v) VALUES (NULL, ?), (#, 'a b')
            INSERT INTO f SELECT 'a ' || id FROM p
            INSERT INTO f (f) VALUES ('optimize')
            INSERT INTO log SELECT count(*) FROM f WHERE f MATCH 'a'
            DELETE FROM f WHERE rowid % 4 = #
            SELECT * FROM f WHERE f MATCH 'a'
            CREATE VIRTUAL TABLE r USING rtree(id, a, b)
            INSERT INTO r VALUES (NULL, 0, #), (#, #, #)
            SELECT * FROM r
            ALTER TABLE k RENAME TO k#; CREATE TABLE k (k PRIMARY KEY, v) WITHOUT ROWID
            DELETE FROM k# WHERE k > #
            ANALYZE
            DELETE FROM sqlite_stat1
            REINDEX
            CREATE TEMP TABLE y AS SELECT #; INSERT INTO log SELECT * FROM y; DROP TABLE y""".lines().toList();

    private static final List<String> LITERALS = List.of("NULL", "3", "-2.5", "'now'", "'it''s'", "x'41'");
    private static final List<Object> VALUES = Arrays.asList(
            null,
            3,
            Long.MIN_VALUE,
            -0.0,
            Double.NaN,
            0.1f,
            true,
            "",
            "now",
            "\u00e9\0\uD83D\uDE00",
            new byte[0],
            new byte[] {0, 65},
            new BigDecimal("1.50"),
            new Timestamp(86_400_123),
            LocalDate.EPOCH,
            new UUID(1, 2));

    private final SplittableRandom random;
    private final boolean isComparable;
    private final List<String> notes = new ArrayList<>();
    private final List<Savepoint> savepoints = new ArrayList<>();
    private final List<ResultSet> unfinished = new ArrayList<>();

    private interface Step {
        void run() throws SQLException;
    }

    /** @param isComparable whether to make only calls that must have the same results as with the plain driver */
    JdbcScript(long seed, boolean isComparable) {
        this.random = new SplittableRandom(seed);
        this.isComparable = isComparable;
    }

    static Connection openPlain() throws SQLException {
        Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:?foreign_keys=true");
        plain.createStatement().executeUpdate(SCHEMA);
        return plain;
    }

    String run(Connection first) throws SQLException {
        List<Connection> all = isComparable
                ? List.of(first)
                : List.of(first, first, HandlerScope.current().open());
        TestStore.rows(first, "INSERT INTO log VALUES (0)"); // sets the last row id
        for (int left = random.nextInt(30); left > 0; left--) {
            attempt(() -> call(pick(all)));
        }
        for (Connection db : all) {
            attempt(() -> TestStore.rows(db, random.nextInt(4) == 0 ? "ROLLBACK" : "COMMIT"));
            attempt(() -> db.setAutoCommit(true));
        }
        return String.join("\n", notes);
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (SQLException e) {
            String message = e.getMessage().toLowerCase(Locale.ROOT); // Pando changes the case of a savepoint's name
            note(e.getClass().getSimpleName() + " " + e.getErrorCode() + " " + message);
        }
    }

    private void call(Connection db) throws SQLException {
        int choice = random.nextInt(28);
        note("call " + choice + " with auto-commit " + db.getAutoCommit());
        switch (choice) {
            case 0, 1 -> db.setAutoCommit(random.nextInt(3) == 0);
            case 2 -> db.commit();
            case 3 -> db.rollback();
            case 4 -> savepoints.add(db.setSavepoint("s" + savepoints.size()));
            case 5 -> endSavepoint(db);
            case 6 ->
                noteRows(unfinished.isEmpty() ? db.getMetaData().getColumns(null, null, "x", "%") : pick(unfinished));
            default -> runSql(db);
        }
    }

    private void endSavepoint(Connection db) throws SQLException {
        if (savepoints.isEmpty()) {
            return;
        }
        if (random.nextBoolean()) {
            db.rollback(pick(savepoints));
        } else {
            db.releaseSavepoint(pick(savepoints));
        }
    }

    private void runSql(Connection db) throws SQLException {
        String template = pick(isComparable || random.nextBoolean() ? COMPARABLE : INCOMPARABLE);
        String sql = Pattern.compile("#").matcher(template).replaceAll(match -> "" + random.nextInt(9));
        note(sql);
        if (!isComparable && random.nextInt(4) == 0) {
            unfinished.add(db.createStatement().executeQuery(withLiterals(sql)));
        } else if (random.nextBoolean()) {
            try (Statement statement = db.createStatement()) {
                runPlain(statement, sql);
            }
        } else {
            try (PreparedStatement statement = db.prepareStatement(sql)) {
                runPrepared(statement, sql);
                runPrepared(statement, sql);
            }
        }
    }

    private void runPlain(Statement statement, String sql) throws SQLException {
        switch (random.nextInt(5)) {
            case 0 -> noteRows(statement.executeQuery(withLiterals(sql)));
            case 1 -> noteCount(sql, statement.executeUpdate(withLiterals(sql)));
            case 2 -> {
                statement.addBatch(withLiterals(sql));
                statement.addBatch(withLiterals(sql));
                noteCount(sql, Arrays.toString(statement.executeBatch()));
            }
            default -> noteResult(statement, sql, statement.execute(withLiterals(sql)));
        }
        noteKey(statement, sql);
    }

    private void runPrepared(PreparedStatement statement, String sql) throws SQLException {
        bind(statement);
        statement.setMaxRows(random.nextInt(4));
        switch (random.nextInt(5)) {
            case 0 -> noteRows(statement.executeQuery());
            case 1 -> noteCount(sql, statement.executeUpdate());
            case 2 -> {
                statement.addBatch();
                bind(statement);
                statement.addBatch();
                noteCount(sql, Arrays.toString(statement.executeBatch()));
            }
            default -> noteResult(statement, sql, statement.execute());
        }
    }

    private void bind(PreparedStatement statement) throws SQLException {
        for (int i = 1; i <= statement.getParameterMetaData().getParameterCount(); i++) {
            statement.setObject(i, pick(VALUES));
        }
    }

    private String withLiterals(String sql) {
        return Pattern.compile("\\?").matcher(sql).replaceAll(match -> pick(LITERALS));
    }

    private void noteResult(Statement statement, String sql, boolean hasRows) throws SQLException {
        noteCount(sql, statement.getUpdateCount());
        if (hasRows) {
            noteRows(statement.getResultSet());
        }
        note(statement.getMoreResults() + " " + statement.getUpdateCount());
    }

    /** For other statements, the driver repeats an earlier count. */
    private void noteCount(String sql, Object count) {
        if (sql.matches(".*(INTO|UPDATE|DELETE).*")) {
            note(count);
        }
    }

    /** The driver overlooks an insert after a comment. */
    private void noteKey(Statement statement, String sql) throws SQLException {
        ResultSet keys = statement.getGeneratedKeys();
        if (!sql.startsWith("/*")) {
            note(keys.next() ? keys.getLong("last_insert_rowid()") : "no key");
        }
    }

    private void noteRows(ResultSet result) throws SQLException {
        try (result) {
            while (result.next()) {
                StringBuilder row = new StringBuilder("row " + result.getRow());
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    Object[] views = {
                        result.getMetaData().getColumnLabel(i),
                        result.getObject(i),
                        result.wasNull(),
                        result.getLong(i),
                        result.getString(i)
                    };
                    row.append(Arrays.deepToString(views));
                }
                note(row);
            }
        }
    }

    private void note(Object result) {
        notes.add(result.toString());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
