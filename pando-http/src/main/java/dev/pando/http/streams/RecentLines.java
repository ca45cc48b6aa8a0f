package dev.pando.http.streams;

import dev.pando.internal.limit.SharedBudget;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A bounded buffer of the most recent log entries or events, each as a {@link Line}. It also tracks the streaming
 * responses that wait for the next one. Each line is encoded once for all streams. Thread-safe.
 */
public final class RecentLines {
    /** Number of waiting streams that one task wakes. */
    private static final int WAKE_BATCH_SIZE = 256;

    private final Executor executor;
    private final int maxLines;
    private final long maxBytes;
    private final SharedBudget budget;

    // Guarded by this.
    private final TreeMap<Long, Line> lines = new TreeMap<>();
    private Set<StreamingResponse> waiting = new LinkedHashSet<>();
    private long bytes;
    private long next;
    private boolean isWakeScheduled;

    /** @param executor wakes the waiting streams */
    public RecentLines(Executor executor, int maxLines, long maxBytes) {
        this(executor, maxLines, maxBytes, new SharedBudget(Long.MAX_VALUE));
    }

    /** @param budget limits the lines further, until {@link #restart} returns their bytes */
    RecentLines(Executor executor, int maxLines, long maxBytes, SharedBudget budget) {
        this.budget = budget;
        this.executor = executor;
        this.maxLines = maxLines;
        this.maxBytes = maxBytes;
    }

    /** Clears the buffer, and continues numbering from the given number. */
    public void restart(long number) {
        synchronized (this) {
            lines.clear();
            addBytes(-bytes);
            next = number;
            if (waiting.isEmpty()) {
                return;
            }
        }
        executor.execute(this::wakeWaiting); // the streams read the skipped lines elsewhere
    }

    /** @param trailer see {@link Line#of} */
    public void add(byte[] json, byte[] trailer) {
        synchronized (this) {
            Line line = Line.of(next, json, trailer);
            lines.put(next, line);
            next++;
            addBytes(line.length());
            while (lines.size() > maxLines || (bytes > Math.min(maxBytes, budget.freeBytes()) && lines.size() > 1)) {
                addBytes(-lines.pollFirstEntry().getValue().length());
            }
            if (waiting.isEmpty() || isWakeScheduled) {
                return;
            }
            isWakeScheduled = true;
        }
        executor.execute(this::wakeWaiting);
    }

    private void addBytes(long more) {
        bytes += more;
        budget.add(more);
    }

    private void wakeWaiting() {
        List<StreamingResponse> woken;
        synchronized (this) {
            isWakeScheduled = false;
            woken = List.copyOf(waiting);
            waiting = new LinkedHashSet<>();
        }
        for (int from = WAKE_BATCH_SIZE; from < woken.size(); from += WAKE_BATCH_SIZE) {
            List<StreamingResponse> some = woken.subList(from, Math.min(woken.size(), from + WAKE_BATCH_SIZE));
            executor.execute(() -> some.forEach(StreamingResponse::iterate));
        }
        woken.subList(0, Math.min(woken.size(), WAKE_BATCH_SIZE)).forEach(StreamingResponse::iterate);
    }

    /** Returns the number of the oldest buffered line, or the next number if the buffer is empty. */
    public synchronized long first() {
        return lines.isEmpty() ? next : lines.firstKey();
    }

    /**
     * Returns consecutive lines from the given number. If that line does not exist yet, returns an empty list and wakes
     * the calling stream once when more lines arrive.
     *
     * @param enoughBytes no further line is added once the result has this size
     * @return null if the line has been evicted
     */
    public synchronized @Nullable List<Line> from(long from, long maxCount, int enoughBytes, StreamingResponse stream) {
        if (from >= next) {
            waiting.add(stream);
            return List.of();
        }
        if (!lines.containsKey(from)) {
            return null;
        }
        List<Line> found = new ArrayList<>();
        int length = 0;
        for (Line line : lines.tailMap(from).values()) {
            if (found.size() == maxCount || length >= enoughBytes) {
                break;
            }
            found.add(line);
            length += line.length();
        }
        return found;
    }

    /** Removes a stream from the waiting set. */
    public synchronized void forget(StreamingResponse stream) {
        waiting.remove(stream);
    }
}
