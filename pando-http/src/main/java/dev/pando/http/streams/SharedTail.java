package dev.pando.http.streams;

import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Log;
import dev.pando.http.json.EntryJson;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.limit.SharedBudget;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Reads and encodes newly committed entries once for all streaming responses that follow the Raft log, so that
 * thousands of streams cost the member no more than one. Reads nothing while there are no streams. Thread-safe.
 */
public final class SharedTail {
    private static final int MAX_LINES = 10_000;
    private static final long MAX_BYTES = 4 << 20;

    /** For the tails of all groups in the process. */
    private static final SharedBudget BUDGET = new SharedBudget(HeapLimit.HTTP_TAILS.bytes());

    private final Log log;
    private final Executor executor;
    private final LogEventIds ids;
    private final RecentLines lines;

    // Guarded by this.
    private int followers;
    private @Nullable Reader reader;

    public SharedTail(Log log, Executor executor, LogEventIds ids) {
        this.log = log;
        this.ids = ids;
        this.executor = executor;
        this.lines = new RecentLines(executor, MAX_LINES, MAX_BYTES, BUDGET);
    }

    RecentLines lines() {
        return lines;
    }

    synchronized void join() {
        followers++;
        if (reader == null) {
            read();
        }
    }

    synchronized void leave() {
        followers--;
        Reader last = reader;
        if (followers == 0 && last != null) {
            last.stop();
            reader = null;
            lines.restart(0);
        }
    }

    private synchronized void read() {
        Reader next = new Reader();
        reader = next;
        long from = log.committed() + 1;
        lines.restart(from);
        log.publisher(from, executor).subscribe(next);
    }

    private synchronized boolean isCurrent(Reader candidate) {
        return reader == candidate;
    }

    /**
     * Restarts at the end of the log after compaction overtook the reader. Each stream then reads the skipped entries
     * itself, or gets the compaction error there.
     */
    private synchronized void restart(Reader candidate) {
        if (reader == candidate) {
            read();
        }
    }

    private final class Reader implements Flow.Subscriber<Entry> {
        private volatile Flow.@Nullable Subscription subscription;

        void stop() {
            Flow.Subscription begun = subscription;
            if (begun != null) {
                begun.cancel();
            }
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            if (isCurrent(this)) {
                begun.request(Long.MAX_VALUE);
            } else {
                begun.cancel();
            }
        }

        @Override
        public void onNext(Entry entry) {
            byte[] json = EntryJson.of(entry);
            synchronized (SharedTail.this) {
                if (isCurrent(this)) {
                    lines.add(json, ids.checkpoint(entry.index()));
                }
            }
        }

        @Override
        public void onError(Throwable cause) {
            if (cause instanceof CompactedException) {
                restart(this);
            }
            // Any other error means that the member has stopped, and the server ends all streams.
        }

        @Override
        public void onComplete() {}
    }
}
