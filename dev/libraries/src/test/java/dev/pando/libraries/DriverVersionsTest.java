package dev.pando.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.libraries.app.FirstConnection;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JDBC driver runs on its oldest libraries, and names any that is older before it creates a directory. */
@Tag("real-clock")
@Tag("slow")
final class DriverVersionsTest {
    private static final String DUPLICATE =
            "23505 [SQLITE_CONSTRAINT_UNIQUE] A UNIQUE constraint failed (UNIQUE constraint failed: notes.text)";

    @TempDir
    Path dir;

    private List<String> connect(Libraries libraries) throws Exception {
        return libraries
                .run(dir, List.of(), FirstConnection.class, "jdbc:pando:" + dir.resolve("data"))
                .lines();
    }

    private void assertRejects(Libraries libraries, String message) throws Exception {
        assertThat(connect(libraries)).singleElement().asString().startsWith("08001 " + message);
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    void oldestLibrariesWriteDataThatTheCurrentOnesContinue() throws Exception {
        Libraries oldest = Libraries.CURRENT
                .without("sqlite-jdbc-", "jackson-")
                .withOldest("sqlite-jdbc")
                .withOldest("jackson-for-services");

        assertThat(connect(oldest)).containsExactly("1 notes", DUPLICATE);
        assertThat(connect(oldest)).containsExactly("2 notes", DUPLICATE);
        assertThat(connect(Libraries.CURRENT)).containsExactly("3 notes", DUPLICATE);
    }

    @Test
    void olderSqliteJdbcIsRejected() throws Exception {
        assertRejects(
                Libraries.CURRENT.without("sqlite-jdbc-").withOldest("rejected-sqlite-jdbc"),
                "Pando needs sqlite-jdbc 3.43.0.0 or later, but found 3.42.0.1.");
    }

    @Test
    void olderJacksonIsRejected() throws Exception {
        assertRejects(
                Libraries.CURRENT.without("jackson-").withOldest("jackson-2"),
                "Pando needs jackson-databind 2.15.2 or later, but found 2.12.7.");
    }

    @Test
    void jacksonJarsOfDifferentReleasesAreRejected() throws Exception {
        assertRejects(
                Libraries.CURRENT.without("jackson-core").withOldest("jackson-2"), "Pando cannot load Jackson 2.");
    }

    @Test
    void missingLibraryIsNamed() throws Exception {
        assertRejects(Libraries.CURRENT.without("sqlite-jdbc-"), "Pando cannot load sqlite-jdbc.");
        assertRejects(Libraries.CURRENT.without("jackson-"), "Pando cannot load Jackson 2.");
    }
}
