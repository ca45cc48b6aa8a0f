package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.pando.MachineContext;
import dev.pando.MachineHaltedException;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Store;
import dev.pando.sqlite.Sqlite;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a service on SQLite in real members, and in the simulator. */
@Tag("slow")
@Tag("real-clock")
final class SqliteClusterTest {
    record Run(String sql) implements Command<String> {}

    record Claim(int id) implements Command<Void> {}

    record Select(String sql) implements Query<String> {}

    static final class Taken extends RuntimeException {
        private static final long serialVersionUID = 1;

        Taken(SQLException cause) {
            super("taken", cause);
        }
    }

    private static final Service SERVICE = Service.named("sql")
            .command("run", Run.class)
            .command("claim", Claim.class)
            .query("select", Select.class)
            .error("taken", Taken.class);
    private static final String SCHEMA = "CREATE TABLE t (id INTEGER PRIMARY KEY, n)";
    private static final Sqlite FIRST = Sqlite.schema(SCHEMA);
    private static final Sqlite SECOND = FIRST.migration(1, "ALTER TABLE t ADD m; UPDATE t SET m = random()");
    private static final Select ALL = new Select("SELECT * FROM t ORDER BY id");
    private static final RaftOptions OPTIONS =
            Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).segmentBytes(1 << 20);

    @TempDir
    Path dir;

    private static Handlers<Connection, Connection> commands(
            Service service, Function<MachineContext, Store<Connection, Connection>> database) {
        return service.onStore(database)
                .onCommand(Run.class, (db, run) -> rows(db, run.sql()))
                .onVoidCommand(Claim.class, (db, claim) -> {
                    try {
                        rows(db, "UPDATE t SET n = n + 1", "INSERT INTO t (id, n) VALUES (" + claim.id() + ", 0)");
                    } catch (SQLException e) {
                        throw new Taken(e);
                    }
                });
    }

    private static Handlers<Connection, Connection> handlers(
            Service service, Function<MachineContext, Store<Connection, Connection>> database) {
        return commands(service, database).onQuery(Select.class, (db, select) -> rows(db, select.sql()));
    }

    @Test
    void rollingMigrationRunsWithoutACommandAndEndsAlikeAfterReplaysJoinsAndRestores() throws Exception {
        Service next = SERVICE.version(1);
        RaftOptions upgraded = handlers(next, SECOND).register(OPTIONS);
        Path backup = dir.resolve("backup");
        String migrated;
        try (TestCluster cluster = TestCluster.start(handlers(SERVICE, FIRST).register(OPTIONS))) {
            PandoClient client = cluster.newClient();
            ServiceClient sql = SERVICE.of(client);
            for (int i = 0; i < 3; i++) {
                cluster.member(i).compactAsync().join();
                sql.withKey("k" + i).submit(new Claim(i));
                assertThatThrownBy(() -> sql.submit(new Claim(0))).isInstanceOf(Taken.class);
                cluster.restart(cluster.member(i), upgraded);
            }
            migrated = sql.await(ALL, rows -> !rows.equals("0|2 1|1 2|0"));
            assertThat(migrated).matches("0\\|2\\|-?\\d+ 1\\|1\\|-?\\d+ 2\\|0\\|-?\\d+");

            sql.withKey("k0").submit(new Claim(0));
            cluster.restart(cluster.member(0));
            cluster.addMember(upgraded);
            assertThat(cluster.members())
                    .map(member -> next.of(member).read(ALL))
                    .containsOnly(migrated);
            try (OutputStream out = Files.newOutputStream(backup)) {
                client.backup(out);
            }
        }
        upgraded.dataDir(dir.resolve("scratch"))
                .restore("127.0.0.1:0", backup, 1)
                .close();
        try (Connection plain = DriverManager.getConnection(
                "jdbc:sqlite:" + databasesIn(dir.resolve("scratch")).get(0))) {
            assertThat(databasesIn(dir.resolve("scratch"))).hasSize(1);
            assertThat(rows(plain, ALL.sql())).isEqualTo(migrated);
        }

        RaftOptions scratch = upgraded.dataDir(dir.resolve("scratch"));
        try (Recovery recovery = scratch.recovery()) {
            recovery.advanceIndexBy(1_000_000);
            recovery.run();
        }
        try (Member recovered = scratch.resume("127.0.0.1:0")) {
            assertThat(next.of(recovered).read(ALL)).isEqualTo(migrated);
            assertThat(recovered.status().commitIndex()).isGreaterThan(1_000_000);
        }
    }

    private static List<Path> databasesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".file")).toList();
        }
    }

    @Test
    void migrationAboveTheServicesVersionFailsTheStart() {
        assertThatThrownBy(() ->
                        handlers(SERVICE, SECOND).register(OPTIONS).dataDir(dir).start("127.0.0.1:0"))
                .hasMessageContaining("Add .version(1)");
    }

    @Test
    void importedDatabaseIsMigratedAndACorruptCopyIsRepairedFromAPeer() throws Exception {
        Path source = Files.createDirectory(dir.resolve("import"));
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + source.resolve("data.db"))) {
            rows(plain, SCHEMA, "INSERT INTO t VALUES (7, 'old')");
        }
        Service next = SERVICE.version(1);
        Handlers<Connection, Connection> handlers = handlers(next, SECOND);
        RaftOptions options = handlers.register(OPTIONS);
        options.importDatabases(Map.of(handlers.machine().type(), source), dir.resolve("backup"));
        RaftOptions second = options.dataDir(dir.resolve("b"));
        try (Member a = options.dataDir(dir.resolve("a")).restore("127.0.0.1:0", dir.resolve("backup"));
                Member c = options.dataDir(dir.resolve("c"))
                        .join("127.0.0.1:0", a.self().address())) {
            String expected = next.of(c).await(ALL, rows -> rows.startsWith("7|old|"));
            second.join("127.0.0.1:0", a.self().address()).close();
            CheckpointsTest.corruptLastPage(databasesIn(dir.resolve("b")).get(0));

            try (Member b = second.resume("127.0.0.1:0")) {
                b.awaitReady(RealClock.TIMEOUT);
                assertThat(next.of(b).read(ALL)).isEqualTo(expected);
            }
        }
    }

    @Test
    void endlessQueryRunsBesideCommandsAndIsCancelled() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Throwable> ended = new CompletableFuture<>();
        Handlers<Connection, Connection> handlers = commands(SERVICE, FIRST).onQuery(Select.class, (db, select) -> {
            started.complete(true);
            ended.complete(catchThrowable(() -> rows(db, select.sql())));
            return "";
        });
        try (TestCluster cluster = TestCluster.start(1, handlers.register(OPTIONS))) {
            ServiceClient sql = SERVICE.of(cluster.member(0));
            sql.submit(new Claim(1));
            var endless = sql.readAsync(
                    new Select("WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x FROM r) SELECT count(*) FROM r"));
            started.join();
            sql.submit(new Claim(2));
            endless.cancel(false);

            assertThat(ended.join()).hasMessageContaining("interrupt");
            assertThat(sql.submit(new Run(ALL.sql()))).isEqualTo("1|1 2|0");
        }
    }

    @Test
    void deadlineRunsAndKeyExpiresWithoutACommand() {
        Service brief = SERVICE.keepKeys(Duration.ofSeconds(1), 1);
        String next = "SELECT ifnull(min(n), " + Long.MAX_VALUE + ") FROM t";
        Handlers<Connection, Connection> handlers = brief.onStore(FIRST)
                .onCommand(Run.class, (db, run) -> rows(db, run.sql()))
                .onVoidCommand(Claim.class, (db, claim, context) -> {
                    long afterExpiryMs = context.timeMs() + 2_000;
                    rows(db, "INSERT INTO t (n) VALUES (" + afterExpiryMs + ")");
                })
                .onQuery(Select.class, (db, select) -> rows(db, select.sql()))
                .onDeadline(db -> Long.valueOf(rows(db, next)), (db, context) -> rows(db, "UPDATE t SET n = NULL"));
        try (TestCluster cluster = TestCluster.start(1, handlers.register(OPTIONS))) {
            ServiceClient sql = brief.of(cluster.member(0));
            sql.withKey("k").submit(new Claim(1));

            sql.await(ALL, "1|null"::equals);

            assertThat(sql.withKey("k").submit(new Run(ALL.sql()))).isEqualTo("1|null");
        }
    }

    @Test
    void deadlineCanRollBack() {
        String next = "SELECT ifnull(min(n), " + Long.MAX_VALUE + ") FROM t";
        Handlers<Connection, Connection> handlers = handlers(SERVICE, FIRST)
                .onDeadline(db -> Long.valueOf(rows(db, next)), (db, context) -> {
                    rows(db, "UPDATE t SET id = 9");
                    db.rollback();
                    rows(db, "UPDATE t SET n = NULL");
                });
        try (TestCluster cluster = TestCluster.start(1, handlers.register(OPTIONS))) {
            ServiceClient sql = SERVICE.of(cluster.member(0));
            sql.submit(new Claim(1));

            assertThat(sql.await(ALL, rows -> rows.endsWith("null"))).isEqualTo("1|null");
        }
    }

    static List<Arguments> edits() {
        String index = "CREATE INDEX by_n ON t (n)";
        String unique = "CREATE UNIQUE INDEX by_n ON t (n)";
        return List.of(
                arguments("schema", FIRST, Sqlite.schema(SCHEMA + ";" + unique)),
                arguments("script", FIRST.migration(1, index), FIRST.migration(1, unique)),
                arguments(
                        "code", FIRST.migration(1, db -> rows(db, index)), FIRST.migration(1, db -> rows(db, unique))),
                arguments("added", FIRST, FIRST.migration(1, unique)),
                arguments("removed", FIRST.migration(1, index), FIRST));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("edits")
    void editAfterACrashHaltsTheServiceUntilItIsUndone(String kind, Sqlite deployed, Sqlite edited) {
        Service next = SERVICE.version(1);
        RaftOptions original = handlers(next, deployed).register(OPTIONS);
        try (TestCluster cluster = TestCluster.start(1, original)) {
            next.of(cluster.member(0)).submit(new Run("INSERT INTO t VALUES (1, 0), (2, 0)"));
            cluster.crash(cluster.member(0));

            Member halted =
                    cluster.restart(cluster.member(0), handlers(next, edited).register(OPTIONS));

            assertThatThrownBy(() -> next.of(halted).read(ALL), "%s", kind)
                    .isInstanceOf(MachineHaltedException.class)
                    .hasMessageContaining("Undo that edit");
            assertThat(next.of(cluster.restart(halted, original)).read(ALL)).isEqualTo("1|0 2|0");
        }
    }

    @Test
    void declaredErrorOfAQueryReachesItsCaller() {
        Handlers<Connection, Connection> handlers = commands(SERVICE, FIRST).onQuery(Select.class, (db, select) -> {
            try {
                return rows(db, select.sql());
            } catch (SQLException e) {
                throw new Taken(e);
            }
        });
        try (TestCluster cluster = TestCluster.start(1, handlers.register(OPTIONS))) {
            ServiceClient sql = SERVICE.of(cluster.member(0));

            assertThatThrownBy(() -> sql.read(new Select("SELECT json('{')"))).isInstanceOf(Taken.class);
            assertThat(sql.read(ALL)).isEmpty();
        }
    }

    private static MachineSimulation<Command<?>, ?> simulation() {
        return MachineSimulation.of(handlers(SERVICE, FIRST).machine(), random -> switch (random.nextInt(3)) {
                    case 0 -> new Claim(random.nextInt(9));
                    case 1 ->
                        new Run("INSERT OR ROLLBACK INTO t (id, n) VALUES (abs(random()) % 9, last_insert_rowid())");
                    default -> new Run("DELETE FROM t WHERE id = abs(random()) % 9 RETURNING n");
                })
                .queries(SERVICE.queryType(), random -> ALL)
                .seeds(1);
    }

    @Test
    void simulationAcceptsAMigration() {
        List<SimulationResult> results = simulation()
                .upgradeTo(handlers(SERVICE.version(1), SECOND).machine())
                .run();

        assertThat(results.get(0).operations()).isGreaterThan(100);
    }
}
