package dev.pando.jdbc.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.service.Attendance;
import dev.pando.jdbc.internal.store.DriverStoreTest.Borrower;
import dev.pando.jdbc.internal.store.DriverStoreTest.Leader;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.transactional.Recording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a leader's database follows its log, whatever it has verified before. The test plays that log. A second
 * store records the transactions, as another member would.
 */
@Tag("extended")
@Tag("real-clock")
final class VerifiedCommitsTest {
    /** A level at which the store has no work of its own. */
    private static final int LEVEL = 6;

    @TempDir
    Path dir;

    private DriverStore leader;
    private DriverStore author;
    private long tags;

    @BeforeEach
    void open() throws Exception {
        leader = open("leader");
        author = open("author");
        apply(leader, evaluate(leader, committed("CREATE TABLE t (v)")));
        leader.takeBackgroundNanos();
    }

    private DriverStore open(String name) throws IOException {
        Leader context = new Leader(Files.createDirectory(dir.resolve(name)), LEVEL);
        return new DriverStore(context, DriverService.SERVICE, DatabaseOptions.DEFAULT, () -> LEVEL);
    }

    @AfterEach
    void close() {
        leader.close();
        author.close();
    }

    /** Runs a statement as a draft on a store's applied state, and returns its commit. */
    private DriverService.Commit draft(DriverStore store, String sql) throws SQLException {
        byte[] changes = store.writer
                .lendTo(new Borrower(), Chain.of(store.head(), List.of()), (database, _, _) -> {
                    Recording.State start = new Recording.State(false, 0, 0, 0);
                    try (Recording recording = database.record(new Leader(dir, LEVEL), start, null)) {
                        Compiled statement = recording.backend().compile(recording.pool(), sql);
                        recording.backend().write(statement, List.of(), () -> {});
                        recording.pool().release(statement);
                        return recording.finish(0);
                    }
                })
                .orElseThrow();
        tags++;
        return new DriverService.Commit("a 1", store.head(), tags, 0, changes, 0, DriverService.Afterwards.KEEP, 1_000);
    }

    /** Returns a commit that the author has applied, so that its next one builds on it. */
    private DriverService.Commit committed(String sql) throws SQLException {
        DriverService.Commit commit = draft(author, sql);
        apply(author, evaluate(author, commit));
        return commit;
    }

    private List<byte[]> evaluate(DriverStore store, DriverService.Commit... commits) {
        List<byte[]> effects = new ArrayList<>();
        assertThat(store.upkeep(Integer.MAX_VALUE, LEVEL)).isEmpty();
        store.beginEvaluation(new Attendance(Map.of("a", Attendance.Presence.RESPONSIVE)), 0);
        for (DriverService.Commit commit : commits) {
            SharedStore.Evaluated evaluated = store.evaluateOwn(new Leader(dir, LEVEL), commit, 0);
            assertThat(evaluated.result()).isEqualTo(true);
            effects.add(evaluated.changes());
        }
        store.rollBack();
        return effects;
    }

    private static void apply(DriverStore store, List<byte[]> effects) {
        effects.forEach(effect -> store.apply(effect, 0));
        store.endBatch();
    }

    private String leadersRows() throws Exception {
        try (var read = leader.beginRead(db -> {
            try (Statement query = db.createStatement();
                    ResultSet row = query.executeQuery("SELECT coalesce(group_concat(v), '') FROM t")) {
                return row.getString(1);
            }
        })) {
            return read.run();
        }
    }

    private List<byte[]> evaluateTwoInserts() throws SQLException {
        return evaluate(leader, committed("INSERT INTO t VALUES (1)"), committed("INSERT INTO t VALUES (2)"));
    }

    private boolean hasSavedARun() {
        return leader.takeBackgroundNanos() > 0;
    }

    @Test
    void verifiedCommitsAreInvisibleUntilTheyAreAppliedAndDoNotRunAgain() throws Exception {
        List<byte[]> effects = evaluateTwoInserts();
        assertThat(leadersRows()).isEmpty();

        apply(leader, effects);

        assertThat(leadersRows()).isEqualTo("1,2");
        assertThat(hasSavedARun()).isTrue();
    }

    @Test
    void batchThatEndsBetweenVerifiedCommitsHasOnlyTheFirst() throws Exception {
        List<byte[]> effects = evaluateTwoInserts();

        apply(leader, effects.subList(0, 1));
        assertThat(leadersRows()).isEqualTo("1");

        apply(leader, effects.subList(1, 2));
        assertThat(leadersRows()).isEqualTo("1,2");
    }

    @Test
    void logOfAnotherLeaderReplacesVerifiedCommits() throws Exception {
        DriverService.Commit first = committed("INSERT INTO t VALUES (1)");
        List<byte[]> own = evaluate(leader, first, draft(author, "INSERT INTO t VALUES (2)"));
        List<byte[]> other = evaluate(author, draft(author, "INSERT INTO t VALUES (3)"));

        apply(leader, List.of(own.getFirst(), other.getFirst()));

        assertThat(leadersRows()).isEqualTo("1,3");
    }

    @Test
    void commitsRunAgainAfterADraftHasUsedTheConnection() throws Exception {
        List<byte[]> effects = evaluateTwoInserts();
        draft(leader, "INSERT INTO t VALUES (3)");

        apply(leader, effects);

        assertThat(leadersRows()).isEqualTo("1,2");
        assertThat(hasSavedARun()).isFalse();
    }
}
