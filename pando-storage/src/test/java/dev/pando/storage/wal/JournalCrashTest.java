package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.pando.core.Ready;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.journal.TestHost;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import dev.pando.storage.wal.CrashTest.SnapshotDriver;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Like {@link CrashTest}, for several logs behind one journal: random writes, commits, checkpoints, snapshots, restarts
 * and deletions, and a crash anywhere, also during a replay. Each log must keep what a log on a disk of its own would.
 */
@Tag("extended")
class JournalCrashTest {
    /** For more seeds, use {@code -Dpando.journalSeeds=10000}. */
    private static final int SEEDS = Integer.getInteger("pando.journalSeeds", 60);

    private static final int LIVES = 6;
    private static final int REPLICAS = 3;

    /** How a process ends. */
    private enum End {
        POWER_LOST,
        KILLED,
        SYNC_FAILED,
        WRITE_FAILED,
        CLOSED
    }

    @Test
    void nothingAcknowledgedIsLost() {
        Map<String, Integer> seen = new TreeMap<>();
        // The quick build's sample continues until it has met the rarest outcome.
        int tried = 0;
        for (long seed : sampleFirst()) {
            if (tried >= Sweep.count(SEEDS) && seen.containsKey("journal failed")) {
                break;
            }
            tried++;
            Run run = new Run(seed, seed % 6 == 5 ? Platform.WINDOWS : Platform.POSIX.unlessOverridden(), seen);
            for (int life = 0; life < LIVES; life++) {
                End end = End.values()[run.random.nextInt(End.values().length)];
                run.live(end, 1 + run.random.nextInt(run.random.nextInt(4) == 0 ? 30 : 300), 150);
            }
            run.live(End.CLOSED, 0, 0);
        }
        assertThat(seen)
                .containsOnlyKeys(
                        "acknowledged",
                        "deleted",
                        "ended during replay",
                        "journal failed",
                        "reopened",
                        "reopened after a failure");
    }

    /** Returns all seeds, beginning with those of this build's sample. */
    private static int[] sampleFirst() {
        return IntStream.concat(Arrays.stream(Sweep.seeds(SEEDS)), IntStream.range(0, SEEDS))
                .distinct()
                .toArray();
    }

    @Test
    void aCrashAtEveryOperationLosesNothing() {
        boolean isCutShort = true;
        for (int operation = 1; isCutShort; operation += Sweep.step(1)) {
            Run run = new Run(1, Platform.POSIX.unlessOverridden(), new TreeMap<>());
            run.crashSeeds = new SplittableRandom(operation);
            isCutShort = !run.live(operation % 3 == 0 ? End.KILLED : End.POWER_LOST, operation, 70);
            run.live(End.POWER_LOST, 1 + operation % 29, 0);
            run.live(End.CLOSED, 0, 0);
        }
    }

    private static final class Run {
        final SplittableRandom random;
        SplittableRandom crashSeeds;

        private final long seed;
        private final MemoryDisk disk;
        private final int payloadBytes;
        private final int segmentBytes;
        private final int journalBytes;
        private final Map<String, Integer> seen;
        private final Map<Long, Replica> replicas = new TreeMap<>();
        private String when = "";
        private int life;

        Run(long seed, Platform platform, Map<String, Integer> seen) {
            this.seed = seed;
            this.seen = seen;
            this.random = new SplittableRandom(seed);
            this.crashSeeds = random.split();
            this.disk = new MemoryDisk(random.split(), platform);
            boolean isLarge = seed % 20 == 19;
            this.payloadBytes = isLarge ? 25_000 : seed % 2 == 0 ? 1500 : 200;
            this.segmentBytes = isLarge ? 512 << 10 : 16 << 10;
            this.journalBytes = isLarge ? 1 << 20 : 32 << 10 << (seed / 2 % 3);
        }

        private void saw(String what) {
            seen.merge(what, 1, Integer::sum);
        }

        /** Returns whether the process reached its end without a failure. */
        boolean live(End end, int faultAt, int steps) {
            when = "seed " + seed + ", life " + life++ + ", " + end + " at " + faultAt;
            switch (end) {
                case POWER_LOST, KILLED -> disk.dieAtOperation(faultAt);
                case SYNC_FAILED -> disk.failSync(1 + faultAt / 3);
                case WRITE_FAILED -> disk.failWrite(1 + faultAt / 3);
                case CLOSED -> {}
            }
            boolean isComplete = false;
            try {
                work(end, steps);
                isComplete = true;
            } catch (IOException e) {
                if (!disk.isDead() && disk.failed() == null) {
                    fail(when, e);
                }
            } catch (RuntimeException e) {
                fail(when, e);
            }
            if (end == End.KILLED || (end != End.POWER_LOST && crashSeeds.nextBoolean())) {
                disk.kill();
            } else {
                disk.crash(crashSeeds.nextLong());
            }
            return isComplete;
        }

        private void work(End end, int steps) throws IOException {
            TestHost host;
            try {
                host = new TestHost(disk, TestHost.PATH, journalBytes, random.split());
            } catch (IOException e) {
                saw("ended during replay");
                throw e;
            }
            List<Replica> running = new ArrayList<>();
            for (ReplicaRecord record : host.directory.records()) {
                if (record.state() == ReplicaRecord.State.DELETED) {
                    host.journal.deleteFiles(record);
                } else {
                    running.add(open(host, record));
                }
            }
            for (int step = 0; step < steps; step++) {
                while (running.size() < REPLICAS) {
                    running.add(open(host, host.directory.create("g")));
                }
                step(host, running);
                if (!host.failures.isEmpty()) {
                    saw("journal failed");
                    throw host.failures.get(0);
                }
            }
            if (end == End.CLOSED) {
                for (Replica replica : running) {
                    replica.log().close();
                }
                host.close();
            }
        }

        private Replica open(TestHost host, ReplicaRecord record) throws IOException {
            Replica replica = replicas.computeIfAbsent(
                    record.number(), number -> new Replica(number, host.directory.pathOf(record)));
            replica.open(host, record);
            return replica;
        }

        private void step(TestHost host, List<Replica> running) throws IOException {
            int choice = random.nextInt(100);
            Replica replica = running.get(random.nextInt(running.size()));
            if (choice < 18) {
                runOne(host.commits);
            } else if (choice < 48) {
                runOne(host.loop);
            } else if (choice < 54) {
                runOne(host.checkpoints);
            } else if (choice < 56) {
                runOne(host.timers);
            } else if (choice < 57) {
                replica.close();
                host.directory.save(replica.log().record.withState(ReplicaRecord.State.DELETED));
                host.journal.deleteFiles(replica.log().record);
                running.remove(replica);
                saw("deleted");
            } else if (choice < 59 || !replica.tryStep(choice < 67)) {
                replica.close();
                replica.open(host, replica.log().record);
                saw(choice < 59 ? "reopened" : "reopened after a failure");
            }
        }

        private static void runOne(Deque<Runnable> tasks) {
            if (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        private final class Replica {
            private final LogModel model;
            private final SnapshotDriver snapshots;
            private TestHost.@Nullable Log log;
            private boolean isOpen;

            Replica(long number, Path path) {
                model = new LogModel(100 * seed + number, payloadBytes);
                snapshots = new SnapshotDriver(model, disk, path, this::write, true, new HashMap<>());
            }

            TestHost.Log log() {
                assertThat(log).isNotNull();
                return log;
            }

            private void write(LogStore store, List<Ready.Persist> batch) throws IOException {
                if (random.nextBoolean()) {
                    store.write(batch);
                } else {
                    log().write(batch);
                }
            }

            void open(TestHost host, ReplicaRecord record) throws IOException {
                log = host.log(record, segmentBytes);
                isOpen = true;
                model.recovered(log().store, when);
                snapshots.recovered(log().store, when);
            }

            /** Returns false if the log has failed. */
            boolean tryStep(boolean isSnapshot) {
                TestHost.Log current = log();
                try {
                    if (current.isInFlight) {
                        return current.failure == null;
                    }
                    if (isSnapshot) {
                        snapshots.step(current.store, random, when);
                    } else {
                        current.begin(model.nextBatch(), () -> acknowledged(current));
                    }
                    return true;
                } catch (IOException e) {
                    if (!disk.isDead() && disk.failed() == null) {
                        fail(when, e);
                    }
                    return false;
                }
            }

            private void acknowledged(TestHost.Log by) {
                if (isOpen && by.equals(log)) {
                    model.acknowledged();
                    saw("acknowledged");
                }
            }

            void close() {
                isOpen = false;
                try {
                    log().close();
                } catch (IOException e) {
                    assertThat(disk.isDead() || disk.failed() != null)
                            .as("%s: %s", when, e)
                            .isTrue();
                }
            }
        }
    }
}
