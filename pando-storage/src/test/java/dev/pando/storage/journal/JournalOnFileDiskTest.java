package dev.pando.storage.journal;

import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.wal.LogModel.readAll;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.FileDisk;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Notices;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs that append, vote and roll concurrently with commits and checkpoints, on real threads and files. */
@Tag("real-clock")
@Tag("slow")
class JournalOnFileDiskTest {
    private static final int LOGS = Sweep.isSampled() ? 4 : 12;
    private static final int WRITES = 120;

    private final FileDisk disk = new FileDisk();
    private final ExecutorService writers = Executors.newFixedThreadPool(3);
    private final ExecutorService background = Executors.newFixedThreadPool(2);
    private final AtomicInteger backgroundTasks = new AtomicInteger();
    private final List<IOException> failures = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopThreads() throws InterruptedException {
        for (ExecutorService pool : List.of(writers, background)) {
            pool.shutdown();
            assertThat(pool.awaitTermination(RealClock.TIMEOUT.toSeconds(), SECONDS))
                    .isTrue();
        }
    }

    private Journal open(HostDirectory host, long maxFileBytes) throws IOException {
        return Journal.open(
                disk,
                host,
                new JournalOptions(
                        maxFileBytes,
                        writers,
                        this::inBackground,
                        task -> {},
                        System::nanoTime,
                        () -> ThreadLocalRandom.current().nextLong(),
                        Notices.LOGGED,
                        failures::add,
                        event -> {}));
    }

    private static LogEntry entryAt(int index) {
        return entry(index, 1 + index / 10, index % 50 == 0 ? 300_000 : 40 * index);
    }

    private void writeFrom(int index, JournaledDisk replica, LogStore store, CompletableFuture<Void> done) {
        if (index > WRITES) {
            done.complete(null);
            return;
        }
        LogEntry entry = entryAt(index);
        List<Ready.Persist> batch = List.of(
                index % 20 == 5
                        ? new Ready.Persist(new HardState(entry.term(), new MemberId(1, 1)), 0, List.of(entry), 0)
                        : new Ready.Persist(
                                index == 1 || index % 10 == 0 ? new HardState(entry.term(), null) : null,
                                0,
                                List.of(entry),
                                0));
        try {
            replica.defer(
                    () -> store.write(batch),
                    writers,
                    () -> writers.execute(() -> writeFrom(index + 1, replica, store, done)),
                    done::completeExceptionally);
        } catch (IOException | RuntimeException e) {
            done.completeExceptionally(e);
        }
    }

    /** With the smallest journal, it is full much of the time. */
    @ParameterizedTest
    @ValueSource(longs = {32 << 10, 4 << 20})
    void everyWriteCompletesAndSurvivesAReplay(long maxFileBytes) throws Exception {
        Path running = directory.resolve("running");
        Path killed = directory.resolve("killed");
        try (HostDirectory host = HostDirectory.open(disk, running, () -> new MemberId(1, 1));
                Journal journal = open(host, maxFileBytes)) {
            List<LogStore> stores = new ArrayList<>();
            List<CompletableFuture<Void>> writes = new ArrayList<>();
            for (int i = 0; i < LOGS; i++) {
                ReplicaRecord record = host.create("g" + i);
                JournaledDisk replica = journal.disk(record);
                LogOptions options =
                        LogOptions.defaults().withSegmentBytes(128 << 10).withBackground(background);
                LogStore store = SegmentedLog.open(replica, host.pathOf(record), GROUP, options, false);
                CompletableFuture<Void> done = new CompletableFuture<>();
                writers.execute(() -> writeFrom(1, replica, store, done));
                stores.add(store);
                writes.add(done);
            }
            for (CompletableFuture<Void> done : writes) {
                done.get(RealClock.TIMEOUT.toSeconds(), SECONDS);
            }
            for (LogStore store : stores) {
                store.close();
            }
            awaitBackground();
            copy(running, killed);
        }
        assertThat(failures).isEmpty();
        check(running);
        check(killed);
    }

    /** Returns when no checkpoint is running, so that the files can be copied. */
    private void awaitBackground() throws Exception {
        while (backgroundTasks.get() > 0) {
            background.submit(() -> {}).get(RealClock.TIMEOUT.toSeconds(), SECONDS);
        }
    }

    private void inBackground(Runnable task) {
        backgroundTasks.incrementAndGet();
        background.execute(() -> {
            task.run();
            backgroundTasks.decrementAndGet();
        });
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.filter(path -> !path.getFileName().toString().matches("lock|\\.pando-owner"))
                    .toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    private void check(Path path) throws IOException {
        List<LogEntry> expected = IntStream.rangeClosed(1, WRITES)
                .mapToObj(index -> entryAt(index))
                .toList();
        try (TestHost host = new TestHost(disk, path, 32 << 10, new SplittableRandom(1))) {
            for (ReplicaRecord record : host.directory.records()) {
                try (TestHost.Log log = host.log(record, 128 << 10)) {
                    assertThat(readAll(log.store)).isEqualTo(expected);
                    assertThat(log.store.recoveredHardState()).isEqualTo(new HardState(1 + WRITES / 10, null));
                }
            }
        }
    }
}
