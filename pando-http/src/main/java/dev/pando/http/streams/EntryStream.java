package dev.pando.http.streams;

import dev.pando.Entry;
import dev.pando.Log;
import dev.pando.http.json.EntryJson;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Format;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Streams committed Raft log entries to one HTTP client, from a given index. Older entries are read from the log for
 * this client, one chunk at a time as the client consumes them. At the end of the log, all clients share one
 * {@link SharedTail}.
 */
public final class EntryStream implements StreamingResponse.Source {
    private static final int CHUNK_BYTES = 64 << 10;

    /**
     * What a stream needs from its member and its server.
     *
     * @param reading the memory budget for reading older entries
     * @param timeoutMs how long the stream waits for that budget
     */
    public record Resources(Log log, ReadBudget reading, Executor executor, Scheduler scheduler, long timeoutMs) {}

    private final Resources resources;
    private final Log log;
    private final SharedTail tail;
    private final LogEventIds ids;
    private final Format format;

    /** The last index to send, or {@link Long#MAX_VALUE} for an endless stream. */
    private final long lastIndex;

    /** Whether the stream includes entries that were not yet committed when it was created. */
    private final boolean isAhead;

    // Set before the stream starts.
    private @Nullable StreamingResponse outflow;

    // Guarded by this.
    private long next;
    private boolean hasStarted;
    private boolean isEnded;

    /** Non-null while a chunk is being read for this client. */
    private @Nullable Reader reader;

    /** A chunk that has been read but not yet written. */
    private byte @Nullable [] chunk;

    /** Bytes reserved in the {@link ReadBudget} for the chunk that the client has not yet consumed. */
    private long heldBytes;

    private @Nullable Throwable failure;

    /**
     * @param from the first index
     * @param last the last index; the stream waits for it if it is not yet committed
     */
    public EntryStream(Resources resources, SharedTail tail, LogEventIds ids, Format format, long from, long last) {
        this.resources = resources;
        this.log = resources.log();
        this.tail = tail;
        this.ids = ids;
        this.format = format;
        this.next = from;
        this.lastIndex = last;
        this.isAhead = last > log.committed();
    }

    public void begin(StreamingResponse to) {
        outflow = to;
        if (isAhead) {
            tail.join();
        }
        to.begin();
    }

    @Override
    public synchronized StreamingResponse.@Nullable Chunk next() {
        if (reader != null) {
            return null;
        }
        byte[] read = chunk;
        if (read != null) {
            chunk = null;
            hasStarted = true;
            return new StreamingResponse.Chunk(ByteBuffer.wrap(read), next > lastIndex);
        }
        releaseBudget();
        if (failure != null) {
            throw ProblemException.of(failure);
        }
        if (next > lastIndex) {
            return StreamingResponse.Chunk.END;
        }
        List<Line> lines = isAhead ? tail.lines().from(next, lastIndex - next + 1, CHUNK_BYTES, outflow()) : null;
        if (lines == null && next <= log.committed()) {
            reader = new Reader(next, Math.min(log.committed(), lastIndex));
            reader.begin();
            return null;
        }
        if (lines == null || lines.isEmpty()) {
            return preamble();
        }
        hasStarted = true;
        next += lines.size();
        return new StreamingResponse.Chunk(Line.joined(lines, format), next > lastIndex);
    }

    /**
     * Returns the stream's preamble if nothing was sent yet, so that a client with no entries sees it is connected, and
     * has an id to resume from. A stream that starts in the future needs no id, because its request names the index.
     */
    private StreamingResponse.@Nullable Chunk preamble() {
        if (hasStarted) {
            return null;
        }
        hasStarted = true;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(format.preamble());
        if (format == Format.EVENTS && next - 1 <= log.committed()) {
            out.writeBytes(ids.checkpoint(next - 1));
        }
        return StreamingResponse.Chunk.of(out.toByteArray());
    }

    private void releaseBudget() {
        resources.reading().release(heldBytes);
        heldBytes = 0;
    }

    private StreamingResponse outflow() {
        return Objects.requireNonNull(outflow);
    }

    @Override
    public void ended() {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            if (reader != null) {
                reader.end(null);
            }
            releaseBudget();
        }
        if (isAhead) {
            tail.lines().forget(outflow());
            tail.leave();
        }
    }

    /** Reads one chunk of committed entries. Guarded by the stream's lock. */
    private final class Reader implements Flow.Subscriber<Entry> {
        private final long from;
        private final long until;
        private final long mostBytes = ReadBudget.maxChunkBytes(log.maxEntryBytes());
        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private boolean hasReserved;
        private boolean isDone;
        private Flow.@Nullable Subscription subscription;

        Reader(long from, long until) {
            this.from = from;
            this.until = until;
        }

        /** Starts reading once the read budget has capacity. */
        void begin() {
            CompletableFuture<Void> reserved = resources.reading().reserve(mostBytes);
            Scheduler.Task timeout = resources
                    .scheduler()
                    .schedule(
                            () -> reserved.completeExceptionally(new ProblemException(
                                    Problem.OVERLOADED,
                                    "Too many clients are reading older log entries from this member; try"
                                            + " another member.")),
                            resources.timeoutMs(),
                            TimeUnit.MILLISECONDS);
            CompletableFuture<?> unused = reserved.whenCompleteAsync(
                    (nothing, timedOut) -> {
                        timeout.cancel();
                        onReserved(timedOut);
                    },
                    resources.executor());
        }

        private void onReserved(@Nullable Throwable timedOut) {
            synchronized (EntryStream.this) {
                hasReserved = timedOut == null;
                if (isDone) {
                    resources.reading().release(hasReserved ? mostBytes : 0);
                    return;
                }
            }
            if (timedOut == null) {
                log.publisher(from, resources.executor()).subscribe(this);
            } else {
                onError(timedOut);
            }
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            synchronized (EntryStream.this) {
                subscription = begun;
                if (isDone) {
                    begun.cancel();
                    return;
                }
            }
            begun.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Entry entry) {
            byte[] json = EntryJson.of(entry);
            synchronized (EntryStream.this) {
                if (isDone) {
                    return;
                }
                format.write(buffer, entry.index(), json);
                if (format == Format.EVENTS) {
                    buffer.writeBytes(ids.checkpoint(entry.index()));
                }
                next = entry.index() + 1;
                if (next <= until && buffer.size() < ReadBudget.CHUNK_BYTES) {
                    return;
                }
                end(null);
            }
            outflow().iterate();
        }

        @Override
        public void onError(Throwable cause) {
            synchronized (EntryStream.this) {
                end(cause);
            }
            outflow().iterate();
        }

        @Override
        public void onComplete() {}

        /** Passes the chunk to the stream, and releases the part of the reservation that the chunk does not need. */
        private void end(@Nullable Throwable cause) {
            if (isDone) {
                return;
            }
            isDone = true;
            reader = null;
            failure = cause;
            chunk = buffer.size() == 0 ? null : buffer.toByteArray();
            if (subscription != null) {
                subscription.cancel();
            }
            if (hasReserved) {
                heldBytes = Math.min(mostBytes, buffer.size());
                resources.reading().release(mostBytes - heldBytes);
            }
        }
    }
}
