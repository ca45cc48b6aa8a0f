package dev.pando.runtime.context;

import dev.pando.EntryTooLargeException;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.limit.OversizedPayloads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's limits on the size of a payload. Members may set different values for {@code maxEntryBytes}, so that the
 * option can change in a rolling restart. The option therefore limits only new calls, at the member that they use: a
 * member replicates, stores and serves an entry of any size. Thread-safe.
 *
 * <p>A replicated limit would need a protocol level, and could not rise while a member is down.
 */
public final class EntryLimit {
    /** How long a client may retry, through other members, a payload that a stopped member had allowed. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int configured;
    private final StatedValues inUse;
    private final AtomicInteger forClientConnections;

    /**
     * @param earlier the highest limit of this member's earlier starts; 0 if unknown
     * @param clock returns monotonic nanoseconds
     */
    public EntryLimit(int configured, int earlier, LongSupplier clock) {
        this.configured = configured;
        this.inUse = new StatedValues(configured, clock, limit -> RETRY_NANOS);
        this.forClientConnections = new AtomicInteger(Math.max(configured, earlier));
    }

    /** Returns the limit for a new call on this member. */
    public int forCalls() {
        return configured;
    }

    /** Returns the failure of a new call with a payload of this size, or null if the size is allowed. */
    public @Nullable EntryTooLargeException checkCall(int bytes) {
        if (bytes <= configured) {
            return null;
        }
        return new EntryTooLargeException("The payload is " + bytes + " bytes, which exceeds this member's limit of "
                + configured + " bytes. Nothing was appended." + OversizedPayloads.REMEDY);
    }

    /**
     * Returns why this member, as leader, must not append a payload of this size, or null if it may. The leader accepts
     * what any member allows, so that a change of leader cannot reject a call that is in flight.
     */
    public @Nullable String checkOnLeader(int bytes) {
        if (bytes <= forCalls()) {
            return null;
        }
        int limit = inUse.highest();
        return bytes <= limit ? null : OversizedPayloads.reason(bytes, limit);
    }

    /**
     * Returns the size of the largest entry that a new client connection must carry, which also bounds results. It
     * never falls, because entries and values outlast the limit under which they were written.
     */
    public int forClientConnections() {
        return forClientConnections.get();
    }

    /** Makes later client connections carry an entry of this size. */
    public void widenClientConnections(int bytes) {
        forClientConnections.accumulateAndGet(Math.min(bytes, LogEntry.MAX_PAYLOAD_BYTES), Math::max);
    }

    /** Records a connection that another member opened, with the limit that its handshake stated. */
    public void memberConnected(int stated) {
        inUse.opened(stated);
        widenClientConnections(stated);
    }

    /** Records the end of a connection that was passed to {@link #memberConnected}. */
    public void memberDisconnected(int stated) {
        inUse.closed(stated);
    }
}
