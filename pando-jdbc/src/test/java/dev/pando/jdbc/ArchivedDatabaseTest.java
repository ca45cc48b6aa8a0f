package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.StateMachine;
import dev.pando.jdbc.internal.member.ArchiveExport;
import dev.pando.jdbc.internal.store.DeclaredExtensions;
import dev.pando.jdbc.internal.store.PlainFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives the driver's database, and exports and restores its past. A member that stops uploads its last entries. */
@Tag("real-clock")
@Tag("extended")
final class ArchivedDatabaseTest {
    @TempDir
    Path dir;

    private final List<String> urls = new ArrayList<>();
    private int exports;

    @AfterEach
    void stop() {
        urls.forEach(PandoDriver::stop);
        DeclaredExtensions.OF_PROCESS.reset();
    }

    private String archive() {
        return dir.resolve("archive").toString();
    }

    private String url(String name, String options) {
        String url = "jdbc:pando:" + dir.resolve(name) + "?archive=" + archive() + options;
        urls.add(url);
        return url;
    }

    private static String run(String url, String... statements) throws SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            return rows(db, statements);
        }
    }

    private String exported(Object point, String query) throws SQLException {
        exports++;
        Path file = dir.resolve("export" + exports + ".db");
        PandoDriver.exportArchived(archive(), point.toString(), file);
        return run("jdbc:sqlite:" + file, query);
    }

    /** Waits until the clock has moved on, because dates have whole milliseconds. */
    private static Instant nextInstant() {
        Instant next = Instant.now().plusMillis(3);
        while (Instant.now().isBefore(next)) {
            Thread.onSpinWait();
        }
        return next;
    }

    @Test
    void deleteIsUndoneInAnExportAndByANewCluster() throws IOException, SQLException {
        String old = url("old", "");
        run(old, "CREATE TABLE orders (item)", "INSERT INTO orders VALUES ('tea'), ('rice')");
        Instant before = nextInstant();
        nextInstant();
        run(old, "DELETE FROM orders", "INSERT INTO orders VALUES ('later')");
        PandoDriver.stop(old);

        assertThat(exported(before, "SELECT item FROM orders")).isEqualTo("tea rice");
        assertThat(exported("latest", "SELECT item FROM orders")).isEqualTo("later");
        assertThat(exported("latest", "SELECT name FROM sqlite_schema")).isEqualTo("orders");
        assertThat(run(
                        url("new", "&restore-to=" + before),
                        "INSERT INTO orders VALUES ('new')",
                        "SELECT item FROM orders"))
                .isEqualTo("tea rice new");
        try (Stream<Path> files = Files.list(dir)) {
            assertThat(files).noneMatch(file -> file.getFileName().toString().contains("pando-"));
        }
    }

    @Test
    void lostDiskIsRefusedUntilTheUrlRestoresIt() throws SQLException {
        String old = url("old", "&date_class=TEXT");
        run(old, "CREATE TABLE t AS SELECT 1 AS v");
        PandoDriver.stop(old);

        assertThatThrownBy(() -> run(url("new", ""), "SELECT 1")).hasMessageContaining("restore-to=latest");
        assertThat(run(url("new", "&date_class=TEXT&restore-to=latest"), "SELECT v FROM t"))
                .isEqualTo("1");
        PandoDriver.stop(url("new", "&date_class=TEXT&restore-to=latest"));
        assertThatThrownBy(() -> exported("latest", "SELECT v FROM t")).hasMessageContaining("several points");
    }

    @Test
    void stagedTransactionIsAbsentAtEveryPointWithinIt() throws IOException, SQLException {
        String old = url("old", "&max-entry-size=64KiB");
        Member member = PandoDriver.start(old, Raft.options());
        run(old, "CREATE TABLE t (v)");
        long first = member.status().commitIndex() + 1;
        try (Connection db = DriverManager.getConnection(old);
                PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
            db.setAutoCommit(false);
            for (int i = 0; i < 10; i++) {
                insert.setBytes(1, new byte[20_000]);
                insert.execute();
            }
            db.commit();
        }
        long last = member.status().commitIndex();
        PandoDriver.stop(old);

        List<String> counts = new ArrayList<>();
        for (long index = first; index <= last; index++) {
            counts.add(exported(index, "SELECT count(*) FROM t"));
        }
        assertThat(String.join(" ", counts)).matches("(0 ){5,}10( 10)*");

        long allStaged = first + counts.lastIndexOf("0");
        String restored = url("new", "&restore-to=" + allStaged);
        assertThat(run(restored, "INSERT INTO t VALUES (1)", "SELECT count(*) FROM t"))
                .isEqualTo("1");
    }

    @Test
    void exportNeedsNeitherTheApplicationsCommandsNorItsOtherStateMachines() throws SQLException {
        MachineType<String, String> echo = new MachineType<>("echo", Codec.strings(), Codec.strings());
        String old = url("old", "");
        Member member = PandoDriver.start(old, SqlService.options(old).machine(echo, Echo::new));
        run(old, "CREATE TABLE t (v)");
        member.machine(echo).submit("before the snapshot");
        member.compactAsync().join();
        PandoDriver.stop(old);
        PlainFiles.deleteQuietly(Path.of(archive())); // so that the base has a snapshot

        member = PandoDriver.start(old, SqlService.options(old).machine(echo, Echo::new));
        member.machine(echo).submit("after it");
        SqlService.SERVICE.of(member).submit(new SqlService.Run("INSERT INTO t VALUES ('declared')"));
        PandoDriver.stop(old);

        assertThat(exported("latest", "SELECT v FROM t")).isEqualTo("declared");
    }

    private static final class Echo implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            return command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void exportUsesTheDeclaredCollationsAndFailsWithoutThem() throws SQLException {
        PandoDriver.collation("backwards", Comparator.<String>reverseOrder());
        String old = url("old", "");
        run(old, "CREATE TABLE t (v TEXT COLLATE backwards UNIQUE)", "INSERT INTO t VALUES ('a'), ('b')");
        PandoDriver.stop(old);
        assertThat(exported("latest", "SELECT count(*) FROM t NOT INDEXED")).isEqualTo("2");

        DeclaredExtensions.OF_PROCESS.reset();

        assertThatThrownBy(() -> exported("latest", "SELECT 1"))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(ArchiveExport.lacksExtension(e)).isTrue())
                .hasMessageContainingAll("backwards", "PandoDriver.exportArchived");
    }

    @Test
    void mistakesInTheUrlNameTheOption() {
        assertThatThrownBy(() -> run(url("a", "&archive-interval=10"), "SELECT 1"))
                .hasMessageContaining("needs a unit");
        urls.clear();
        assertThatThrownBy(() -> run(url("a", "&restore-to=2027-01-08T14:03"), "SELECT 1"))
                .hasMessageContainingAll("restore-to", "zone");
        assertThatThrownBy(() -> run(url("a", "&restore-to=latest&listen=127.0.0.1:0"), "SELECT 1"))
                .hasMessageContaining("needs peers or found");
    }
}
