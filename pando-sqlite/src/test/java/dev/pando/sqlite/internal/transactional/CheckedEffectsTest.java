package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.internal.service.EffectMismatchException;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.ChangesReader;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a member notices when its replay of a leader's SQL gives other rows, as it may with another version of
 * SQLite. The function {@code f} simulates that: {@code f('x')} is 1 on the members {@code leader} and {@code same},
 * but 2 on {@code other}. Any other argument is returned unchanged.
 */
@Tag("extended")
final class CheckedEffectsTest {
    private static final Sqlite SCHEMA = Sqlite.schema("""
            CREATE TABLE t (id INTEGER PRIMARY KEY, v);
            CREATE TABLE k (a TEXT, b BLOB DEFAULT x'00ff', v, PRIMARY KEY (a, b)) WITHOUT ROWID;
            CREATE TABLE docs_stat (k TEXT, v, PRIMARY KEY (k COLLATE NOCASE)) WITHOUT ROWID;
            CREATE TABLE stored (v, g AS (f(v)) STORED);
            CREATE TABLE computed (v, g AS (f(v)));
            CREATE TABLE hiding (rowid, _rowid_, v);
            CREATE TABLE audited (v);
            CREATE TRIGGER audit AFTER INSERT ON audited BEGIN INSERT INTO k (a, v) VALUES ('audit', f(new.v)); END;
            CREATE VIRTUAL TABLE docs USING fts5(body);
            CREATE VIRTUAL TABLE old_docs USING fts4(body);
            CREATE VIRTUAL TABLE boxes USING rtree(id, low, high);
            INSERT INTO t VALUES (1, '1'), (2, '2');
            INSERT INTO k (a, v) VALUES ('1', 0), ('2', 0)
            """);

    @TempDir
    Path dir;

    private MigratingStore leader;
    private MigratingStore same;
    private MigratingStore other;

    @BeforeEach
    void open() throws Exception {
        leader = open("leader", "1").migrate();
        same = open("same", "1");
        other = open("other", "2");
        leader.log.forEach(same::apply);
        leader.log.forEach(other::apply);
    }

    private MigratingStore open(String name, String resultForX) throws IOException {
        Sqlite database = SCHEMA.deterministicFunction("f", SqlFunctions.ofText(v -> v.equals("x") ? resultForX : v));
        return new MigratingStore(dir.resolve(name), database);
    }

    @AfterEach
    void close() {
        List.of(leader, same, other).forEach(MigratingStore::close);
    }

    private byte[] write(String script) throws Exception {
        leader.command(script.split(";"));
        byte[] changes = leader.log.get(leader.log.size() - 1);
        same.apply(changes);
        return changes;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t (v) VALUES (f('x'))",
                "INSERT INTO t (v) VALUES (1 + f('x') * 2.3e-16)",
                "INSERT INTO t (v) VALUES (iif(f('x') = '1', 'a', x'61'))",
                "INSERT INTO t (v) VALUES (iif(f('x') = '1', 1, 1.0))",
                "INSERT INTO t VALUES (10 + f('x'), 0)",
                "UPDATE t SET v = 7 WHERE v = f('x')",
                "DELETE FROM t WHERE v = f('x')",
                "DELETE FROM t WHERE id <= f('x')",
                "REPLACE INTO t VALUES (f('x'), 0)",
                "INSERT INTO k (a, v) VALUES ('3', f('x'))",
                "UPDATE k SET v = f('x')",
                "DELETE FROM k WHERE a = f('x')",
                "INSERT INTO docs_stat VALUES ('a', f('x'))",
                "CREATE TEMP TABLE k (v); ALTER TABLE temp.k RENAME TO y; DROP TABLE y; UPDATE k SET v = f('x')",
                "INSERT INTO stored VALUES ('x')",
                "INSERT INTO computed VALUES ('x')",
                "INSERT INTO hiding VALUES (5, 6, f('x'))",
                "INSERT INTO audited VALUES ('x')",
                "INSERT INTO docs VALUES (f('x'))",
                "INSERT INTO old_docs VALUES (f('x'))",
                "INSERT INTO boxes VALUES (1, 0, f('x'))",
                "CREATE TABLE copy AS SELECT f('x')",
                "CREATE TABLE fresh (a PRIMARY KEY, v) WITHOUT ROWID; INSERT INTO fresh VALUES (1, f('x'))",
                "ALTER TABLE k RENAME TO renamed; ALTER TABLE renamed RENAME a TO c; UPDATE renamed SET v = f('x')",
                "SAVEPOINT s; DROP TABLE k; ROLLBACK TO s; UPDATE k SET v = f('x')",
                "CREATE TEMP TABLE x AS SELECT f('x') v; INSERT INTO t (v) SELECT v FROM x; DROP TABLE x",
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000) INSERT INTO t (v) SELECT f(iif(i = 987, 'x', i)) FROM n",
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 9000) INSERT INTO t (v) SELECT f(iif(i > 8800, 'x', i)) FROM n",
                "WITH RECURSIVE n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n LIMIT 9000) INSERT INTO t SELECT iif(i = 77, -f('x'), i), 0 FROM n"
            })
    void onlyAMemberThatComputesOtherRowsDisagrees(String script) throws Exception {
        byte[] changes = write(script);

        assertThatThrownBy(() -> other.apply(changes)).isInstanceOf(EffectMismatchException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 5_000})
    void theOrderInWhichRowsChangeDoesNotCount(int rows) throws Exception {
        byte[] changes = write(RecordedFixture.numbers(rows)
                + "INSERT INTO t SELECT 2 + i, i FROM n ORDER BY i * iif(f('x') = '1', 1, -1)");

        other.apply(changes);

        assertThat(other.query("SELECT count(*) FROM t WHERE id = v + 2")).isEqualTo("" + rows);
    }

    @Test
    void aMemberThatLacksAFunctionNamesItWithTheStatementAndBothVersions() throws Exception {
        try (MigratingStore declaring = new MigratingStore(
                        dir.resolve("a"),
                        Sqlite.schema("CREATE TABLE t (v)").function("g", SqlFunctions.ofText(v -> v)));
                MigratingStore lacking = new MigratingStore(dir.resolve("b"), Sqlite.schema("CREATE TABLE t (v)"))) {
            declaring.migrate().log.forEach(lacking::apply);
            declaring.command("INSERT INTO t VALUES (g(1))");
            String version = declaring.query("SELECT sqlite_version()");

            assertThatThrownBy(() -> lacking.apply(declaring.log.get(1)))
                    .isInstanceOf(EffectMismatchException.class)
                    .hasMessageContainingAll(
                            "\"INSERT INTO t VALUES (g(1))\"",
                            "no such function: g",
                            "SQLite " + version + ", and the leader had " + version,
                            "Declare the same functions");
        }
    }

    @Test
    void keysOfTablesWithoutRowIdsLeaveNoTraceForAHandler() throws Exception {
        leader.store.evaluate(leader, db -> {
            assertThat(db.createStatement().executeUpdate("UPDATE k SET v = 1")).isEqualTo(2);
            assertThat(TestStore.rows(db, "SELECT changes()")).isEqualTo("2");
            TestStore.rows(db, "ALTER TABLE k ADD COLUMN b2", "ALTER TABLE k DROP COLUMN b2");
        });
        leader.store.rollBack();
    }

    @Test
    void newTableWithoutRowIdsAbortsNoOpenResult() throws Exception {
        byte[] changes = leader.store.evaluate(leader, db -> {
            ResultSet keys = db.createStatement().executeQuery("SELECT a FROM k UNION ALL SELECT 7 + id FROM t");
            while (keys.next()) {
                String table = "w" + keys.getString(1);
                TestStore.rows(
                        db,
                        "CREATE TABLE " + table + " (a PRIMARY KEY) WITHOUT ROWID",
                        "INSERT INTO " + table + " VALUES (1)");
            }
        });
        leader.store.rollBack();
        same.apply(changes);

        assertThat(same.query("SELECT * FROM w1, w2, w8, w9")).isEqualTo("1|1|1|1");
    }

    @Test
    void theChecksumOfAKnownWriteNeverChanges() throws Exception {
        byte[] changes =
                write("INSERT INTO k VALUES ('ü', x'01', 1.5); INSERT INTO t VALUES (9, NULL), (10, 'a'), (11, 7)");

        ChangesReader reader = new ChangesReader(changes);
        assertThat(List.of(
                        reader.next().checksum().value(),
                        reader.next().checksum().value()))
                .containsExactly(-855_800_680, 971_449_163);
    }

    @Test
    void aCheckpointIsRequestedAfterAMigrationAndAfterTheLastUncheckedWrite() throws Exception {
        Sqlite first = Sqlite.schema("CREATE TABLE t (v)");
        try (MigratingStore db = new MigratingStore(dir.resolve("a"), first)) {
            db.protocolLevel = 5;
            db.migrate().command("INSERT INTO t VALUES (1)");
            assertThat(db.log.get(1)[0]).isEqualTo(Changes.STATEMENTS);
            assertThat(db.store.takeCheckpointRequest()).isFalse();

            db.protocolLevel = 6;
            db.command("INSERT INTO t VALUES (2)");
            assertThat(db.store.takeCheckpointRequest()).isTrue();
            db.command("INSERT INTO t VALUES (3)");
            assertThat(db.store.takeCheckpointRequest()).isFalse();
        }
        try (MigratingStore db = new MigratingStore(dir.resolve("a"), first.migration(1, "DELETE FROM t")).migrate()) {
            assertThat(db.store.takeCheckpointRequest()).isTrue();
        }
    }
}
