package dev.pando.sqlite.internal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.QueryType;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.service.store.Browse;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.RemoteService;
import dev.pando.sqlite.Sqlite;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An administrator looks at a SQLite service's data. */
@Tag("real-clock")
@Tag("extended")
final class SqlBrowserTest {
    record Add(String text) implements Command<Integer> {}

    private static final Service SERVICE = Service.named("notes").command("add", Add.class);
    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT);");
    private static final String ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) ";

    @TempDir
    Path dir;

    private Member member;

    private void start(boolean isTransactional) {
        Handlers<Connection, Connection> handlers =
                isTransactional ? SERVICE.transactional(DATABASE) : SERVICE.onStore(DATABASE);
        member = handlers.onCommand(Add.class, SqlBrowserTest::add)
                .register(Raft.options())
                .dataDir(dir.resolve("data"))
                .start(":0");
        List.of("a", "b", "c").forEach(text -> SERVICE.of(member).submit(new Add(text)));
    }

    private static int add(Connection db, Add add) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO notes (text) VALUES (?)")) {
            insert.setString(1, add.text());
            return insert.executeUpdate();
        }
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private CompletableFuture<JsonNode> begin(Browse request) {
        JsonService service = JsonService.of(SERVICE.queryType().queries()).orElseThrow();
        return service.on(member).run(BuiltIn.browse(request), Consistency.LINEARIZABLE);
    }

    private JsonNode sql(String statement) {
        return begin(Browse.sql(statement, 10)).join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void browserListsTablesAndPagesThroughRows(boolean isTransactional) {
        start(isTransactional);

        JsonNode first = begin(Browse.rows("notes", List.of(), "", "", 2)).join();
        JsonNode rest = begin(Browse.rows("notes", List.of(), first.path("next").asText(), "", 2))
                .join();

        assertThat(begin(Browse.tables()).join().path("rows")).hasToString("[[\"notes\"],[\"pando_migrations\"]]");
        assertThat(first.path("rows")).hasToString("[[1,\"a\"],[2,\"b\"]]");
        assertThat(rest.path("rows")).hasToString("[[3,\"c\"]]");
        assertThat(sql(" -- count\nselect count(*) from notes; ").path("rows")).hasToString("[[3]]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noStatementWritesOrReachesAnotherFile(boolean isTransactional) {
        start(isTransactional);
        Path other = dir.resolve("other.db");

        for (String statement : List.of(
                "DELETE FROM notes",
                "WITH x AS (SELECT 1) DELETE FROM notes RETURNING id",
                "SELECT 1; DELETE FROM notes",
                "CREATE TEMP TABLE t (x)",
                "PRAGMA query_only = OFF",
                "ATTACH '" + other + "' AS other",
                "VACUUM INTO '" + other + "'",
                "backup to " + other,
                "restore from " + other,
                "SELECT load_extension('" + other + "')",
                "")) {
            assertThatThrownBy(() -> sql(statement)).as(statement).hasCauseInstanceOf(IllegalArgumentException.class);
        }

        assertThat(other).doesNotExist();
        assertThat(sql("SELECT count(*) FROM notes").path("rows")).hasToString("[[3]]");
    }

    @Test
    void resultIsBoundedInRowsAndSize() {
        start(/* isTransactional= */ true);

        JsonNode endless = sql(ENDLESS + "SELECT i FROM n");
        JsonNode large = sql(ENDLESS + "SELECT hex(zeroblob(500000)) FROM n");

        assertThat(endless.path("rows")).hasSize(10);
        assertThat(endless.path("more").asBoolean()).isTrue();
        assertThat(large.at("/rows/0/0/length").asInt()).isEqualTo(1_000_000);
        assertThat(large.toString().length()).isLessThan(300_000);
        assertThatThrownBy(() -> sql("SELECT hex(zeroblob(600000))")).hasMessageContaining("too big");
        assertThatThrownBy(() -> sql("SELECT 1" + ", 1".repeat(200))).hasMessageContaining("too many columns");
    }

    @Test
    void resultContinuesAtAnOffset() {
        start(/* isTransactional= */ true);

        assertThat(begin(Browse.sql(ENDLESS + "SELECT i FROM n", 300, 2)).join())
                .hasToString("{\"columns\":[\"i\"],\"rows\":[[301],[302]],\"more\":true,\"next\":null}");
        assertThat(begin(Browse.sql("SELECT id FROM notes", 4, 2)).join())
                .hasToString("{\"columns\":[\"id\"],\"rows\":[],\"more\":false,\"next\":null}");
    }

    @Test
    void wholeValuesAreTruncatedOnlyOnceTheirRowIsFull() {
        start(/* isTransactional= */ true);
        String sixMillionZeros = "SELECT z, z, z, z, z, z FROM n, (SELECT hex(zeroblob(500000)) AS z)";

        JsonNode page = begin(Browse.sql(ENDLESS + sixMillionZeros, 10).withWholeValues(true))
                .join();

        assertThat(page.path("rows")).hasSize(1);
        assertThat(page.at("/rows/0"))
                .map(cell -> (cell.isTextual() ? cell : cell.path("truncated"))
                        .asText()
                        .length())
                .containsExactly(1_000_000, 1_000_000, 1_000_000, 1_000_000, 194_296, 100);
    }

    @Test
    void ordinaryRequestHasOnlyTheFieldsThatEarlierReleasesAccept() {
        start(/* isTransactional= */ true);

        assertThat(BuiltIn.browse(Browse.sql("SELECT 1", 1)).arguments())
                .hasToString("{\"kind\":\"SQL\",\"text\":\"SELECT 1\",\"prefix\":[],\"after\":\"\",\"limit\":1}");
    }

    @Test
    void waitCannotRunSqlOnTheThreadOfTheCommands() {
        start(/* isTransactional= */ true);
        byte[] frame = Frame.encode(BuiltIn.browse(Browse.sql("SELECT 1", 1)));

        try (PandoClient client = PandoClient.connect(member.self().address())) {
            byte[] result = client.machine(new MachineType<>("notes", Codec.bytes(), Codec.bytes(), RemoteService.KIND))
                    .queries(new QueryType<>(Codec.bytes(), Codec.bytes()))
                    .awaitAsync(frame, RealClock.TIMEOUT)
                    .join()
                    .orElseThrow();

            assertThatThrownBy(() -> BuiltIn.decodeResult(result)).hasMessageContaining("cannot wait");
        }
    }

    @Test
    @Tag("slow")
    void endlessStatementEndsAndHoldsUpNoCommand() {
        start(/* isTransactional= */ true);

        CompletableFuture<JsonNode> endless = begin(Browse.sql(ENDLESS + "SELECT count(*) FROM n, notes", 1));

        assertThat(SERVICE.of(member).submit(new Add("d"))).isOne();
        assertThatThrownBy(endless::join).hasMessageContaining("5 s");
    }
}
