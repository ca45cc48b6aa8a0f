package dev.pando.sqlite;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import dev.pando.CommandRejectedException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.jdbi.v3.core.Jdbi;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the transactions and batches of real SQL libraries on a handler's connection. */
@Tag("slow")
final class LibrariesTest {
    private static final Sqlite DATABASE = Sqlite.schema("CREATE TABLE t (n UNIQUE)");

    @TempDir
    Path dir;

    private TestStore db;

    @BeforeEach
    void open() throws IOException {
        db = new TestStore(dir, DATABASE).at(0);
    }

    @AfterEach
    void close() {
        db.close();
    }

    /** Runs statements as a batch, in the library's own transaction. */
    interface Library {
        void run(Connection connection, String... statements);
    }

    interface Mapper {
        @Insert("${sql}")
        void run(String sql);
    }

    static List<Named<Library>> libraries() {
        return List.of(
                named("JDBI", LibrariesTest::jdbi),
                named("jOOQ", LibrariesTest::jooq),
                named("Spring", LibrariesTest::spring),
                named("MyBatis", LibrariesTest::myBatis));
    }

    private static void jdbi(Connection connection, String... statements) {
        Jdbi.create(connection).useTransaction(handle -> {
            var batch = handle.createBatch();
            List.of(statements).forEach(batch::add);
            batch.execute();
        });
    }

    private static void jooq(Connection connection, String... statements) {
        DSL.using(connection, SQLDialect.SQLITE)
                .transaction(inner -> inner.dsl().batch(statements).execute());
    }

    private static void spring(Connection connection, String... statements) {
        DataSource source = new SingleConnectionDataSource(connection, true);
        new TransactionTemplate(new DataSourceTransactionManager(source))
                .executeWithoutResult(status -> new JdbcTemplate(source).batchUpdate(statements));
    }

    private static void myBatis(Connection connection, String... statements) {
        DataSource source = new SingleConnectionDataSource(connection, true);
        Configuration configuration = new Configuration(new Environment("test", new JdbcTransactionFactory(), source));
        configuration.addMapper(Mapper.class);
        try (SqlSession session =
                new SqlSessionFactoryBuilder().build(configuration).openSession(ExecutorType.BATCH, connection)) {
            List.of(statements).forEach(session.getMapper(Mapper.class)::run);
            session.commit();
        }
    }

    private static String insert(int n) {
        return "INSERT INTO t VALUES (" + n + ")";
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void caughtFailureUndoesOnlyItsTransaction(Library library) throws Exception {
        db.run(c -> {
            library.run(c, insert(1));
            assertThatThrownBy(() -> library.run(c, insert(2), insert(1))).hasStackTraceContaining("UNIQUE");
            library.run(c, insert(3));
        });

        assertThat(db.query("SELECT n FROM t ORDER BY n")).isEqualTo("1 3");
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void uncaughtViolationRejectsTheCommand(Library library) throws Exception {
        for (String violation : List.of(insert(1), "INSERT OR ROLLBACK INTO t VALUES (1)")) {
            assertThatThrownBy(() -> db.run(c -> library.run(c, insert(1), violation)))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("UNIQUE");
        }
        assertThat(db.query("SELECT n FROM t")).isEmpty();
    }

    @Test
    void workBeforeAFailedTransactionRemains() throws Exception {
        for (Library library : List.<Library>of(LibrariesTest::jdbi, LibrariesTest::jooq, LibrariesTest::spring)) {
            db.run(c -> {
                rows(c, "DELETE FROM t", insert(1));
                assertThatThrownBy(() -> library.run(c, insert(2), insert(1))).hasStackTraceContaining("UNIQUE");
            });
            assertThat(db.command("DELETE FROM t RETURNING n")).isEqualTo("1");
        }
    }

    @Test
    void jdbiJoinsTheCommandsTransactionAtLevelFour() throws Exception {
        db.atLevel(4).update(c -> catchThrowable(() -> jdbi(c, insert(1), insert(1))));

        assertThat(db.query("SELECT n FROM t")).isEqualTo("1");
    }
}
