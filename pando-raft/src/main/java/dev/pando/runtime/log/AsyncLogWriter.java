package dev.pando.runtime.log;

import dev.pando.core.Event;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.message.Message;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.metrics.WriteLatencyTracker;
import dev.pando.storage.LogStore;
import dev.pando.storage.StorageFullException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes durable what the rules ask for: on a loop of its own, so that a slow disk delays no heartbeat. While one write
 * is under way the next ones gather, and go together with one sync.
 *
 * <p>Where the disk has no room, what it has no room for waits, and all that comes after it, but for terms and votes: these need
 * none, and the others need them.
 *
 * <p>Owned by the node's loop; only {@link #write} runs on the writer's.
 */
public final class AsyncLogWriter {
    /** Of records in one write, so that an acknowledgement needn't wait for all of a long backlog. */
    private static final long MAX_WRITE_BYTES = 8 << 20;

    /** The store is told then that nothing is written. */
    private static final long IDLE_NANOS = 1_000_000_000L;

    private final EventLoop node;
    private final EventLoop writer;
    private final LogStore store;
    private final long maxBacklogBytes;
    private final WriteLatencyTracker times;
    private final Consumer<List<Ready.Persist>> witness;
    private final Consumer<Event> onPersisted;
    private final Consumer<Message> send;
    private final Consumer<IOException> onFailure;

    private final ArrayDeque<Work> waiting = new ArrayDeque<>();

    /** What waits for room, before all that is {@link #waiting}: its terms and votes are durable. */
    private final ArrayDeque<Work> held = new ArrayDeque<>();

    private final DiskFullBackoff room = DiskFullBackoff.askedOften();
    private long backlogBytes;
    private boolean writing;

    /** When the write was asked for that is under way, or waits for room. */
    private long sinceNanos;

    private boolean failed;

    /** Whether nothing was written since the store was told that nothing is. */
    private boolean isSettled = true;

    /** The last that was durable together with all that was asked for before it. */
    private HardState hardState;

    /**
     * One {@link Ready}'s share.
     *
     * @param persist null where there are only messages, which wait for what was asked for before them
     * @param hardState null if it has not changed. Missing in {@code persist} where it is durable already
     * @param messages to send once it is durable
     * @param bytes of records
     */
    private record Work(
            Ready.@Nullable Persist persist, @Nullable HardState hardState, List<Message> messages, long bytes) {

        static Work of(Ready.@Nullable Persist persist, List<Message> messages) {
            long bytes = persist == null ? 0 : Entries.bytesOf(persist.entries());
            return new Work(persist, persist == null ? null : persist.hardState(), messages, bytes);
        }

        /** What is left when term and vote are durable, and what waited for these is said. */
        Work withoutVote() {
            return new Work(persist == null ? null : ofLog(persist), hardState, List.of(), bytes);
        }

        boolean restartsLog() {
            return persist != null && persist.restart() != null;
        }

        /** This, with the terms, votes and messages of what was asked for before, and nothing else of it. */
        Work after(List<Work> earlier) {
            List<Work> all = new ArrayList<>(earlier);
            all.add(this);
            HardState vote = null;
            HardState latest = null;
            List<Message> said = new ArrayList<>();
            for (Work work : all) {
                said.addAll(work.messages());
                latest = later(latest, work.hardState());
                Ready.Persist asked = work.persist();
                vote = later(vote, asked == null ? null : asked.hardState());
            }
            Ready.Persist last = Objects.requireNonNull(persist);
            Ready.Persist both =
                    new Ready.Persist(vote, last.restart(), last.truncateFrom(), last.entries(), last.commitIndex());
            return new Work(both, latest, said, bytes);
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
     * @param maxBacklogBytes of records that wait; with more the disk is far behind
     * @param times hear when writes begin and end, on the writer's loop
     * @param witness sees what is durable, on the writer's loop
     */
    public AsyncLogWriter(
            EventLoop node,
            EventLoop writer,
            LogStore store,
            long maxBacklogBytes,
            WriteLatencyTracker times,
            Consumer<List<Ready.Persist>> witness,
            Consumer<Event> onPersisted,
            Consumer<Message> send,
            Consumer<IOException> onFailure) {
        this.node = node;
        this.writer = writer;
        this.store = store;
        this.maxBacklogBytes = maxBacklogBytes;
        this.times = times;
        this.witness = witness;
        this.onPersisted = onPersisted;
        this.send = send;
        this.onFailure = onFailure;
        this.hardState = store.recoveredHardState();
    }

    /** Makes this durable after everything submitted before, then sends the messages. */
    public void submit(Ready.@Nullable Persist persist, List<Message> messages) {
        if (failed || (persist == null && messages.isEmpty())) {
            return;
        }
        Work work = Work.of(persist, messages);
        backlogBytes += work.bytes();
        waiting.add(work);
        if (room.isLacking()) {
            dropReplaced();
        }
        writeNext();
    }

    /** Whether nothing more had better be taken: the disk is far behind those of the others. */
    public boolean isFarBehind() {
        return backlogBytes > maxBacklogBytes;
    }

    /** For how long the disk has been waited for, or room on it; 0 where it is not. */
    public long underWayNanos() {
        return writing || room.isLacking() ? node.nanoTime() - sinceNanos : 0;
    }

    /** Since when that is; where it is not, when it last was. */
    public long sinceNanos() {
        return sinceNanos;
    }

    /** What there is no room for; null if there is. */
    public @Nullable StorageFullException lackOfRoom() {
        return room.lack();
    }

    public void tick() {
        if (room.isLacking()) {
            writeNext();
        } else if (!isSettled && !writing && !failed && node.nanoTime() - sinceNanos > IDLE_NANOS) {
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

    /** Something was deleted: there may be room again. */
    public void roomMade() {
        room.made();
        tick();
    }

    private void writeNext() {
        Runnable next = nextWrite();
        if (next != null) {
            writer.execute(next);
        }
    }

    /** Null if there is nothing to write now. */
    private @Nullable Runnable nextWrite() {
        if (writing || failed || (waiting.isEmpty() && held.isEmpty())) {
            return null;
        }
        if (room.isLacking() && !room.mayBeThere(node.nanoTime())) {
            return nextVote();
        }
        List<Work> batch = new ArrayList<>();
        List<Ready.Persist> persists = new ArrayList<>();
        long bytes = 0;
        long maxBytes = room.isLacking() ? Math.min(room.bytesToTry(), MAX_WRITE_BYTES) : MAX_WRITE_BYTES;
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
        if (!room.isLacking()) {
            sinceNanos = node.nanoTime();
        }
        return () -> write(batch, persists);
    }

    /** Terms and votes of what waits for room, and what is to be said when they are durable. Null if there are none. */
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
        List<Ready.Persist> alone = List.of(new Ready.Persist(vote, 0, List.of(), 0));
        try {
            store.write(alone);
            witness.accept(alone);
            node.execute(() -> {
                writing = false;
                onPersisted.accept(new Event.Voted(vote));
                messages.forEach(send);
                writeNext();
            });
        } catch (IOException e) {
            node.execute(() -> fail(e));
        } catch (RuntimeException e) {
            node.execute(() -> fail(new IOException("The log writer broke: " + e, e)));
        }
    }

    private void write(List<Work> batch, List<Ready.Persist> persists) {
        try {
            times.begins();
            store.write(persists);
            times.ended(persists);
            witness.accept(persists);
            node.executeHere(() -> written(batch, persists));
        } catch (StorageFullException e) {
            node.execute(() -> noRoom(e, batch));
        } catch (IOException e) {
            node.execute(() -> fail(e));
        } catch (RuntimeException e) {
            node.execute(() -> fail(new IOException("The log writer broke: " + e, e)));
        }
    }

    /** Nothing of it was written: it goes back to where it was. */
    private void noRoom(StorageFullException cause, List<Work> batch) {
        writing = false;
        room.lacks(cause, Math.min(backlogBytes, MAX_WRITE_BYTES), node.nanoTime());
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
     * Has a snapshot not wait for room for the entries that it takes the place of: nothing is left of what was to be done to the log
     * before. Terms, votes and messages of then go with it, so that a durable term still says that the log is as it was asked for.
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
        if (held.isEmpty() && waiting.isEmpty()) {
            room.isThere();
        } else if (room.isLacking()) {
            room.took(bytesOf(batch), node.nanoTime());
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
        // The next write begins before this one is acted upon: the disk is what everybody waits for.
        Runnable next = nextWrite();
        Event.Persisted event = new Event.Persisted(hardState, lastIndex, lastTerm);
        if (next != null) {
            node.execute(() -> actUpon(event, batch)); // before the next write, which may be through at once
            writer.execute(next);
        } else {
            actUpon(event, batch);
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

    private void actUpon(Event.Persisted event, List<Work> batch) {
        onPersisted.accept(event);
        batch.forEach(work -> work.messages().forEach(send));
    }

    private void fail(IOException cause) {
        writing = false;
        failed = true;
        waiting.clear();
        held.clear();
        onFailure.accept(cause);
    }
}
