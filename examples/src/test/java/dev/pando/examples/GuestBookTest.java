package dev.pando.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.jdbc.PandoDriver;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
final class GuestBookTest {
    @Test
    void movesFromAFileToPandoWithAnotherUrl(@TempDir Path dir) throws SQLException {
        Path file = dir.resolve("guests.db");
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            GuestBook.sign(db, "ann");
        }

        String url = "jdbc:pando:" + dir.resolve("guests") + "?import=" + file;
        try (Connection db = DriverManager.getConnection(url)) {
            assertThat(GuestBook.sign(db, "bo")).containsExactly("ann", "bo");
        } finally {
            PandoDriver.stop(url);
        }
    }
}
