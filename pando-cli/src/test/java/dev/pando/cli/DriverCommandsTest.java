package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.cli.support.PandoFacade;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.PandoDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looks at the JDBC driver's database through the CLI, while a transaction is open. */
@Tag("real-clock")
@Tag("extended")
final class DriverCommandsTest {
    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private PandoDataSource source;
    private Member member;
    private Connection db;

    @BeforeEach
    void start() throws SQLException {
        source = new PandoDataSource("jdbc:pando:" + dir.resolve("data") + "?found=true&listen=127.0.0.1:0");
        member = PandoDriver.start(source.getUrl(), Raft.options());
        db = source.getConnection();
    }

    /** Commits a row, and deletes it in a transaction that stays open. */
    private void beginDeletion() throws SQLException {
        db.createStatement().execute("CREATE TABLE t AS SELECT zeroblob(500000) AS v");
        db.setAutoCommit(false);
        db.createStatement().execute("DELETE FROM t");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        source.close();
    }

    private int run(String... words) {
        return cli.run(
                Stream.concat(Stream.of(words), Stream.of("--via", member.self().address()))
                        .toArray(String[]::new));
    }

    /** Runs a command that must succeed, and returns what it printed. */
    private String output(String... words) {
        assertThat(run(words)).as(cli.err()).isZero();
        return cli.out();
    }

    @Test
    void statusNamesTheHolderOfTheWriteLock() throws SQLException {
        assertThat(output("status")).contains("JDBC write lock: free");

        beginDeletion();

        assertThat(output("status"))
                .contains("\nJDBC write lock: held by " + member.self().address() + " for ");
        assertThat(output("status", "--json"))
                .contains("\"writeLock\":{\"holder\":\"" + member.self().address());
    }

    @Test
    void exportWritesTheCommittedRowsAndOverwritesNoFile() throws IOException, SQLException {
        String file = dir.resolve("copy.db").toString();
        beginDeletion();

        output("export-sqlite", file);

        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + file);
                ResultSet row = plain.createStatement()
                        .executeQuery("SELECT length(v), (SELECT group_concat(name) FROM sqlite_schema) FROM t")) {
            assertThat(row.getInt(1)).isEqualTo(500_000);
            assertThat(row.getString(2)).isEqualTo("t");
        }
        assertThat(run("export-sqlite", file)).isNotZero();
        assertThat(cli.err()).contains("already exists");

        // SQLite would apply a leftover log to a new database of the same name.
        Files.move(Path.of(file), dir.resolve("other.db-wal"));
        assertThat(run("export-sqlite", dir.resolve("other.db").toString())).isNotZero();
        assertThat(cli.err()).contains("other.db-wal");
    }
}
