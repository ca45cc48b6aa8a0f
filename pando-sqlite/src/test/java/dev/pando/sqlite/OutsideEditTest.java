package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.service.Store;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a store's live file with another connection, as an operator's tool does. */
@Tag("slow")
@Tag("real-clock")
final class OutsideEditTest {
    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE t (v); INSERT INTO t VALUES (1)");
    private static final String VALUES = "SELECT v FROM t";
    private static final String EDIT = "UPDATE t SET v = 900";

    @TempDir
    Path dir;

    private Path liveFile() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.filter(file -> file.endsWith("data.db-wal"))
                    .findAny()
                    .orElseThrow()
                    .resolveSibling("data.db");
        }
    }

    /** Ignores the file's permissions, as the superuser does. */
    private static Connection tool(Path file) throws SQLException {
        assertThat(file.toFile().setWritable(true)).isTrue();
        return DriverManager.getConnection("jdbc:sqlite:" + file);
    }

    private static String withTool(Path file, String sql) throws SQLException {
        try (Connection tool = tool(file)) {
            return TestStore.rows(tool, sql);
        }
    }

    private String permissions() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve("live/data.db")));
    }

    private TestStore open() throws IOException {
        return new TestStore(dir.resolve("live"), DATABASE).at(0);
    }

    @Test
    void fileIsReadOnlyWhileTheStoreIsOpen() throws Exception {
        try (TestStore db = open()) {
            assertThat(permissions()).doesNotContain("w");
            db.store.checkpoint(Files.createDirectory(dir.resolve("copy"))).call();
            assertThat(permissions()).doesNotContain("w");
        }
        assertThat(permissions()).startsWith("rw");
    }

    @Test
    void readingAndMovingTheLogAreNoEdits() throws Exception {
        try (TestStore db = open()) {
            assertThat(withTool(liveFile(), VALUES)).isEqualTo("1");
            withTool(liveFile(), "PRAGMA wal_checkpoint(TRUNCATE)");
            db.command("INSERT INTO t VALUES (2)");
            db.command("UPDATE t SET v = 0 WHERE false");

            assertThat(db.query(VALUES)).isEqualTo("1 2");
            assertThat(db.corruptions).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"query," + EDIT, "query,DROP TABLE t", "command," + EDIT, "command,DROP TABLE t", "checkpoint," + EDIT})
    void nextUseOfTheStoreFailsAndReportsTheEdit(String use, String edit) throws Exception {
        try (TestStore db = open()) {
            withTool(liveFile(), edit);

            assertThatThrownBy(() -> {
                        switch (use) {
                            case "query" -> db.query(VALUES);
                            case "command" -> db.command(VALUES);
                            default -> db.store.checkpoint(Files.createDirectory(dir.resolve("copy")));
                        }
                    })
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining("Another program has changed");
            assertThat(db.corruptions).isNotEmpty();
        }
    }

    @Test
    void uncommittedEditThatBlocksACommandIsReported() throws Exception {
        try (TestStore db = open();
                Connection tool = tool(liveFile())) {
            TestStore.rows(tool, "BEGIN", EDIT);

            assertThatThrownBy(() -> db.command("INSERT INTO t VALUES (2)"))
                    .hasMessageContaining("Another program has locked");
            assertThat(db.corruptions).isNotEmpty();
        }
    }

    private record Watched(Path directory, CompletableFuture<CorruptStoreException> found) implements MachineContext {
        @Override
        public Optional<String> group() {
            return Optional.empty();
        }

        @Override
        public void reportCorruption(CorruptStoreException corruption) {
            found.complete(corruption);
        }
    }

    @Test
    void idleStoreReportsTheEdit() throws Exception {
        Watched context = new Watched(dir, new CompletableFuture<>());
        Store<Connection, Connection> store = DATABASE.apply(context);
        try (store) {
            withTool(liveFile(), "CREATE TABLE other (v)");

            assertThat(context.found).succeedsWithin(RealClock.TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clusterOfOneUndoesEveryEdit(boolean isTransactional) throws Exception {
        try (SqlMember service = new SqlMember(dir, isTransactional)) {
            service.run("INSERT INTO t VALUES (1)");
            Path file = liveFile();
            service.member.compactAsync().join();
            service.run("INSERT INTO t VALUES (2)");

            for (String edit : new String[] {EDIT, "DROP TABLE t", "DELETE FROM t", "ALTER TABLE t ADD w"}) {
                service.run("UPDATE t SET v = v"); // otherwise the query may reuse a state from before the edit
                withTool(file, edit);
                assertThat(service.select("SELECT * FROM t")).isEqualTo("1 2");
            }
            assertThat(service.run("UPDATE t SET v = v + 1 RETURNING v")).isEqualTo("2 3");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void editAroundAGracefulStopIsNotKept(boolean isBeforeTheStop) throws Exception {
        try (SqlMember service = new SqlMember(dir, /* isTransactional= */ true)) {
            service.run("INSERT INTO t VALUES (1)");
            Path file = liveFile();
            if (isBeforeTheStop) {
                withTool(file, EDIT);
            }
            service.member.close();
            if (!isBeforeTheStop) {
                withTool(file, EDIT);
            }

            service.resume();

            assertThat(service.select(VALUES)).isEqualTo("1");
        }
    }
}
