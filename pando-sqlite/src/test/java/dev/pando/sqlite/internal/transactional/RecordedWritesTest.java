package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Timestamp;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQL that would give other rows, or fail, if members simply ran it again. */
@Tag("extended")
class RecordedWritesTest extends RecordedFixture {
    private static final String DEFERRED = "CREATE TABLE c (p REFERENCES t DEFERRABLE INITIALLY DEFERRED)";

    @Test
    void writesThroughExecuteQueryAreRecordedAndReadsAreNot() throws Exception {
        assertThat(pair.evaluate("SELECT random()", "PRAGMA table_info(t)", "EXPLAIN " + insert(1)))
                .isEmpty();
        pair.evaluate(db -> {
            db.createStatement().executeQuery(numbers(2) + "INSERT INTO t (v) SELECT i FROM n RETURNING id");
            assertThatThrownBy(() -> db.createStatement().executeQuery("CREATE TABLE u AS SELECT v FROM t"))
                    .hasMessageContaining("does not return");
            rows(db, "PRAGMA user_version = 7");
        });
        assertThat(pair.replicated("SELECT * FROM u, pragma_user_version")).isEqualTo("1|7 2|7");
    }

    @Test
    void onlyExecuteUpdateRunsSeveralStatements() throws Exception {
        pair.evaluate(db -> {
            db.createStatement().execute(insert(1) + ";" + insert(2));
            db.prepareStatement(insert(3) + ";" + insert(4)).executeUpdate();
            db.createStatement().executeUpdate(insert(5) + "\0;" + insert(6));
            assertThatThrownBy(() -> db.createStatement().executeUpdate(insert(7) + ";" + insert(7) + ";" + insert(8)))
                    .hasMessageContaining("UNIQUE");
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1 3 5 7");
    }

    @Test
    void aFailedStatementKeepsNoRows() throws Exception {
        pair.evaluate(db -> fails(db, "INSERT OR FAIL INTO t (v) VALUES (1), (2), (1)", "UNIQUE"));
        pair.evaluate(db -> fails(db, "INSERT OR IGNORE INTO t VALUES (1, 1), ('x', 2)", "mismatch"));
        pair.evaluate("CREATE TABLE u (v UNIQUE ON CONFLICT FAIL)");
        pair.evaluate(db -> fails(db, "INSERT INTO u VALUES (1), (1)", "UNIQUE"));
        assertThat(pair.replicated("SELECT v FROM t UNION SELECT v FROM u")).isEmpty();
    }

    @Test
    void theLastRowIdAndTheCountersAreThoseOfTheLeader() throws Exception {
        pair.evaluate(
                "BEGIN",
                "INSERT INTO t VALUES (40, 1), (41, 2)",
                "ROLLBACK",
                insert("last_insert_rowid() || '/' || changes()"));
        pair.evaluate("CREATE TABLE u (a DEFAULT (last_insert_rowid()), b DEFAULT (total_changes()))");
        pair.evaluate("BEGIN", "INSERT INTO t VALUES (77, 1)", "ROLLBACK", "INSERT INTO u DEFAULT VALUES");
        assertThat(pair.replicated("SELECT v, a FROM t, u")).isEqualTo("41/2|77");
    }

    @Test
    void randomValuesDoNotDependOnReads() throws Exception {
        pair.evaluate(db -> {
            ResultSet open = db.createStatement().executeQuery(numbers(3) + "SELECT random() FROM n");
            while (open.next()) {
                rows(db, "INSERT INTO t (v) VALUES (random()), (randomblob(32)), (randomblob('32'))");
            }
        });
        assertThat(pair.replicated("SELECT count(DISTINCT v), max(length(v)) FROM t"))
                .isEqualTo("9|32");
    }

    @Test
    void anOpenResultOfAWriteBlocksNoSavepoint() throws Exception {
        pair.evaluate(db -> {
            db.createStatement().executeQuery("PRAGMA journal_mode");
            db.createStatement().executeQuery("EXPLAIN " + insert(0));
            ResultSet open =
                    db.createStatement().executeQuery("INSERT INTO t (v) VALUES (1), (2) RETURNING v * 10 AS x");
            while (open.next()) {
                rows(db, "SAVEPOINT a", insert(open.getInt("x")), "RELEASE a");
            }
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2 10 20");
    }

    @Test
    void eachParameterIsConvertedOnce() throws Exception {
        pair.evaluate(db -> {
            AtomicInteger counter = new AtomicInteger(5);
            PreparedStatement insert = db.prepareStatement("INSERT INTO t (v) VALUES (?), (?), (?), (?), (?)");
            insert.setObject(1, counter);
            insert.setTimestamp(2, new Timestamp(1_234));
            insert.setBinaryStream(3, new ByteArrayInputStream(new byte[] {1, 2}), 2);
            insert.setCharacterStream(4, new StringReader("a\uD800"), 2);
            insert.setFloat(5, 1.5f);
            counter.set(6);
            insert.execute();
        });
        assertThat(pair.replicated("SELECT quote(v) FROM t ORDER BY id")).isEqualTo("'5' 1234 X'0102' 'a?' 1.5");
    }

    @Test
    void fullTextIndexesDoNotDependOnBatches() throws Exception {
        pair.migrate("CREATE VIRTUAL TABLE f USING fts5(v); CREATE VIRTUAL TABLE g USING fts4(v)");
        for (int i = 0; i < 3; i++) {
            pair.evaluate(
                    "INSERT INTO f VALUES ('a b')", "INSERT INTO g VALUES ('a')", "INSERT INTO f VALUES (changes())");
        }
        assertThatThrownBy(() -> pair.evaluate("SELECT optimize(g) FROM g LIMIT 1"))
                .hasMessageContaining("A SELECT has changed");
        assertThat(pair.replicated("SELECT rowid FROM f('1')")).isEqualTo("2 4 6");
    }

    @Test
    void aFullTextIndexNoticesWritesToItsOwnTables() throws Exception {
        pair.migrate("CREATE VIRTUAL TABLE f USING fts5(v); INSERT INTO f VALUES ('a')");
        pair.evaluate("INSERT INTO f_config VALUES ('pgsz', 64)");
        pair.replicate();
        pair.evaluate(numbers(99) + "INSERT INTO f SELECT i FROM n");
        assertThat(pair.replicated("SELECT count(*) > 8 FROM f_data")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fts3", "fts4", "fts5"})
    void aFullTextIndexKeepsTheGeneratedKey(String module) throws Exception {
        pair.migrate("CREATE VIRTUAL TABLE f USING " + module + "(v);"
                + "CREATE TRIGGER g AFTER INSERT ON t BEGIN INSERT INTO f VALUES (new.v); END");
        pair.evaluate(db -> {
            PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (41, 'a')");
            assertThat(insert.executeUpdate()).isEqualTo(1);
            assertThat(insert.getGeneratedKeys().getLong(1)).isEqualTo(41);
            rows(db, insert("last_insert_rowid()"));
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("a 41");
    }

    @Test
    void aFullTextIndexForgetsAnOptionThatWasRolledBack() throws Exception {
        pair.migrate("CREATE VIRTUAL TABLE f USING fts5(a, b); INSERT INTO f VALUES ('x', 'y'), ('y', 'x')");
        pair.evaluate(
                "BEGIN",
                "INSERT INTO main.\"f\" (f, rank) VALUES ('rank', 'bm25(1, 9)')",
                "SELECT * FROM f('x')",
                "ROLLBACK");
        pair.evaluate("INSERT INTO t (v) SELECT rowid FROM f('x') ORDER BY rank");
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2");
    }

    @Test
    void aTableCannotGetRandomColumnNames() throws Exception {
        String fiveIds = "CREATE TABLE u AS SELECT id AS \"12:30\", id, id, id, id, id";
        pair.evaluate(db -> fails(db, fiveIds + ", id FROM t", "at random"));
        pair.evaluate(fiveIds + " FROM t");
        assertThat(pair.leader.<String>inspect(pair.attempt, db -> rows(db, "SELECT name FROM pragma_table_info('u')")))
                .isEqualTo("12:30 id id:1 id:2 id:3 id:4");
    }

    @Test
    void theClockGivesTheDateOfTheAttempt() throws Exception {
        pair.migrate("""
                CREATE TABLE u (a DEFAULT CURRENT_TIMESTAMP, b DEFAULT (unixepoch('subsec')), c DEFAULT (strftime('%f')));
                CREATE VIEW today AS SELECT date('NOW', '+1 day') || CURRENT_TIME AS d;
                CREATE TRIGGER g AFTER INSERT ON u BEGIN INSERT INTO t (v) SELECT d FROM today; END;
                INSERT INTO u DEFAULT VALUES""");
        pair.evaluate(db -> assertThat(rows(db, "SELECT timediff('now', CURRENT_DATE), time('now', 'utc')"))
                .isEqualTo("+0000-00-00 04:05:06.789|04:05:06"));
        pair.evaluate("INSERT INTO u DEFAULT VALUES");
        assertThat(pair.replicated("SELECT u.*, v FROM u JOIN t ON id = u.rowid, today"))
                .isEqualTo("2001-02-03 04:05:06|981173106.789|06.789|2001-02-0404:05:06"
                        + " 2001-02-03 04:05:07|981173107.789|07.789|2001-02-0404:05:07");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE u (d); CREATE INDEX i ON u (date(d))",
                "CREATE TABLE u (d PRIMARY KEY) WITHOUT ROWID; CREATE INDEX i ON u (date(d || ''))",
                "CREATE TABLE u (d); CREATE INDEX i ON U (d) WHERE d < date('now')",
                "CREATE TABLE u (d); CREATE INDEX i ON u (time('12:00', 'localtime') || d)",
                "CREATE TABLE u (d, g AS (1 + \"unixepoch\"()))",
                "CREATE TABLE u (d, g GENERATED ALWAYS AS (date(d)) STORED)"
            })
    void indexesAndGeneratedColumnsCannotReadTheClock(String schema) throws Exception {
        pair.migrate(schema);
        pair.evaluate(db -> fails(db, "INSERT INTO u (d) VALUES ('now')", "non-deterministic use"));
        assertThat(pair.replicated("SELECT count(*) FROM u")).isEqualTo("0");
    }

    @Test
    void anIndexMayConvertAStoredTime() throws Exception {
        pair.evaluate("CREATE INDEX i ON t (date(v))", insert("date('now')"));
        pair.evaluate(db -> fails(db, "CREATE INDEX j ON t (julianday() - julianday(v))", "non-deterministic use"));
        assertThat(pair.replicated(VALUES)).isEqualTo("2001-02-03");
    }

    @Test
    void aDeferredViolationFailsOnlyItsHandler() throws Exception {
        pair.migrate(DEFERRED);
        pair.evaluate("INSERT INTO c VALUES (1)", insert(1));
        assertThatThrownBy(() -> pair.evaluate("INSERT INTO c VALUES (2)")).hasMessageContaining("FOREIGN KEY");
        pair.evaluate(db -> {
            rows(db, "BEGIN", "INSERT INTO c VALUES (3)");
            fails(db, "COMMIT", "FOREIGN KEY");
            rows(db, "INSERT INTO t VALUES (3, 3)", "COMMIT");
        });
        assertThat(RecordedPair.<String>read(pair.leader, db -> rows(db, VALUES)))
                .isEmpty();
        assertThat(pair.replicated("SELECT * FROM c")).isEqualTo("1 3");
    }

    @Test
    void repairingOldViolationsExcusesNoLaterHandler() throws Exception {
        pair.migrate(DEFERRED + "; INSERT INTO c VALUES (1), (1)");
        // SQLite counts one violation and three repairs.
        assertThatThrownBy(() -> pair.evaluate("INSERT INTO c VALUES (1)", insert(1)))
                .hasMessageContaining("FOREIGN KEY");
        assertThatThrownBy(() -> pair.evaluate("INSERT INTO c VALUES (9)")).hasMessageContaining("FOREIGN KEY");
        pair.evaluate("DELETE FROM c");
        assertThat(pair.replicated("SELECT * FROM c")).isEmpty();
    }

    @Test
    void aRepairAfterDeferringHasBegunFailsNoCommit() throws Exception {
        pair.migrate(DEFERRED);
        // SQLite counts the violation and its repair separately. Whether that passes depends on its version.
        Throwable thrown = catchThrowable(
                () -> pair.evaluate("INSERT INTO c VALUES (1)", "PRAGMA defer_foreign_keys = ON", insert(1)));
        assertThat(pair.replicated("SELECT * FROM c")).isEqualTo(thrown == null ? "1" : "");
    }

    @Test
    void deferringForeignKeysEndsWithTheHandler() throws Exception {
        pair.migrate("CREATE TABLE c (p REFERENCES t)");
        pair.evaluate("PRAGMA defer_foreign_keys = ON", "INSERT INTO c VALUES (1)", insert(1));
        pair.evaluate(db -> fails(db, "INSERT INTO c VALUES (2)", "FOREIGN KEY"));
        assertThatThrownBy(() -> pair.evaluate(
                        "PRAGMA defer_foreign_keys = 1", "INSERT INTO c VALUES (2)", "PRAGMA defer_foreign_keys = 0"))
                .hasMessageContaining("FOREIGN KEY");
        assertThat(pair.replicated("SELECT * FROM c")).isEqualTo("1");
    }

    @Test
    void recursiveTriggersApplyOnlyToTheHandlerThatTurnsThemOn() throws Exception {
        pair.migrate("CREATE TRIGGER g AFTER INSERT ON t WHEN new.v % 10 < 3 BEGIN " + insert("new.v + 1") + "; END");
        pair.evaluate("PRAGMA recursive_triggers = true", insert(1));
        pair.evaluate(insert(11));
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2 3 11 12");
    }

    @Test
    void orRollbackUndoesOnlyItsOwnTransaction() throws Exception {
        pair.evaluate(insert(1));
        pair.evaluate(db -> {
            rows(db, insert(2), "BEGIN", insert(3));
            fails(db, "INSERT OR ROLLBACK INTO t (v) VALUES (1)", "UNIQUE");
            rows(db, insert(4));
        });
        assertThatThrownBy(() -> pair.evaluate(insert(5), "INSERT OR ROLLBACK INTO t (v) VALUES (1)"))
                .hasMessageContaining("UNIQUE");
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2 4");
    }

    @Test
    void rebuildingATableAloneKeepsItsChildren() throws Exception {
        pair.migrate("CREATE TABLE c (p REFERENCES t ON DELETE CASCADE); INSERT INTO c VALUES (1);" + insert(1));
        pair.migrate(
                "CREATE TABLE n (id INTEGER PRIMARY KEY); INSERT INTO n SELECT id FROM t; DROP TABLE t; ALTER TABLE n RENAME TO t");
        assertThat(pair.replicated("SELECT * FROM c")).isEqualTo("1");
        pair.evaluate("DELETE FROM t");
        assertThat(pair.replicated("SELECT * FROM c")).isEmpty();
    }

    @Test
    void statisticsGiveEveryMemberTheSamePlan() throws Exception {
        pair.migrate("CREATE TABLE u (a, b, c); CREATE INDEX a ON u (a); CREATE INDEX b ON u (b);" + numbers(50)
                + "INSERT INTO u SELECT i, 51 - i, i FROM n");
        pair.evaluate(insert(0));
        pair.evaluate("ANALYZE");
        pair.replicate();
        pair.evaluate("DELETE FROM sqlite_stat4", "DELETE FROM sqlite_stat1");
        pair.replicate();
        pair.evaluate("INSERT INTO t (v) SELECT c FROM u WHERE a < 4 AND b > 0");
        assertThat(pair.replicated("SELECT count(*) FROM t")).isEqualTo("4");
    }

    @Test
    void aPlanDoesNotDependOnWhenItsStatementWasFirstUsed() throws Exception {
        pair.migrate("CREATE TABLE u (a, b, c); CREATE INDEX a ON u (a); CREATE INDEX b ON u (b);" + numbers(500)
                + "INSERT INTO u SELECT unixepoch() + i, -i, i FROM n; ANALYZE");
        String copy = "INSERT INTO t (v) SELECT c FROM u WHERE a < unixepoch('now') AND b > -40";
        pair.evaluate(copy);
        pair.replicate();
        pair.attempt = new TestAttempt(TestAttempt.DATE_MS + 900_000);
        pair.evaluate(copy);
        assertThat(pair.replicated("SELECT count(*) FROM t")).isEqualTo("39");
    }

    @Test
    void aTemporaryTableMustNotOutliveItsHandler() throws Exception {
        assertThatThrownBy(() -> pair.evaluate("CREATE TEMP TABLE x (v)")).hasMessageContaining("temporary table");
        pair.evaluate("CREATE TEMP TABLE x AS SELECT 5", insert("(SELECT * FROM x)"), "DROP TABLE x");
        assertThat(pair.replicated(VALUES)).isEqualTo("5");
    }

    @Test
    void theHighestRowIdIsRejected() throws Exception {
        pair.evaluate(db -> fails(db, "INSERT INTO t VALUES (" + Long.MAX_VALUE + ", 1)", "row ids at random"));
        pair.evaluate(insert(2));
        assertThat(pair.replicated("SELECT * FROM t")).isEqualTo("1|2");
    }

    @Test
    void writesCannotUsePandosTablesOrTheMembersFiles() throws Exception {
        pair.evaluate(db -> {
            fails(db, "DELETE FROM 'pando_records'", "belongs to Pando");
            fails(db, "CREATE TABLE pando_chunks (v)", "belongs to Pando");
            fails(db, "DROP TABLE main.[PANDO_records]", "belongs to Pando");
            fails(db, "CREATE TABLE 'pando_local'.x (v)", "belongs to Pando");
            fails(db, "CREATE TRIGGER g AFTER INSERT ON t BEGIN DELETE FROM pando_records; END", "belongs to Pando");
            fails(db, insert("(SELECT * FROM pragma_page_count)"), "differs between members");
            fails(db, "ATTACH ':memory:' AS x", "does not allow ATTACH");
            fails(db, "VACUUM INTO 'x'", "does not allow VACUUM INTO");
            fails(db, "backup to x", "does not allow BACKUP");
            fails(db, "SELECT * FROM pragma_optimize", "writes");
            fails(db, "EXPLAIN PRAGMA writable_schema = ON", "cannot explain");
            fails(db, "PRAGMA writable_schema = ON", "writable_schema is not supported");
            fails(db, "DELETE FROM sqlite_schema", "may not be modified");
            rows(db, insert("'pando_records'"));
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("pando_records");
    }

    @Test
    void aMemberWithOtherRowsFailsToApplyAnUncheckedWrite() throws Exception {
        pair.close();
        pair = new RecordedPair(dir.resolve("old"), "CREATE TABLE t (v)", DatabaseOptions.DEFAULT, 5);
        pair.evaluate(insert(1));
        byte[] changes = pair.evaluate("DELETE FROM t");
        pair.leader.rollBack();
        assertThatThrownBy(() -> pair.leader.apply(changes, 0)).hasMessageContaining("0 rows on this member, but 1");
    }
}
