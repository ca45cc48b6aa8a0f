package dev.pando.storage.wal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes random batches and crashes repeatedly at random points, including during recovery. Acknowledged writes must
 * survive, and an unacknowledged batch may leave only a prefix. Truncated entries never return, term and vote never
 * regress, and a local or received snapshot covers every compacted entry. A seed determines each run.
 */
class CrashTest {
    private static final Path DIRECTORY = Path.of("/group");

    /** For more seeds, use {@code -Dpando.crashSeeds=100000}. */
    private static final int SEEDS = Integer.getInteger("pando.crashSeeds", 2000);

    private static final int STARTS = 8;

    private static final LogOptions FIXED = LogOptions.defaults().withSegmentBytes(8 << 10);
    private static final LogOptions GROWING = FIXED.withSegmentBytes(64 << 10).withFirstSegmentBytes(8 << 10);

    /** The cases that the seeds must cover often enough. */
    enum Tried {
        SNAPSHOT_TAKEN,
        SEGMENTS_COMPACTED,
        TRANSFER_RESUMED,
        TRANSFER_RESUMED_AFTER_RESTART,
        LOG_RESET,
        LOG_RESET_AT_START,
        FORMAT_CHANGED
    }

    /** How a process ends. */
    private enum End {
        POWER_LOST,
        KILLED,
        SYNC_FAILED,
        WRITE_FAILED,
        CLOSED
    }

    @Test
    @Tag("slow")
    void s12_s18_s27_l9_acknowledged_writes_and_truncations_survive_crashes() {
        Map<End, Integer> ends = new EnumMap<>(End.class);
        Map<Tried, Integer> tried = new EnumMap<>(Tried.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            run(seed, Platform.POSIX.unlessOverridden(), FIXED, ends, tried);
        }
        for (Tried each : Tried.values()) {
            assertThat(tried.getOrDefault(each, 0)).as("%s of %s", each, tried).isGreaterThan(SEEDS / 20);
        }
        for (End end : End.values()) {
            assertThat(ends.getOrDefault(end, 0)).as(end.toString()).isGreaterThan(SEEDS / 2);
        }
    }

    @Test
    void acknowledged_writes_survive_crashes_on_windows() {
        Map<End, Integer> ends = new EnumMap<>(End.class);
        Map<Tried, Integer> tried = new EnumMap<>(Tried.class);
        for (long seed : Sweep.seeds(SEEDS / 10)) {
            run(seed, Platform.WINDOWS, FIXED, ends, tried);
        }
        if (!Sweep.isSampled()) { // a sample may miss the rare cases
            assertThat(tried).containsOnlyKeys(Tried.values());
        }
        assertThat(ends).containsOnlyKeys(End.values());
    }

    @Test
    @Tag("slow")
    void acknowledged_writes_survive_crashes_with_growing_segments() {
        Map<End, Integer> ends = new EnumMap<>(End.class);
        Map<Tried, Integer> tried = new EnumMap<>(Tried.class);
        for (long seed = 0; seed < SEEDS / 20; seed++) {
            run(seed, Platform.POSIX.unlessOverridden(), GROWING, ends, tried);
        }
        assertThat(tried).containsOnlyKeys(Tried.values());
        assertThat(ends).containsOnlyKeys(End.values());
    }

    private static void run(
            long seed, Platform platform, LogOptions sizes, Map<End, Integer> ends, Map<Tried, Integer> tried) {
        SplittableRandom random = new SplittableRandom(seed);
        MemoryDisk disk = new MemoryDisk(new SplittableRandom(0), platform);
        LogModel model = new LogModel(seed, random.nextBoolean() ? 200 : 1500);
        SnapshotDriver snapshots =
                new SnapshotDriver(model, disk, DIRECTORY, LogStore::write, random.nextInt(3) > 0, tried);
        for (int start = 0; start < STARTS; start++) {
            String when = "seed " + seed + ", start " + start;
            if (start == seed % STARTS / 2) { // so a log starts in format 1, and changes to format 2 sooner or later
                model.raiseLevel();
            }
            try {
                End end = runProcess(disk, sizes, model, snapshots, random, when);
                ends.merge(end, 1, Integer::sum);
            } catch (IOException | RuntimeException | AssertionError e) {
                fail(when, e);
            }
        }
        if (disk.files().values().stream().anyMatch(bytes -> new String(bytes, ISO_8859_1).contains("PFM2"))) {
            tried.merge(Tried.FORMAT_CHANGED, 1, Integer::sum);
        }
    }

    private static End runProcess(
            MemoryDisk disk,
            LogOptions sizes,
            LogModel model,
            SnapshotDriver snapshots,
            SplittableRandom random,
            String when)
            throws IOException {
        End end = End.values()[random.nextInt(End.values().length)];
        LateExecutor late = new LateExecutor();
        LogOptions options =
                sizes.withRandom(random.split()).withBackground(random.nextBoolean() ? Runnable::run : late);
        switch (end) {
            case POWER_LOST, KILLED -> disk.dieAtOperation(1 + random.nextInt(random.nextInt(4) == 0 ? 12 : 90));
            case SYNC_FAILED -> disk.failSync(1 + random.nextInt(30));
            case WRITE_FAILED -> disk.failWrite(1 + random.nextInt(30));
            case CLOSED -> {}
        }
        boolean failed = false;
        @Nullable LogStore store = null;
        try {
            store = SegmentedLog.open(disk, DIRECTORY, LogModel.GROUP, options, false);
            model.recovered(store, when);
            snapshots.recovered(store, when);
            int batches = random.nextInt(40);
            for (int i = 0; i < batches; i++) {
                store.write(model.nextBatch());
                model.acknowledged();
                snapshots.step(store, random, when);
                late.runSome(random);
                readSome(store, model, random, when);
            }
            store.close();
        } catch (IOException e) {
            assertThat(end).as("%s: %s", when, e).isNotEqualTo(End.CLOSED);
            failed = true;
        }
        if (failed && store != null) {
            assertRejectsWrites(store, when);
        }
        if (end != End.CLOSED || random.nextBoolean()) {
            endProcess(disk, end, random);
        }
        late.runAll();
        return end;
    }

    private static void endProcess(MemoryDisk disk, End end, SplittableRandom random) {
        if (end == End.KILLED || (end != End.POWER_LOST && random.nextBoolean())) {
            disk.kill();
        } else {
            disk.crash(random.nextLong());
        }
    }

    private static void readSome(LogStore store, LogModel model, SplittableRandom random, String when)
            throws IOException {
        long base = store.baseIndex();
        List<LogEntry> all = model.current().after(base);
        assertThat(store.lastIndex()).as(when).isEqualTo(base + all.size());
        if (all.isEmpty() || random.nextInt(4) > 0) {
            return;
        }
        int from = 1 + random.nextInt(all.size());
        int to = from + random.nextInt(all.size() - from + 1);
        assertThat(store.read(base + from, base + to, Integer.MAX_VALUE).equals(all.subList(from - 1, to)))
                .as(when)
                .isTrue();
    }

    private static void assertRejectsWrites(LogStore store, String when) {
        try {
            store.write(List.of(LogStoreContract.term(1_000_000, null)));
            fail("%s: a store that failed took another batch", when);
        } catch (IOException expected) {
            assertThat(expected).as(when).isNotNull();
        }
    }

    /** Takes and receives snapshots, and compacts the log. Only some runs activate the driver. */
    static final class SnapshotDriver {
        private final LogModel model;
        private final MemoryDisk disk;
        private final Path directory;
        private final Writer writer;
        private final boolean active;
        private final Map<Tried, Integer> tried;
        private final Map<SnapshotPoint, byte[]> contents = new HashMap<>();
        private @Nullable TestSnapshot foreign;
        private long receivedBefore;
        private boolean inThisProcess;

        /** Whether a snapshot has failed. The log stays usable, but the driver pauses until the next start. */
        private boolean failed;

        /** Makes a batch durable. */
        interface Writer {
            void write(LogStore store, List<Ready.Persist> batch) throws IOException;
        }

        SnapshotDriver(
                LogModel model,
                MemoryDisk disk,
                Path directory,
                Writer writer,
                boolean active,
                Map<Tried, Integer> tried) {
            this.directory = directory;
            this.writer = writer;
            this.model = model;
            this.disk = disk;
            this.active = active;
            this.tried = tried;
        }

        private void tried(Tried what) {
            tried.merge(what, 1, Integer::sum);
        }

        void recovered(LogStore store, String when) throws IOException {
            inThisProcess = false;
            failed = false;
            TestSnapshot last = foreign;
            if (last != null
                    && last.snapshot().point().equals(store.recoveredLog().snapshot())) {
                tried(Tried.LOG_RESET_AT_START); // or right before the crash
                foreign = null;
            }
            checkCurrent(store, when);
        }

        private void checkCurrent(LogStore store, String when) throws IOException {
            byte[] content = contents.get(model.snapshot());
            if (content != null) {
                assertThat(TestSnapshot.readCurrent(store.snapshots())).as(when).isEqualTo(content);
            } else {
                assertThat(store.snapshots().current()).as(when).isNull();
            }
        }

        void step(LogStore store, SplittableRandom random, String when) throws IOException {
            if (!active || failed || random.nextInt(3) > 0) {
                return;
            }
            @Nullable TestSnapshot complete = null;
            try {
                switch (random.nextInt(6)) {
                    case 0, 1 -> takeOne(store, random);
                    case 2 -> compact(store, random, when);
                    default -> complete = receive(store, random, when);
                }
            } catch (IOException e) {
                failed = true;
            }
            if (complete != null) {
                writer.write(store, model.nextRestart(complete.snapshot().point()));
                model.acknowledged();
                foreign = null;
                tried(Tried.LOG_RESET);
                checkCurrent(store, when);
            }
        }

        private static byte[] content(SplittableRandom random) {
            return TestSnapshot.content(random.nextLong(), random.nextInt(random.nextInt(4) == 0 ? 60_000 : 3000));
        }

        private void takeOne(LogStore store, SplittableRandom random) throws IOException {
            SnapshotPoint point = model.nextOwn();
            if (point == null) {
                return;
            }
            byte[] content = content(random);
            if (random.nextInt(4) == 0) {
                try (SnapshotStore.Writer writer = store.snapshots().create(point)) {
                    writer.write(ByteBuffer.wrap(content));
                }
                return;
            }
            contents.put(point, content);
            model.snapshotInFlight(point);
            assertThat(TestSnapshot.take(store.snapshots(), point, content)).isTrue();
            model.snapshotTaken();
            tried(Tried.SNAPSHOT_TAKEN);
        }

        private void compact(LogStore store, SplittableRandom random, String when) throws IOException {
            long before = store.baseIndex();
            long upTo = random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(store.lastIndex() + 1);
            long base = store.compact(upTo);
            assertThat(base)
                    .as(when)
                    .isBetween(
                            before,
                            Math.max(before, Math.min(upTo, model.snapshot().index())));
            assertThat(store.baseIndex()).as(when).isEqualTo(base);
            assertThat(store.read(base, base, 1000)).as(when).isEmpty();
            if (base > before) {
                tried(Tried.SEGMENTS_COMPACTED);
            }
        }

        private @Nullable TestSnapshot receive(LogStore store, SplittableRandom random, String when)
                throws IOException {
            TestSnapshot incoming = foreign;
            if (incoming == null || !model.mayRestart(incoming.snapshot().point())) {
                SnapshotPoint point = model.nextForeign();
                if (!model.mayRestart(point)) {
                    return null;
                }
                incoming = TestSnapshot.of(point, content(random), random.nextLong());
                contents.put(point, incoming.content());
                foreign = incoming;
                receivedBefore = 0;
            }
            boolean complete;
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(incoming.snapshot())) {
                long received = transfer.received();
                if (inThisProcess) {
                    assertThat(received).as(when).isEqualTo(receivedBefore);
                } else if (receivedBefore > 0) {
                    assertThat(received).as(when).isLessThanOrEqualTo(receivedBefore);
                }
                byte[] here = disk.bytes(directory.resolve("snapshots/incoming.part"));
                assertThat(Arrays.equals(here, 0, (int) received, incoming.file(), 0, (int) received))
                        .as(when)
                        .isTrue();
                if (received > 0) {
                    tried(inThisProcess ? Tried.TRANSFER_RESUMED : Tried.TRANSFER_RESUMED_AFTER_RESTART);
                }
                inThisProcess = true;
                receivedBefore = Long.MAX_VALUE; // unknown if the append fails
                incoming.give(transfer, 1 + random.nextInt(40_000));
                receivedBefore = transfer.received();
                complete = receivedBefore == incoming.snapshot().fileBytes();
                if (complete) {
                    assertThat(transfer.complete())
                            .as(when)
                            .isEqualTo(incoming.snapshot().point());
                }
            }
            return complete ? incoming : null;
        }
    }

    /** Delays tasks, possibly until the simulated process has ended. */
    private static final class LateExecutor implements Executor {
        private final Deque<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        void runSome(SplittableRandom random) {
            if (!tasks.isEmpty() && random.nextInt(3) == 0) {
                tasks.remove().run();
            }
        }

        void runAll() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }
}
