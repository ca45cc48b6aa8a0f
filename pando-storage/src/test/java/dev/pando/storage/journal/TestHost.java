package dev.pando.storage.journal;

import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Notices;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.wal.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One run of a host's storage on the calling thread. Background tasks run only when the test runs them. */
public final class TestHost implements AutoCloseable {
    public static final Path PATH = Path.of("/host").toAbsolutePath(); // on Windows, with a drive
    public static final Path JOURNAL = PATH.resolve("journal");

    public final Deque<Runnable> commits = new ArrayDeque<>();
    public final Deque<Runnable> checkpoints = new ArrayDeque<>();
    public final Deque<Runnable> timers = new ArrayDeque<>();

    /** The replicas' own tasks. */
    public final Deque<Runnable> loop = new ArrayDeque<>();

    public final List<IOException> failures = new ArrayList<>();
    public final HostDirectory directory;
    public final Journal journal;
    public long nowNanos;

    private final SplittableRandom random;

    public TestHost(Disk disk) throws IOException {
        this(disk, PATH, 256 << 10, new SplittableRandom(1));
    }

    public TestHost(Disk disk, Path path, long maxFileBytes, SplittableRandom random) throws IOException {
        this.random = random;
        this.directory = HostDirectory.open(disk, path, () -> new MemberId(1, 1));
        JournalOptions options = new JournalOptions(
                maxFileBytes,
                commits::add,
                checkpoints::add,
                timers::add,
                () -> nowNanos,
                random::nextLong,
                Notices.LOGGED,
                failures::add,
                event -> {});
        try {
            this.journal = Journal.open(disk, directory, options);
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    /** Opens the log of the replica with this name, creating both if necessary. */
    public Log log(String group) throws IOException {
        return log(group, 64 << 10);
    }

    public Log log(String group, int segmentBytes) throws IOException {
        for (ReplicaRecord record : directory.records()) {
            if (record.group().equals(group)) {
                return new Log(record, segmentBytes);
            }
        }
        return new Log(directory.create(group), segmentBytes);
    }

    public Log log(ReplicaRecord record, int segmentBytes) throws IOException {
        return new Log(record, segmentBytes);
    }

    /** Runs commits and the replicas' tasks until none is left. */
    public void commit() {
        while (!commits.isEmpty() || !loop.isEmpty()) {
            drain(commits);
            drain(loop);
        }
    }

    /** Lets the delay of a checkpoint pass, and runs it. */
    public void checkpoint() {
        drain(checkpoints);
        for (int due = timers.size(); due > 0; due--) {
            timers.remove().run();
        }
        drain(checkpoints);
    }

    public static void drain(Deque<Runnable> tasks) {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public void close() throws IOException {
        try (directory) {
            journal.close();
        }
    }

    /** A replica's open log. */
    public final class Log implements AutoCloseable {
        public final ReplicaRecord record;
        public final JournaledDisk disk;
        public final Path path;
        public final LogStore store;
        public boolean isInFlight;
        public @Nullable IOException failure;

        private final Disk.Lock lock;

        private Log(ReplicaRecord record, int segmentBytes) throws IOException {
            this.record = record;
            this.disk = journal.disk(record);
            this.path = directory.pathOf(record);
            disk.createDirectories(path);
            this.lock = disk.lock(path.resolve("lock"));
            LogOptions options = LogOptions.defaults()
                    .withSegmentBytes(segmentBytes)
                    .withRandom(random.split())
                    .withBackground(loop::add);
            try {
                this.store = SegmentedLog.open(disk, path, LogStoreContract.GROUP, options, false);
            } catch (IOException e) {
                lock.close();
                throw e;
            }
        }

        /** Starts a write, as the log writer does. */
        public void begin(List<Ready.Persist> batch, Runnable onDurable) throws IOException {
            isInFlight = true;
            disk.defer(
                    () -> store.write(batch),
                    loop::add,
                    () -> {
                        isInFlight = false;
                        onDurable.run();
                    },
                    e -> failure = e);
        }

        public void begin(Ready.Persist persist) throws IOException {
            begin(List.of(persist), () -> {});
        }

        /** Returns when a write is durable. */
        public void write(List<Ready.Persist> batch) throws IOException {
            begin(batch, () -> {});
            commit();
            if (failure != null) {
                throw failure;
            }
            if (isInFlight) {
                throw new AssertionError("The write neither completed nor failed.");
            }
        }

        public void write(Ready.Persist persist) throws IOException {
            write(List.of(persist));
        }

        public Path segment(long sequence) {
            return path.resolve("log/%016x.log".formatted(sequence));
        }

        @Override
        public void close() throws IOException {
            try (lock) {
                store.close();
            }
        }
    }
}
