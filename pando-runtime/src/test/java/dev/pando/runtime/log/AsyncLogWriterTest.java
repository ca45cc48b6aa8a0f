package dev.pando.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.metrics.EventRecorder;
import dev.pando.runtime.metrics.LatencyHistogram;
import dev.pando.runtime.metrics.WriteLatencyTracker;
import dev.pando.storage.journal.DeferredSync;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How the log writer handles deferred fsyncs and a full disk. */
final class AsyncLogWriterTest {
    private static final int ENTRY_BYTES = 100;
    private static final long SECOND = 1_000_000_000;

    private final ManualLoop loop = new ManualLoop();
    private final SmallStore store = new SmallStore();
    private final List<Event> persisted = new ArrayList<>();
    private final List<List<Ready.Persist>> reported = new ArrayList<>();
    private final List<Message> sent = new ArrayList<>();
    private AsyncLogWriter writer = writer(null, failure -> {
        throw new AssertionError(failure);
    });

    private AsyncLogWriter writer(@Nullable DeferredSync sync, Consumer<IOException> onFailure) {
        AsyncLogWriter.Listener recorder = new AsyncLogWriter.Listener() {
            @Override
            public void wrote(List<Ready.Persist> batch) {
                reported.add(batch);
            }

            @Override
            public void persisted(Event event) {
                persisted.add(event);
            }

            @Override
            public void send(Message message) {
                sent.add(message);
            }

            @Override
            public void writeFailed(IOException cause) {
                onFailure.accept(cause);
            }
        };

        return new AsyncLogWriter(
                loop,
                loop,
                store,
                sync,
                10 * ENTRY_BYTES,
                new WriteLatencyTracker(loop, new LatencyHistogram(0), EventRecorder.NONE),
                recorder);
    }

    /** A store with space for a set number of entries. */
    private static final class SmallStore implements LogStore {
        private int capacity;
        private int settled;
        private final List<List<Ready.Persist>> writes = new ArrayList<>();

        @Override
        public void settle() {
            settled++;
        }

        @Override
        public void write(List<Ready.Persist> batch) throws IOException {
            int entries = entries(batch);
            if (entries > capacity) {
                throw new StorageFullException(Path.of("log"), entries, new IOException("no space left"));
            }
            capacity -= entries;
            writes.add(batch);
        }

        private static int entries(List<Ready.Persist> batch) {
            return batch.stream().mapToInt(persist -> persist.entries().size()).sum();
        }

        /** Returns the number of entries in each write since the previous call. */
        List<Integer> written() {
            List<Integer> counts = writes.stream().map(SmallStore::entries).toList();
            writes.clear();
            return counts;
        }

        @Override
        public HardState recoveredHardState() {
            return HardState.INITIAL;
        }

        @Override
        public StoredLog recoveredLog() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long compact(long upTo) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long beginAfterSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Scrub scrub() {
            throw new UnsupportedOperationException();
        }

        @Override
        public LiveRepair repair(CorruptLogException corruption) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SnapshotStore snapshots() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<LogEntry> read(long from, long to, int maxBytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long lastIndex() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long baseIndex() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long logBytes() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Counts counts() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private static LogEntry entry(long index, long term) {
        return LogEntry.encode(0, index, term, 0, Proposal.data(new byte[ENTRY_BYTES - LogEntry.HEADER_BYTES]));
    }

    private void submit(long from, long to) {
        for (long index = from; index <= to; index++) {
            writer.submit(new Ready.Persist(null, 0, List.of(entry(index, 1)), 0), List.of());
        }
    }

    /** Advances time, with a tick every 50 ms. */
    private void runUntil(long nanos) {
        while (loop.nanoTime() < nanos) {
            writer.tick();
            loop.runUntil(Math.min(nanos, loop.nanoTime() + SECOND / 20));
        }
    }

    @Test
    void aDeferredWriteIsInFlightUntilItIsDurable() {
        List<Runnable> commits = new ArrayList<>();
        writer = writer(
                (write, executor, onDurable, onFailure) -> {
                    write.run();
                    commits.add(onDurable);
                },
                failure -> {});
        store.capacity = 10;
        submit(1, 3);
        runUntil(2 * SECOND);
        assertThat(store.written()).containsExactly(1);
        assertThat(writer.waitingNanos()).isEqualTo(2 * SECOND);
        assertThat(reported).isEmpty();
        assertThat(persisted).isEmpty();

        loop.execute(commits.remove(0));
        runUntil(3 * SECOND);
        assertThat(reported).hasSize(1);
        assertThat(persisted).containsExactly(new Event.Persisted(HardState.INITIAL, 1, 1));
        assertThat(store.written()).containsExactly(2);
    }

    @Test
    void workSubmittedDuringAnFsyncIsReportedOnlyWhenItIsDurable() {
        List<Runnable> commits = new ArrayList<>();
        writer = writer((write, executor, onDurable, onFailure) -> commits.add(onDurable), failure -> {});
        MemberId candidate = new MemberId(2, 2);
        HardState vote = new HardState(2, candidate);
        HardState nextTerm = new HardState(3, null);
        Message granted = new Message.VoteResponse(new MemberId(1, 1), candidate, 2, true, false);
        writer.submit(new Ready.Persist(vote, 0, List.of(), 0), List.of(granted));
        runUntil(SECOND);

        writer.submit(null, List.of(granted)); // the response to a duplicate request
        writer.submit(new Ready.Persist(nextTerm, 0, List.of(), 0), List.of());
        assertThat(sent).isEmpty();

        loop.execute(commits.remove(0));
        runUntil(2 * SECOND);
        assertThat(persisted).containsExactly(new Event.Persisted(vote, 0, 0));

        loop.execute(commits.remove(0));
        runUntil(3 * SECOND);
        assertThat(persisted).endsWith(new Event.Persisted(nextTerm, 0, 0));
        assertThat(sent).containsExactly(granted, granted);
    }

    @Test
    void aDeferredVoteOnAFullDiskIsReportedOnlyWhenItIsDurable() {
        List<Consumer<IOException>> commits = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        writer = writer(
                (write, executor, onDurable, onFailure) -> {
                    write.run();
                    commits.add(onFailure);
                },
                failures::add);
        writer.submit(new Ready.Persist(new HardState(2, null), 0, List.of(entry(1, 2)), 0), List.of());
        runUntil(SECOND / 10);
        assertThat(store.written()).containsExactly(0);

        IOException failure = new IOException("The commit failed.");
        commits.remove(0).accept(failure);
        runUntil(SECOND);
        assertThat(failures).containsExactly(failure);
        assertThat(persisted).isEmpty();
    }

    @Test
    void freedDiskSpaceIsUsedInGrowingBatches() {
        submit(1, 41);
        runUntil(SECOND / 10);
        assertThat(writer.diskFull()).isNotNull();
        store.capacity = 20;
        runUntil(SECOND);
        assertThat(store.written()).containsExactly(1, 1, 2, 4, 8, 1, 1, 2);
        assertThat(writer.diskFull()).isNotNull();

        store.capacity = 1_000;
        runUntil(20 * SECOND);
        assertThat(store.written()).containsExactly(1, 1, 2, 4, 8, 5);
        assertThat(writer.diskFull()).isNull();
    }

    @Test
    void snapshotDoesNotWaitForTheEntriesThatItReplaces() {
        HardState vote = new HardState(2, null);
        submit(1, 20);
        writer.submit(new Ready.Persist(vote, 5, List.of(entry(5, 2)), 0), List.of());
        runUntil(SECOND / 10);
        assertThat(writer.isFarBehind()).isTrue();
        assertThat(store.writes).containsExactly(List.of(new Ready.Persist(vote, 0, List.of(), 0)));
        store.writes.clear();

        HardState later = new HardState(3, null);
        SnapshotPoint point = new SnapshotPoint(100, 2, 0, StoredLog.ConfigurationAt.NONE, List.of());
        Ready.Persist restart = new Ready.Persist(null, point, 0, List.of(entry(101, 3)), 100);
        writer.submit(new Ready.Persist(later, 0, List.of(), 0), List.of());
        writer.submit(restart, List.of());
        assertThat(writer.isFarBehind()).isFalse();
        store.capacity = 1;
        persisted.clear();
        runUntil(10 * SECOND);
        assertThat(store.writes).containsExactly(List.of(new Ready.Persist(later, 0, List.of(), 0)), List.of(restart));
        assertThat(persisted).contains(new Event.Persisted(later, 101, 3));
        assertThat(writer.diskFull()).isNull();
    }

    /** Another process may fill the disk before the next write. */
    @Test
    void storeIsSettledOncePerIdlePeriod() {
        store.capacity = 1_000;
        for (int i = 0; i < 3; i++) {
            submit(1 + 5 * i, 5 + 5 * i);
            runUntil((10 * i + 1) * SECOND);
            assertThat(store.settled).isEqualTo(i);
            runUntil((10 * i + 10) * SECOND);
            assertThat(store.settled).isEqualTo(i + 1);
        }
    }
}
