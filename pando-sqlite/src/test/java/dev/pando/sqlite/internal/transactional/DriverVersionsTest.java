package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.MachineHaltedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random SQL on members with two versions of sqlite-jdbc, through rollouts, rollbacks and crashes. */
@Tag("slow")
@Tag("real-clock")
final class DriverVersionsTest {
    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER PRIMARY KEY, v);
            CREATE TABLE k (id PRIMARY KEY, v) WITHOUT ROWID;
            CREATE TABLE g (id INTEGER PRIMARY KEY, a, v AS (concat_ws('|', a, 'b')) STORED)
            """;

    /** Reads the same text with either driver. */
    private static final String ROWS = "SELECT 't', id, hex(v) FROM t UNION ALL SELECT 'k', id, hex(v) FROM k"
            + " UNION ALL SELECT 'g', id, hex(v) FROM g ORDER BY 1, 2";

    /** Statements with the same result on both drivers. {@code N} stands for a small number. */
    private static final List<String> EQUAL = List.of(
            "REPLACE INTO t VALUES (N, hex(randomblob(4)))",
            "REPLACE INTO k VALUES (N, datetime('now', '+N days'))",
            "REPLACE INTO g (id, a) VALUES (N, 'a')",
            "UPDATE t SET v = v || 'x' WHERE id > N",
            "DELETE FROM k WHERE id = N");
    /** Statements that give another result on the old driver, or that it rejects. */
    private static final List<String> DIFFERENT = List.of(
            "REPLACE INTO t VALUES (N, json_object('share', 100.0 / 3))",
            "REPLACE INTO k VALUES (N, concat_ws('|', '', 'b'))",
            "REPLACE INTO g (id, a) VALUES (N, '')",
            "REPLACE INTO t VALUES (N, unistr('new'))",
            "DELETE FROM t ORDER BY id LIMIT 1");

    /** Returns the rows that the leader has seen afterwards. */
    record Write(String sql) implements Command<String> {}

    record Rows() implements Query<String> {}

    private static final Service SERVICE =
            Service.named("app").command("write", Write.class).query("rows", Rows.class);

    /** Whether each member runs the old driver. */
    private final boolean[] isOld = {true, true, true};

    private TestCluster cluster;
    private String expected = "";

    private static RaftOptions release(boolean hasOldDriver) throws ReflectiveOperationException {
        return SERVICE.transactional(hasOldDriver ? OldDriver.schema(SCHEMA) : Sqlite.schema(SCHEMA))
                .handlerTimeout(RealClock.TIMEOUT)
                .onCommand(Write.class, (db, write) -> TestStore.rows(db, write.sql(), ROWS))
                .onQuery(Rows.class, (db, rows) -> TestStore.rows(db, ROWS))
                .register(Raft.options().electionTimeout(Duration.ofSeconds(2)).appendTimeout(RealClock.TIMEOUT));
    }

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.start(release(/* hasOldDriver= */ true));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    static int[] seeds() {
        return Sweep.seeds(Integer.getInteger("pando.seeds", 4), 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReadyMemberHasTheRowsThatTheLeaderSaw(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed + Long.getLong("pando.seed", 0));
        for (int round = 0; round < 5; round++) {
            int index = random.nextInt(3);
            boolean crashes = random.nextInt(3) == 0;
            deploy(index, !isOld[index], crashes);
            awaitAllReady();
            if (random.nextBoolean()) {
                // The leader may not know yet that the member is healthy again. Any leader serves the test.
                Member next = cluster.member(index);
                next.transferLeadershipAsync(next.self().id())
                        .exceptionally(rejected -> null)
                        .join();
            }
            for (int i = 0; i < 6; i++) {
                List<String> statements = i == 3 ? DIFFERENT : EQUAL; // one in the middle of each round
                String template = statements.get(random.nextInt(statements.size()));
                write(template.replaceAll("\\bN\\b", "" + random.nextInt(6)));
            }
            awaitAllReady();
        }
    }

    @Test
    void upgradeThatChangesNoResultReplaysAndCopiesNothing() throws Exception {
        write(DIFFERENT.get(0).replace("(N", "(1"));
        for (int index = 0; index < 3; index++) {
            deploy(index, /* hasOldDriver= */ false, /* crashes= */ false);
            write(EQUAL.get(0).replace("(N", "(2"));
            for (Member member : cluster.members()) {
                assertThat(SERVICE.of(member).read(new Rows())).isEqualTo(expected);
            }
        }
    }

    @Test
    void afterACrashOfAllAndAnUpgradeTheHaltNamesTheDriverToStartWith() throws Exception {
        write(DIFFERENT.get(1).replace("(N", "(1"));
        cluster.members().forEach(cluster::crash);
        for (int index = 0; index < 3; index++) {
            cluster.restart(cluster.member(index), release(/* hasOldDriver= */ false));
        }

        assertThatThrownBy(() -> SERVICE.of(cluster.member(0)).read(new Rows()))
                .isInstanceOf(MachineHaltedException.class)
                .hasMessageContainingAll("concat_ws", "SQLite 3.5", "Start this member with sqlite-jdbc 3.49.1.x");
        deploy(1, /* hasOldDriver= */ true, /* crashes= */ false);
        awaitAllReady();
    }

    private void deploy(int index, boolean hasOldDriver, boolean crashes) throws Exception {
        if (crashes) {
            cluster.crash(cluster.member(index));
        }
        isOld[index] = hasOldDriver;
        cluster.restart(cluster.member(index), release(hasOldDriver));
    }

    private void write(String sql) {
        try {
            expected = SERVICE.of(cluster.awaitLeader()).submit(new Write(sql));
        } catch (CommandRejectedException e) {
            assertThat(e).hasMessageFindingMatch("no such function|syntax error"); // the leader has the old driver
        }
    }

    /** A member either serves the leader's rows or is halted, and a halted member repairs itself. */
    private void awaitAllReady() {
        for (Member member : cluster.members()) {
            try {
                assertThat(SERVICE.of(member).read(new Rows())).isEqualTo(expected);
            } catch (MachineHaltedException e) {
                assertThat(e).hasMessageContaining("cannot reproduce");
                Member restarted = cluster.restart(member); // ends any back-off
                restarted.awaitReady(RealClock.TIMEOUT);
                assertThat(SERVICE.of(restarted).read(new Rows())).isEqualTo(expected);
            }
        }
    }
}
