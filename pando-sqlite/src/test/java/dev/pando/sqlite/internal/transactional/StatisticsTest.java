package dev.pando.sqlite.internal.transactional;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.sql.ResultSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code ANALYZE} and {@code PRAGMA optimize}. */
@Tag("extended")
final class StatisticsTest extends RecordedFixture {
    private static final String PLAN = "EXPLAIN QUERY PLAN SELECT * FROM jobs WHERE owner = 1 AND state = 1";

    @BeforeEach
    void createJobs() throws Exception {
        pair.migrate("CREATE TABLE jobs (owner, state); CREATE INDEX by_state ON jobs (state);"
                + " CREATE INDEX by_owner ON jobs (owner);" + numbers(500) + "INSERT INTO jobs SELECT i, 1 FROM n");
    }

    private String planAfter(String... statements) throws Exception {
        pair.evaluate(statements);
        pair.replicate();
        return RecordedPair.read(pair.leader, db -> TestStore.rows(db, PLAN));
    }

    @Test
    void queriesUseTheLatestStatistics() throws Exception {
        assertThat(planAfter("ANALYZE")).contains("by_owner");
        assertThat(planAfter("UPDATE jobs SET state = owner, owner = 1", "ANALYZE"))
                .contains("by_state");
    }

    @Test
    void queriesOfAnOnStoreServiceUseTheLatestStatistics() throws Exception {
        Sqlite database = Sqlite.schema("CREATE TABLE jobs (owner, state); CREATE INDEX by_state ON jobs (state);"
                + " CREATE INDEX by_owner ON jobs (owner);" + numbers(500) + "INSERT INTO jobs SELECT i, 1 FROM n");
        try (TestStore db = new TestStore(dir.resolve("on-store"), database).at(0)) {
            db.command("ANALYZE");
            assertThat(db.query(PLAN)).contains("by_owner");
            db.command("UPDATE jobs SET state = owner, owner = 1", "ANALYZE");
            assertThat(db.query(PLAN)).contains("by_state");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRAGMA optimize", "PRAGMA main.optimize = 0x10002", "PRAGMA optimize(65538)"})
    void optimizeAnalyzesWhatNeedsIt(String pragma) throws Exception {
        assertThat(planAfter("UPDATE jobs SET state = owner, owner = 1", pragma))
                .contains("by_state");
        assertThat(new String(pair.evaluate(pragma), UTF_8)).doesNotContain("jobs", "pando");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t (v) VALUES (%d)", "CREATE TABLE copy_%d AS SELECT * FROM jobs"})
    void analyzeAbortsNoLaterLoop(String write) throws Exception {
        pair.evaluate("ANALYZE");
        pair.replicate();
        pair.evaluate("ANALYZE");
        pair.evaluate(db -> {
            ResultSet owners = db.createStatement()
                    .executeQuery(
                            "SELECT owner, iif(owner > 1, (SELECT count(*) FROM t WHERE v = owner), 0) FROM jobs LIMIT 3");
            while (owners.next()) {
                TestStore.rows(db, write.formatted(owners.getInt(1)));
            }
        });

        assertThat(pair.replicated(
                        "SELECT count(*) + (SELECT count(*) FROM t) FROM sqlite_schema WHERE name GLOB 'copy*'"))
                .isEqualTo("3");
    }
}
