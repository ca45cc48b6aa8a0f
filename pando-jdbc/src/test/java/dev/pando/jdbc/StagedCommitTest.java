package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.service.store.SharedStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Disturbs a large commit of member 1 after all its chunks have arrived, and before any member has prepared it. Member 0
 * is the first leader.
 */
@Tag("extended")
@Tag("real-clock")
final class StagedCommitTest {
    private static final int BYTES = 2_000_000;
    private static final String STATE = "SELECT count(*), sum(length(v)) FROM t";
    private static final String ABSENT = "0|null";
    private static final String PRESENT = "1|" + BYTES;

    @TempDir
    Path dir;

    private ThreeMembers cluster;
    private Connection sender;
    private PreparedStatement insert;
    private Future<Integer> commit;

    @BeforeEach
    void stage() throws SQLException {
        cluster = new ThreeMembers(dir, "3s");
        sender = cluster.connect(1);
        rows(sender, "CREATE TABLE t (v)");
        cluster.preparations.forEach(Preparations::hold);
        insert = sender.prepareStatement("INSERT INTO t VALUES (?)");
        insert.setBytes(1, new byte[BYTES]);
        commit = elsewhere(insert::executeUpdate);
        cluster.preparations.forEach(Preparations::awaitDue);
    }

    @AfterEach
    void stop() throws SQLException {
        sender.close();
        cluster.close();
    }

    private void release() {
        cluster.preparations.forEach(Preparations::release);
    }

    private void assertState(String expected, int... members) throws SQLException {
        for (int member : members) {
            try (Connection db = cluster.connect(member)) {
                assertThat(rows(db, STATE)).as("member %d", member).isEqualTo(expected);
                assertThat(db.isValid(0)).isTrue();
            }
        }
    }

    private void assertCommitsOn(int... members) throws Exception {
        release();
        assertThat(commit.get()).isOne();
        assertState(PRESENT, members);
    }

    @Test
    void everyMemberReadsTheOldStateUntilTheCommitIsPublished() throws Exception {
        assertState(ABSENT, 0, 1, 2);

        assertCommitsOn(0, 1, 2);
    }

    @Test
    void statusShowsTheProgress() throws Exception {
        SharedStore store = cluster.preparations.get(1).store();

        SharedStore.CommitProgress progress = store.lockStatus().commit();

        assertThat(progress.step()).isEqualTo("preparing");
        assertThat(progress.bytes()).isZero();
        assertThat(progress.totalBytes()).isBetween((long) BYTES, BYTES + 1_000L);
        assertCommitsOn(1);
        assertThat(store.lockStatus().commit()).isNull();
    }

    @Test
    void commitContinuesUnderANewLeader() throws Exception {
        cluster.memberAt(0).transferLeadership(cluster.memberAt(2).self().id());

        assertCommitsOn(0, 1, 2);
    }

    @Test
    void memberThatNeverPreparesRunsTheChangesWhenTheyArePublished() throws Exception {
        cluster.preparations.get(0).release();
        cluster.preparations.get(1).release();

        assertThat(commit.get()).isOne();

        assertState(PRESENT, 0, 1, 2);
    }

    @Test
    void memberThatRestartsFromACheckpointHasTheChunks() throws Exception {
        cluster.memberAt(2).compactAsync().join();
        PandoDriver.stop(cluster.urls.get(2));
        cluster.start(2);

        assertState(ABSENT, 2);
        assertCommitsOn(0, 1, 2);
    }

    @Test
    void memberThatJoinsFromACheckpointHasTheChunks() throws Exception {
        Member leader = cluster.memberAt(0);
        leader.compactAsync().join();
        String url = cluster.urls.get(2).replace("member2", "member3");
        cluster.urls.add(url);
        PandoDriver.start(url, new Gate("3").register(SqlService.options(url)));

        try (Connection joined = DriverManager.getConnection(url)) {
            assertThat(rows(joined, STATE)).isEqualTo(ABSENT);
        }
        assertCommitsOn(0, 1, 2, 3);
    }

    @Test
    void otherWritersAndCommandsWait() throws Exception {
        try (Connection writer = cluster.connect(2, /* busyTimeoutMs= */ 0)) {
            failsWith(Sql.SERIALIZATION_FAILURE, () -> rows(writer, "DELETE FROM t"));
        }
        Future<String> command = SqlService.SERVICE.of(cluster.memberAt(2)).submitAsync(new SqlService.Run(STATE));

        assertCommitsOn(0, 1, 2);

        assertThat(command.get()).isEqualTo(PRESENT);
    }

    @Test
    void cancelledCommitChangesNothingAndCanBeRepeated() throws Exception {
        insert.cancel();

        failsWith(Sql.CANCELLED, commit);

        release();
        assertState(ABSENT, 0, 1, 2);
        assertThat(insert.executeUpdate()).isOne();
        assertState(PRESENT, 0, 1, 2);
    }

    @Test
    void commitOfAStoppedSenderFailsWithAKnownOutcomeAndFreesTheSlot() throws Exception {
        PandoDriver.stop(cluster.urls.get(1));

        // The state is 40001 if a request is rejected before the member reports that it has stopped.
        assertThatThrownBy(commit::get)
                .cause()
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error -> assertThat(error.getSQLState()).isIn("08006", "40001"));

        release();
        try (Connection other = cluster.connect(2);
                PreparedStatement smaller = other.prepareStatement("INSERT INTO t VALUES (?)")) {
            smaller.setBytes(1, new byte[BYTES / 2]);
            smaller.executeUpdate();
        }
        assertState("1|" + BYTES / 2, 0, 2);
    }
}
