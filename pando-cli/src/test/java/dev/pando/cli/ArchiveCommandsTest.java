package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.PandoFacade;
import dev.pando.jdbc.PandoDataSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds a mistake in an archive, exports the point before it, and verifies the archive. */
@Tag("real-clock")
@Tag("extended")
final class ArchiveCommandsTest {
    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    private String archive() {
        return dir.resolve("archive").toString();
    }

    private String output(String... words) {
        assertThat(cli.run(words)).as(cli.err()).isZero();
        return cli.out();
    }

    /** The driver uploads its last entries when it stops. */
    private void execute(String... statements) throws SQLException {
        String url = "jdbc:pando:" + dir.resolve("data") + "?max-entry-size=64KiB&archive=" + archive();
        try (PandoDataSource source = new PandoDataSource(url);
                Connection db = source.getConnection();
                Statement statement = db.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private long indexOf(String text) {
        return output("archive", "list", archive(), "--around", "latest")
                .lines()
                .filter(line -> line.contains(text))
                .mapToLong(line -> Long.parseLong(line.split(" ", 2)[0]))
                .findAny()
                .orElseThrow(() -> new AssertionError(cli.out()));
    }

    private String countAt(long index) throws SQLException {
        Path file = dir.resolve(index + ".db");
        assertThat(output("archive", "export-sqlite", archive(), "--to", Long.toString(index), file.toString()))
                .contains("@" + index, "was written to " + file);
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + file);
                ResultSet row = plain.createStatement().executeQuery("SELECT count(*) FROM orders")) {
            return row.getString(1);
        }
    }

    @Test
    void listShowsTheMistakeAndTheIndexBeforeItHasTheRows() throws SQLException {
        execute("CREATE TABLE orders (item)", "INSERT INTO orders VALUES ('tea'), ('rice')", "DELETE\n  FROM orders");

        assertThat(output("archive", "list", archive()).lines()).hasSize(2);
        assertThat(output("archive", "list", archive(), "--around", "latest")
                        .lines()
                        .skip(1))
                .map(line -> line.split("  ", 3)[2])
                .containsExactly(
                        "CREATE TABLE orders (item) (0 rows)",
                        "INSERT INTO orders VALUES ('tea'), ('rice') (2 rows)",
                        "DELETE FROM orders (2 rows)");
        assertThat(cli.err()).startsWith("The archive ends at");
        long mistake = indexOf("DELETE");
        assertThat(countAt(mistake - 1)).isEqualTo("2");
        assertThat(countAt(mistake)).isEqualTo("0");
    }

    @Test
    void stagedTransactionIsListedAtTheIndexThatPublishesIt() throws SQLException {
        String large = "INSERT INTO orders VALUES ('" + "x".repeat(100_000) + "')";
        execute("CREATE TABLE orders AS SELECT 1", "BEGIN", "DELETE FROM orders", large, large, "COMMIT");

        long published = indexOf("DELETE FROM orders (1 row); ");
        assertThat(cli.out()).contains("more bytes of statements");
        assertThat(countAt(published - 1)).isEqualTo("1");
        assertThat(countAt(published)).isEqualTo("2");
    }

    @Test
    void verifyRebuildsTheDatabaseAndNamesACorruptObject() throws IOException, SQLException {
        execute("CREATE TABLE orders (item)");
        assertThat(output("verify", archive())).contains("can be restored", "the driver's database was rebuilt");

        Path run;
        try (Stream<Path> files = Files.walk(Path.of(archive()))) {
            run = files.filter(file -> file.toString().endsWith(".run"))
                    .findAny()
                    .orElseThrow();
        }
        Files.write(run, new byte[10]);

        assertThat(cli.run("verify", archive(), "--json")).isEqualTo(1);
        assertThat(cli.out()).contains("\"ok\":false", run.getFileName() + " is corrupt");
    }

    @Test
    void listFailsIfNoFullCopyIsLeft() throws IOException, SQLException {
        execute("CREATE TABLE orders (item)");
        try (Stream<Path> files = Files.walk(Path.of(archive()))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".gz"))
                    .findAny()
                    .orElseThrow());
        }

        assertThat(cli.run("archive", "list", archive())).isEqualTo(1);
        assertThat(cli.err()).contains("Nothing can be restored");
    }

    @Test
    void exportRemovesWhatAKilledOneHasLeft() throws IOException, SQLException {
        execute("CREATE TABLE orders (item)");
        Path leftover = Files.createDirectory(dir.resolve("out.db.pando-export"));
        Files.createFile(leftover.resolve("export.db"));

        output(
                "archive",
                "export-sqlite",
                archive(),
                "--to=latest",
                dir.resolve("out.db").toString());

        assertThat(leftover).doesNotExist();
    }

    @Test
    void memberArchivesShowsItsLagAndRestoresWithOneFlag() throws Exception {
        String flag = "--archive=" + archive();
        try (MemberInProcess member = MemberInProcess.run("start", dir.resolve("a"), flag, "--map=m")) {
            output("put", "--via", member.address(), "--map=m", "colour", "green");
            assertThat(output("status", "--via", member.address())).containsPattern("\narchive  .*(lag|up to date)");
        }
        assertThat(cli.run("start", "--listen=:0", "--data", dir.resolve("b").toString(), flag))
                .isEqualTo(1);
        assertThat(cli.err()).contains("--restore-to");

        try (MemberInProcess member =
                MemberInProcess.run("start", dir.resolve("b"), flag, "--map=m", "--restore-to=latest")) {
            assertThat(output("get", "--via", member.address(), "--map=m", "colour"))
                    .contains("green");
        }
        assertThat(output("archive", "list", archive())).containsOnlyOnce("restored from");
        String file = dir.resolve("point.backup").toString();
        assertThat(cli.run("archive", "backup", archive(), "--to=latest", file)).isEqualTo(2);
        String chosen = "--to=" + cli.err().replaceFirst("(?s).*Choose one of (\\S+) .*", "$1");
        output("archive", "backup", archive(), chosen, file);
        assertThat(output("verify", file)).contains("is an intact backup");
        assertThat(cli.run("archive", "export-sqlite", archive(), chosen, file + ".db"))
                .isEqualTo(2);
        assertThat(cli.err()).contains("no database of the JDBC driver");
    }

    @Test
    void mistakesAreUsageErrorsThatNameTheCause() throws SQLException {
        assertThat(cli.run("archive", "list", archive())).isEqualTo(2);
        assertThat(cli.err()).contains("is empty or does not exist");
        execute("CREATE TABLE orders (item)");
        String file = dir.resolve("out.db").toString();

        assertThat(cli.run("archive", "export-sqlite", archive(), "--to=noon", file))
                .isEqualTo(2);
        assertThat(cli.err()).contains("'noon' is not a point");
        assertThat(cli.run("archive", "export-sqlite", archive(), "--to=2001-01-01 12:00", file))
                .isEqualTo(2);
        assertThat(cli.err()).contains("does not have the point");
        assertThat(output("archive", "list", archive(), "--around=2001-01-01 12:00"))
                .isEmpty();
        assertThat(cli.err()).contains("no transaction within 60 s");
        assertThat(Path.of(file)).doesNotExist();
    }
}
