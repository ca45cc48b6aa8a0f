package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores single values in a JVM whose heap has 256 MB. */
@Tag("slow")
@Tag("real-clock")
final class LargeValueTest {
    @Test
    void valueThatIsTooLargeFailsItsTransactionAndAFifthOfTheHeapIsStored(@TempDir Path dir) throws Exception {
        Process child = ChildJvm.builder(List.of("-Xmx256m", "-XX:+UseG1GC"), Child.class, "jdbc:pando:" + dir)
                .redirectErrorStream(true)
                .start();

        String output = new String(child.getInputStream().readAllBytes(), UTF_8);

        assertThat(child.waitFor()).as(output).isZero();
    }

    static final class Child {
        private Child() {}

        public static void main(String[] args) throws SQLException {
            try (Connection db = DriverManager.getConnection(args[0])) {
                rows(db, "CREATE TABLE t (v)", "BEGIN", "INSERT INTO t VALUES ('earlier')");
                failsWith("53200", () -> insert(db, 100_000_000));
                failsWith("53200", () -> rows(db, "COMMIT"));

                insert(db, 53_000_000);

                assertThat(rows(db, "SELECT length(v) FROM t")).isEqualTo("53000000");
            }
        }

        private static void insert(Connection db, int bytes) throws SQLException {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
                insert.setBytes(1, new byte[bytes]);
                insert.executeUpdate();
            }
        }
    }
}
