package dev.pando.storage.host;

import static dev.pando.storage.host.Replicas.HOST;
import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Finding;
import dev.pando.storage.files.SharedFile;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.journal.TestHost;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cuts the power at each step of creating a packed replica, and of creating its files later. */
@Tag("slow")
class PackedReplicaCrashTest {
    private static final int SEEDS = 4;
    private static final List<LogEntry> ENTRIES =
            List.of(entry(1, 1, 100), entry(2, 1, 2_500), entry(3, 1, 9_000), entry(4, 1, 100), entry(5, 1, 70_000));

    /** A replica's life, and what has been acknowledged of it. */
    private static final class Life {
        boolean hasStarted;
        boolean isActive;
        boolean isOver;
        long term;
        int entries;

        void run(TestHost host) throws IOException {
            RunningReplica replica = RunningReplica.createPacked(host, "a");
            hasStarted = true;
            vote(replica);
            appendNext(replica);
            replica.activate();
            isActive = true;
            appendNext(replica);
            host.checkpoint();
            appendNext(replica); // creates the files
            vote(replica);
            host.checkpoint(); // publishes them
            appendNext(replica);
            RunningReplica.createPacked(host, "b").close(); // reuses the slot
            appendNext(replica);
            isOver = true;
        }

        private void vote(RunningReplica replica) throws IOException {
            replica.write(term(term + 1, new MemberId(1, 1)));
            term++;
        }

        private void appendNext(RunningReplica replica) throws IOException {
            replica.write(append(List.of(ENTRIES.get(entries))));
            entries++;
        }

        void check(TestHost host, String where) throws IOException {
            assertThat(host.directory.unlisted()).as(where).isEmpty();
            if (host.directory.records().isEmpty()) {
                assertThat(hasStarted).as(where).isFalse();
                return;
            }
            ReplicaRecord record = host.directory.records().get(0);
            assertThat(record.group()).as(where).isEqualTo("a");
            assertThat(record.state()).as(where).isIn(State.ACTIVE, isActive ? State.ACTIVE : State.CREATING);
            assertThat(host.directory.identityOf(record)).as(where).contains(Replicas.identityFor(record));
            try (RunningReplica replica = new RunningReplica(host, record)) {
                assertThat(replica.store.recoveredHardState().term()).as(where).isBetween(term, term + 1);
                assertThat(replica.store.lastIndex()).as(where).isBetween((long) entries, entries + 1L);
            }
        }
    }

    /** Odd seeds kill the process first, and cut the power during the next start. */
    @ParameterizedTest
    @EnumSource(Platform.class)
    void everythingAcknowledgedSurvivesAPowerFailureAtEachStep(Platform platform) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            boolean isOver = false;
            for (int step = 1; !isOver; step++) {
                MemoryDisk disk = new MemoryDisk(random.split(), platform);
                Life life = new Life();
                TestHost dying = start(disk, random);
                disk.dieAtOperation(step);
                untilDead(disk, () -> life.run(dying));
                if (seed % 2 == 1) {
                    disk.kill();
                    disk.dieAtOperation(random.nextInt(1, 60));
                    untilDead(disk, () -> start(disk, random));
                }
                disk.crash(random.nextLong());
                disk.recover();
                String where = "seed " + seed + ", step " + step;
                assertThat(OfflineHost.verify(disk, HOST).findings()).as(where).noneMatch(Finding::isDamage);
                try (TestHost host = start(disk, random)) {
                    life.check(host, where);
                }
                isOver = life.isOver;
            }
        }
    }

    private static TestHost start(MemoryDisk disk, SplittableRandom random) throws IOException {
        return new TestHost(disk, HOST, 64 << 10, random.split());
    }

    private static void untilDead(MemoryDisk disk, SharedFile.Step step) {
        try {
            step.run();
        } catch (IOException e) {
            assertThat(disk.isDead()).as("%s", e).isTrue();
        }
    }
}
