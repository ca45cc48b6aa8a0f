package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static dev.pando.sqlite.internal.transactional.TestAttempt.DATE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.jdbc.Connections;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that each statement in a transaction of the JDBC driver sees its own current time, and that a replay of its
 * writes sees the same times. Every transaction begins at 04:05:06.789, and {@link #runAt} counts seconds from then.
 */
final class StatementDatesTest {
    private static final String SCHEMA = """
            CREATE TABLE steps (id INTEGER PRIMARY KEY, at DEFAULT CURRENT_TIME);
            CREATE TABLE audit (at);
            CREATE TRIGGER audited AFTER DELETE ON steps BEGIN INSERT INTO audit VALUES (time('now')); END;
            """;
    private static final String STEP = "INSERT INTO steps DEFAULT VALUES";
    private static final String TIMES = "SELECT at FROM steps UNION ALL SELECT at FROM audit";

    private final TestAttempt attempt = new TestAttempt(DATE_MS);
    private RecordedPair pair;
    private Recording recording;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        pair = new RecordedPair(directory, SCHEMA);
    }

    @AfterEach
    void close() {
        pair.close();
    }

    private void begin(int protocolLevel) {
        attempt.protocolLevel = protocolLevel;
        recording = pair.leader.record(
                attempt,
                new Recording.State(
                        /* hasForeignKeys= */ true, /* settings= */ 0, /* lastRowId= */ 0, /* changedRows= */ 0),
                /* spooling= */ null);
    }

    private String runAt(int second, String sql) throws Exception {
        attempt.elapsedMs = second * 1_000L;
        return HandlerScope.run(new Connections(recording.backend(), recording.pool()), db -> rows(db, sql));
    }

    private byte[] finish() throws SQLException {
        byte[] changes = recording.finish(DATE_MS);
        pair.leader.rollBack();
        return changes;
    }

    private String timesAfterApplying(byte[] changes) throws Exception {
        pair.leader.apply(changes, DATE_MS);
        pair.leader.endBatch();
        return RecordedPair.read(pair.leader, db -> rows(db, TIMES));
    }

    @Test
    void eachWriteKeepsItsOwnTimeInAReplay() throws Exception {
        begin(/* protocolLevel= */ 7);
        runAt(1, STEP);
        runAt(0, STEP);
        runAt(2, "INSERT INTO steps (at) VALUES (time('subsec'))");
        runAt(3, STEP);
        runAt(4, "DELETE FROM steps WHERE id = 4");
        String seen = runAt(5, TIMES);

        assertThat(seen).isEqualTo("04:05:07 04:05:06 04:05:08.789 04:05:10");
        assertThat(timesAfterApplying(finish())).isEqualTo(seen);
    }

    @Test
    void aResumedTransactionKeepsTheTimesOfItsEarlierWrites() throws Exception {
        begin(/* protocolLevel= */ 7);
        runAt(1, STEP);
        recording.suspend();
        pair.leader.rollBack();
        attempt.elapsedMs = 2_000;
        recording.resume();
        runAt(3, STEP);

        assertThat(runAt(4, TIMES)).isEqualTo("04:05:07 04:05:09");
    }

    @Test
    void belowLevel7ReadsHaveTheirOwnTimeAndWritesThatOfTheCommit() throws Exception {
        begin(/* protocolLevel= */ 6);
        runAt(1, STEP);
        assertThat(runAt(2, "SELECT CURRENT_TIME")).isEqualTo("04:05:08");
        runAt(3, STEP);
        byte[] changes = finish();

        assertThat(changes[0]).isEqualTo(Changes.CHECKED_STATEMENTS);
        assertThat(timesAfterApplying(changes)).isEqualTo("04:05:06 04:05:06");
    }

    @Test
    void aDateIsStoredOnlyIfItIsUsedAndDiffersFromTheCommits() throws Exception {
        int[] sizes = new int[2];
        for (int level = 6; level <= 7; level++) {
            begin(level);
            runAt(0, STEP);
            runAt(1, "INSERT INTO steps (at) VALUES (time('12:00'))");
            sizes[level - 6] = finish().length;
        }

        assertThat(sizes[1]).isEqualTo(sizes[0]);
    }

    @Test
    void theLeaderAcceptsDatedChangesOnlyAtLevel7() throws Exception {
        begin(/* protocolLevel= */ 7);
        runAt(1, STEP);
        byte[] changes = finish();
        TestAttempt leader = new TestAttempt(DATE_MS + 9_000);

        leader.protocolLevel = 6;
        assertThatThrownBy(() -> pair.leader.verify(leader, changes, DATE_MS))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessage("The transaction needs protocol level 7, but the cluster is at level 6.");

        leader.protocolLevel = 7;
        pair.leader.verify(leader, changes, DATE_MS);
        String verified = pair.leader.inspect(leader, db -> rows(db, TIMES));
        assertThat(verified).isEqualTo("04:05:07");
    }
}
