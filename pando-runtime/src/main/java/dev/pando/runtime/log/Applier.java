package dev.pando.runtime.log;

import dev.pando.core.entry.LogEntry;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.ReadFailureHandler;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.util.List;

/**
 * Passes committed entries to the node's components in order, each once. The node counts an entry as applied from then
 * on; the application's state machines apply it later, on their own loop. Entries come from the Raft core if they are
 * in memory, and otherwise from disk (after a start, or when the member has fallen behind). Runs on the node's loop;
 * disk reads run on the reader loop.
 */
public final class Applier {
    private static final int READ_BYTES = 1 << 20;

    private final EventLoop node;
    private final EventLoop reader;
    private final LogStore store;
    private final DurableLog log;
    private final Listener listener;
    private final ReadFailureHandler readFailures;

    /** The last index that was applied. Only grows. */
    private long applied;

    /** The commit index. Only grows. */
    private long committed;

    private boolean reading;

    /** Whether applying is suspended for a snapshot install. */
    private boolean suspended;

    /** Knows how much of the Raft core's log is on disk. */
    public interface DurableLog {
        /** Returns the last durable index. Above it, the disk may hold entries that are about to be replaced. */
        long durableIndex();
    }

    /** Receives the committed entries, on the node's loop. */
    public interface Listener {
        void applied(List<LogEntry> entries);
    }

    public Applier(
            EventLoop node,
            EventLoop reader,
            LogStore store,
            DurableLog log,
            Listener listener,
            ReadFailureHandler readFailures) {
        this.node = node;
        this.reader = reader;
        this.store = store;
        this.log = log;
        this.listener = listener;
        this.readFailures = readFailures;
    }

    public long applied() {
        return applied;
    }

    /** Advances the commit index. {@code entries} are the last committed entries, and may be empty. */
    public void advance(long commitIndex, List<LogEntry> entries) {
        committed = Math.max(committed, commitIndex);
        if (!reading && !suspended && !entries.isEmpty() && entries.get(0).index() <= applied + 1) {
            take(entries);
        }
        readAhead();
    }

    /** Reads from disk if more committed entries have become durable. */
    public void readAhead() {
        // Committed entries may not be durable on this member yet.
        long to = Math.min(committed, log.durableIndex());
        if (reading || suspended || applied >= to) {
            return;
        }
        reading = true;
        long from = applied + 1;
        reader.execute(() -> {
            try {
                List<LogEntry> entries = store.readOnce(from, to, READ_BYTES);
                node.execute(() -> read(entries));
            } catch (IOException e) {
                readFailures.found(e, () -> read(List.of()));
            }
        });
    }

    private void read(List<LogEntry> entries) {
        reading = false;
        if (!suspended && !entries.isEmpty()) { // entries read during a snapshot install are dropped
            take(entries);
        }
        readAhead();
    }

    /** Suspends applying for a snapshot install, until {@link #resumeAfter}. */
    public void suspend() {
        suspended = true;
    }

    /** Resumes applying after the index that a snapshot covers. */
    public void resumeAfter(long index) {
        suspended = false;
        applied = Math.max(applied, index);
        committed = Math.max(committed, index);
        readAhead();
    }

    private void take(List<LogEntry> entries) {
        int skip = (int) (applied + 1 - entries.get(0).index());
        if (skip >= entries.size()) {
            return;
        }
        List<LogEntry> fresh = entries.subList(skip, entries.size());
        applied = fresh.get(fresh.size() - 1).index();
        readAhead(); // overlap the next read with applying these entries
        listener.applied(fresh);
    }
}
