package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies the database with {@code VACUUM INTO} and with sqlite-jdbc's {@code backup to}. */
@Tag("real-clock")
@Tag("extended")
final class BackupStatementsTest {
    @TempDir
    Path dir;

    private PandoDataSource source;
    private Connection db;
    private Path copy;

    @BeforeEach
    void start() throws SQLException {
        source = new PandoDataSource("jdbc:pando:" + dir.resolve("data"));
        db = source.getConnection();
        copy = dir.resolve("copy.db");
        rows(db, "CREATE TABLE notes (text)", "INSERT INTO notes VALUES ('copy')");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        source.close();
    }

    private static String notesIn(Path file) throws SQLException {
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            assertThat(rows(plain, "SELECT name FROM sqlite_schema")).isEqualTo("notes");
            return rows(plain, "SELECT text FROM notes");
        }
    }

    private void fails(String sql, String message) {
        assertThatThrownBy(() -> rows(db, sql)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "VACUUM INTO 'DIR/copy.db'",
                "/* into */ vacuum \"main\" into 'DIR/' || (SELECT text FROM notes) || '.db' -- nightly\n;",
                "VACUUM INTO 'file:DIR/c%6fpy.db'",
                "backup to DIR/copy.db",
                "BACKUP main TO 'DIR/copy.db'"
            })
    void statementWritesAPlainFile(String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            assertThat(statement.executeUpdate(sql.replace("DIR", dir.toString())))
                    .isZero();
        }

        assertThat(notesIn(copy)).isEqualTo("copy");
        assertThat(dir).isDirectoryNotContaining("glob:**/pando-*");
    }

    @Test
    void vacuumFillsAnEmptyFileAndKeepsAnyOther() throws IOException, SQLException {
        Files.createFile(copy);
        try (PreparedStatement vacuum = db.prepareStatement("VACUUM INTO ?")) {
            assertThatThrownBy(vacuum::execute).hasMessageContaining("non-text filename");
            vacuum.setString(1, copy.toString());
            vacuum.executeUpdate();
            rows(db, "DELETE FROM notes");

            assertThatThrownBy(vacuum::execute).hasMessageContaining("output file already exists");
        }
        assertThat(notesIn(copy)).isEqualTo("copy");
    }

    @Test
    void backupReplacesADatabaseThatIsOpenElsewhere() throws SQLException {
        try (Connection old = DriverManager.getConnection("jdbc:sqlite:" + copy)) {
            rows(old, "PRAGMA journal_mode = WAL", "CREATE TABLE other (text)");

            rows(db, "backup to " + copy);

            assertThat(rows(old, "SELECT text FROM notes")).isEqualTo("copy");
        }
        assertThat(notesIn(copy)).isEqualTo("copy");
    }

    @Test
    void failedBackupKeepsTheOldOne() throws SQLException {
        rows(db, "backup to " + copy, "DELETE FROM notes");
        try (Connection reader = DriverManager.getConnection("jdbc:sqlite:" + copy)) {
            rows(reader, "BEGIN", "SELECT * FROM notes");

            fails("backup to " + copy, "SQLITE_BUSY");
        }
        assertThat(notesIn(copy)).isEqualTo("copy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"VACUUM INTO '%s'", "backup to '%s'"})
    void wrongTargetIsLeftAlone(String format) throws IOException {
        Path text = Files.writeString(dir.resolve("notes.txt"), "no database ".repeat(100));
        Path link = Files.createSymbolicLink(dir.resolve("link"), dir.resolve("data"));
        Path dangling = Files.createSymbolicLink(dir.resolve("dangling"), dir.resolve("data/copy.db"));

        fails(format.formatted(text), "SQLITE_NOTADB");
        fails(format.formatted(dir.resolve("missing/copy.db")), "SQLITE_CANTOPEN");
        fails(format.formatted(dir), "SQLITE_CANTOPEN");
        fails(format.formatted(dangling), "SQLITE_CANTOPEN");
        fails(format.formatted(dir.resolve("data/identity")), "data directory");
        fails(format.formatted(link.resolve("copy.db")), "data directory");

        assertThat(text).hasContent("no database ".repeat(100));
        assertThat(dir.resolve("data/copy.db")).doesNotExist();
    }

    @Test
    void openTransactionAllowsOnlyABackupBeforeItsFirstWrite() throws SQLException {
        db.setAutoCommit(false);
        fails("VACUUM INTO '" + copy + "'", "cannot VACUUM from within a transaction");
        rows(db, "SELECT * FROM notes", "backup to " + copy, "DELETE FROM notes");
        fails("backup to " + copy, "SQLITE_BUSY");
        db.commit();

        assertThat(notesIn(copy)).isEqualTo("copy");
        assertThat(rows(db, "SELECT count(*) FROM notes")).isEqualTo("0");
    }

    @Test
    void otherFormsAreRejected() {
        fails("restore from " + copy, "option import");
        fails("backup", "syntax error");
        fails("VACUUM INTO '" + copy + "' now", "syntax error");
        fails("VACUUM other INTO '" + copy + "'", "main database");
        fails("VACUUM INTO 'file:" + copy + "?mode=memory'", "without parameters");
    }
}
