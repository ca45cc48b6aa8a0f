package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.jdbc.internal.store.DeclaredExtensions;
import dev.pando.sqlite.internal.connection.Extensions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs functions and collations on three members, some of which may lack them. Member 0 leads. */
@Tag("slow")
@Tag("real-clock")
final class OwnFunctionsClusterTest {
    private static final Extensions DEPLOYED = Extensions.NONE
            .withFunction("fold", OwnCode.Fold::new, /* isDeterministic= */ true)
            .withCollation("reverse", OwnCode.Reverse::new);

    @TempDir
    private Path dir;

    @BeforeEach
    @AfterEach
    void forgetDeclarations() {
        DeclaredExtensions.OF_PROCESS.reset();
    }

    private static String on(ThreeMembers cluster, int member, String... statements) throws SQLException {
        try (Connection db = cluster.connect(member)) {
            return rows(db, statements);
        }
    }

    @Test
    void smallAndStagedCommitsGiveAllMembersTheSameRows() throws SQLException {
        OwnCode.declare();
        try (ThreeMembers cluster = new ThreeMembers(dir, "5s")) {
            on(
                    cluster,
                    1,
                    "CREATE TABLE t (id TEXT COLLATE reverse UNIQUE, name, folded AS (fold(name)) STORED)",
                    "INSERT INTO t VALUES (uuid(), 'A')",
                    "INSERT INTO t SELECT uuid(), own_sum(length('" + "x".repeat(800_000) + "'))");
            String all = "SELECT * FROM t ORDER BY id";

            assertThat(on(cluster, 1, "SELECT folded FROM t ORDER BY rowid")).isEqualTo("a 800000");
            assertThat(on(cluster, 0, all)).isEqualTo(on(cluster, 1, all)).isEqualTo(on(cluster, 2, all));
        }
    }

    @Test
    void leaderWithoutAFunctionRejectsTheWritesThatCallIt() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "5s", member -> member == 1 ? DEPLOYED : Extensions.NONE)) {
            on(cluster, 1, "CREATE TABLE t (name)");

            for (String value : List.of("A", "A".repeat(800_000))) {
                assertThatThrownBy(() -> on(cluster, 1, "INSERT INTO t VALUES (fold('" + value + "'))"))
                        .hasMessageContainingAll("no such function: fold", "on all members");
            }

            assertThat(on(cluster, 1, "SELECT fold('A')")).isEqualTo("a");
            assertThat(on(cluster, 2, "INSERT INTO t VALUES ('b')", "SELECT * FROM t"))
                    .isEqualTo("b");
        }
    }

    @Test
    void leaderKeepsCommittingIfNoFollowerHasAFunction() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "5s", member -> member == 0 ? DEPLOYED : Extensions.NONE)) {
            on(cluster, 0, "CREATE TABLE t (name)", "INSERT INTO t VALUES (fold('A'))");
            assertThat(on(cluster, 1, "SELECT * FROM t")).isEqualTo("a");
            assertThat(on(cluster, 2, "SELECT * FROM t")).isEqualTo("a");

            on(cluster, 0, "INSERT INTO t VALUES (fold('B'))");

            for (int follower : List.of(1, 2)) {
                assertThatThrownBy(() -> on(cluster, follower, "SELECT * FROM t"))
                        .hasMessageContainingAll("no such function: fold", "on all members");
            }
            assertThat(on(cluster, 0, "INSERT INTO t VALUES ('c')", "SELECT * FROM t"))
                    .isEqualTo("a b c");
        }
    }

    @Test
    void followerWithoutAFunctionCopiesTheRowsAndCannotWriteThem() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "5s", member -> member == 2 ? Extensions.NONE : DEPLOYED)) {
            on(
                    cluster,
                    1,
                    "BEGIN",
                    "CREATE TABLE t (name TEXT, sorted TEXT COLLATE reverse UNIQUE)",
                    "CREATE INDEX by_fold ON t (fold(name))",
                    "CREATE TABLE other (v)",
                    "INSERT INTO t VALUES (fold('A'), 'x')",
                    "COMMIT");

            assertThat(on(cluster, 2, "SELECT name FROM t")).isEqualTo("a");
            assertThatThrownBy(() -> on(cluster, 2, "INSERT INTO t VALUES ('b', 'y')"))
                    .hasMessageMatching(".*(function: fold|collation sequence: reverse).*");
            on(cluster, 2, "INSERT INTO other VALUES (1)");
            assertThat(on(cluster, 0, "SELECT * FROM t, other")).isEqualTo("a|x|1");
        }
    }
}
