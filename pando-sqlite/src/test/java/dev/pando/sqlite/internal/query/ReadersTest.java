package dev.pando.sqlite.internal.query;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ConcurrentQueryable.Read;
import dev.pando.service.Store;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.onstore.Session;
import dev.pando.sqlite.internal.transactional.QueryBackend;
import dev.pando.sqlite.internal.transactional.RecordedPair;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Queries share connections, transactions and prepared statements, and none of them can tell. */
final class ReadersTest {
    private static final String ALL = "SELECT * FROM t";

    private Links links;
    private Link writer;
    private Readers readers;

    enum Mode {
        ON_STORE,
        TRANSACTIONAL
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        Path file = directory.resolve("data.db");
        links = new Links(new RecordedPair.Context(directory));
        writer = links.openForWriting(file);
        writer.configureAsWriter();
        writer.run("CREATE TABLE t AS SELECT 1 AS a UNION SELECT 2");
        readers = new Readers(links, file, writer, SqlClassifier::classify);
    }

    @AfterEach
    void close() {
        links.close();
    }

    private static <T> T finish(Read<T> read) throws Exception {
        try (read) {
            return read.run();
        }
    }

    private <T> Read<T> begin(Mode mode, Store.Work<Connection, T> work) {
        return readers.begin(
                reader -> mode == Mode.ON_STORE ? Session.runQuery(reader, work) : QueryBackend.run(reader, work::run));
    }

    private <T> T query(Mode mode, Store.Work<Connection, T> work) throws Exception {
        return finish(begin(mode, work));
    }

    private static String values(PreparedStatement statement) throws SQLException {
        List<String> values = new ArrayList<>();
        ResultSet result = statement.executeQuery();
        while (result.next()) {
            values.add(result.getString(result.getMetaData().getColumnCount()));
        }
        return String.join(" ", values);
    }

    private static String lastColumn(Connection db) throws SQLException {
        return values(db.prepareStatement(ALL));
    }

    @ParameterizedTest
    @EnumSource
    void eachOfManyOpenReadsSeesTheStateAtItsBeginning(Mode mode) throws Exception {
        List<Read<String>> reads = new ArrayList<>();
        for (int i = 0; i < 256; i++) {
            if (i % 64 == 0) {
                writer.run("UPDATE t SET a = ?", i / 64);
            }
            reads.add(begin(mode, db -> rows(db, "SELECT max(a) FROM t")));
        }

        for (int i = 0; i < reads.size(); i++) {
            assertThat(finish(reads.get(i))).isEqualTo(String.valueOf(i / 64));
        }
    }

    @Test
    void manyReadsShareOneConnectionForEachThread() throws Exception {
        CyclicBarrier allRunning = new CyclicBarrier(Readers.MAX_PER_VERSION);
        List<Callable<Reader>> reads = new ArrayList<>();
        for (int i = 0; i < 20 * Readers.MAX_PER_VERSION; i++) {
            Read<Reader> read = readers.begin(reader -> {
                allRunning.await();
                return reader;
            });
            reads.add(() -> finish(read));
        }

        List<Reader> used = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(Readers.MAX_PER_VERSION);
        for (Future<Reader> read : threads.invokeAll(reads)) {
            used.add(read.get());
        }
        threads.shutdown();

        assertThat(used.stream().distinct()).hasSize(Readers.MAX_PER_VERSION);
    }

    @Test
    void finishedReadsDoNotHoldTheWriteAheadLogAfterACommit() throws Exception {
        query(Mode.ON_STORE, ReadersTest::lastColumn);
        writer.run("DELETE FROM t");

        assertThat(writer.count("PRAGMA wal_checkpoint(TRUNCATE)")).isZero();
    }

    @Test
    void readAfterALostTransactionGetsANewOne() throws Exception {
        finish(readers.begin(reader -> {
            reader.link.run("ROLLBACK"); // as SQLite does after an I/O error
            return true;
        }));

        String seen = query(Mode.TRANSACTIONAL, db -> {
            writer.run("DELETE FROM t");
            return lastColumn(db);
        });

        assertThat(seen).isEqualTo("1 2");
    }

    @ParameterizedTest
    @EnumSource
    void queryUsesThePooledStatementUntilTheSchemaChanges(Mode mode) throws Exception {
        Compiled pooled = finish(readers.begin(reader -> {
            Compiled statement = reader.statements.take(ALL);
            reader.statements.release(statement);
            return statement;
        }));
        writer.run("UPDATE t SET a = a + 1");

        query(mode, db -> {
            db.prepareStatement(ALL).executeQuery();
            return assertThatThrownBy(pooled::getResultSet).hasMessageContaining("already requested");
        });
        writer.run("ALTER TABLE t ADD b DEFAULT 'new'");

        assertThat(query(mode, ReadersTest::lastColumn)).isEqualTo("new new");
        assertThat(pooled.isClosed()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void parametersAndOptionsDoNotReachTheNextQuery(Mode mode) throws Exception {
        query(mode, db -> {
            db.prepareStatement("SELECT ?").setString(1, "secret");
            PreparedStatement limited = db.prepareStatement(ALL);
            limited.setMaxRows(1);
            return values(limited);
        });

        String unbound = query(mode, db -> values(db.prepareStatement("SELECT ?")));

        assertThat(unbound).isEqualTo("null");
        assertThat(query(mode, ReadersTest::lastColumn)).isEqualTo("1 2");
    }

    @ParameterizedTest
    @EnumSource
    void closedStatementDoesNotTouchItsSuccessor(Mode mode) throws Exception {
        query(mode, db -> {
            PreparedStatement first = db.prepareStatement(ALL);
            ResultSet stale = first.executeQuery();
            first.close();
            ResultSet current = db.prepareStatement(ALL).executeQuery();

            assertThat(stale.next()).isFalse();
            assertThat(first.isClosed()).isTrue();
            assertThatThrownBy(first::executeQuery).isInstanceOf(SQLException.class);
            stale.close();
            first.close();

            return assertThat(List.of(current.next(), current.next(), current.next()))
                    .containsExactly(true, true, false);
        });
    }

    @ParameterizedTest
    @EnumSource
    void statementWorksAgainAfterItHasFailed(Mode mode) throws Exception {
        Store.Work<Connection, String> work = db -> values(db.prepareStatement("SELECT json(a) FROM t"));
        writer.run("UPDATE t SET a = '{'");
        assertThatThrownBy(() -> query(mode, work)).hasMessageContaining("malformed JSON");

        writer.run("UPDATE t SET a = 3");

        assertThat(query(mode, work)).isEqualTo("3 3");
    }

    @Test
    void savepointEndsWithItsQuery() throws Exception {
        Savepoint left = query(Mode.ON_STORE, db -> db.setSavepoint("mine"));

        assertThatThrownBy(() -> query(Mode.ON_STORE, db -> {
                    db.releaseSavepoint(left);
                    return true;
                }))
                .hasMessageContaining("no such savepoint");
    }

    @Test
    void connectionKeepsOnlyTheLatestOfManyLongStatements() throws Exception {
        List<Boolean> areKept = finish(readers.begin(reader -> {
            List<Compiled> statements = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                statements.add(reader.statements.take(ALL + " WHERE a IN (?" + ",?".repeat(4_000 + i) + ")"));
            }
            statements.forEach(reader.statements::release);
            return statements.stream()
                    .map(statement -> !statement.pointer.isClosed())
                    .toList();
        }));

        assertThat(areKept).containsExactly(false, false, true, true, true, true);
    }

    @ParameterizedTest
    @EnumSource
    void interruptedQueryDoesNotBreakTheMetadataOfLaterOnes(Mode mode) throws Exception {
        Store.Work<Connection, Boolean> hasTypes =
                db -> db.getMetaData().getTableTypes().next();
        Reader only = finish(readers.begin(reader -> reader));
        query(mode, hasTypes);

        assertThatThrownBy(() -> query(mode, db -> {
                    db.prepareStatement(ALL).executeQuery();
                    only.link.connection.getDatabase().interrupt();
                    return hasTypes.run(db);
                }))
                .hasMessageContaining("SQLITE_INTERRUPT");

        assertThat(query(mode, hasTypes)).isTrue();
    }
}
