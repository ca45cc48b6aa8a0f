package dev.pando.http;

import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Streams changes of the replicated key-value map to one HTTP client. A slow client receives only the latest value of
 * each key.
 */
final class MapWatcher implements StreamingResponse.Source {
    private static final int MAX_KEYS = 10_000;
    private static final long MAX_BYTES = 16 << 20;

    /** Changes are written in chunks of this size. Writing all at once would double the memory held per slow client. */
    static final int CHUNK_BYTES = 64 << 10;

    private final MapChanges changes;
    private final String watched;
    private final boolean isOfPrefix;
    private @Nullable StreamingResponse outflow;

    // Guarded by this.

    /** Changes not yet sent, by key. */
    private final Map<String, Change> pending = new LinkedHashMap<>();

    private long pendingBytes;
    private @Nullable ProblemException failure;

    /** The version of the watched key that the client knows. Unused for a prefix watch. */
    private long knownVersion;

    private boolean hasStarted;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(long version, byte[] json) {}

    /**
     * @param watched a key, or a key prefix
     * @param knownVersion the version that the client last saw, or -1 for none
     */
    MapWatcher(MapChanges changes, String watched, boolean isOfPrefix, long knownVersion) {
        this.changes = changes;
        this.watched = watched;
        this.isOfPrefix = isOfPrefix;
        this.knownVersion = knownVersion;
    }

    void begin(StreamingResponse to) {
        outflow = to;
        changes.add(this);
        to.begin();
    }

    String watched() {
        return watched;
    }

    boolean isOfPrefix() {
        return isOfPrefix;
    }

    /** @param version 0 if the key has no value */
    void changed(String key, long version, byte[] json) {
        synchronized (this) {
            boolean isRelevant = isOfPrefix ? key.startsWith(watched) : version != knownVersion;
            if (!isRelevant || failure != null) {
                return;
            }
            knownVersion = version;
            Change before = pending.remove(key);
            pendingBytes += json.length - (before == null ? 0 : before.json().length);
            pending.put(key, new Change(version, json));
            if (pending.size() > MAX_KEYS || (pendingBytes > MAX_BYTES && pending.size() > 1)) {
                failure = new ProblemException(
                        Problem.OVERLOADED,
                        "The watch ended because the client read the map's changes too slowly. Read the keys you need,"
                                + " then watch again.");
                pending.clear();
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
        if (failure != null) {
            throw failure;
        }
        if (pending.isEmpty() && (hasStarted || !isOfPrefix)) {
            return null;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (pending.isEmpty()) {
            out.writeBytes(Format.EVENTS.preamble());
        }
        Iterator<Change> rest = pending.values().iterator();
        while (rest.hasNext() && out.size() < CHUNK_BYTES) {
            Change change = rest.next();
            Format.EVENTS.write(out, change.version(), change.json());
            pendingBytes -= change.json().length;
            rest.remove();
        }
        hasStarted = true;
        return StreamingResponse.Chunk.of(out.toByteArray());
    }

    @Override
    public void ended() {
        changes.remove(this);
    }

    private StreamingResponse outflow() {
        return java.util.Objects.requireNonNull(outflow);
    }
}
