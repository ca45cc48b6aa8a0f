package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what pragmas report with plain sqlite-jdbc. */
@Tag("real-clock")
@Tag("extended")
final class PragmaValuesTest {
    private static final String OPTIONS = "?foreign_keys=true&busy_timeout=40000&journal_mode=WAL&synchronous=NORMAL";

    /** These describe the member's file or process, or do maintenance. */
    private static final Set<String> OF_THE_MEMBER = Set.of(
            "auto_vacuum",
            "cache_spill",
            "database_list",
            "function_list",
            "incremental_vacuum",
            "module_list",
            "optimize",
            "page_count",
            "schema_version",
            "table_list",
            "wal_checkpoint");

    private static final List<String> ASSIGNMENTS = List.of(
            "\"foreign_keys\" = 'off'",
            "main.recursive_triggers(1)",
            "[legacy_alter_table] = yes",
            "busy_timeout = 50000",
            "analysis_limit = 400",
            "analysis_limit = -1",
            "automatic_index = off",
            "cache_size = -64000",
            "temp.cache_size = 5",
            "cell_size_check = on",
            "checkpoint_fullfsync = 1",
            "empty_result_callbacks = true",
            "fullfsync = on",
            "journal_size_limit = 0x100000",
            "mmap_size = 30000000000",
            "read_uncommitted = 1",
            "synchronous = EXTRA",
            "temp_store = memory",
            "threads = 100",
            "wal_autocheckpoint = -5");

    private interface Script {
        List<String> run(Connection db, Connection other) throws SQLException;
    }

    @TempDir
    Path dir;

    private void isAsOnSqlite(Script script) throws SQLException {
        List<String> expected = runOn("jdbc:sqlite:" + dir.resolve("plain.db") + OPTIONS, script);
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir.resolve("data") + OPTIONS)) {
            assertThat(runOn(source.getUrl(), script)).containsExactlyElementsOf(expected);
        }
    }

    private static List<String> runOn(String url, Script script) throws SQLException {
        try (Connection db = DriverManager.getConnection(url);
                Connection other = DriverManager.getConnection(url)) {
            rows(db, "CREATE TABLE t (v)");
            return script.run(db, other);
        }
    }

    private static String outcomeOf(Connection db, String sql) {
        try (Statement statement = db.createStatement()) {
            boolean hasRows = statement.execute(sql);
            if (!hasRows) {
                return sql + ": no result";
            }
            ResultSet result = statement.getResultSet();
            return sql + ": " + result.getMetaData().getColumnName(1) + " = " + Sql.text(result);
        } catch (SQLException e) {
            return sql + ": error " + e.getErrorCode();
        }
    }

    private static void readAll(Connection db, List<String> outcomes) throws SQLException {
        List<String> forms = List.of(
                "PRAGMA %s",
                "pragma \"main\".'%s';",
                "SELECT * FROM pragma_%s",
                "WITH one AS (SELECT 1) SELECT p.* FROM one, main.\"PRAGMA_%s\"() AS p");
        for (String name : rows(db, "PRAGMA pragma_list").split(" ", -1)) {
            if (!OF_THE_MEMBER.contains(name) && !name.equals("data_version")) { // only its changes have a meaning
                forms.forEach(form -> outcomes.add(outcomeOf(db, form.formatted(name))));
            }
        }
    }

    @Test
    void everyPragmaReportsTheConnectionsValueInEveryForm() throws SQLException {
        isAsOnSqlite((db, other) -> {
            List<String> outcomes = new ArrayList<>();
            readAll(db, outcomes);
            ASSIGNMENTS.forEach(assignment -> outcomes.add(outcomeOf(db, "PRAGMA " + assignment)));
            readAll(db, outcomes);
            readAll(other, outcomes);
            rows(db, "BEGIN", "INSERT INTO t VALUES (1)", "PRAGMA defer_foreign_keys = ON", "PRAGMA query_only = ON");
            readAll(db, outcomes);
            rows(db, "COMMIT");
            readAll(db, outcomes);
            return outcomes;
        });
    }

    /** Tells for each statement whether the version has changed since the statement before. */
    private static final class Poll {
        final List<String> changes = new ArrayList<>();
        private final Connection db;
        private final String query;
        private String version;

        Poll(Connection db, String query) throws SQLException {
            this.db = db;
            this.query = query;
            this.version = rows(db, query);
        }

        void after(Connection actor, String... statements) throws SQLException {
            for (String sql : statements) {
                rows(actor, sql);
                String next = rows(db, query);
                changes.add(sql + (next.equals(version) ? ": same" : ": changed"));
                version = next;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRAGMA data_version", "SELECT data_version FROM pragma_data_version"})
    void dataVersionChangesWhenAnotherConnectionHasCommitted(String query) throws SQLException {
        isAsOnSqlite((db, other) -> {
            Poll poll = new Poll(db, query);
            poll.after(db, "INSERT INTO t VALUES (1)", "BEGIN", "DELETE FROM t", "COMMIT");
            poll.after(other, "INSERT INTO t VALUES (2)", "ANALYZE", "SELECT * FROM t", "CREATE TABLE u (v)");
            poll.after(other, "BEGIN", "DELETE FROM t", "ROLLBACK", "BEGIN IMMEDIATE", "COMMIT");
            rows(other, "INSERT INTO t VALUES (3)");
            poll.after(db, "INSERT INTO t VALUES (4)", "PRAGMA query_only = ON", "BEGIN");
            poll.after(other, "INSERT INTO t VALUES (5)");
            poll.after(db, "COMMIT");
            return poll.changes;
        });
    }
}
