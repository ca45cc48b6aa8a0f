package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.EmbeddedMember;
import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the database in a shutdown hook of another JVM. */
@Tag("slow")
@Tag("real-clock")
final class ShutdownTest {
    private static final String CREATE = "CREATE TABLE IF NOT EXISTS t (v)";

    @TempDir
    Path dir;

    private String url() {
        return "jdbc:pando:" + dir.resolve("data") + "?busy_timeout=60000";
    }

    private void runChild(String scenario) throws IOException, InterruptedException {
        runChild(Child.class, url(), scenario);
    }

    private void runChild(Class<?> main, String url, String argument) throws IOException, InterruptedException {
        String classPath = ChildJvm.CLASS_PATH + ":" + System.getProperty("jdk.module.path", "");
        List<String> command =
                List.of(ChildJvm.JAVA, "-XX:TieredStopAtLevel=1", "-cp", classPath, main.getName(), url, argument);
        Process child = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
        try {
            assertThat(child.waitFor()).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"first connection", "after the stop", "own options", "during the stop"})
    void writeOfAHookIsSaved(String scenario) throws Exception {
        runChild(scenario);

        try (Connection db = DriverManager.getConnection(url())) {
            assertThat(rows(db, CREATE, "SELECT count(*) FROM t"))
                    .as("%s", Files.readString(dir.resolve("output")))
                    .isEqualTo("20");
        } finally {
            PandoDriver.stop(url());
        }
    }

    @Test
    void plainExitStopsTheMemberGracefully() throws Exception {
        runChild("no hook");

        try (Stream<Path> files = Files.walk(dir)) {
            assertThat(files).anyMatch(file -> file.endsWith("pando-clean-stop"));
        }
    }

    @Test
    void connectionOfAHookDoesNotRejoinAMemberThatHasLeft() throws Exception {
        String seedUrl = url() + "&listen=127.0.0.1:0&found";
        Member seed = PandoDriver.start(seedUrl, Raft.options());
        try {
            String join = "?listen=127.0.0.1:0&join=" + seed.self().address();
            runChild(LeavingChild.class, "jdbc:pando:" + dir.resolve("leaving") + join, CREATE);

            assertThat(seed.roster().voters()).containsExactly(seed.self());
            assertThat(dir.resolve("output")).content().contains("has stopped");
        } finally {
            PandoDriver.stop(seedUrl);
        }
    }

    /** Leaves the cluster, and runs a statement once the driver's shutdown hook has dropped the member. */
    static final class LeavingChild {
        private LeavingChild() {}

        public static void main(String[] arguments) {
            String url = arguments[0];
            PandoDriver.start(url, Raft.options()).leave();
            EmbeddedMember embedded = EmbeddedMember.of(DriverUrl.parse(url, new Properties()));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                while (embedded.member() != null) {
                    Thread.yield();
                }
                try {
                    Child.run(url, arguments[1]);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }));
            System.exit(0);
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws SQLException {
            String url = arguments[0];
            String scenario = arguments[1];
            if (scenario.equals("own options")) {
                PandoDriver.start(url, SqlService.options(url));
            }
            if (!scenario.equals("first connection")) {
                run(url, CREATE);
            }
            Member member =
                    EmbeddedMember.of(DriverUrl.parse(url, new Properties())).member();
            boolean awaitsStop = member != null && !scenario.equals("during the stop");
            if (!scenario.equals("no hook")) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    if (awaitsStop) {
                        member.closed().join();
                    }
                    save(url);
                }));
            }
            System.exit(0);
        }

        private static void save(String url) {
            try {
                run(url, CREATE);
                for (int i = 0; i < 20; i++) {
                    run(url, "INSERT INTO t VALUES (1)");
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        private static void run(String url, String sql) throws SQLException {
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, sql);
            }
        }
    }
}
