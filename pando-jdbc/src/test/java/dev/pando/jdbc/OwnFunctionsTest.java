package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.store.DeclaredExtensions;
import dev.pando.service.store.Browse;
import dev.pando.service.tools.RemoteService;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Collation;
import org.sqlite.Function;
import org.sqlite.SQLiteConnection;

/** Declares functions and collations for a cluster of one. */
@Tag("extended")
@Tag("real-clock")
final class OwnFunctionsTest {
    private static final String[] SCHEMA = {
        "CREATE TABLE t (name TEXT COLLATE reverse CHECK (name REGEXP '\\S+'), n, stored AS (fold(name)) STORED,"
                + " computed AS (fold(name)))",
        "CREATE UNIQUE INDEX by_name ON t (name)",
        "CREATE INDEX by_fold ON t (fold(name)) WHERE name REGEXP '.*'",
        "CREATE TABLE audit (id DEFAULT (uuid()), name TEXT COLLATE reverse PRIMARY KEY) WITHOUT ROWID",
        "CREATE TRIGGER audits AFTER INSERT ON t BEGIN INSERT INTO audit (name) VALUES (fold(new.name)); END",
        "INSERT INTO t VALUES ('Ä', 1), ('B', 2), ('C', 4)"
    };

    private static final List<String> QUERIES = List.of(
            "SELECT * FROM t ORDER BY name",
            "SELECT name FROM t WHERE name REGEXP '[BC]' ORDER BY n",
            "SELECT name, length(id) FROM audit ORDER BY name",
            "SELECT own_sum(n) FROM t",
            "SELECT own_sum(n) OVER (ORDER BY name ROWS 1 PRECEDING) FROM t",
            "PRAGMA integrity_check");

    @TempDir
    private Path dir;

    private String url;

    @BeforeEach
    void declare() {
        DeclaredExtensions.OF_PROCESS.reset();
        url = "jdbc:pando:" + dir.resolve("data");
        OwnCode.declare();
    }

    @AfterEach
    void stop() {
        PandoDriver.stop(url);
        DeclaredExtensions.OF_PROCESS.reset();
    }

    private String run(String... statements) throws SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            return rows(db, statements);
        }
    }

    private Connection openPlain(String file) throws SQLException {
        Connection db = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve(file));
        Function.create(db, "regexp", new OwnCode.Regexp(), Function.FLAG_DETERMINISTIC);
        Function.create(db, "fold", new OwnCode.Fold(), Function.FLAG_DETERMINISTIC);
        Function.create(db, "uuid", new OwnCode.Uuid());
        Function.create(db, "own_sum", new OwnCode.Sum());
        Collation.create(db, "reverse", new OwnCode.Reverse());
        return db;
    }

    private static void assertSameResults(Connection db, Connection plain) throws SQLException {
        for (String query : QUERIES) {
            assertThat(rows(db, query)).as(query).isEqualTo(rows(plain, query));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?max-protocol-level=6"})
    void poolGetsTheResultsOfPlainSqliteInAndAfterATransaction(String options) throws SQLException {
        try (HikariDataSource pool = new HikariDataSource();
                Connection plain = openPlain("plain.db")) {
            pool.setJdbcUrl(url + options);
            rows(plain, SCHEMA);
            try (Connection db = pool.getConnection()) {
                db.setAutoCommit(false);
                rows(db, SCHEMA);
                assertSameResults(db, plain);
                db.setAutoCommit(true);
                assertSameResults(db, plain);
            }
        }
    }

    @Test
    void restartFromTheLogKeepsRecordedResults() throws Exception {
        run(SCHEMA);
        String audit = run("SELECT * FROM audit");
        PandoDriver.stop(url);
        assertThat(run("SELECT * FROM audit")).isEqualTo(audit);

        PandoDriver.stop(url);
        Files.move(dir.resolve("data/state-machines"), dir.resolve("discarded"));

        assertThat(run("SELECT * FROM audit")).isEqualTo(audit);
        assertThat(run("INSERT INTO t VALUES ('D', 8) RETURNING stored")).isEqualTo("d");
    }

    @Test
    void importedFileIsExportedWithItsIndexes() throws SQLException {
        try (Connection plain = openPlain("plain.db")) {
            rows(plain, SCHEMA);
        }
        url += "?import=" + dir.resolve("plain.db");
        run("INSERT INTO t VALUES ('D', 8)");

        PandoDriver.export(url, dir.resolve("out.db"));

        try (Connection plain = openPlain("plain.db");
                Connection exported = openPlain("out.db")) {
            rows(plain, "INSERT INTO t VALUES ('D', 8)");
            assertSameResults(exported, plain);
        }
    }

    @Test
    void importNamesWhatIsMissingAndSucceedsOnceThatIsDeclared() throws SQLException {
        try (Connection plain = openPlain("plain.db")) {
            rows(plain, SCHEMA);
        }
        DeclaredExtensions.OF_PROCESS.reset();
        url += "?import=" + dir.resolve("plain.db");

        assertThatThrownBy(() -> run("SELECT 1")).hasMessageContainingAll("fold", "reverse", "PandoDriver");

        OwnCode.declare();
        assertThat(run("SELECT own_sum(n) FROM t")).isEqualTo("7");
    }

    @Test
    void handlersAndAdministratorsGetADeclarationThatFollowsTheirOptions() throws SQLException {
        url += "?listen=127.0.0.1:0&found=true";
        RaftOptions options = SqlService.options(url);
        PandoDriver.collation("by_length", Comparator.comparingInt(String::length));
        Member member = PandoDriver.start(url, options);
        run(SCHEMA);
        String query = "SELECT fold('Ö') || ('z' < 'aa' COLLATE by_length)";

        assertThat(SqlService.SERVICE.of(member).submit(new SqlService.Run(query)))
                .isEqualTo("ö1");
        assertThat(SqlService.SERVICE.of(member).read(new SqlService.Read(query)))
                .isEqualTo("ö1");
        try (PandoClient client = PandoClient.connect(member.self().address())) {
            RemoteService service = new RemoteService(client, "jdbc");
            assertThat(service.browse(Browse.sql(query, 1), Consistency.LINEARIZABLE)
                            .toString())
                    .contains("ö1");
            assertThat(service.browse(Browse.file(""), Consistency.LINEARIZABLE).toString())
                    .contains("U1FMaXRl");
        }
    }

    @Test
    void failingFunctionOrCollationFailsOnlyItsStatement() throws SQLException {
        run(SCHEMA);

        assertThatThrownBy(() -> run("INSERT INTO t VALUES ('bad', 0)")).hasMessageContaining("Cannot fold");
        assertThatThrownBy(() -> run("INSERT INTO t VALUES ('unordered', 0)")).hasMessageContaining("Cannot compare");
        assertThatThrownBy(() -> run("SELECT * FROM t WHERE name = 'unordered'"))
                .hasMessageContaining("Cannot compare");

        assertThat(run("SELECT count(*) FROM t")).isEqualTo("3");
        assertThat(run("PRAGMA integrity_check")).isEqualTo("ok");
    }

    @Test
    void lateDeclarationFailsUnlessItIsARepetition() throws SQLException {
        run("SELECT 1");

        OwnCode.declare();
        assertThatThrownBy(() -> PandoDriver.deterministicFunction("lower", OwnCode.Fold::new))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("lower", "too late", dir.toString());
        assertThatThrownBy(() -> PandoDriver.collation("reverse", String::compareTo))
                .hasMessageContaining("too late");

        PandoDriver.stop(url);
        assertThat(run("SELECT lower('Ö')")).isEqualTo("Ö");
        PandoDriver.stop(url);
        PandoDriver.deterministicFunction("lower", OwnCode.Fold::new);
        assertThat(run("SELECT lower('Ö')")).isEqualTo("ö");
    }

    @Test
    void secondClassCannotShareAName() {
        PandoDriver.deterministicFunction("FOLD", OwnCode.Fold::new);

        assertThatThrownBy(() -> PandoDriver.deterministicFunction("FOLD", OwnCode.Regexp::new))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("args()");
    }

    /** The second and third results of such a read may agree, although the application has seen another one. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT length(uuid()) FROM fixed", "SELECT * FROM hidden", "SELECT own_sum(v) FROM fixed"})
    void readOfAVolatileFunctionIsNotRepeated(String read) throws SQLException {
        Sql.failsWith(Sql.SERIALIZATION_FAILURE, () -> writeAfterAnotherCommit(read));
    }

    @Test
    void readOfADeterministicFunctionIsRepeated() throws SQLException {
        writeAfterAnotherCommit("SELECT fold(v) FROM fixed");

        assertThat(run("SELECT * FROM other")).isEqualTo("1 2");
    }

    private void writeAfterAnotherCommit(String read) throws SQLException {
        run(
                "CREATE TABLE other (v)",
                "CREATE TABLE fixed AS SELECT 1 AS v",
                "CREATE VIEW hidden AS SELECT length(UUID())");
        try (Connection db = DriverManager.getConnection(url)) {
            db.setReadOnly(true);
            db.setAutoCommit(false);
            rows(db, read);
            run("INSERT INTO other VALUES (1)");
            rows(db, "INSERT INTO other VALUES (2)");
            db.commit();
        }
    }

    @Test
    void createOnAConnectionShowsTheDeclaration() throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            try (Connection pooled = pool.getConnection();
                    Connection direct = DriverManager.getConnection(url)) {
                List<Connection> all =
                        List.of(direct, direct.unwrap(SQLiteConnection.class), pooled.unwrap(SQLiteConnection.class));
                for (Connection db : all) {
                    assertThatThrownBy(() -> Function.create(db, "other", new OwnCode.Fold()))
                            .isInstanceOf(SQLException.class)
                            .hasMessageContaining("PandoDriver.deterministicFunction(\"regexp\", Regexp::new);");
                    assertThatThrownBy(() -> Collation.create(db, "other", new OwnCode.Reverse()))
                            .isInstanceOf(SQLException.class)
                            .hasMessageContaining("PandoDriver.collation(");
                    assertThatThrownBy(() -> Function.destroy(db, "fold")).isInstanceOf(SQLException.class);
                    assertThat(rows(db, "SELECT fold('A')")).isEqualTo("a");
                }
            }
        }
    }

    @Test
    void connectionInheritsNoMethodThatCouldSucceedWithoutEffect() throws SQLException {
        try (Connection db = DriverManager.getConnection(url);
                Statement statement = db.createStatement()) {
            assertThat(db.getClass().getMethods())
                    .filteredOn(method -> !Modifier.isStatic(method.getModifiers()))
                    .extracting(Method::getDeclaringClass)
                    .doesNotContain(SQLiteConnection.class, Connection.class);
            assertThat(statement.getConnection()).isSameAs(db);
            assertThat(db.getMetaData().getConnection()).isSameAs(db);
        }
    }
}
