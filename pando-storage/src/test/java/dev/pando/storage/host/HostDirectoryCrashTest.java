package dev.pando.storage.host;

import static dev.pando.storage.host.Replicas.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.JournalBarrier;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ends the process at every step of every operation, and checks what the next start finds. */
@Tag("extended")
class HostDirectoryCrashTest {
    private static final int SEEDS = 8;
    private static final ReplicaRecord CREATING = new ReplicaRecord(1, "a", State.CREATING, null);
    private static final ReplicaRecord ACTIVE = new ReplicaRecord(1, "a", State.ACTIVE, new MemberId(1, 1));
    private static final ReplicaRecord REMOVED = ACTIVE.withState(State.REMOVED);

    private interface Operation {
        void run(HostDirectory host) throws IOException;
    }

    private interface Check {
        /** @param isDone whether the operation had returned */
        void run(HostDirectory host, MemoryDisk disk, boolean isDone) throws IOException;
    }

    /** Odd seeds kill the process first: what the next start reports must then survive a power failure. */
    private static void atEveryStep(Platform platform, Operation setUp, Operation operation, Check check)
            throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            boolean isDone = false;
            for (int step = 1; !isDone; step++) {
                MemoryDisk disk = new MemoryDisk(new SplittableRandom(seed), platform);
                HostDirectory dying = Replicas.openHost(disk, HOST);
                setUp.run(dying);
                disk.dieAtOperation(step);
                try {
                    operation.run(dying);
                    isDone = true;
                } catch (IOException e) {
                    assertThat(disk.isDead()).as("%s", e).isTrue();
                }
                List<ReplicaRecord> reported = null;
                if (seed % 2 == 1) {
                    disk.kill();
                    reported = Replicas.openHost(disk, HOST).records();
                }
                disk.crash(1_000L * seed + step);
                try (HostDirectory host = Replicas.openHost(disk, HOST)) {
                    assertThat(reported).as("seed %s, step %s", seed, step).isIn(null, host.records());
                    assertThat(disk.list(HOST.resolve("catalog"))).noneMatch(name -> name.endsWith(".replica.new"));
                    check.run(host, disk, isDone);
                }
            }
        }
    }

    private static List<Path> replicaFiles(MemoryDisk disk) {
        return disk.files().keySet().stream()
                .filter(path -> path.startsWith(HOST.resolve("replicas")) && !path.endsWith(JournalBarrier.FILE_NAME))
                .toList();
    }

    private static void addRemoved(HostDirectory host) throws IOException {
        host.save(Replicas.add(host, "a").withState(State.REMOVED));
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void the_id_never_changes_once_it_was_returned(Platform platform) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            MemberId returned = null;
            for (int step = 1; returned == null; step++) {
                MemoryDisk disk = new MemoryDisk(new SplittableRandom(seed), platform);
                disk.dieAtOperation(step);
                try {
                    returned = Replicas.openHost(disk, HOST).id();
                } catch (IOException e) {
                    assertThat(disk.isDead()).as("%s", e).isTrue();
                }
                MemberId known = returned;
                if (known == null && seed % 2 == 1) {
                    disk.kill();
                    known = HostDirectory.open(disk, HOST, () -> new MemberId(2, 2))
                            .id();
                }
                disk.crash(1_000L * seed + step);
                MemberId found =
                        HostDirectory.open(disk, HOST, () -> new MemberId(3, 3)).id();
                assertThat(known).as("seed %s, step %s", seed, step).isIn(null, found);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void a_record_is_created_whole_or_not_at_all(Platform platform) throws IOException {
        atEveryStep(
                platform,
                host -> {},
                host -> host.create("a"),
                (host, disk, isDone) ->
                        assertThat(host.records()).isIn(List.of(CREATING), isDone ? List.of(CREATING) : List.of()));
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void a_saved_record_is_the_old_or_the_new_one(Platform platform) throws IOException {
        atEveryStep(
                platform,
                host -> host.create("a"),
                host -> host.save(REMOVED),
                (host, disk, isDone) ->
                        assertThat(host.records()).isIn(List.of(REMOVED), List.of(isDone ? REMOVED : CREATING)));
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void a_record_that_is_saved_on_a_full_disk_is_the_old_or_the_new_one(Platform platform) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            boolean isDone = false;
            for (int step = 1; !isDone; step++) {
                MemoryDisk disk = new MemoryDisk(new SplittableRandom(seed), platform);
                HostDirectory dying = Replicas.openHost(disk, HOST);
                Replicas.add(dying, "a");
                disk.setCapacity(disk.used());
                disk.dieAtOperation(step);
                try {
                    dying.save(REMOVED);
                    isDone = true;
                } catch (IOException e) {
                    assertThat(disk.isDead()).as("%s", e).isTrue();
                }
                disk.crash(1_000L * seed + step);
                assertThat(Replicas.openHost(disk, HOST).records())
                        .isIn(List.of(REMOVED), List.of(isDone ? REMOVED : ACTIVE));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void a_partly_deleted_replica_keeps_its_tombstone_and_cannot_start(Platform platform) throws IOException {
        atEveryStep(
                platform,
                HostDirectoryCrashTest::addRemoved,
                host -> host.deleteFiles(REMOVED, host.replicaDisk()),
                (host, disk, isDone) -> {
                    assertThat(host.records()).containsExactly(REMOVED);
                    assertThat(isDone && !replicaFiles(disk).isEmpty()).isFalse();
                    if (host.identityOf(REMOVED).isPresent()) {
                        try (DataDirectory whole =
                                DataDirectory.open(host.replicaDisk(), host.pathOf(REMOVED), Replicas.options())) {
                            assertThat(whole.openGroup(LogStoreContract.GROUP).lastIndex())
                                    .isEqualTo(3);
                        }
                    }
                    host.deleteFiles(REMOVED, host.replicaDisk());
                    assertThat(replicaFiles(disk)).isEmpty();
                    assertThat(disk.exists(host.pathOf(REMOVED))).isFalse();
                });
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void a_record_is_forgotten_after_its_files_and_its_number_is_not_reused(Platform platform) throws IOException {
        ReplicaRecord second = new ReplicaRecord(2, "a", State.REMOVED, new MemberId(1, 2));
        atEveryStep(
                platform,
                host -> {
                    host.forget(host.create("a"), host.replicaDisk());
                    addRemoved(host);
                },
                host -> host.forget(second, host.replicaDisk()),
                (host, disk, isDone) -> {
                    boolean mayRemain = !isDone;
                    boolean mayBeGone = replicaFiles(disk).isEmpty();
                    assertThat(host.records()).isIn(mayRemain ? List.of(second) : null, mayBeGone ? List.of() : null);
                    assertThat(host.create("a").number()).isEqualTo(3);
                    assertThat(disk.list(HOST.resolve("catalog")))
                            .filteredOn(name -> name.endsWith(".forgotten"))
                            .hasSize(1);
                });
    }
}
