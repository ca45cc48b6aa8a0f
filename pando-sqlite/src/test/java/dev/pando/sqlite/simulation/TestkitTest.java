package dev.pando.sqlite.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.TestCluster;
import dev.pando.testkit.Violation;
import dev.pando.testsupport.RealClock;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A user's transactional service works in the testkit, although its handlers are random and throw. */
@Tag("slow")
@Tag("real-clock")
final class TestkitTest {
    record Add(String text) implements Command<String> {}

    record Select(String sql) implements Query<String> {}

    private static final Service NOTES =
            Service.named("notes").command("add", Add.class).query("select", Select.class);
    private static final Sqlite DATABASE =
            Sqlite.schema("CREATE TABLE note (id TEXT PRIMARY KEY, text TEXT, created DEFAULT CURRENT_TIMESTAMP)");
    private static final List<String> QUERIES = List.of(
            "SELECT count(*) || max(id) || max(created) FROM note",
            "SELECT text FROM note ORDER BY random() LIMIT 1",
            "SELECT julianday('now')");

    private static String add(Connection db, Add add) throws SQLException {
        String id = UUID.randomUUID() + " " + Instant.now();
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO note (id, text) VALUES (?, ?)")) {
            insert.setString(1, id);
            insert.setString(2, add.text());
            insert.executeUpdate();
        }
        if (add.text().equals("0")) {
            throw new IllegalStateException("No note " + id);
        }
        return id;
    }

    private static String select(Connection db, Select select) throws SQLException {
        try (PreparedStatement query = db.prepareStatement(select.sql());
                ResultSet rows = query.executeQuery()) {
            return rows.next() ? String.valueOf(rows.getString(1)) : "";
        }
    }

    private static Handlers<Connection, Connection> release(
            Sqlite database, Handlers.Handler<Connection, Select, String> query) {
        return NOTES.transactional(database)
                .onCommand(Add.class, TestkitTest::add)
                .onQuery(Select.class, query);
    }

    private static Handlers<Connection, Connection> release(Sqlite database) {
        return release(database, TestkitTest::select);
    }

    private static MachineSimulation<Command<?>, ?> simulation(Handlers<?, ?> handlers) {
        return MachineSimulation.of(handlers.machine(), random -> new Add(Integer.toString(random.nextInt(5))))
                .queries(NOTES.queryType(), random -> new Select(QUERIES.get(random.nextInt(QUERIES.size()))))
                .seeds(1);
    }

    @Test
    void testClusterUsesTheRealDateAndSurvivesACrash() {
        long startSeconds = Instant.now().getEpochSecond();
        try (TestCluster cluster = TestCluster.start(
                release(DATABASE).register(Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT)))) {
            ServiceClient notes = NOTES.of(cluster.newClient());
            assertThatThrownBy(() -> notes.submit(new Add("0"))).isInstanceOf(CommandRejectedException.class);
            String id = notes.submit(new Add("a"));

            Member leader = cluster.awaitLeader();
            cluster.crash(leader);
            ServiceClient restarted = NOTES.of(cluster.restart(leader));

            assertThat(restarted.read(new Select("SELECT group_concat(id) FROM note")))
                    .isEqualTo(id);
            assertThat(Long.parseLong(restarted.read(new Select("SELECT unixepoch(created) FROM note"))))
                    .isBetween(startSeconds, Instant.now().getEpochSecond());
        }
    }

    @Test
    void simulationAcceptsRandomHandlersAndRepeatsItsSeed() {
        MachineSimulation<?, ?> simulation =
                simulation(release(DATABASE.migration(1, "CREATE INDEX by_text ON note (text)")));

        List<SimulationResult> results = simulation.seeds(2).run();

        assertThat(results.get(0).operations()).isGreaterThan(100);
        assertThat(simulation.run().get(0).traceHash()).isEqualTo(results.get(0).traceHash());
    }

    @Test
    void newReleaseMayChangeResultsAndMigrate() {
        Sqlite migrated = DATABASE.migration(1, "ALTER TABLE note ADD tag").migration(2, "UPDATE note SET tag = 1");

        assertThat(simulation(release(DATABASE))
                        .upgradeTo(release(migrated, (db, select) -> "changed").machine())
                        .run())
                .hasSize(1);
    }

    @Test
    void migrationThatFailsOnTheSimulatedDataIsFound() {
        Handlers<?, ?> next = release(DATABASE.migration(1, "CREATE UNIQUE INDEX by_text ON note (text)"));

        assertThatThrownBy(simulation(release(DATABASE)).upgradeTo(next.machine())::run)
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("MigrationFailed", "note.text");
    }

    @Test
    void queryThatNeedsItsMigrationIsFound() {
        Handlers<?, ?> next = release(
                DATABASE.migration(1, "ALTER TABLE note ADD tag"),
                (db, select) -> select(db, new Select("SELECT tag FROM note")));

        assertThatThrownBy(simulation(release(DATABASE)).upgradeTo(next.machine())::run)
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("IncompatibleRelease", "no such column: tag");
    }

    @Test
    void queryThatDependsOnItsMemberIsFound() {
        Handlers<?, ?> local =
                release(DATABASE, (db, select) -> db.getMetaData().getURL());

        assertThatThrownBy(simulation(local)::run).isInstanceOf(Violation.class).hasMessageContaining("Divergence");
    }

    @Test
    void upgradeCannotChangeTheMode() {
        Handlers<?, ?> onHeap = NOTES.onHeap(Ledger.OrdinaryState::new)
                .onCommand(Add.class, (state, add) -> "")
                .onQuery(Select.class, (state, select) -> "");

        assertThatThrownBy(() -> simulation(onHeap).upgradeTo(release(DATABASE).machine()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("import");
    }
}
