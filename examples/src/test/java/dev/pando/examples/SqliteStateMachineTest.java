package dev.pando.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.testkit.TestCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a state machine on SQLite. SQLite changes its one file in place, so a checkpoint must copy that file. */
@Tag("slow")
@Tag("real-clock")
final class SqliteStateMachineTest {
    /** Enough visits to fill several log segments, so that a compaction deletes entries. */
    private static final int MANY_VISITS = 500;

    private static final MachineType<String, Long> TYPE = new MachineType<>("visits", Codec.strings(), Codec.longs());

    private final List<Visits> instances = new CopyOnWriteArrayList<>();
    private final RaftOptions options = Raft.options().segmentBytes(64 << 10).machineInDirectory(TYPE, context -> {
        Visits visits = new Visits(context);
        instances.add(visits);
        return visits;
    });

    @AfterEach
    void allConnectionsAreClosed() {
        assertThat(instances).isNotEmpty().allSatisfy(visits -> assertThat(visits.db.isClosed())
                .isTrue());
    }

    @Test
    void restartsAndAJoinerHaveEachRowOnce(@TempDir Path dir) {
        RaftOptions first = options.dataDir(dir.resolve("one"));
        try (Member member = first.start("127.0.0.1:0")) {
            visit(member, 3);
        }
        try (Member member = first.resume("127.0.0.1:0")) {
            assertThat(count(member)).isEqualTo(3);
            visit(member, MANY_VISITS);
            assertThat(member.compactAsync().join().firstIndex()).isGreaterThan(1);
            visit(member, 10);
        }
        try (Member member = first.resume("127.0.0.1:0");
                Member joiner = options.dataDir(dir.resolve("two"))
                        .join("127.0.0.1:0", member.self().address())) {
            assertThat(List.of(count(member), count(joiner))).containsOnly(3L + MANY_VISITS + 10);
        }
    }

    @Test
    void laggingFollowerReplacesItsOpenDatabaseWithTheLeadersCheckpoint() {
        try (TestCluster cluster = TestCluster.start(options)) {
            Member leader = cluster.awaitLeader();
            Member follower = cluster.members().stream()
                    .filter(member -> !member.isLeader())
                    .findFirst()
                    .orElseThrow();
            visit(follower, 3);
            cluster.partition(follower);
            for (int i = 0; i < 2; i++) {
                visit(leader, MANY_VISITS);
                leader.compactAsync().join();
            }
            cluster.heal();

            assertThat(count(follower)).isEqualTo(3 + 2 * MANY_VISITS);
            assertThat(follower.status().vitals().storage().snapshotsReceived()).isPositive();
        }
    }

    @Test
    void clusterMigratesFromTheHeapAlthoughTheFactoryCreatesATable() {
        try (TestCluster cluster =
                TestCluster.start(Raft.options().segmentBytes(64 << 10).machine(TYPE, Count::new))) {
            visit(cluster.awaitLeader(), 3);
            for (int i = 0; i < 3; i++) {
                cluster.stop(cluster.member(i));
                Member restarted = cluster.restart(cluster.member(i), options);
                visit(restarted, 1);
            }

            assertThat(cluster.members()).map(SqliteStateMachineTest::count).containsOnly(6L);
        }
    }

    private static void visit(Member member, int times) {
        IntStream.range(0, times)
                .mapToObj(i -> member.machine(TYPE).submitAsync("/home?" + "x".repeat(500)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static long count(Member member) {
        return member.machine(TYPE).read("/home%");
    }

    /** The predecessor of {@link Visits}, on the heap. Its test takes no snapshot. */
    private static final class Count implements StateMachine<String, Long> {
        private long count;

        @Override
        public Long apply(CommandContext context, String page) {
            count++;
            return count;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    /** Inserts one row per command, in one transaction per batch. A query counts the rows that match a pattern. */
    private static final class Visits implements FileStateMachine<String, Long>, AutoCloseable {
        private final Path file;
        private final Connection db;

        Visits(MachineContext context) {
            file = context.directory().resolve("visits.db");
            try {
                db = DriverManager.getConnection(
                        "jdbc:sqlite:" + file + "?journal_mode=MEMORY&synchronous=OFF&locking_mode=EXCLUSIVE");
                try (Statement statement = db.createStatement()) {
                    statement.execute("CREATE TABLE IF NOT EXISTS visits (page TEXT)");
                }
                db.setAutoCommit(false);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public Long apply(CommandContext context, String page) {
            return execute("INSERT INTO visits VALUES (?) RETURNING rowid", page);
        }

        @Override
        public Long query(String pattern) {
            return execute("SELECT count(*) FROM visits WHERE page LIKE ?", pattern);
        }

        private long execute(String sql, String argument) {
            try (PreparedStatement statement = db.prepareStatement(sql)) {
                statement.setString(1, argument);
                try (ResultSet rows = statement.executeQuery()) {
                    rows.next();
                    return rows.getLong(1);
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void endBatch() {
            try {
                db.commit();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
            Files.copy(file, empty.resolve(file.getFileName()));
            return Set::of; // the checkpoint has no immutable files
        }

        @Override
        public void close() throws SQLException {
            db.close();
        }
    }
}
