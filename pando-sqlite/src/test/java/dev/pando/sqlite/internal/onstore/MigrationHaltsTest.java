package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.MachineHaltedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failed or edited migration halts the service of a real member until the migration is corrected. */
@Tag("slow")
@Tag("real-clock")
final class MigrationHaltsTest {
    record Run(String sql) implements Command<String> {}

    record Rows() implements Query<String> {}

    private static final Service SERVICE =
            Service.named("sql").command("run", Run.class).query("rows", Rows.class);
    private static final Service NEXT = SERVICE.version(1);
    private static final Sqlite SCHEMA = Sqlite.schema("CREATE TABLE t (n NOT NULL); CREATE TABLE due (ms)");
    private static final String NEXT_DEADLINE = "SELECT ifnull(min(ms), " + Long.MAX_VALUE + ") FROM due";
    private static final Run INSERT = new Run("INSERT INTO t VALUES (1)");
    private static final RaftOptions FIRST = release(SERVICE, SCHEMA);
    private static final RaftOptions DEPLOYED = migratingTo("2");

    private static RaftOptions release(Service service, Sqlite database) {
        return service.onStore(database)
                .onCommand(Run.class, (db, run) -> rows(db, run.sql()))
                .onQuery(Rows.class, (db, query) -> rows(db, "SELECT n FROM t"))
                .onDeadline(db -> Long.valueOf(rows(db, NEXT_DEADLINE)), (db, context) -> rows(db, "not SQL"))
                .register(Raft.options()
                        .electionTimeout(RealClock.ELECTION_TIMEOUT)
                        .segmentBytes(1 << 20));
    }

    private static RaftOptions migratingTo(String value) {
        return release(NEXT, SCHEMA.migration(1, "UPDATE t SET n = " + value));
    }

    private static MachineHaltedException awaitHalt(Service service, Member member) {
        return catchThrowableOfType(
                MachineHaltedException.class, () -> service.of(member).await(new Rows(), "3 1"::equals));
    }

    private static void writeAfterMigration(Member member) {
        assertThat(NEXT.of(member).awaitAsync(new Rows(), "2"::equals)).succeedsWithin(RealClock.TIMEOUT);
        NEXT.of(member).submit(INSERT);
    }

    private static void assertEditIsRefusedAndCanBeUndone(TestCluster cluster) {
        writeAfterMigration(cluster.restart(cluster.member(0), DEPLOYED));
        Member edited = cluster.restart(cluster.member(0), migratingTo("3"));
        assertThat(awaitHalt(NEXT, edited)).hasMessageContaining("Undo that edit");
        assertThat(NEXT.of(cluster.restart(edited, DEPLOYED)).read(new Rows())).isEqualTo("2 1");
    }

    @Test
    void failedMigrationIsNeitherPostponedNorSkipped() {
        try (TestCluster cluster = TestCluster.start(1, FIRST)) {
            SERVICE.of(cluster.member(0)).submit(INSERT);
            Member member = cluster.restart(cluster.member(0), migratingTo("NULL"));

            MachineHaltedException halt = awaitHalt(NEXT, member);

            String advice = "Correct the migration, and restart";
            assertThat(halt).hasMessageContaining(advice).hasMessageNotContaining("eadline");
            assertThat(member.status().machines().orElseThrow().details().get(0).remedy())
                    .isEqualTo("restart");
            assertThatThrownBy(() -> member.postponeDeadlineAsync(halt.index(), Duration.ofHours(1))
                            .join())
                    .hasMessageContaining(advice);
            assertThatThrownBy(() -> member.skipAsync(halt.index()).join()).hasMessageContaining(advice);
            writeAfterMigration(cluster.restart(member, DEPLOYED));
        }
    }

    @Test
    void postponedDeadlineDelaysNeitherAMigrationNorItsRecord() {
        try (TestCluster cluster = TestCluster.start(1, FIRST)) {
            Member member = cluster.member(0);
            SERVICE.of(member).submit(INSERT);
            SERVICE.of(member).submit(new Run("INSERT INTO due VALUES (1)"));
            member.postponeDeadlineAsync(awaitHalt(SERVICE, member).index(), Duration.ofHours(1))
                    .join();

            assertEditIsRefusedAndCanBeUndone(cluster);
        }
    }

    @Test
    void migrationIsRecordedInAClusterWithAWitness() {
        try (TestCluster cluster = TestCluster.start(2, FIRST)) {
            cluster.addWitness();
            SERVICE.of(cluster.member(0)).submit(INSERT);
            cluster.restart(cluster.member(1), DEPLOYED);

            assertEditIsRefusedAndCanBeUndone(cluster);
        }
    }

    @Test
    void migrationIsRecordedAfterARestore(@TempDir Path dir) throws IOException {
        Path backup = dir.resolve("backup");
        Path data = dir.resolve("data");
        try (TestCluster cluster = TestCluster.start(1, FIRST);
                OutputStream out = Files.newOutputStream(backup)) {
            SERVICE.of(cluster.member(0)).submit(INSERT);
            cluster.newClient().backup(out);
        }
        try (Member restored = DEPLOYED.dataDir(data).restore("127.0.0.1:0", backup, 1)) {
            writeAfterMigration(restored);
        }
        try (Member edited = migratingTo("3").dataDir(data).resume("127.0.0.1:0")) {
            assertThat(awaitHalt(NEXT, edited)).hasMessageContaining("Undo that edit");
        }
    }
}
