package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.NOT_ALLOWED;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static java.sql.DriverManager.getConnection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.NoNetwork;
import dev.pando.service.Command;
import dev.pando.service.Service;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the URLs that plain SQLite keeps in memory. */
@Tag("real-clock")
@Tag("extended")
final class ThrowawayTest {
    private static final String PRIVATE = "jdbc:pando::memory:";
    private static final String SHARED = "jdbc:pando:file:throwaway?mode=memory&cache=shared";
    private static final String CREATE = "CREATE TABLE t (a)";
    private static final String TABLES = "SELECT name FROM sqlite_master";

    @TempDir
    Path dir;

    record Insert(int value) implements Command<Integer> {}

    @AfterEach
    void stop() {
        PandoDriver.stop(SHARED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            :memory:                            | :memory:
            file::memory:                       | file::memory:
            file::memory:?cache=shared          | file::memory:?mode=memory&cache=shared
            file::memory:?cache=shared          | :memory:?foreign_keys=on
            file:a?mode=memory                  | file:a?mode=memory
            file:a?mode=memory&cache=shared     | file:%61?cache=shared&mode=memory&foreign_keys=on
            file:a?mode=memory&cache=shared     | file:./a?mode=memory&cache=shared
            file:a?mode=memory&cache=shared     | file:a?mode=memory&cache=private
            file:/a?mode=memory&cache=shared    | file:///a?mode=memory&cache=shared
            file:?mode=memory&cache=shared      | file:?mode=memory&cache=shared
            file:a?mode=memory&open_mode=131142 | file:a?mode=memory&cache=shared
            file:/a?vfs=memdb                   | file:/a?vfs=memdb
            file:a?vfs=memdb                    | file:a?vfs=memdb
            """)
    void connectionsShareADatabaseAsInPlainSqlite(String first, String second) throws SQLException {
        assertThat(tablesSeen("jdbc:pando:" + first, "jdbc:pando:" + second))
                .isEqualTo(tablesSeen("jdbc:sqlite:" + first, "jdbc:sqlite:" + second));
    }

    /** Returns what a second connection sees while the first is open, after it has closed, and after both have. */
    private static List<String> tablesSeen(String firstUrl, String secondUrl) throws SQLException {
        List<String> seen = new ArrayList<>();
        try (Connection second = getConnection(secondUrl)) {
            try (Connection first = getConnection(firstUrl)) {
                rows(first, CREATE);
                seen.add(rows(second, TABLES));
            }
            seen.add(rows(second, TABLES));
        }
        try (Connection later = getConnection(firstUrl)) {
            seen.add(rows(later, TABLES));
        }
        return seen;
    }

    @Test
    void rulesOfProductionApply() throws SQLException {
        try (Connection db = getConnection(PRIVATE)) {
            failsWith(NOT_ALLOWED, () -> rows(db, "ATTACH ':memory:' AS other"));
        }
    }

    @Test
    void transactionOfSeveralEntriesCommits() throws SQLException {
        try (Connection db = getConnection(PRIVATE)) {
            rows(db, CREATE, "INSERT INTO t VALUES (randomblob(3000000))");

            assertThat(rows(db, "SELECT length(a) FROM t")).isEqualTo("3000000");
        }
    }

    @Test
    void connectionThatOutlivesAStopDoesNotEndTheNextDatabase() throws SQLException {
        Connection stale = getConnection(SHARED);
        rows(stale, CREATE);
        PandoDriver.stop(SHARED);

        try (Connection db = getConnection(SHARED)) {
            stale.close();

            assertThat(rows(db, CREATE, TABLES)).isEqualTo("t");
        }
    }

    @Test
    void abortAndRejectedConnectionDoNotKeepTheDatabase() throws SQLException {
        Connection aborted = getConnection(SHARED);
        rows(aborted, CREATE);
        assertThatThrownBy(() -> getConnection(SHARED + "&lease=1s")).hasMessageContaining("other options: lease");
        aborted.abort(Runnable::run);

        try (Connection db = getConnection(SHARED)) {
            assertThat(rows(db, TABLES)).isEmpty();
        }
    }

    @Test
    void connectionsThatRaceWithTheLastCloseWork() throws Exception {
        List<Future<Boolean>> threads = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            threads.add(elsewhere(() -> {
                for (int round = 0; round < 5; round++) {
                    try (Connection db = getConnection(SHARED)) {
                        rows(db, "CREATE TABLE IF NOT EXISTS t (a)", "INSERT INTO t VALUES (1)");
                    }
                }
                return true;
            }));
        }

        for (Future<Boolean> thread : threads) {
            assertThat(thread.get()).isTrue();
        }
    }

    @Test
    void startedMemberKeepsTheDatabaseAndStaysOutOfItsConfiguredCluster() throws SQLException {
        Service service = PandoDriver.service().command("insert", Insert.class);
        var handlers = service.transactional(PandoDriver.database(SHARED))
                .onCommand(
                        Insert.class,
                        (db, insert) ->
                                db.createStatement().executeUpdate("INSERT INTO t VALUES (" + insert.value() + ")"));
        RaftOptions options =
                handlers.register(Raft.options().dataDir(dir.resolve("data")).peers("localhost:1"));

        for (int run = 1; run <= 2; run++) {
            try (Member member = PandoDriver.start(SHARED, options)) {
                try (Connection db = getConnection(SHARED)) {
                    rows(db, CREATE);
                }
                service.of(member).submit(new Insert(run));

                try (Connection db = getConnection(SHARED)) {
                    assertThat(rows(db, "SELECT a FROM t")).isEqualTo(Integer.toString(run));
                }
                assertThat(member.self().address()).isEqualTo(NoNetwork.ADDRESS);
            }
        }
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void sharedDatabaseIsExportedOnlyWhileItExists() throws SQLException {
        Path file = dir.resolve("copy.db");
        try (Connection db = getConnection(SHARED)) {
            rows(db, CREATE);
            PandoDriver.export(SHARED, file);
        }

        try (Connection copy = getConnection("jdbc:sqlite:" + file)) {
            assertThat(rows(copy, TABLES)).isEqualTo("t");
        }
        assertThatThrownBy(() -> PandoDriver.export(SHARED, dir.resolve("late.db")))
                .hasMessageContaining("before its last connection closes");
    }

    @Test
    void callsThatCannotReachAPrivateDatabaseShowTheSharedUrl() {
        String remedy = "jdbc:pando:file:test?mode=memory&cache=shared";

        assertThatThrownBy(() -> PandoDriver.start(PRIVATE, Raft.options())).hasMessageContaining(remedy);
        assertThatThrownBy(() -> PandoDriver.database(PRIVATE)).hasMessageContaining(remedy);
        assertThatThrownBy(() -> PandoDriver.export(PRIVATE, dir.resolve("copy.db")))
                .hasMessageContaining(remedy);
    }
}
