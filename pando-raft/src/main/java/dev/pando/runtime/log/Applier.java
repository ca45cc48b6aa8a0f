package dev.pando.runtime.log;

import dev.pando.core.entry.LogEntry;
import dev.pando.internal.loop.EventLoop;
import dev.pando.storage.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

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
    private final LongSupplier durable;
    private final Consumer<List<LogEntry>> apply;
    private final BiConsumer<IOException, Runnable> onFailure;

    /** The last index that was applied. Only grows. */
    private long applied;

    /** The commit index. Only grows. */
    private long committed;

    private boolean reading;

    /** Whether applying is suspended for a snapshot install. */
    private boolean suspended;

    /**
     * @param durable the index up to which the core's log is on disk; above it, the disk may hold entries that are
     *     about to be replaced
     * @param onFailure receives a failed read, and runs its retry on the node's loop when a retry may succeed
     */
    public Applier(
            EventLoop node,
            EventLoop reader,
            LogStore store,
            LongSupplier durable,
            Consumer<List<LogEntry>> apply,
            BiConsumer<IOException, Runnable> onFailure) {
        this.node = node;
        this.reader = reader;
        this.store = store;
        this.durable = durable;
        this.apply = apply;
        this.onFailure = onFailure;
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
        long to = Math.min(committed, durable.getAsLong());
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
                onFailure.accept(e, () -> read(List.of()));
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
        apply.accept(fresh);
    }
}
