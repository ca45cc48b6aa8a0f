package dev.pando.sqlite.internal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.store.Browse;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.JsonService;
import dev.pando.sqlite.Sqlite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages through the kinds of tables that SQLite has. */
@Tag("real-clock")
final class TableRowsTest {
    record Run(String sql) implements Command<Void> {}

    private static final Service SERVICE = Service.named("app").command("run", Run.class);
    private static final String ROWS = "('ann', 1), ('ann', 2), ('anna', 1.5), ('bob', x'00'), ('cy', 'é')";

    private Member member;

    private void start(Path dir, String schema) {
        member = SERVICE.transactional(Sqlite.schema(schema + "; INSERT INTO t VALUES " + ROWS))
                .onVoidCommand(Run.class, (db, run) -> db.createStatement().executeUpdate(run.sql))
                .register(Raft.options().segmentBytes(1 << 20))
                .dataDir(dir)
                .start(":0");
    }

    @AfterEach
    void stop() {
        member.close();
    }

    /** Returns up to two rows. {@code after} and {@code before} are positions from other pages, or empty. */
    private JsonNode page(String table, List<String> prefix, String after, String before) {
        return JsonService.of(SERVICE.queryType().queries())
                .orElseThrow()
                .on(member)
                .run(BuiltIn.browse(Browse.rows(table, prefix, after, before, 2)), Consistency.LINEARIZABLE)
                .join();
    }

    private static List<String> namesIn(JsonNode page) {
        List<String> names = new ArrayList<>();
        page.path("rows").forEach(row -> names.add(row.path(0).asText()));
        return names;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (name, n)",
                "CREATE TABLE t (name, rowid)",
                "CREATE TABLE t (name, n, PRIMARY KEY (name, n)) WITHOUT ROWID"
            })
    void pagesContinueByKeyInBothDirections(String schema, @TempDir Path dir) {
        start(dir, schema);
        JsonNode first = page("t", List.of(), "", "");
        SERVICE.of(member).submit(new Run("DELETE FROM t WHERE name = 'ann'"));

        JsonNode second = page("t", List.of(), first.path("next").asText(), "");
        JsonNode third = page("t", List.of(), second.path("next").asText(), "");
        JsonNode back = page("t", List.of(), "", third.path("previous").asText());

        assertThat(first.has("previous")).isFalse();
        assertThat(namesIn(second)).containsExactly("anna", "bob");
        assertThat(namesIn(third)).containsExactly("cy");
        assertThat(back.path("rows")).isEqualTo(second.path("rows"));
        assertThat(back.path("next")).isEqualTo(second.path("next"));
        assertThat(back.has("previous")).isFalse();
    }

    @Test
    void prefixSearchesThePrimaryKeyAndAViewCountsItsRows(@TempDir Path dir) {
        start(
                dir,
                "CREATE TABLE t (name TEXT, n, PRIMARY KEY (name, n)); CREATE VIEW v AS SELECT name FROM t ORDER BY 1");

        assertThat(namesIn(page("t", List.of("ann", "2"), "", ""))).containsExactly("ann");
        assertThat(namesIn(page("t", List.of("b"), "", ""))).containsExactly("bob");
        assertThat(namesIn(page("v", List.of(), "2", ""))).containsExactly("anna", "bob");
        assertThat(namesIn(page("v", List.of(), "", "4"))).containsExactly("anna", "bob");
        assertThatThrownBy(() -> page("t", List.of(), "kx", "")).hasMessageContaining("position");
    }

    @Test
    void pageNamesTheColumnsThatAPrefixSearches(@TempDir Path dir) {
        start(dir, "CREATE TABLE t (name, n, PRIMARY KEY (n, name)); CREATE TABLE r (x); CREATE VIEW v AS SELECT 1");

        assertThat(List.of("t", "r", "v"))
                .map(table -> page(table, List.of(), "", "").path("keyColumns").toString())
                .containsExactly("[\"n\",\"name\"]", "[\"rowid\"]", "[]");
    }

    @Test
    void keysThatDifferOnlyInCaseOrAreNoUtf8EachAppearOnce(@TempDir Path dir) {
        start(
                dir,
                "CREATE TABLE t (name, n); CREATE TABLE k (id TEXT COLLATE NOCASE, PRIMARY KEY (id COLLATE BINARY)) WITHOUT ROWID;"
                        + " INSERT INTO k VALUES (''), ('A'), ('a'), (CAST(x'f8' AS TEXT)), (CAST(x'f9' AS TEXT))");

        JsonNode second =
                page("k", List.of(), page("k", List.of(), "", "").path("next").asText(), "");
        JsonNode third = page("k", List.of(), second.path("next").asText(), "");

        assertThat(namesIn(second)).hasSize(2).startsWith("a");
        assertThat(namesIn(third)).hasSize(1);
    }
}
