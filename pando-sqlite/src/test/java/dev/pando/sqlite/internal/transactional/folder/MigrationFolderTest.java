package dev.pando.sqlite.internal.transactional.folder;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.Script;
import dev.pando.sqlite.internal.sql.SqlText;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
final class MigrationFolderTest {
    @TempDir
    Path dir;

    private static List<String> order(String names) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (String name : names.split(" ", -1)) {
            String content = name.endsWith(".json") ? "[{\"tag\": \"0000_b\"}, {\"tag\": \"0000_a\"}]" : "";
            files.put(name, content.getBytes(UTF_8));
        }
        return new MigrationFolder("db", files)
                .migrations().stream().map(DeclaredMigration::file).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "V1__9.sql V1_1__a.sql V1.2__a.sql 9/V2__a.SQL V10__mark_down.sql, U2__a.sql V1__9.sql.conf ._V1__9.sql",
        "0_init/migration.sql 20231201120000_a/migration.sql 20240101_a/migration.sql, 0_init/down.sql lock.toml",
        "20190101120000_a/up.sql 2020-01-01-090000_a/up.sql 20200101100000_a/up.sql, README.md",
        "1_a.up.sql 2_2fa-up.sql 3.do.a.sql 10.sql, 1_a.down.sql 2_2fa-down.sql 3.undo.a.sql 10_rollback.sql",
        "0.9/01__a.sql 0.9.1/00__a.sql 0.10/00__a.sql, embed.go",
        "V1__undo.sql 2.undo.up.sql 3.do.rollback.sql, 2.undo.down.sql",
        "0000_b.sql 0000_a.sql, meta/_journal.json meta/0000_snapshot.json 0001_abandoned.sql"
    })
    void filesRunInTheOrderOfTheirTool(String migrations, String others) {
        assertThat(order(migrations + " " + others)).containsExactly(migrations.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"R__views.sql", "B2__all.sql", "V01__b.sql", "mysql/V1__a.sql", "V2__A.class", "V2__a.sql.txt"})
    void unclearFileIsRejectedWithItsName(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> order("V1__a.sql " + name))
                .withMessageContaining(name);
    }

    private static long checksumOf(String sql) {
        SortedMap<String, byte[]> files = new TreeMap<>(Map.of("V1__a.sql", sql.getBytes(UTF_8)));
        return new MigrationFolder("db", files).migrations().get(0).checksum();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES ('${admin_key}')",
                "CREATE TABLE \"${prefix}t\" (v DEFAULT 1)",
                "INSERT INTO ${table} VALUES (1)",
                "CREATE TABLE t (v DEFAULT 'by ${flyway:user}')",
                "-- +goose Up\n-- +goose ENVSUB ON\nINSERT INTO t VALUES ('$KEY')"
            })
    void placeholderIsRejectedWithItsFile(String sql) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> checksumOf(sql))
                .withMessageContainingAll("V1__a.sql", "placeholder");
    }

    @Test
    void placeholderInACommentOrInAMarkedScriptIsAccepted() {
        long plain = checksumOf("SELECT '$', '{a}', '$.b'");

        assertThat(checksumOf("SELECT '$', '{a}', '$.b' -- ${name}")).isEqualTo(plain);
        assertThat(checksumOf("-- placeholderReplacement=false\r\nSELECT 'Dear ${name}'"))
                .isEqualTo(checksumOf("SELECT 'Dear ${name}';\n-- placeholderReplacement=false"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-- +goose Up\n-- down\nA;\n-- +goose Down\nB;",
                "\uFEFF-- migrate:down\r\nB;\r\n-- migrate:up transaction:false\r\nA;",
                "\uFEFF-- +goose Up\r\nA;\r\n\uFEFF-- +goose Down\r\nB;",
                "\uFEFF\uFEFF-- Up\nA;\n-- Down\nB;",
                "# --- !Ups\nA;\n# --- !Downs\nB;",
                "-- it's\r-- Up\rA;\r-- Down\rB;",
                "A;\n-- //@UNDO\nB;",
                "/*\n-- +migrate Down\n*/ A;\n-- Down\n-- B;"
            })
    void onlyTheUpSectionRuns(String text) {
        assertThat(SqlText.statements(MigrationFile.sqlOf(text.getBytes(UTF_8))))
                .containsExactly(List.of("A"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--> statement-breakpoint",
                "\uFEFF--> statement-breakpoint",
                "-- +goose StatementEnd",
                "-- +migrate StatementEnd"
            })
    void markerOfAToolEndsAStatementWithoutASemicolon(String marker) {
        String quoted = "'\n" + marker + "\n'";
        String text = "A\n" + marker + "\nB; " + marker + "\r\nC " + quoted + " /* " + marker + " */ D " + marker;
        assertThat(SqlText.statements(MigrationFile.sqlOf(text.getBytes(UTF_8))))
                .containsExactly(List.of("A"), List.of("B"), List.of("C", quoted, "D"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
    void anotherEncodingThanUtf8IsRejected(Charset charset) {
        assertThatThrownBy(() -> MigrationFile.sqlOf("A -- é".getBytes(charset)))
                .hasMessageContaining("Save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF"})
    void fileThatWasAppliedInUtf16KeepsItsChecksumInUtf8(String byteOrderMark) {
        long storedChecksum = 2_029_086_637L;
        String text = byteOrderMark + "-- größe\r\nINSERT INTO t VALUES ('é');\r\n";

        assertThat(new Script(MigrationFile.sqlOf(text.getBytes(UTF_8))).checksum)
                .isEqualTo(storedChecksum);
    }

    @Test
    void noBreakSpaceIsFoundOnlyOutsideQuotesAndComments() {
        assertThat(MigrationFile.wordWithNoBreakSpace("CREATE TABLE t (a TEXT NOT\u00a0NULL)"))
                .contains("NOT\u00a0NULL");
        assertThat(MigrationFile.wordWithNoBreakSpace("SELECT '1\u00a0m' AS \"a\u00a0b\" --\u00a0c"))
                .isEmpty();
    }

    @Test
    void downSectionWithoutAnUpSectionIsRejected() {
        assertThatThrownBy(() -> MigrationFile.sqlOf("A;\n-- Down\nB;".getBytes(UTF_8)))
                .hasMessageContaining("may undo");
    }

    @ParameterizedTest
    @ValueSource(strings = {"in/jar/ in/jar/1.sql in/jars/2.sql", "in/jar/1.sql"})
    void folderIsFoundInAJar(String entries) throws IOException {
        Path jar = dir.resolve("my app.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            for (String name : entries.split(" ", -1)) {
                out.putNextEntry(new JarEntry(name));
            }
        }
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            Thread.currentThread().setContextClassLoader(loader);
            assertThat(ClassPathFolder.read("classpath:/in/jar/", getClass())).containsOnlyKeys("1.sql");
            assertThatThrownBy(() -> Sqlite.migrations("in/typo")).hasMessageContaining("no migration");
        } finally {
            Thread.currentThread().setContextClassLoader(previous);
        }
    }
}
