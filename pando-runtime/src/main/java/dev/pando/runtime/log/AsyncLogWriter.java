package dev.pando.runtime.log;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.message.Message;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.metrics.WriteLatencyTracker;
import dev.pando.storage.journal.DeferredSync;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Persists the Raft core's writes on a separate loop, so that a slow disk delays no heartbeat. Writes that arrive while
 * one is in flight are batched and share one fsync.
 *
 * <p>On a full disk, the failed write and all later ones wait. Terms and votes still go ahead: they need no new space,
 * and other members depend on them.
 *
 * <p>On a host, a write's last fsync is {@linkplain DeferredSync deferred}, and the write stays in flight until then.
 *
 * <p>Runs on the node's loop; only the disk I/O runs on the writer loop.
 */
public final class AsyncLogWriter implements ClusterHealth.LogWriter {
    /** Bounds one write, so that an acknowledgement does not wait for a whole backlog. */
    private static final long MAX_WRITE_BYTES = 8 << 20;

    /** After this long without a write, the store is notified that the log is idle. */
    private static final long IDLE_NANOS = 1_000_000_000L;

    private final EventLoop node;
    private final EventLoop writer;
    private final LogStore store;
    private final @Nullable DeferredSync deferredSync;
    private final long maxBacklogBytes;
    private final WriteLatencyTracker times;
    private final Listener listener;

    /** {@link Listener#send}, bound once so that a write allocates no method reference. */
    private final Consumer<Message> send;

    private final ArrayDeque<Work> waiting = new ArrayDeque<>();

    /** Work that waits for disk space, ahead of {@link #waiting}. Its terms and votes are already durable. */
    private final ArrayDeque<Work> held = new ArrayDeque<>();

    private final DiskFullBackoff space = DiskFullBackoff.fixed();
    private long backlogBytes;
    private boolean writing;

    /** When the write that is in flight, or waiting for disk space, was started. */
    private long sinceNanos;

    private long latestWriteNanos;
    private boolean failed;

    /** Whether nothing was written since the store was last notified that the log is idle. */
    private boolean isSettled = true;

    /** The last term and vote that became durable together with all earlier writes. */
    private HardState hardState;

    /** Receives the outcome of the writes. Called on the node's loop, except for {@link #wrote}. */
    public interface Listener {
        /** Called on the writer's loop as soon as a batch is durable. */
        void wrote(List<Ready.Persist> batch);

        /** Passes an {@link Event.Persisted} or {@link Event.Voted} to the Raft core. */
        void persisted(Event event);

        /** Sends a message that had to wait until the writes before it were durable. */
        void send(Message message);

        /** Reports a failure after which the writer accepts no more work. */
        void writeFailed(IOException cause);
    }

    /**
     * The work of one {@link Ready}.
     *
     * @param persist null if there are only messages, which wait for the earlier writes
     * @param hardState null if unchanged; absent from {@code persist} once it is durable
     * @param messages sent once the write is durable
     * @param bytes the size of the entries
     */
    private record Work(
            Ready.@Nullable Persist persist, @Nullable HardState hardState, List<Message> messages, long bytes) {

        static Work of(Ready.@Nullable Persist persist, List<Message> messages) {
            long bytes = persist == null ? 0 : Entries.bytesOf(persist.entries());
            return new Work(persist, persist == null ? null : persist.hardState(), messages, bytes);
        }

        /** Returns the work that remains after the term and vote are durable and their messages are sent. */
        Work withoutVote() {
            return new Work(persist == null ? null : ofLog(persist), hardState, List.of(), bytes);
        }

        boolean restartsLog() {
            return persist != null && persist.restart() != null;
        }

        /** Returns this work plus the terms, votes and messages, but not the entries, of earlier work. */
        Work after(List<Work> earlier) {
            List<Work> all = new ArrayList<>(earlier);
            all.add(this);
            HardState vote = null;
            HardState latest = null;
            List<Message> messages = new ArrayList<>();
            for (Work work : all) {
                messages.addAll(work.messages());
                latest = later(latest, work.hardState());
                Ready.Persist requested = work.persist();
                vote = later(vote, requested == null ? null : requested.hardState());
            }
            Ready.Persist last = Objects.requireNonNull(persist);
            Ready.Persist both =
                    new Ready.Persist(vote, last.restart(), last.truncateFrom(), last.entries(), last.commitIndex());
            return new Work(both, latest, messages, bytes);
        }

        private static @Nullable HardState later(@Nullable HardState before, @Nullable HardState now) {
            return now == null ? before : now;
        }

        private static Ready.@Nullable Persist ofLog(Ready.Persist all) {
            boolean changesLog = all.restart() != null
                    || all.truncateFrom() > 0
                    || !all.entries().isEmpty();
            return changesLog
                    ? new Ready.Persist(null, all.restart(), all.truncateFrom(), all.entries(), all.commitIndex())
                    : null;
        }
    }

    /**
     * @param deferredSync null if a write is durable when the store returns
     * @param maxBacklogBytes the backlog above which the disk counts as far behind
     * @param times notified when writes begin and end, on the writer's loop
     */
    public AsyncLogWriter(
            EventLoop node,
            EventLoop writer,
            LogStore store,
            @Nullable DeferredSync deferredSync,
            long maxBacklogBytes,
            WriteLatencyTracker times,
            Listener listener) {
        this.node = node;
        this.writer = writer;
        this.store = store;
        this.deferredSync = deferredSync;
        this.maxBacklogBytes = maxBacklogBytes;
        this.times = times;
        this.listener = listener;
        this.send = listener::send;
        this.hardState = store.recoveredHardState();
    }

    /** Persists the write after everything submitted before it, then sends the messages. */
    public void submit(Ready.@Nullable Persist persist, List<Message> messages) {
        if (failed || (persist == null && messages.isEmpty())) {
            return;
        }
        Work work = Work.of(persist, messages);
        backlogBytes += work.bytes();
        waiting.add(work);
        if (space.isFull()) {
            dropReplaced();
        }
        writeNext();
    }

    /** Whether the backlog is so large that the node should accept no more entries. */
    public boolean isFarBehind() {
        return backlogBytes > maxBacklogBytes;
    }

    /** The size of the entries that are not yet durable. */
    public long backlogBytes() {
        return backlogBytes;
    }

    /** How long the current write has waited for the disk or for disk space; 0 if none is waiting. */
    public long waitingNanos() {
        return writing || space.isFull() ? node.nanoTime() - sinceNanos : 0;
    }

    /** How long the last finished write took, with its fsync. */
    public long latestWriteNanos() {
        return latestWriteNanos;
    }

    /** When the current write started, or the last one if none is in flight. */
    public long sinceNanos() {
        return sinceNanos;
    }

    /** The failure of the write that needs disk space; null if the disk is not full. */
    public @Nullable StorageFullException diskFull() {
        return space.failure();
    }

    @Override
    public boolean awaitsSpace() {
        return diskFull() != null;
    }

    public void tick() {
        if (space.isFull()) {
            writeNext();
        } else if (!isSettled && !writing && !failed && node.nanoTime() - sinceNanos > IDLE_NANOS) {
            isSettled = true;
            writer.execute(this::settle);
        }
    }

    /** Whether all submitted work is done. */
    public boolean isIdle() {
        return !writing && waiting.isEmpty() && held.isEmpty() && !space.isFull();
    }

    /** Notifies the store now that the log is idle, because no tick follows. Requires {@link #isIdle}. */
    public void settleNow() {
        if (!isSettled && !failed) {
            isSettled = true;
            writer.execute(this::settle);
        }
    }

    private void settle() {
        try {
            store.settle();
        } catch (IOException e) {
            node.execute(() -> fail(e));
        }
    }

    /** Retries a blocked write now, because files were deleted. */
    public void spaceFreed() {
        space.allowImmediateRetry();
        tick();
    }

    private void writeNext() {
        Runnable next = nextWrite();
        if (next != null) {
            writer.execute(next);
        }
    }

    /** Prepares the next write. Returns null if there is nothing to write now. */
    private @Nullable Runnable nextWrite() {
        if (writing || failed || (waiting.isEmpty() && held.isEmpty())) {
            return null;
        }
        if (space.isFull() && !space.isRetryDue(node.nanoTime())) {
            return nextVote();
        }
        List<Work> batch = new ArrayList<>(2);
        List<Ready.Persist> persists = new ArrayList<>(2);
        long bytes = 0;
        long maxBytes = space.isFull() ? Math.min(space.bytesToTry(), MAX_WRITE_BYTES) : MAX_WRITE_BYTES;
        while (!(held.isEmpty() && waiting.isEmpty()) && (batch.isEmpty() || bytes < maxBytes)) {
            Work work = held.isEmpty() ? waiting.remove() : held.remove();
            batch.add(work);
            bytes += work.bytes();
            if (work.persist() != null) {
                persists.add(work.persist());
            }
        }
        if (persists.isEmpty()) {
            batch.forEach(this::done);
            batch.forEach(work -> work.messages().forEach(send));
            return null;
        }
        writing = true;
        isSettled = false;
        if (!space.isFull()) {
            sinceNanos = node.nanoTime();
        }
        return () -> write(batch, persists);
    }

    /** Prepares a write of only the latest term and vote while the disk is full. Returns null if there is none. */
    private @Nullable Runnable nextVote() {
        HardState latest = null;
        List<Message> messages = new ArrayList<>();
        for (Work work = waiting.poll(); work != null; work = waiting.poll()) {
            messages.addAll(work.messages());
            Ready.Persist persist = work.persist();
            if (persist != null && persist.hardState() != null) {
                latest = persist.hardState();
            }
            held.add(work.withoutVote());
        }
        if (latest == null) {
            messages.forEach(send);
            return null;
        }
        writing = true;
        HardState vote = latest;
        return () -> writeVote(vote, messages);
    }

    private void writeVote(HardState vote, List<Message> messages) {
        List<Ready.Persist> voteOnly = List.of(new Ready.Persist(vote, 0, List.of(), 0));
        try {
            if (deferredSync == null) {
                store.write(voteOnly);
                voteDurable(vote, voteOnly, messages);
            } else {
                defer(deferredSync, voteOnly, () -> voteDurable(vote, voteOnly, messages));
            }
        } catch (IOException e) {
            node.execute(() -> fail(e));
        } catch (RuntimeException e) {
            node.execute(() -> fail(new IOException("The log writer failed unexpectedly: " + e, e)));
        }
    }

    private void voteDurable(HardState vote, List<Ready.Persist> voteOnly, List<Message> messages) {
        listener.wrote(voteOnly);
        node.execute(() -> {
            writing = false;
            listener.persisted(new Event.Voted(vote));
            messages.forEach(send);
            writeNext();
        });
    }

    private void write(List<Work> batch, List<Ready.Persist> persists) {
        try {
            times.begins();
            if (deferredSync == null) {
                store.write(persists);
                durable(batch, persists);
            } else {
                defer(deferredSync, persists, () -> durable(batch, persists));
            }
        } catch (StorageFullException e) {
            node.execute(() -> onDiskFull(e, batch));
        } catch (IOException e) {
            node.execute(() -> fail(e));
        } catch (RuntimeException e) {
            node.execute(() -> fail(new IOException("The log writer failed unexpectedly: " + e, e)));
        }
    }

    private void defer(DeferredSync sync, List<Ready.Persist> persists, Runnable onDurable) throws IOException {
        sync.defer(() -> store.write(persists), writer, onDurable, e -> node.execute(() -> fail(e)));
    }

    private void durable(List<Work> batch, List<Ready.Persist> persists) {
        times.ended(persists);
        listener.wrote(persists);
        node.executeHere(() -> written(batch, persists));
    }

    /** Requeues a batch that failed on a full disk. None of it was written. */
    private void onDiskFull(StorageFullException cause, List<Work> batch) {
        writing = false;
        space.recordFailure(cause, Math.min(backlogBytes, MAX_WRITE_BYTES), node.nanoTime());
        List<Work> all = new ArrayList<>(batch);
        all.addAll(held);
        all.addAll(waiting);
        held.clear();
        waiting.clear();
        waiting.addAll(all);
        dropReplaced();
        writeNext();
    }

    /**
     * Drops queued entries that a later snapshot replaces, so that the snapshot does not wait for space for them. Their
     * terms, votes and messages are merged into the snapshot's write, so that a durable term still implies that the log
     * is as the core requested.
     */
    private void dropReplaced() {
        List<Work> all = new ArrayList<>(held);
        all.addAll(waiting);
        int last = all.size() - 1;
        while (last > 0 && !all.get(last).restartsLog()) {
            last--;
        }
        if (last <= 0) {
            return;
        }
        List<Work> replaced = all.subList(0, last);
        backlogBytes -= bytesOf(replaced);
        held.clear();
        waiting.clear();
        waiting.add(all.get(last).after(replaced));
        waiting.addAll(all.subList(last + 1, all.size()));
    }

    private void written(List<Work> batch, List<Ready.Persist> persists) {
        writing = false;
        latestWriteNanos = node.nanoTime() - sinceNanos;
        if (held.isEmpty() && waiting.isEmpty()) {
            space.recordSpaceAvailable();
        } else if (space.isFull()) {
            space.recordSuccess(bytesOf(batch), node.nanoTime());
        }
        batch.forEach(this::done);
        long lastIndex = 0;
        long lastTerm = 0;
        for (Ready.Persist persist : persists) {
            SnapshotPoint restart = persist.restart();
            if (restart != null) {
                lastIndex = restart.index();
                lastTerm = restart.term();
            }
            if (!persist.entries().isEmpty()) {
                LogEntry last = persist.entries().get(persist.entries().size() - 1);
                lastIndex = last.index();
                lastTerm = last.term();
            }
        }
        // Start the next write before reporting this one: the disk is the bottleneck.
        Runnable next = nextWrite();
        Event.Persisted event = new Event.Persisted(hardState, lastIndex, lastTerm);
        if (next != null) {
            node.execute(() -> report(event, batch)); // queued first: the next write may finish at once
            writer.execute(next);
        } else {
            report(event, batch);
        }
    }

    private static long bytesOf(List<Work> batch) {
        return batch.stream().mapToLong(Work::bytes).sum();
    }

    private void done(Work work) {
        backlogBytes -= work.bytes();
        if (work.hardState() != null) {
            hardState = work.hardState();
        }
    }

    private void report(Event.Persisted event, List<Work> batch) {
        listener.persisted(event);
        batch.forEach(work -> work.messages().forEach(send));
    }

    private void fail(IOException cause) {
        writing = false;
        failed = true;
        waiting.clear();
        held.clear();
        listener.writeFailed(cause);
    }
}
