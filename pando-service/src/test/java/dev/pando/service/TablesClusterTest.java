package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.HandlerFailedException;
import dev.pando.Member;
import dev.pando.QuotaExceededException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testkit.TestCluster;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a service with tables on real members. */
@Tag("real-clock")
final class TablesClusterTest {
    record Add(String name, Instant due) implements Command<UUID> {}

    record Remove(String name) implements Command<Boolean> {}

    record All() implements Query<Map<String, Job>> {}

    record Job(UUID id, Instant due) {}

    private static final Table<String, Job> JOBS = Table.of("jobs", String.class, Job.class);
    private static final Service SERVICE = Service.named("jobs")
            .command("add", Add.class)
            .command("remove", Remove.class)
            .query("all", All.class);

    private static Handlers<Transaction, ReadTransaction> handlers(Tables tables) {
        return SERVICE.transactional(tables)
                .onCommand(Add.class, (tx, add) -> {
                    Job job = new Job(UUID.randomUUID(), add.due());
                    tx.put(JOBS, add.name(), job);
                    if (add.name().isEmpty()) {
                        throw new IllegalArgumentException("a bug");
                    }
                    return job.id();
                })
                .onCommand(Remove.class, (tx, remove) -> tx.remove(JOBS, remove.name()))
                .onQuery(All.class, (tx, all) -> tx.scan(JOBS).toMap());
    }

    private static RaftOptions options(Handlers<?, ?> handlers) {
        return handlers.register(
                Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).segmentBytes(1 << 20));
    }

    private static Add add(String name) {
        return new Add(name, Instant.MAX);
    }

    @Test
    void bugAndFullBudgetFailOnlyTheirCalls() {
        try (TestCluster cluster =
                TestCluster.start(2, options(handlers(Tables.onHeap(JOBS).maxBytes(150))))) {
            ServiceClient jobs = SERVICE.of(cluster.member(1));
            jobs.submit(add("first"));

            assertThatThrownBy(() -> jobs.submit(add("")))
                    .isExactlyInstanceOf(HandlerFailedException.class)
                    .hasMessageContaining("a bug");
            assertThatThrownBy(() -> jobs.withKey("k").submit(add("second")))
                    .isInstanceOf(QuotaExceededException.class);
            jobs.submit(new Remove("first"));
            UUID id = jobs.withKey("k").submit(add("second"));

            assertThat(jobs.read(new All())).isEqualTo(Map.of("second", new Job(id, Instant.MAX)));
        }
    }

    @Test
    @Tag("extended")
    void rolloutMovesRowsAndRequestKeysToRocksDb() {
        RaftOptions onDisk = options(handlers(Tables.inRocksDb(JOBS)));
        try (TestCluster cluster = TestCluster.start(options(handlers(Tables.onHeap(JOBS))))) {
            ServiceClient jobs = SERVICE.of(cluster.newClient());
            UUID id = jobs.withKey("k").submit(add("in a snapshot"));
            for (Member member : cluster.members()) {
                SERVICE.of(member).read(new All());
                member.compactAsync().join();
                jobs.submit(add("in the log of " + member.self().id()));
                cluster.restart(member, onDisk).awaitReady(RealClock.TIMEOUT);
            }
            for (Member member : cluster.members()) {
                member.compactAsync().join();
            }
            cluster.restart(cluster.member(0));
            cluster.addMember(onDisk).awaitReady(RealClock.TIMEOUT);

            assertThat(jobs.withKey("k").submit(add("in a snapshot"))).isEqualTo(id);
            Map<String, Job> expected = jobs.read(new All());
            assertThat(expected).hasSize(4);
            for (Member member : cluster.members()) {
                assertThat(SERVICE.of(member).read(new All())).isEqualTo(expected);
                assertThat(member.storeMetrics()).containsKey("jobs");
                assertThat(member.status().alarms()).isEmpty();
            }
        }
    }

    @Test
    @Tag("extended")
    void memberThatHasMovedToRocksDbRejectsTheHeapAndKeepsItsData(@TempDir Path dir) {
        RaftOptions onDisk = options(handlers(Tables.inRocksDb(JOBS))).dataDir(dir);
        RaftOptions onHeap = options(handlers(Tables.onHeap(JOBS))).dataDir(dir);
        try (Member member = onDisk.start("127.0.0.1:0")) {
            SERVICE.of(member).submit(add("kept"));
            member.compactAsync().join();
        }

        assertThatThrownBy(() -> {
                    try (Member member = onHeap.start("127.0.0.1:0")) {
                        SERVICE.of(member).read(new All());
                    }
                })
                .hasStackTraceContaining("cannot move back");

        try (Member member = onDisk.start("127.0.0.1:0")) {
            assertThat(SERVICE.of(member).read(new All())).containsOnlyKeys("kept");
        }
    }

    @Test
    @Tag("extended")
    void newLeaderHandlesAnInstantThatHasPassed(@TempDir Path dir) {
        Handlers<Transaction, ReadTransaction> idle = handlers(Tables.onHeap(JOBS));
        try (Member member = options(idle).dataDir(dir).start("127.0.0.1:0")) {
            SERVICE.of(member).submit(new Add("passed", Instant.now()));
            SERVICE.of(member).submit(add("never"));
        }
        Handlers<Transaction, ReadTransaction> timed = idle.onDue(
                tx -> tx.scan(JOBS).values().stream().map(Job::due).min(Instant::compareTo),
                (tx, now) -> tx.scan(JOBS).stream()
                        .filter(row -> !row.getValue().due().isAfter(now))
                        .forEach(row -> tx.remove(JOBS, row.getKey())));

        try (Member member = options(timed).dataDir(dir).start("127.0.0.1:0")) {
            Map<String, Job> left = SERVICE.of(member)
                    .await(new All(), all -> all.size() < 2, RealClock.TIMEOUT)
                    .orElseThrow();
            assertThat(List.copyOf(left.keySet())).containsExactly("never");
        }
    }
}
