package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the live file of a cluster of one, as the superuser can. The call that notices the edit may fail. */
@Tag("extended")
@Tag("real-clock")
final class OutsideEditTest {
    private static final String VALUES = "SELECT v FROM t";

    @TempDir
    Path dir;

    private String url;
    private Member member;
    private Connection db;

    private interface Call {
        String run() throws SQLException;
    }

    @BeforeEach
    void startAndEdit() throws Exception {
        url = "jdbc:pando:" + dir.resolve("data") + "?busy_timeout=60000";
        member = PandoDriver.start(url, SqlService.options(url));
        db = DriverManager.getConnection(url);
        rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (100)");
        Path file;
        try (Stream<Path> files = Files.walk(dir)) {
            file = files.filter(each -> each.endsWith("data.db-wal"))
                    .findAny()
                    .orElseThrow()
                    .resolveSibling("data.db");
        }
        assertThat(file.toFile().setWritable(true)).isTrue();
        try (Connection tool = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            rows(tool, "UPDATE t SET v = 900");
        }
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(url);
    }

    /** Returns the result of a call, which runs again after the repair if it was the one to notice the edit. */
    private String aroundRepair(Call call) {
        String[] result = new String[1];
        Throwable failure = catchThrowable(() -> result[0] = call.run());
        if (failure != null) {
            assertThat(failure).isInstanceOf(SQLException.class).hasStackTraceContaining("Another program has changed");
            SqlService.SERVICE.of(member).read(new SqlService.Read(VALUES));
            assertThat(catchThrowable(() -> result[0] = call.run())).isNull();
        }
        return result[0];
    }

    @Test
    void readNeverSeesTheEdit() {
        assertThat(aroundRepair(() -> rows(db, VALUES))).isEqualTo("100");
    }

    @Test
    void writeNeverBuildsOnTheEdit() {
        assertThat(aroundRepair(() -> rows(db, "UPDATE t SET v = v + 1 RETURNING v")))
                .isEqualTo("101");
    }

    @Test
    void exportNeverHasTheEdit() {
        Path export = dir.resolve("export.db");
        String exported = aroundRepair(() -> {
            PandoDriver.export(url, export);
            try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + export)) {
                return rows(plain, VALUES);
            }
        });

        assertThat(exported).isEqualTo("100");
    }
}
