package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static java.sql.DriverManager.getConnection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what throwaway databases leave behind, in JVMs that have a temporary directory of their own. */
@Tag("real-clock")
@Tag("slow")
final class ThrowawayFilesTest {
    @TempDir
    Path temporary;

    @TempDir
    Path nativeLibrary;

    /** Opens a database, and ends in the way that its argument names once its input is closed. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws Exception {
            Connection db = getConnection("jdbc:pando::memory:?lease=1h");
            rows(db, "CREATE TABLE t (a)");
            IO.println("opened");
            String _ = IO.readln();
            if (args[0].equals("exit")) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> writeDuringExit(db)));
                return;
            }
            db.close();
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().matches("pando-(0-.*|jdbc-timer)")) {
                    thread.join();
                }
            }
            Runtime.getRuntime().halt(0);
        }

        private static void writeDuringExit(Connection db) {
            try {
                rows(db, "INSERT INTO t VALUES (randomblob(600000))"); // needs further log segments
                IO.println("rows: " + rows(db, "SELECT count(*) FROM t"));
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private ChildJvm open(String ending) throws IOException {
        List<String> flags = List.of("-Djava.io.tmpdir=" + temporary, "-Dorg.sqlite.tmpdir=" + nativeLibrary);
        ChildJvm child = ChildJvm.start(flags, Application.class, ending);
        assertThat(child.outputThrough("opened")).endsWith("opened\n");
        return child;
    }

    private List<String> leftovers() {
        return List.of(temporary.toFile().list());
    }

    @Test
    void nextJvmDeletesOnlyTheFilesOfAKilledOneAndCloseAndExitLeaveNone() throws Exception {
        try (ChildJvm survivor = open("exit")) {
            List<String> ofSurvivor = leftovers();
            ChildJvm killed = open("exit");
            killed.close();
            assertThat(killed.exitCode()).isNotZero();
            assertThat(leftovers()).hasSize(2);

            try (ChildJvm next = open("close")) {
                String output = next.remainingOutput();
                assertThat(next.exitCode()).as(output).isZero();
            }
            assertThat(leftovers()).isEqualTo(ofSurvivor);

            assertThat(survivor.remainingOutput()).contains("rows: 1");
            assertThat(survivor.exitCode()).isZero();
        }
        assertThat(leftovers()).isEmpty();
    }
}
