package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.service.Store;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.transactional.RecordedDatabase;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.TestAttempt;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a store's live files with another connection or directly, as an operator's tool does. */
@Tag("slow")
@Tag("real-clock")
final class OutsideEditTest {
    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE t (v); INSERT INTO t VALUES (1)");
    private static final String VALUES = "SELECT v FROM t";
    private static final String EDIT = "UPDATE t SET v = 900";

    @TempDir
    Path dir;

    /** An edit that bypasses SQLite. */
    enum FileEdit {
        OVERWRITE(""),
        TRUNCATE(""),
        REPLACE(""),
        DELETE(""),
        OVERWRITE_LOG("-wal"),
        TRUNCATE_LOG("-wal"),
        SHORTEN_LOG("-wal"),
        REPLACE_LOG("-wal"),
        DELETE_LOG("-wal"),
        REPLACE_INDEX("-shm"),
        DELETE_INDEX("-shm");

        private final String suffix;

        FileEdit(String suffix) {
            this.suffix = suffix;
        }

        void applyTo(Path database) throws IOException {
            Path file = Path.of(database + suffix);
            switch (this) {
                case OVERWRITE, OVERWRITE_LOG -> {
                    try (RandomAccessFile open = openAsSuperuser(file)) {
                        open.write("not written by SQLite, and as long as a header".getBytes(StandardCharsets.UTF_8));
                    }
                }
                case TRUNCATE, TRUNCATE_LOG, SHORTEN_LOG -> {
                    try (RandomAccessFile open = openAsSuperuser(file)) {
                        open.setLength(this == SHORTEN_LOG ? 100 : 0);
                    }
                }
                case REPLACE, REPLACE_LOG, REPLACE_INDEX -> {
                    Path other = Files.write(file.resolveSibling("other"), new byte[1 << 20]);
                    Files.move(other, file, StandardCopyOption.REPLACE_EXISTING);
                }
                case DELETE, DELETE_LOG, DELETE_INDEX -> Files.deleteIfExists(file);
            }
        }

        private static RandomAccessFile openAsSuperuser(Path file) throws IOException {
            boolean unused = file.toFile().setWritable(true); // a stopped member has no log
            return new RandomAccessFile(file.toFile(), "rw");
        }
    }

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

    /** The superuser can also move a read-only log, so the permissions show whether another user could. */
    @Test
    void checkpointMakesTheLogWritableAfterSqliteHasCopiedTheFilesPermissions() throws Exception {
        try (TestStore db = open()) {
            Path log = Path.of(liveFile() + "-wal");
            Files.setPosixFilePermissions(log, Files.getPosixFilePermissions(liveFile()));

            db.store.checkpoint(Files.createDirectory(dir.resolve("copy"))).call();

            assertThat(Files.getPosixFilePermissions(log)).contains(PosixFilePermission.OWNER_WRITE);
        }
    }

    @Test
    void readingCopyingLinkingAndChangingPermissionsAreNoEdits() throws Exception {
        TestStore db = open();
        try (db) {
            assertThat(withTool(liveFile(), VALUES)).isEqualTo("1");
            Files.copy(liveFile(), dir.resolve("backup"));
            Files.createLink(dir.resolve("link"), liveFile());
            Files.setPosixFilePermissions(liveFile(), PosixFilePermissions.fromString("rw-r-----"));
            db.command("INSERT INTO t VALUES (2)");
            db.command("UPDATE t SET v = 0 WHERE false");
            db.store.endBatch();

            assertThat(db.query(VALUES)).isEqualTo("1 2");
        }
        assertThat(db.corruptions).isEmpty();
    }

    @Test
    void ownWritesToTheFileAreNoEdits() throws Exception {
        TestStore db = open();
        try (db) {
            db.command("INSERT INTO t VALUES (zeroblob(20000000))"); // exceeds the cache
            db.store.endBatch();
            assertThat(Files.size(liveFile())).isGreaterThan(20_000_000);
            Callable<?> copy = db.store.checkpoint(Files.createDirectory(dir.resolve("copy")));
            db.command("INSERT INTO t VALUES (zeroblob(5000000))");
            copy.call();
            assertThat(Files.size(liveFile())).isGreaterThan(25_000_000);
            db.command("INSERT INTO t VALUES (2)");
            db.store.endBatch();
        }
        assertThat(db.corruptions).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void fileEditDuringACheckpointFailsIt(FileEdit edit) throws Exception {
        try (TestStore db = open()) {
            Callable<?> copy = db.store.checkpoint(Files.createDirectory(dir.resolve("copy")));
            edit.applyTo(liveFile());

            assertThatThrownBy(copy::call).hasMessageContaining("Another program has changed");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OVERWRITE", "TRUNCATE", "OVERWRITE_LOG", "TRUNCATE_LOG"})
    void fileEditFailsTheBatchEvenIfTheStoreWritesAfterIt(FileEdit edit) throws Exception {
        try (TestStore db = open()) {
            edit.applyTo(liveFile());

            assertThatThrownBy(() -> {
                        db.command("INSERT INTO t VALUES (2)");
                        db.store.endBatch();
                    })
                    .hasMessageContaining("Another program has changed");
        }
    }

    @Test
    void movingTheLogDoesNotHideAFileEdit() throws Exception {
        try (RecordedDatabase db = new RecordedDatabase(watched(), "data.db", DatabaseOptions.DEFAULT)) {
            db.records().write(Map.of("large", new byte[5_000_000]), List.of());
            FileEdit.OVERWRITE.applyTo(liveFile());

            db.endBatch();

            assertThatThrownBy(db::openForReading).hasMessageContaining("Another program has changed");
        }
    }

    @Test
    void leaderProposesNothingAfterAFileEdit() throws Exception {
        try (RecordedDatabase db = new RecordedDatabase(watched(), "data.db", DatabaseOptions.DEFAULT)) {
            db.evaluate(new TestAttempt(0), connection -> TestStore.rows(connection, "CREATE TABLE t (v)"));
            FileEdit.OVERWRITE.applyTo(liveFile());

            assertThatThrownBy(db::rollBack).hasMessageContaining("Another program has changed");
        }
    }

    @Test
    void driverSubmitsNoTransactionAfterAFileEdit() throws Exception {
        try (RecordedDatabase db = new RecordedDatabase(watched(), "data.db", DatabaseOptions.DEFAULT)) {
            Recording draft = db.record(
                    new TestAttempt(0),
                    new Recording.State(
                            /* hasForeignKeys= */ true, /* settings= */ 0, /* lastRowId= */ 0, /* changedRows= */ 0),
                    /* spooling= */ null);
            FileEdit.OVERWRITE.applyTo(liveFile());

            assertThatThrownBy(() -> draft.finish(0)).hasMessageContaining("Another program has changed");
        }
    }

    private Watched watched() {
        return new Watched(dir, new CompletableFuture<>());
    }

    @ParameterizedTest
    @EnumSource
    void closingStoreReportsAFileEdit(FileEdit edit) throws Exception {
        TestStore db = open();
        try (db) {
            edit.applyTo(liveFile());
        }
        assertThat(db.corruptions).isNotEmpty();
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
        Watched context = watched();
        Store<Connection, Connection> store = DATABASE.apply(context);
        try (store) {
            withTool(liveFile(), "CREATE TABLE other (v)");

            assertThat(context.found).succeedsWithin(RealClock.TIMEOUT);
        }
    }

    @Test
    void idleStoreReportsADeletedFile() throws Exception {
        Watched context = watched();
        Store<Connection, Connection> store = DATABASE.apply(context);
        try (store) {
            FileEdit.DELETE_INDEX.applyTo(liveFile());

            assertThat(context.found).succeedsWithin(RealClock.TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fileEditAroundAGracefulStopIsNotKept(boolean isBeforeTheStop) throws Exception {
        try (SqlMember service = new SqlMember(dir, /* isTransactional= */ true)) {
            service.run("INSERT INTO t VALUES (0)");
            int updates = 0;
            for (FileEdit edit : FileEdit.values()) {
                service.run("UPDATE t SET v = v + 1");
                updates++;
                Path file = liveFile();
                if (isBeforeTheStop) {
                    edit.applyTo(file);
                }
                service.member.close();
                if (!isBeforeTheStop) {
                    edit.applyTo(file);
                }

                service.resume();

                assertThat(service.select(VALUES)).as("after %s", edit).isEqualTo(String.valueOf(updates));
            }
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
