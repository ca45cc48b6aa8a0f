package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static java.sql.DriverManager.getConnection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteConfig;

/** Checks which directory a URL reaches, and what a failed start leaves there. */
@Tag("real-clock")
@Tag("extended")
final class DataDirectoryTest {
    @TempDir
    Path dir;

    @Test
    void failedFirstConnectionRemovesOnlyTheDirectoriesThatItCreated() {
        String url = "jdbc:pando:" + dir.resolve("new/data") + "?restore=" + dir.resolve("missing");

        assertThatThrownBy(() -> getConnection(url)).isInstanceOf(SQLException.class);

        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void otherSpellingsReachTheRunningMember() throws Exception {
        Path data = dir.resolve("data");
        Path link = Files.createSymbolicLink(dir.resolve("link"), dir).resolve("data");
        Path relative = Path.of("").toAbsolutePath().relativize(data);
        Member member = PandoDriver.start("jdbc:pando:" + data + "?lease=5s", Raft.options());
        try (Connection first = getConnection("jdbc:pando:" + relative, new SQLiteConfig().toProperties());
                Connection second = getConnection("jdbc:pando:" + link + "?lease=5000ms&found=FALSE")) {
            rows(first, "CREATE TABLE t (a)");
            assertThat(rows(second, "SELECT count(*) FROM t")).isEqualTo("0");

            PandoDriver.export("jdbc:pando:" + link, dir.resolve("copy.db"));
            PandoDriver.stop("jdbc:pando:" + link);

            assertThat(dir.resolve("copy.db")).isRegularFile();
            assertThat(member.closed()).isDone();
        } finally {
            PandoDriver.stop("jdbc:pando:" + data);
        }
    }
}
