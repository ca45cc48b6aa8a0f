package dev.pando.internal.limit;

/**
 * The limits of Pando's buffers and caches that depend on the size of the heap. Each constant has a divisor and a
 * maximum: {@code (16, 128 << 20)} means a sixteenth of the heap, but at most 128 MiB. The configuration reference is
 * generated from them, and says what happens at each limit.
 */
public enum HeapLimit {
    /** Recent log entries. Larger caches would only make the garbage collector copy more. */
    CACHED_ENTRIES(16, 128 << 20),

    /** Entries that wait for the disk, a quorum or a new leader. */
    BACKLOG(16, Long.MAX_VALUE),

    /** Appends that have not completed. */
    PENDING_APPENDS(8, Long.MAX_VALUE),

    /** Results of commands, kept for retries. */
    CACHED_RESULTS(16, Long.MAX_VALUE),

    /** Packets that wait for an event loop. */
    RECEIVED_PACKETS(16, 128 << 20),

    /** Checksums of single results, which locate a divergence. */
    RESULT_CHECKSUMS(64, Long.MAX_VALUE),

    /** Results for slow clients. */
    UNSENT_RESULTS(8, Long.MAX_VALUE),
    /** Results of queries that their clients' connections have not taken yet. */
    UNSENT_QUERY_RESULTS(8, Long.MAX_VALUE),

    /** Packets for a host's groups that have fallen behind. */
    EXCESS_PACKETS(8, 64 << 20),

    /** Packets that are queued for another host. */
    LINK_QUEUE(8, 256 << 20),

    /** One client's queries in flight on a host, and likewise their results. */
    CLIENT_QUERIES(16, 32 << 20),

    /** Clients' queries that wait for a change. */
    WAITING_QUERIES(8, Long.MAX_VALUE),

    /** Changes for slow HTTP watches. */
    HTTP_WATCHES(16, Long.MAX_VALUE),

    /** Recent entries for HTTP streams. */
    HTTP_TAILS(32, Long.MAX_VALUE),

    /** Recently changed keys, from which an HTTP watch resumes. */
    HTTP_CHANGED_KEYS(32, Long.MAX_VALUE),

    /** The bodies of HTTP requests. */
    HTTP_BODIES(8, 64 << 20),

    /** The objects that are decoded from those bodies. */
    HTTP_DECODED_BODIES(4, Long.MAX_VALUE),

    /** Older entries that are read for HTTP clients. */
    HTTP_READS(8, 128 << 20);

    /** The heap that a process needs besides its replicas, their state and these buffers. */
    public static final long BASE_BYTES = 16 << 20;

    /** What a busy replica with one state machine and one session holds besides its state and these buffers. */
    public static final long REPLICA_BYTES = 80 << 10;

    /**
     * The factor by which the heap should exceed the base, the replicas and their state, to leave space for the
     * buffers.
     */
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
