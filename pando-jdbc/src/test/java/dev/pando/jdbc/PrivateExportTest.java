package dev.pando.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX modes")
@Tag("real-clock")
@Tag("extended")
final class PrivateExportTest {
    @Test
    void onlyTheOwnerCanReadTheDatabaseAndItsExport(@TempDir Path dir) throws SQLException {
        String url = "jdbc:pando:" + dir.resolve("data");
        try (Connection db = DriverManager.getConnection(url);
                Statement statement = db.createStatement()) {
            statement.execute("CREATE TABLE users (password TEXT)");
            PandoDriver.export(url, dir.resolve("export.db"));
        } finally {
            PandoDriver.stop(url);
        }

        assertThat(List.of(dir.resolve("data"), dir.resolve("export.db")))
                .extracting(path -> PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .containsExactly("rwx------", "rw-------");
    }
}
