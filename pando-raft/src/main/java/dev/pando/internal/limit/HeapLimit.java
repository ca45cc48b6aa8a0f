package dev.pando.internal.limit;

/** The limits that are a fraction of the heap. The configuration reference is generated from them. */
public enum HeapLimit {
    /** Larger caches would only make the garbage collector copy more. */
    CACHED_ENTRIES(16, 128 << 20),
    BACKLOG(16, Long.MAX_VALUE),
    PENDING_APPENDS(8, Long.MAX_VALUE),
    CACHED_RESULTS(16, Long.MAX_VALUE),
    RECEIVED_PACKETS(16, 128 << 20),
    RESULT_CHECKSUMS(64, Long.MAX_VALUE),
    UNSENT_RESULTS(8, Long.MAX_VALUE),
    EXCESS_PACKETS(8, 64 << 20),
    LINK_QUEUE(8, 256 << 20),
    CLIENT_QUERIES(16, 32 << 20),
    WAITING_QUERIES(8, Long.MAX_VALUE),
    HTTP_WATCHES(16, Long.MAX_VALUE),
    HTTP_TAILS(32, Long.MAX_VALUE),
    HTTP_CHANGED_KEYS(32, Long.MAX_VALUE),
    HTTP_BODIES(8, 64 << 20),
    HTTP_READS(8, 128 << 20);

    /** The heap that a process needs besides its replicas, their state and these buffers. */
    public static final long BASE_BYTES = 16 << 20;

    /** What a busy replica with one state machine and one session holds besides its state and these buffers. */
    public static final long REPLICA_BYTES = 80 << 10;

    /** The heap should be this multiple of what is not a buffer. */
    public static final int HEADROOM = 2;

    private final int divisor;
    private final long maxBytes;

    HeapLimit(int divisor, long maxBytes) {
        this.divisor = divisor;
        this.maxBytes = maxBytes;
    }

    /** Returns the limit for this JVM's heap. */
    public long bytes() {
        return bytes(Runtime.getRuntime().maxMemory());
    }

    public long bytes(long heapBytes) {
        return Math.min(maxBytes, heapBytes / divisor);
    }

    /** Returns the heap for a process whose state machines together hold this much. */
    public static long neededBytes(long stateBytes, int replicas) {
        return HEADROOM * (BASE_BYTES + stateBytes + replicas * REPLICA_BYTES);
    }
}
