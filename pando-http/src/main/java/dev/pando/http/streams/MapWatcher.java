package dev.pando.http.streams;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Format;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Streams changes of the replicated key-value map to one HTTP client. A slow client receives only the latest value of
 * each key.
 *
 * <p>An event's id is its version, which says nothing about other keys. So a prefix watch follows each event with a
 * {@linkplain Format#checkpoint checkpoint}: the position in the {@link ChangeHistory} up to which it has sent all.
 */
public final class MapWatcher implements StreamingResponse.Source {
    /** Stands for the version of a key whose value the client has not seen. */
    public static final long UNKNOWN = -1;

    private static final int MAX_KEYS = 10_000;
    private static final long MAX_BYTES = 16 << 20;

    /** Changes are written in chunks of this size. Writing all at once would double the memory held per slow client. */
    static final int CHUNK_BYTES = 64 << 10;

    private final MapChanges changes;
    private final String watched;

    /** Null for a prefix watch. */
    private final @Nullable LogEventIds ids;

    private @Nullable StreamingResponse outflow;

    // Guarded by this.

    /** Changes not yet sent, by key. */
    private final Map<String, Change> pending = new LinkedHashMap<>();

    private long pendingBytes;
    private @Nullable ProblemException failure;

    /** The version of the watched key that the client knows. Unused for a prefix watch. */
    private long knownVersion;

    /** For a prefix watch, the position up to which all changes were sent or are pending; -1 before it has begun. */
    private long reachedPosition = -1;

    /** The position in the latest checkpoint. */
    private long sentPosition = -1;

    /** The history that the positions refer to; null for a key watch. */
    private @Nullable ChangeHistory history;

    /** Changes may arrive while {@link #begin} runs. They are held back until it has set the position. */
    private boolean hasBegun;

    private boolean hasStarted;
    private boolean hasEnded;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(long version, byte[] json) {}

    private MapWatcher(MapChanges changes, String watched, long knownVersion, @Nullable LogEventIds ids) {
        this.changes = changes;
        this.watched = watched;
        this.knownVersion = knownVersion;
        this.ids = ids;
    }

    /** @param knownVersion the version that the client last saw, or {@link #UNKNOWN} */
    public static MapWatcher ofKey(MapChanges changes, String key, long knownVersion, LogEventIds ids) {
        return new MapWatcher(changes, key, knownVersion, ids);
    }

    public static MapWatcher ofPrefix(MapChanges changes, String prefix) {
        return new MapWatcher(changes, prefix, UNKNOWN, null);
    }

    /**
     * @param lastEventId where a prefix watch resumes; null for none
     * @throws ProblemException if it cannot resume there
     */
    public void begin(StreamingResponse to, @Nullable String lastEventId) {
        outflow = to;
        if (isOfPrefix()) {
            MapChanges.Start start = changes.addPrefixWatcher(this, lastEventId);
            synchronized (this) {
                history = start.history();
                sentPosition = start.position();
                reachedPosition = Math.max(reachedPosition, sentPosition);
            }
        } else {
            changes.addKeyWatcher(this);
        }
        synchronized (this) {
            hasBegun = true;
        }
        to.begin();
    }

    String watched() {
        return watched;
    }

    private boolean isOfPrefix() {
        return ids == null;
    }

    /** Called on a prefix watch that has been given all changes up to a position. */
    void reached(long position) {
        synchronized (this) {
            reachedPosition = position;
            if (!isCheckpointDue()) {
                return;
            }
        }
        outflow().iterate();
    }

    private boolean isCheckpointDue() {
        return reachedPosition > sentPosition;
    }

    /** @param version 0 if the key has no value */
    void changed(String key, long version, byte[] json) {
        synchronized (this) {
            boolean isRelevant = isOfPrefix() ? key.startsWith(watched) : version != knownVersion;
            if (!isRelevant || failure != null || hasEnded) {
                return;
            }
            knownVersion = version;
            Change before = pending.remove(key);
            if (before != null) {
                release(before);
            }
            pendingBytes += json.length;
            WatchBudget.PROCESS.hold(json);
            pending.put(key, new Change(version, json));
            if (pending.size() > MAX_KEYS
                    || (pending.size() > 1 && pendingBytes > Math.min(MAX_BYTES, WatchBudget.PROCESS.freeBytes()))) {
                failure = new ProblemException(
                        Problem.OVERLOADED,
                        "The watch ended because the client read the map's changes too slowly. Read the keys you need,"
                                + " then watch again.");
                dropPending();
            }
        }
        outflow().iterate();
    }

    /** Ends the watch because the member installed a snapshot, so the individual changes are unknown. */
    void snapshotInstalled() {
        fail(new ProblemException(
                Problem.COMPACTED,
                "The watch ended because the member installed a snapshot, which may have skipped changes to the"
                        + " map. Read the keys you need, then watch again."));
    }

    /** Ends the watch with a problem event. */
    void fail(ProblemException why) {
        synchronized (this) {
            failure = why;
        }
        outflow().iterate();
    }

    @Override
    public synchronized StreamingResponse.@Nullable Chunk next() {
        if (!hasBegun) {
            return null;
        }
        if (failure != null) {
            throw failure;
        }
        // A new key watch starts with its value. Every other watch may have nothing to send, and starts with a comment.
        boolean needsPreamble = !hasStarted && (isOfPrefix() || knownVersion != UNKNOWN);
        if (pending.isEmpty() && !needsPreamble && !isCheckpointDue()) {
            return null;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (!hasStarted && (isOfPrefix() || pending.isEmpty())) {
            out.writeBytes(Format.EVENTS.preamble());
        }
        if (!hasStarted && isOfPrefix()) {
            writeCheckpoint(out);
        }
        Iterator<Change> rest = pending.values().iterator();
        while (rest.hasNext() && out.size() < CHUNK_BYTES) {
            Change change = rest.next();
            write(out, change);
            release(change);
            rest.remove();
        }
        if (pending.isEmpty() && isCheckpointDue()) {
            sentPosition = reachedPosition;

            writeCheckpoint(out);
        }
        hasStarted = true;
        return StreamingResponse.Chunk.of(out.toByteArray());
    }

    private void write(ByteArrayOutputStream out, Change change) {
        Format.EVENTS.write(out, change.version(), change.json());
        if (ids == null) {

            writeCheckpoint(out);
        } else {
            out.writeBytes(ids.checkpoint(change.version()));
        }
    }

    private void writeCheckpoint(ByteArrayOutputStream out) {
        out.writeBytes(Format.checkpoint(Objects.requireNonNull(history).id(sentPosition)));
    }

    @Override
    public void ended() {
        changes.remove(this);
        synchronized (this) {
            hasEnded = true;
            dropPending();
        }
    }

    private void dropPending() {
        pending.values().forEach(this::release);
        pending.clear();
    }

    private void release(Change change) {
        pendingBytes -= change.json().length;
        WatchBudget.PROCESS.release(change.json());
    }

    private StreamingResponse outflow() {
        return Objects.requireNonNull(outflow);
    }
}
