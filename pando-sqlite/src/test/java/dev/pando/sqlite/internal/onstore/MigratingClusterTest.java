package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Listener;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrations and imports of a transactional service on real members. */
@Tag("slow")
@Tag("real-clock")
final class MigratingClusterTest {
    record Run(String sql) implements Command<String> {}

    record Read(String sql) implements Query<String> {}

    private static final String ADDRESS = "127.0.0.1:0";
    private static final Service SERVICE =
            Service.named("sql").command("run", Run.class).query("read", Read.class);
    private static final Sqlite FIRST = Sqlite.schema("CREATE TABLE t (n)");
    private static final Read ALL = new Read("SELECT * FROM t");
    private static final Run INSERT = new Run("INSERT INTO t (n) VALUES (1) RETURNING rowid");

    @TempDir
    Path dir;

    private static RaftOptions release(Handlers<Connection, Connection> handlers) {
        return handlers.onCommand(
                        Run.class,
                        (db, run, context) -> rows(db, run.sql().replace(":now", Long.toString(context.timeMs()))))
                .onQuery(Read.class, (db, read) -> rows(db, read.sql()))
                .register(Raft.options()
                        .electionTimeout(RealClock.ELECTION_TIMEOUT)
                        .segmentBytes(1 << 20));
    }

    private static RaftOptions release(Sqlite database) {
        return release(SERVICE.transactional(database));
    }

    private static void rollOut(TestCluster cluster, Sqlite database) {
        for (Member member : cluster.members()) {
            cluster.restart(member, release(database)).awaitReady(RealClock.TIMEOUT);
        }
    }

    private static void awaitRows(Member member, String expected) {
        assertThat(SERVICE.of(member).awaitAsync(ALL, expected::equals)).succeedsWithin(RealClock.TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void afterAFailedMigrationTheOldReleaseAndACorrectedOneStart(int size) {
        CompletableFuture<Boolean> tried = new CompletableFuture<>();
        Sqlite failing = FIRST.migration(1, db -> {
            if (!rows(db, ALL.sql()).isEmpty()) {
                tried.complete(true);
            }
            rows(db, "ALTER TABLE t ADD m", "CREATE UNIQUE INDEX i ON t (n)");
        });
        try (TestCluster cluster = TestCluster.start(size, release(FIRST))) {
            SERVICE.of(cluster.member(0)).submit(new Run("INSERT INTO t VALUES (1), (1)"));
            rollOut(cluster, failing);
            assertThat(tried).succeedsWithin(RealClock.TIMEOUT);

            assertThat(SERVICE.of(cluster.member(0)).submit(INSERT)).isEqualTo("3");
            assertThat(cluster.awaitLeader().status().failures())
                    .singleElement()
                    .satisfies(failure -> {
                        assertThat(failure.kind()).isEqualTo(Status.Failure.Kind.MIGRATION);
                        assertThat(failure.message()).contains("Migration 1", "UNIQUE constraint failed: t.n");
                    });
            rollOut(cluster, FIRST);
            assertThat(SERVICE.of(cluster.member(0)).read(ALL)).isEqualTo("1 1 1");
            rollOut(cluster, FIRST.migration(1, "UPDATE t SET n = rowid; CREATE UNIQUE INDEX i ON t (n)"));
            cluster.members().forEach(member -> awaitRows(member, "1 2 3"));
            Member edited = cluster.restart(cluster.member(0), release(FIRST.migration(1, "DELETE FROM t")));
            assertThat(SERVICE.of(edited).read(ALL)).isEqualTo("1 2 3");
        }
    }

    @Test
    void afterTheSecondMigrationOfAReleaseFailsTheFirstRemainsAndTheOldReleaseStarts() {
        Service gated = SERVICE.since(1, Run.class, run -> run.sql().contains("first"));
        Sqlite failing = FIRST.migration(1, "ALTER TABLE t ADD first DEFAULT 7")
                .migration(2, "ALTER TABLE t ADD second; CREATE UNIQUE INDEX i ON t (n)");
        try (TestCluster cluster = TestCluster.start(1, release(FIRST))) {
            SERVICE.of(cluster.member(0)).submit(new Run("INSERT INTO t VALUES (1), (1)"));
            ServiceClient upgraded =
                    gated.of(cluster.restart(cluster.member(0), release(gated.transactional(failing))));
            assertThat(upgraded.awaitAsync(ALL, "1|7 1|7"::equals)).succeedsWithin(RealClock.TIMEOUT);

            assertThatThrownBy(() -> upgraded.submit(new Run("SELECT first FROM t")))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("needs version 1");
            Member old = cluster.restart(cluster.member(0), release(FIRST));
            SERVICE.of(old).submit(INSERT);
            assertThat(SERVICE.of(old).read(ALL)).isEqualTo("1|7 1|7 1|7");
        }
    }

    @Test
    void firstQuerySeesTheRandomValueThatTheLeaderStoresEvenIfALaterMigrationFails() {
        Sqlite seeded = FIRST.migration(1, "INSERT INTO t VALUES (hex(randomblob(16)))");
        for (Sqlite database : List.of(seeded, seeded.migration(2, "DELETE FROM missing"))) {
            try (TestCluster cluster = TestCluster.start(1, release(database))) {
                ServiceClient service = SERVICE.of(cluster.member(0));
                String first = service.read(ALL);
                assertThat(service.submit(new Run(ALL.sql()))).isEqualTo(first);
            }
        }
    }

    @Test
    void newClusterServesADumpThatIsLargerThanAnEntryAtOnce() {
        Sqlite large = FIRST.migration(
                        1,
                        "INSERT INTO t VALUES ('" + "x".repeat(700_000) + "');" + "INSERT INTO t VALUES ('"
                                + "y".repeat(700_000) + "')")
                .migration(2, "UPDATE t SET n = length(n)");
        try (Member member = release(large).dataDir(dir).start(ADDRESS)) {
            assertThat(SERVICE.of(member).read(ALL)).isEqualTo("700000 700000");
            SERVICE.of(member).submit(INSERT);
            assertThat(SERVICE.of(member).read(ALL)).isEqualTo("700000 700000 1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherModeIsRejectedAtTheStartAndLosesNothing(boolean isTransactional) {
        RaftOptions transactional = release(FIRST).dataDir(dir);
        RaftOptions onStore = release(SERVICE.onStore(FIRST)).dataDir(dir);
        RaftOptions deployed = isTransactional ? transactional : onStore;
        RaftOptions other = isTransactional ? onStore : transactional;
        try (Member member = deployed.start(ADDRESS)) {
            SERVICE.of(member).submit(INSERT);
        }

        assertThatThrownBy(() -> other.resume(ADDRESS).close()).hasMessageContaining("transactional");
        try (Member member = deployed.resume(ADDRESS)) {
            assertThat(SERVICE.of(member).submit(INSERT)).isEqualTo("2");
        }
    }

    private Path plainDatabase(String... statements) throws Exception {
        Path source = Files.createDirectory(dir.resolve("plain"));
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + source.resolve("data.db"))) {
            rows(plain, statements);
        }
        return source;
    }

    private Member startFrom(Path source, RaftOptions options, long timeMs) throws IOException {
        Path backup = Path.of(source + ".backup");
        options.importDatabases(Map.of(options.machines().get(0).type(), source), backup, timeMs);
        return options.dataDir(Path.of(source + "-data")).restore(ADDRESS, backup);
    }

    @Test
    void importedDatabaseReceivesOnlyTheLaterMigrations() throws Exception {
        Path source = plainDatabase("CREATE TABLE t (n)", "INSERT INTO t VALUES (7)");
        Sqlite folder = Sqlite.migrations("db/notes");
        assertThatThrownBy(() -> startFrom(source, release(folder), 0)).hasMessageContaining("importedAt");
        assertThatThrownBy(() -> release(folder.importedAt("1"))).hasMessageContaining("V1__create.sql");
        assertThatThrownBy(() -> startFrom(source, release(folder.importedAt("V2__add.sql")), 0))
                .hasMessageContaining("[t.m]");

        RaftOptions options = release(folder.importedAt("V1__create.sql"));
        assertThatIllegalArgumentException().isThrownBy(() -> startFrom(source, options, -1));
        try (Member first = startFrom(source, options, 0);
                Member second = options.dataDir(dir.resolve("b"))
                        .join(ADDRESS, first.self().address())) {
            assertThat(SERVICE.of(second).submit(new Run(ALL.sql()))).isEqualTo("7|2");
            assertThat(SERVICE.of(second).read(ALL)).isEqualTo("7|2");
        }
    }

    @Test
    void deployedServiceMovesWithItsMigrationsRequestKeysAndDeadlines() throws Exception {
        Sqlite database = FIRST.migration(1, "CREATE TABLE due (ms)");
        Service service = SERVICE.version(2);
        RaftOptions old = release(service.onStore(database));
        long ageMs = Duration.ofDays(365).toMillis();
        Path backup = dir.resolve("old.backup");
        try (Member member = startFrom(plainDatabase("CREATE TABLE t (n)"), old, ageMs);
                PandoClient client = PandoClient.connect(member.self().address());
                OutputStream out = Files.newOutputStream(backup)) {
            service.of(member).withKey("once").submit(INSERT);
            service.of(member).submit(new Run("INSERT INTO due VALUES (:now + 500), (:now + 3600000)"));
            client.backup(out);
        }
        long timeMs;
        try (Member scratch = old.dataDir(dir.resolve("scratch")).restore(ADDRESS, backup, 1);
                Listener entries = scratch.log().listen(scratch.log().firstIndex())) {
            timeMs = entries.next().timeMs();
        }
        Path source = Files.createDirectory(dir.resolve("import"));
        try (Stream<Path> files = Files.walk(dir.resolve("scratch"))) {
            Files.copy(
                    files.filter(file -> file.toString().endsWith(".file"))
                            .findAny()
                            .orElseThrow(),
                    source.resolve("data.db"));
        }
        RaftOptions moved = release(service.transactional(database)
                .onDeadline(
                        db -> Long.valueOf(rows(db, "SELECT min(ms) FROM due")),
                        (db, context) -> rows(
                                db,
                                "DELETE FROM due WHERE ms <= " + context.timeMs(),
                                "UPDATE t SET n = n + changes()")));

        assertThat(timeMs).isGreaterThanOrEqualTo(ageMs);
        try (Member member = startFrom(source, moved, timeMs)) {
            assertThat(service.of(member).withKey("once").submit(INSERT)).isEqualTo("1");
            assertThat(service.of(member).awaitAsync(ALL, "2"::equals)).succeedsWithin(RealClock.TIMEOUT);
            assertThat(member.status().failures()).isEmpty();
        }
    }
}
