package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.PandoDriver;
import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver's jar with all its libraries, which is all that a tool needs. */
final class StandaloneDriverTest {
    @Test
    void jarHasOnlyPackagesThatCannotClashAndItsLicences() throws IOException {
        Path file = Project.root()
                .folder()
                .resolve("pando-jdbc/target/pando-jdbc-" + Project.root().text("version") + "-all.jar");
        try (JarFile jar = new JarFile(file.toFile())) {
            List<String> names = jar.stream().map(JarEntry::getName).toList();
            byte[] drivers = jar.getInputStream(jar.getEntry("META-INF/services/java.sql.Driver"))
                    .readAllBytes();

            assertThat(names.stream()
                            .filter(name -> name.endsWith(".class"))
                            .map(StandaloneDriverTest::rootOf)
                            .distinct())
                    .containsExactlyInAnyOrder("dev/pando", "org/sqlite");
            assertThat(names)
                    .contains(
                            "META-INF/LICENSE",
                            "META-INF/LICENSE.txt",
                            "META-INF/NOTICE",
                            "META-INF/maven/org.xerial/sqlite-jdbc/LICENSE.zentus");
            assertThat(drivers).asString().isEqualToIgnoringNewLines("dev.pando.jdbc.PandoDriver\norg.sqlite.JDBC");
        }
    }

    private static String rootOf(String name) {
        return name.replaceFirst("^([^/]+/[^/]+)/.*", "$1");
    }

    /** Runs each tool in a process whose class path has only that tool and the archive's jar. */
    @Nested
    @Tag("slow")
    @Tag("real-clock")
    final class Tools {
        @TempDir
        Path dir;

        private Installation installed;
        private PandoDataSource source;
        private String clientUrl;

        @BeforeEach
        void startMemberWithTls() throws Exception {
            installed = Installation.in(dir);
            installed.output(List.of("pando", "certs", "127.0.0.1", "--out", "tls"), Map.of());
            String tls = "tls-dir=" + dir.resolve("tls");
            source = new PandoDataSource("jdbc:pando:" + dir.resolve("data") + "?found=true&listen=127.0.0.1:0&" + tls);
            Member member = PandoDriver.start(source.getUrl(), Raft.options());
            clientUrl = "jdbc:pando://" + member.self().address() + "?" + tls;
        }

        @AfterEach
        void stop() throws Exception {
            installed.killAll();
            source.close();
        }

        /** Returns the standard output and error of a tool that must succeed. */
        private String run(String tool, String mainClass, String... arguments) throws Exception {
            Path jars = Path.of("target/tools", tool).toAbsolutePath();
            Path driver = installed.home().resolve("jdbc/pando-jdbc-all.jar");
            List<String> command = new ArrayList<>(List.of(ChildJvm.JAVA, "-XX:TieredStopAtLevel=1"));
            command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Duser.home=" + dir));
            command.add("-Dorg.jline.terminal.dumb=true"); // or sqlline warns that it has no terminal
            command.addAll(List.of("-cp", jars + "/*" + File.pathSeparator + driver, mainClass));
            command.addAll(List.of(arguments));
            return installed.output(command, Map.of("REDGATE_DISABLE_TELEMETRY", "true"));
        }

        private String onMember(String query) throws SQLException {
            try (Connection db = source.getConnection();
                    ResultSet row = db.createStatement().executeQuery(query)) {
                return row.getString(1);
            }
        }

        @Test
        void sqllineWritesAndReadsWithoutWarnings() throws Exception {
            Files.writeString(dir.resolve("script.sql"), """
                    CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT);
                    INSERT INTO items VALUES (1, 'tea');
                    !autocommit off
                    INSERT INTO items VALUES (2, 'undone');
                    !rollback
                    INSERT INTO items VALUES (3, 'milk');
                    !commit
                    SELECT * FROM items;
                    !primarykeys items
                    """);

            String output = run(
                    "sqlline",
                    "sqlline.SqlLine",
                    "-u",
                    clientUrl,
                    "-n",
                    "",
                    "-p",
                    "",
                    "--silent=true",
                    "--isolation=TRANSACTION_SERIALIZABLE",
                    "--outputformat=csv",
                    "--run=script.sql");

            assertThat(output).isEqualTo("""
                    'id','name'
                    '1','tea'
                    '3','milk'
                    'TABLE_CAT','TABLE_SCHEM','TABLE_NAME','COLUMN_NAME','KEY_SEQ','PK_NAME'
                    'null','null','items','id','1','null'""");
            assertThat(onMember("SELECT group_concat(name) FROM items")).isEqualTo("tea,milk");
        }

        @Test
        void flywayMigratesAndReadsItsHistory() throws Exception {
            Path migrations = Files.createDirectory(dir.resolve("sql"));
            Files.writeString(migrations.resolve("V1__items.sql"), "CREATE TABLE items (name TEXT);");
            Files.writeString(migrations.resolve("V2__tea.sql"), "INSERT INTO items VALUES ('tea');");

            assertThat(flyway("migrate"))
                    .contains("Successfully applied 2 migrations")
                    .doesNotContain("SLF4J");
            Files.writeString(migrations.resolve("V3__milk.sql"), "INSERT INTO items VALUES ('milk');");
            assertThat(flyway("migrate")).contains("Successfully applied 1 migration");

            assertThat(onMember("SELECT group_concat(name) FROM items")).isEqualTo("tea,milk");
            assertThat(onMember("SELECT group_concat(version) FROM flyway_schema_history WHERE success"))
                    .isEqualTo("1,2,3");
        }

        /** Without its flag, Flyway would look up its latest release on the internet. */
        private String flyway(String verb) throws Exception {
            return run(
                    "flyway",
                    "org.flywaydb.commandline.Main",
                    "-url=" + clientUrl,
                    "-locations=filesystem:sql",
                    "-skipCheckForUpdate",
                    verb);
        }
    }
}
