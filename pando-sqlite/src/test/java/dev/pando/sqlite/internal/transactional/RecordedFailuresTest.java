package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.CorruptStoreException;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.internal.connection.Links;
import java.io.RandomAccessFile;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Limits and faults during an evaluation. */
@Tag("extended")
class RecordedFailuresTest extends RecordedFixture {
    /** Runs a handler between two others of its batch, which must both take effect, and returns its error. */
    private Throwable failsAlone(Consumer<TestAttempt> limit, EffectStore.Update<Connection> handler) throws Exception {
        pair.evaluate(insert(1));
        limit.accept(pair.attempt);
        Throwable thrown = catchThrowable(() -> pair.evaluate(db -> {
            rows(db, insert(9));
            handler.run(db);
        }));
        pair.evaluate(insert("(SELECT max(v) + 1 FROM t)"));
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2");
        return thrown;
    }

    private static EffectStore.Update<Connection> ignoringErrors(String sql) {
        return db -> assertThat(catchThrowable(() -> rows(db, sql))).isNotNull();
    }

    @Test
    void anExceptionAlsoUndoesWhatTheHandlerCommitted() throws Exception {
        assertThat(failsAlone(attempt -> {}, db -> rows(db, "BEGIN", insert(7), "COMMIT", "nonsense")))
                .hasMessageContaining("syntax");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT max(i) FROM n", "INSERT INTO t (v) SELECT max(i) FROM n"})
    void cancellingInterruptsARunningStatement(String sql) throws Exception {
        assertThat(failsAlone(attempt -> attempt.checksLeft = 50, ignoringErrors(numbers(9_000_000) + sql)))
                .hasMessage("cancelled");
    }

    @Test
    void oversizedChangesFailEvenIfTheHandlerCatchesTheError() throws Exception {
        assertThat(failsAlone(attempt -> attempt.maxBytes = 100, ignoringErrors(insert("'" + "x".repeat(99) + "'"))))
                .hasMessage("too large");
    }

    @Test
    void aFullDiskFailsOnlyTheCall() throws Exception {
        pair.leader.link.set("max_page_count = 50");
        assertThat(failsAlone(attempt -> {}, ignoringErrors(insert("zeroblob(1000000)"))))
                .hasMessageContaining("SQLITE_FULL");
    }

    @Test
    void aCaughtStackOverflowLeavesNoWriteUnrecorded() throws Exception {
        String sql = insert("random()");
        pair.evaluate(db -> db.prepareStatement(sql).execute()); // loads the classes on an empty stack
        int inserted = 1;
        int failedCalls = 0;
        for (int spareFrames = 0; spareFrames < 200; spareFrames += 2) {
            DeepInsert deep = new DeepInsert(spareFrames);
            try {
                pair.evaluate(db -> deep.run(db.prepareStatement(sql)));
                inserted += deep.hasSucceeded ? 1 : 0;
            } catch (StackOverflowError e) {
                failedCalls++;
            }
        }
        assertThat(pair.replicated("SELECT count(*) FROM t")).isEqualTo(String.valueOf(inserted));
        assertThat(failedCalls).isPositive();
    }

    /** Inserts once near the end of the stack, and ignores any error. */
    private static final class DeepInsert {
        private int spareFrames;
        private boolean hasSucceeded;

        DeepInsert(int spareFrames) {
            this.spareFrames = spareFrames;
        }

        @SuppressWarnings("InfiniteRecursion") // ends with the stack
        void run(PreparedStatement insert) {
            try {
                run(insert);
                spareFrames--;
                if (spareFrames == 0) {
                    insert.execute();
                    hasSucceeded = true;
                }
            } catch (StackOverflowError | SQLException e) {
                // The handler continues.
            }
        }
    }

    @Test
    void interruptingTheThreadDoesNoHarm() throws Exception {
        pair.evaluate(db -> {
            Thread.currentThread().interrupt();
            rows(db, insert(1));
        });
        assertThat(Thread.interrupted()).isTrue();
        assertThat(pair.replicated(VALUES)).isEqualTo("1");
    }

    @Test
    void corruptionFailsTheBatchEvenIfTheHandlerCatchesTheError() throws Exception {
        long offset = 4_096 * (pair.leader.link.count("SELECT rootpage FROM sqlite_schema WHERE name = 't'") - 1);
        pair.leader.close();
        try (RandomAccessFile file =
                new RandomAccessFile(dir.resolve("leader/data.db").toFile(), "rw")) {
            file.seek(offset);
            file.write(new byte[100]);
        }
        try (RecordedDatabase corrupt = RecordedPair.open(dir.resolve("leader"))) {
            assertThatThrownBy(() -> corrupt.evaluate(pair.attempt, ignoringErrors(insert(1))))
                    .isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(corrupt::rollBack).isInstanceOf(CorruptStoreException.class);
        }
    }

    @Test
    void anIoErrorFailsTheBatchButALackOfMemoryDoesNot() {
        Links links = pair.leader.link.links;
        links.failure(new SQLiteException("memory", SQLiteErrorCode.SQLITE_IOERR_NOMEM));
        pair.leader.rollBack();
        Throwable failure = links.failure(new SQLiteException("disk", SQLiteErrorCode.SQLITE_IOERR_READ));
        assertThatThrownBy(pair.leader::rollBack).isSameAs(failure);
    }
}
