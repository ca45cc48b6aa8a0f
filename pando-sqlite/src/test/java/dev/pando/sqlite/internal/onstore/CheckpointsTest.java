package dev.pando.sqlite.internal.onstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.ConcurrentQueryable;
import dev.pando.CorruptStoreException;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.files.Checkpoints;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CheckpointsTest {
    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE t (v)");

    @TempDir
    Path live;

    @TempDir
    Path copy;

    @Test
    void checkpointKeepsRowIdsAndRecordsAndOmitsLaterCommands() throws Exception {
        try (TestStore db = new TestStore(live, DATABASE).at(0)) {
            db.command("INSERT INTO t (rowid, v) VALUES (7, 'a'), (90, 'b')");
            db.store.writeRecords(Map.of("a", new byte[] {1}, "b", new byte[0]), List.of());
            Callable<Set<Path>> task = db.store.checkpoint(copy);
            db.command("DELETE FROM t");
            db.store.writeRecords(Map.of(), List.of("a"));
            task.call();
        }
        assertThat(copy.toFile().list()).containsExactly("data.db");
        try (TestStore db = new TestStore(copy, DATABASE)) {
            assertThat(db.query("SELECT rowid, v FROM t")).isEqualTo("7|a 90|b");
            assertThat(db.store.listRecords("a", 5)).containsExactly("a", "b");
            assertThat(db.store.readRecord("a")).containsExactly(1);
        }
    }

    @Test
    void writeAheadLogIsReusedFromTheFirstBatchAfterACheckpoint() throws Exception {
        int rowBytes = 5 << 20; // more than SQLite lets its log grow
        try (TestStore db = new TestStore(live, DATABASE).at(0)) {
            db.store.checkpoint(copy).call();
            for (int i = 0; i < 4; i++) {
                db.command("INSERT INTO t VALUES (zeroblob(" + rowBytes + "))");
                db.store.endBatch();
            }
            assertThat(logBytes()).isLessThan(3L * rowBytes);
        }
    }

    @Test
    void corruptPageIsReportedAndNeverEntersACheckpoint() throws Exception {
        new TestStore(live, DATABASE).at(0).close();
        corruptLastPage(live.resolve(DatabaseFiles.DATA));

        try (TestStore db = new TestStore(live, DATABASE)) {
            assertThatThrownBy(db.store.checkpoint(copy)::call).isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(() -> db.update(
                            connection -> catchThrowable(() -> TestStore.rows(connection, "SELECT * FROM t"))))
                    .isInstanceOf(CorruptStoreException.class);
            assertThat(db.corruptions).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM t; SAVEPOINT s; ANALYZE; ROLLBACK TO s; INSERT INTO t SELECT * FROM numbers",
                "DELETE FROM t; ANALYZE; INSERT OR ROLLBACK INTO t VALUES (NULL, 0)",
                "DELETE FROM sqlite_stat1; DELETE FROM sqlite_stat4",
                "DROP TABLE sqlite_stat1; DROP TABLE sqlite_stat4"
            })
    void restartedMemberChoosesTheSamePlanAfterStatisticsHaveChanged(String change) throws Exception {
        Sqlite database = Sqlite.schema("""
                CREATE TABLE t (a NOT NULL, b);
                CREATE INDEX by_a ON t (a);
                CREATE INDEX by_b ON t (b);
                CREATE VIEW numbers AS
                  WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM r LIMIT 500) SELECT x, 1000 - x FROM r;
                INSERT INTO t SELECT * FROM numbers;
                ANALYZE;
                """);
        String unordered = "SELECT a FROM t WHERE a > 490 AND b > 0";
        try (TestStore running = new TestStore(live, database).at(0)) {
            Throwable rejection = catchThrowable(() -> running.command(change.split(";", -1)));
            assertThat(rejection != null).isEqualTo(change.contains("NULL"));
            running.store.checkpoint(copy).call();

            try (TestStore restarted = new TestStore(copy, database)) {
                assertThat(restarted.command(unordered)).isEqualTo(running.command(unordered));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"fts4", "fts5"})
    void fullTextIndexThatLagsItsTableIsNoCorruption(String module) throws Exception {
        try (TestStore db = new TestStore(live, DATABASE).at(0)) {
            db.command("CREATE VIRTUAL TABLE f USING " + module + " (v, content=t)", "INSERT INTO t VALUES ('a')");

            db.store.checkpoint(copy).call();

            assertThat(db.corruptions).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (''); ALTER TABLE t ADD k AS (v ->> 'kind')",
                "INSERT INTO t VALUES (''); ALTER TABLE t ADD k TEXT AS (v ->> 'kind')",
                "INSERT INTO t VALUES (-9223372036854775808); ALTER TABLE t ADD k INT AS (abs(v))",
                "INSERT INTO t VALUES (2e9); ALTER TABLE t ADD k TEXT AS (zeroblob(v))",
                "INSERT INTO t VALUES ('now'); ALTER TABLE t ADD k TEXT AS (date(v))",
                "CREATE VIRTUAL TABLE r USING rtree (id, a, b); INSERT INTO r VALUES (1, 2, 3); DELETE FROM r_rowid",
                "CREATE VIRTUAL TABLE r USING rtree (id, a, b); DELETE FROM r_node",
                "CREATE VIRTUAL TABLE f USING fts5 (v); INSERT INTO f VALUES ('a'); DELETE FROM f_data WHERE id > 10",
                "CREATE VIRTUAL TABLE f USING fts5 (v); INSERT INTO f VALUES ('a'); DELETE FROM f_content",
                "CREATE VIRTUAL TABLE f USING fts5 (v); DELETE FROM f_config",
                "CREATE VIRTUAL TABLE f USING fts4 (v, content=t); ALTER TABLE t RENAME TO u",
                "CREATE VIEW w AS SELECT v FROM missing"
            })
    void acceptedDataStopsNoCheckpointAndHidesNoCorruptPage(String script, @TempDir Path second) throws Exception {
        try (TestStore db = new TestStore(live, DATABASE).at(0)) {
            for (String sql : script.split(";", -1)) {
                db.command(sql);
            }
            db.command("CREATE TABLE last (v)");

            db.store.checkpoint(copy).call();

            assertThat(db.corruptions).isEmpty();
        }
        corruptLastPage(copy.resolve(DatabaseFiles.DATA));
        try (TestStore db = new TestStore(copy, DATABASE)) {
            assertThatThrownBy(db.store.checkpoint(second)::call).isInstanceOf(CorruptStoreException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"(v NOT NULL)", "(v TEXT)", "(v BLOB) STRICT", "(v CHECK (v > 5))"})
    void importedRowsThatViolateTheirTableStopNoCheckpoint(String columns) throws Exception {
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + live.resolve(DatabaseFiles.DATA))) {
            TestStore.rows(
                    plain,
                    "CREATE TABLE t (v)",
                    "INSERT INTO t VALUES (NULL), (1)",
                    "PRAGMA writable_schema = ON",
                    "UPDATE sqlite_schema SET sql = 'CREATE TABLE t " + columns + "'");
        }
        try (TestStore db = new TestStore(live, DATABASE)) {
            db.store.checkpoint(copy).call();

            assertThat(db.corruptions).isEmpty();
        }
    }

    /** Each commit and the rest of the log are small, so only the end of a batch truncates. */
    @Test
    @Tag("slow")
    void writeAheadLogOfOverlappingQueriesIsTruncatedEachTimeItReachesItsLimit() throws Exception {
        try (TestStore db = new TestStore(live, DATABASE).at(0)) {
            for (int round = 0; round < 2; round++) {
                ConcurrentQueryable.Read<String> earlier = beginCount(db);
                for (int i = 1; i < Checkpoints.BATCHES_PER_LOG_CHECK; i++) {
                    db.command("INSERT INTO t VALUES (zeroblob(5 << 20))");
                    ConcurrentQueryable.Read<String> later = beginCount(db);
                    earlier.close();
                    earlier = later;
                    db.store.endBatch();
                }
                earlier.close();
                assertThat(logBytes()).isGreaterThan(Link.LOG_LIMIT_BYTES);

                db.store.endBatch();

                assertThat(logBytes()).isZero();
            }
        }
    }

    private static ConcurrentQueryable.Read<String> beginCount(TestStore db) {
        return db.store.beginRead(connection -> TestStore.rows(connection, "SELECT count(*) FROM t"));
    }

    private long logBytes() {
        return live.resolve(DatabaseFiles.DATA + "-wal").toFile().length();
    }

    static void corruptLastPage(Path file) throws IOException {
        try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
            data.seek(data.length() - 4096);
            data.writeLong(-1);
        }
    }
}
