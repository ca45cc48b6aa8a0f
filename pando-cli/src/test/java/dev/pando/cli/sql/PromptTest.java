package dev.pando.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.jdbc.internal.member.RemoteDatabase;
import dev.pando.testsupport.ReservedPorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Types into the interactive shell, which is connected to a real member. */
@Tag("real-clock")
@Tag("slow")
final class PromptTest {
    private static final String BANNER = "pando sql: end each statement with a semicolon, or enter .help\n";

    /** Printing a line with only this text runs the test's event. */
    private static final String MARK = "mark";

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private String address;
    private DriverMember member;
    private Terminal terminal;
    private Executable event = () -> {};

    @BeforeEach
    void start() throws SQLException {
        address = ports.address();
        member = new DriverMember(dir, address, "&lease=1m"); // no stall ends a transaction
    }

    @AfterEach
    void stop() throws SQLException {
        member.close();
    }

    /** Returns the shell's results and messages, without the terminal's prompts and echo. */
    private String type(String keys) throws IOException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8) {
            @Override
            public void println(Object line) {
                super.println(line);
                if (line.toString().equals(MARK)) {
                    Assertions.assertDoesNotThrow(event);
                }
            }
        };
        CliContext environment = new CliContext(PandoFacade.PANDO, InputStream.nullInputStream(), out, out, false);
        Cancellation cancellation = new Cancellation();
        RemoteDatabase remote = new RemoteDatabase(List.of(address), /* tls= */ null, "ann");
        InputStream keyboard = new ByteArrayInputStream(keys.getBytes(UTF_8));
        try (Terminal opened = new DumbTerminal("test", "dumb", keyboard, new ByteArrayOutputStream(), UTF_8);
                Database database = new DriverDatabase(remote, true, Consistency.LINEARIZABLE, cancellation)) {
            terminal = opened;
            SqlShell shell = new SqlShell(environment, database, cancellation, Format.TABLE, Long.MAX_VALUE);
            new Prompt(terminal, shell, "jdbc", dir.resolve("history")).run();
        }
        return printed.toString(UTF_8).replace(System.lineSeparator(), "\n").replace(BANNER, "");
    }

    @Test
    void historyKeepsWholeStatementsAsTheyWereTyped() throws IOException {
        assertThat(type("SELECT '!! a\\b' AS v\nWHERE 1 != 2;\n.mode\n")).isEqualTo("v\n!! a\\b\ntable\n");

        assertThat(Files.readAllLines(dir.resolve("history")))
                .map(line -> line.replaceFirst("^\\d+:", ""))
                .containsExactly("SELECT '!! a\\\\b' AS v\\nWHERE 1 != 2;", ".mode");
    }

    @Test
    void errorKeepsTheTransactionAndLeavingRollsItBack() throws Exception {
        assertThat(type("BEGIN;\nDELETE FROM items;\nSELECT x; COMMIT;\nSELECT count(*) AS n FROM items;\n"))
                .isEqualTo("""
                2 rows changed
                pando sql: [SQLITE_ERROR] SQL error or missing database (no such column: x)
                n
                0
                pando sql: the open transaction was rolled back
                """);
        assertThat(member.names()).isEqualTo("tea,milk");
    }

    @Test
    void statementsAfterALostMemberWaitForTheEndOfTheTransaction() throws Exception {
        event = member::restart;

        String printed = type("""
                BEGIN;
                DELETE FROM items WHERE id = 1 RETURNING id AS mark;
                DELETE FROM items WHERE id = 2;
                DELETE FROM items;
                COMMIT;
                INSERT INTO items (name) VALUES ('rice');
                """);

        assertThat(printed.replaceFirst("(?<=was not done\\.).*", "")).isEqualTo("""
                mark
                1
                pando sql: The statement was not done.
                pando sql: the next statement reconnects, without this connection's pragmas and temporary tables
                pando sql: the transaction was rolled back; enter ROLLBACK; to continue
                pando sql: The transaction has failed, so this statement was not run. Enter ROLLBACK; first.
                pando sql: The transaction has failed earlier, so nothing was committed.
                1 row changed
                """);
        assertThat(member.names()).isEqualTo("tea,milk,rice");
    }

    @Test
    void beginOnALostConnectionLetsNoLaterStatementCommit() throws Exception {
        event = member::restart;

        String printed = type("SELECT 1 AS mark;\nBEGIN IMMEDIATE;\nDELETE FROM items;\nROLLBACK;\nSELECT 2 AS n;\n");

        assertThat(printed).endsWith("""
                pando sql: The transaction has failed, so this statement was not run. Enter ROLLBACK; first.
                n
                2
                """);
        assertThat(member.names()).isEqualTo("tea,milk");
    }

    @Test
    void conflictFailsTheTransaction() throws Exception {
        String printed;
        try (Connection holder = member.connect()) {
            holder.setAutoCommit(false);
            holder.createStatement().execute("UPDATE items SET name = 'held'");

            printed = type("PRAGMA busy_timeout = 1;\nBEGIN;\nDELETE FROM items;\nCOMMIT;\n");
        }

        assertThat(printed).endsWith("""
                pando sql: the transaction was rolled back; enter ROLLBACK; to continue
                pando sql: The transaction has failed earlier, so nothing was committed.
                """);
        assertThat(member.names()).isEqualTo("tea,milk");
    }

    @Test
    void onlyTheReleaseOfTheFirstSavepointEndsItsTransaction() throws Exception {
        assertThat(type("SAVEPOINT a; SAVEPOINT b; DELETE FROM items; RELEASE b;\n"))
                .isEqualTo("2 rows changed\npando sql: the open transaction was rolled back\n");
        assertThat(type("SAVEPOINT a; DELETE FROM items WHERE id = 1; RELEASE a;\n"))
                .isEqualTo("1 row changed\n");
        assertThat(member.names()).isEqualTo("milk");
    }

    @Test
    void statementThatRollsBackFailsTheTransactionToo() throws Exception {
        String printed = type("""
                BEGIN;
                INSERT OR ROLLBACK INTO items VALUES (1, 'again');
                DELETE FROM items;
                ROLLBACK;
                DELETE FROM items WHERE id = 1;
                """);

        assertThat(printed.lines().skip(1))
                .containsExactly(
                        "pando sql: the transaction was rolled back; enter ROLLBACK; to continue",
                        "pando sql: The transaction has failed, so this statement was not run. Enter ROLLBACK; first.",
                        "1 row changed");
        assertThat(member.names()).isEqualTo("milk");
    }

    @Test
    void ctrlCEndsAnEndlessResultAndTheRestOfItsEntry() throws Exception {
        event = () -> terminal.raise(Terminal.Signal.INT);

        String printed = type("""
                WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT i AS mark FROM n; DELETE FROM items;
                SELECT count(*) AS n FROM items;
                """);

        assertThat(printed.replace("1\n", "")).isEqualTo("mark\npando sql: The statement was cancelled.\nn\n2\n");
    }
}
