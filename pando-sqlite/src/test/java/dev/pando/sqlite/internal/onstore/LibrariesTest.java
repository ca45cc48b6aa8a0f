package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import dev.pando.CommandRejectedException;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.TransactionFactory;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.apache.ibatis.transaction.managed.ManagedTransactionFactory;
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

    private static SqlSession openSession(
            Connection connection, TransactionFactory transactions, ExecutorType executor) {
        DataSource source = new SingleConnectionDataSource(connection, true);
        Configuration configuration = new Configuration(new Environment("test", transactions, source));
        configuration.addMapper(Mapper.class);
        return new SqlSessionFactoryBuilder().build(configuration).openSession(executor, connection);
    }

    private static void myBatis(Connection connection, String... statements) {
        try (SqlSession session = openSession(connection, new JdbcTransactionFactory(), ExecutorType.BATCH)) {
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

    private void insertWithMyBatis(int n, TransactionFactory transactions, Consumer<SqlSession> then) throws Exception {
        db.run(c -> {
            try (SqlSession session = openSession(c, transactions, ExecutorType.SIMPLE)) {
                session.getMapper(Mapper.class).run(insert(n));
                then.accept(session);
            }
        });
    }

    @Test
    void myBatisSessionWithoutACommitNeverLosesAnAcknowledgedWrite() throws Exception {
        db.atLevel(4);
        insertWithMyBatis(1, new JdbcTransactionFactory(), session -> {});
        insertWithMyBatis(2, new ManagedTransactionFactory(), session -> {});
        db.atLevel(5);
        insertWithMyBatis(3, new ManagedTransactionFactory(), session -> {});

        assertThatThrownBy(() -> insertWithMyBatis(4, new JdbcTransactionFactory(), session -> {}))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("commit()");
        assertThat(db.query("SELECT n FROM t ORDER BY n")).isEqualTo("1 2 3");
    }

    @Test
    void myBatisSessionThatRollsBackOrThrowsKeepsItsOutcome() throws Exception {
        RuntimeException declared = new IllegalStateException("declined");

        insertWithMyBatis(1, new JdbcTransactionFactory(), SqlSession::rollback);
        Throwable thrown = catchThrowable(() -> insertWithMyBatis(2, new JdbcTransactionFactory(), session -> {
            throw declared;
        }));

        assertThat(thrown).isSameAs(declared);
        assertThat(db.query("SELECT n FROM t")).isEmpty();
    }

    @Test
    void jdbiHandleCommitsAndRollsBackWithoutABegin() throws Exception {
        db.run(c -> Jdbi.create(c).useHandle(handle -> {
            handle.execute(insert(1));
            handle.rollback();
            handle.execute(insert(2));
            handle.commit();
            handle.execute(insert(3));
            handle.rollback();
            handle.execute(insert(4));
        }));

        assertThat(db.query("SELECT n FROM t ORDER BY n")).isEqualTo("2 4");
    }

    @Test
    void rollbackOfTheHandlerAlsoUndoesJdbiCallbacks() throws Exception {
        db.run(c -> {
            rows(c, insert(1), "COMMIT", insert(2));
            jdbi(c, insert(3));
            c.rollback();
        });

        assertThat(db.query("SELECT n FROM t")).isEqualTo("1");
    }

    @Test
    void jdbiHandleRollsBackATransactionThatBeganOnItsConnection() throws Exception {
        db.run(c -> Jdbi.create(c).useHandle(handle -> {
            handle.execute(insert(1));
            c.setAutoCommit(false);
            handle.execute(insert(2));
            handle.rollback();
        }));

        assertThat(db.query("SELECT n FROM t")).isEqualTo("1");
    }
}
