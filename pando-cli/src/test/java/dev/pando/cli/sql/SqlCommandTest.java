package dev.pando.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.access.AuditLog;
import dev.pando.cli.Cli;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs {@code pando sql} with arguments and scripts against real members. */
@Tag("real-clock")
final class SqlCommandTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private String address;
    private DriverMember member;

    private record Outcome(int code, String out, String err) {}

    public record Nothing() implements Query<Long> {}

    @BeforeEach
    void reserve() {
        address = ports.address();
    }

    @AfterEach
    void stop() throws SQLException {
        if (member != null) {
            member.close();
        }
    }

    private void start(String options) throws SQLException {
        member = new DriverMember(dir, address, options);
    }

    private Outcome sql(String... words) {
        List<String> all = new ArrayList<>(List.of("sql", "--timeout=60s", "--via", address));
        all.addAll(List.of(words));
        int code = cli.run(all.toArray(String[]::new));
        return new Outcome(code, cli.out(), cli.err());
    }

    private Outcome script(String text, String... words) {
        cli.in(text.getBytes(UTF_8));
        return sql(words);
    }

    private static Outcome printed(String out) {
        return new Outcome(0, out, "");
    }

    private static Outcome reported(int code, String out, String message) {
        return new Outcome(code, out, "pando sql: " + message + "\n");
    }

    @Test
    @Tag("slow")
    void statementComesFromAnArgumentOrStandardInputAndTheServiceIsOptional() throws SQLException {
        start("");
        address = address.substring(address.indexOf(':'));
        Outcome expected = printed("id  name\n1   tea\n2   milk\n");

        assertThat(sql("jdbc", "SELECT * FROM items")).isEqualTo(expected);
        assertThat(sql("SELECT * FROM items")).isEqualTo(expected);
        assertThat(script("SELECT * FROM items", "jdbc", "-")).isEqualTo(expected);
        assertThat(script("SELECT * FROM items", "-")).isEqualTo(expected);
        assertThat(script("SELECT * FROM items", "jdbc", "--consistency=local")).isEqualTo(expected);
    }

    @Test
    @Tag("slow")
    void memberThatServesNoClientsPrintsTheSameJsonAndRejectsWrites() throws SQLException {
        String query = "SELECT id, name, 1.5 AS r, NULL AS n, x'01' AS b FROM items";
        String page = """
                {"columns":["id","name","r","n","b"],"rows":[[1,"tea",1.5,null,{"base64":"AQ==","length":1}]],\
                "more":true,"next":null}
                """;
        start("");
        assertThat(sql("jdbc", query, "--json", "--limit=1")).isEqualTo(printed(page));
        member.close();

        member = new DriverMember(dir.resolve("old"), address, "&max-protocol-level=6");
        Outcome read = sql("jdbc", query, "--json", "--limit=1");
        Outcome write = sql("--write", "DELETE FROM items");

        assertThat(read)
                .isEqualTo(reported(
                        0,
                        page,
                        "no member accepts a JDBC client, so the limits of `pando rows` apply; --verbose shows why"));
        assertThat(write.code).isEqualTo(4);
        assertThat(write.err).contains("serves no clients");
    }

    @Test
    void writeNeedsTheFlag() throws SQLException {
        start("");

        assertThat(sql("PRAGMA query_only = OFF;\nDELETE FROM items"))
                .isEqualTo(reported(
                        2, "", "line 2: The statement writes, so it was not run. To allow that, add --write."));
        assertThat(sql("--write", "DELETE FROM items WHERE id = 2")).isEqualTo(printed("1 row changed\n"));
        assertThat(sql("--write", "--json", "UPDATE items SET name = 'rice'")).isEqualTo(printed("{\"changed\":1}\n"));
        assertThat(member.names()).isEqualTo("rice");
    }

    @Test
    @Tag("slow")
    void scriptFromWindowsRunsTriggersAndCommands() throws SQLException {
        start("");
        String text = """
                \ufeff-- a comment; with a semicolon
                CREATE TABLE log (name TEXT);
                CREATE TRIGGER logged AFTER INSERT ON items BEGIN
                  INSERT INTO log VALUES (new.name);
                END;
                BEGIN; INSERT INTO items (name) VALUES ('a;b'); COMMIT;
                .tables
                .schema LOGGED
                .mode csv
                .mode
                SELECT * FROM log;
                .quit
                DELETE FROM items;
                """;

        assertThat(script(text.replace("\n", "\r\n"), "--write")).isEqualTo(printed("""
                1 row changed
                table
                items
                log
                CREATE TRIGGER logged AFTER INSERT ON items BEGIN
                  INSERT INTO log VALUES (new.name);
                END;
                csv
                "name"
                "a;b"
                """));
        assertThat(member.names()).isEqualTo("tea,milk,a;b");
    }

    @Test
    @Tag("slow")
    void scriptStopsAtItsFirstErrorAndRollsBack() throws SQLException {
        start("");

        assertThat(script("BEGIN;\nDELETE FROM items;\n\nSELECT * FROM missing;\nCOMMIT;", "--write"))
                .isEqualTo(reported(
                        2,
                        "2 rows changed\n",
                        "line 4: [SQLITE_ERROR] SQL error or missing database (no such"
                                + " table: missing) The transaction was rolled back."));
        assertThat(script("SAVEPOINT s;\nDELETE FROM items;", "--write"))
                .isEqualTo(reported(
                        1,
                        "2 rows changed\n",
                        "The SQL has ended without COMMIT, so its open transaction was rolled back."));
        assertThat(script(".tabels\nDELETE FROM items;", "--write"))
                .isEqualTo(reported(2, "", "line 1: There is no command .tabels. Enter .help for a list."));
        assertThat(member.names()).isEqualTo("tea,milk");
    }

    @Test
    @Tag("slow")
    void resultIsWholeUnlessItIsLimited() throws SQLException {
        start("");
        String endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n";

        assertThat(sql("--csv", endless + " LIMIT 5000").out.lines())
                .hasSize(5001)
                .endsWith("5000");
        assertThat(sql("--csv", "--limit=2", endless))
                .isEqualTo(reported(0, "\"i\"\n1\n2\n", "more rows follow; raise --limit, or narrow the statement"));
    }

    @Test
    @Tag("slow")
    void otherServiceIsOnlyRead() {
        Sqlite schema = Sqlite.schema("CREATE TABLE orders (item TEXT); INSERT INTO orders VALUES ('tea'), (NULL)");
        try (Member _ = Service.named("shop")
                .query("nothing", Nothing.class)
                .transactional(schema)
                .onQuery(Nothing.class, (_, _) -> 0L)
                .register(Raft.options())
                .dataDir(dir)
                .start(address)) {
            assertThat(script(".tables\n.schema orders\nSELECT * FROM orders;", "shop"))
                    .isEqualTo(printed(
                            "table\norders\npando_migrations\nCREATE TABLE orders (item TEXT);\nitem\ntea\nNULL\n"));
            assertThat(sql("shop", "DELETE FROM orders"))
                    .isEqualTo(reported(
                            2,
                            "",
                            "line 1: The SQL must be a query, such as SELECT, or a PRAGMA that"
                                    + " describes a table. Only the service's commands can change its data."));
            assertThat(sql("shop", "--write", "SELECT 1").err).contains("--write applies only");
            assertThat(sql("shop", "--limit=1001", "SELECT 1").err).contains("--limit can be at most 1000");
            assertThat(sql("SELECT 1")).isEqualTo(reported(2, "", "the cluster has no service 'jdbc'; it runs shop"));
        }
    }

    @Test
    @Tag("slow")
    void auditLogNamesTheCertificateAndTheUserOfEachWrite() throws Exception {
        Path tls = dir.resolve("tls");
        assertThat(cli.run("certs", "127.0.0.1", "--client=ann", "--client=bob", "--out", tls.toString()))
                .isZero();
        Path policy =
                Files.writeString(dir.resolve("policy"), "grant cert:ann write */jdbc\ngrant cert:bob read */jdbc\n");
        start("&tls-dir=" + tls + "&access-file=" + policy);
        String ann = "--tls-dir=" + dir.resolve("tls-holders/client-ann");
        String bob = "--tls-dir=" + dir.resolve("tls-holders/client-bob");
        ListAppender<ILoggingEvent> audit = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        Level earlier = logger.getLevel();
        logger.setLevel(Level.INFO); // the member shares this process with a client command, which logs less
        audit.start();
        logger.addAppender(audit);
        try {
            assertThat(sql(ann, "--write", "DELETE FROM items WHERE id = 1")).isEqualTo(printed("1 row changed\n"));
            assertThat(sql(bob, "SELECT name FROM items")).isEqualTo(printed("name\nmilk\n"));
            assertThat(sql(bob, "--write", "UPDATE items SET name = ''").code)
                    .as(cli::err)
                    .isEqualTo(12);
            member.close();
        } finally {
            logger.detachAppender(audit);
            logger.setLevel(earlier);
        }

        String user = System.getProperty("user.name");
        assertThat(audit.list.stream()
                        .map(event -> Json.parse(event.getFormattedMessage()))
                        .filter(line -> line.path("action").asText().startsWith("run SQL"))
                        .map(line -> line.path("principal").asText() + " "
                                + line.path("outcome").asText() + ": "
                                + line.path("action").asText()))
                .containsExactly(
                        "cert:ann allowed: run SQL DELETE on items as user " + user,
                        "cert:bob denied: run SQL UPDATE on items as user " + user);
    }
}
