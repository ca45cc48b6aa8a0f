package dev.pando.testkit.history;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Computes from log entries, given in order, the replicated time at which each client session expires. It is a simple
 * implementation based only on the log format, used as an independent check on the members' session tables.
 */
public final class SessionDeadlines {
    private final Map<Long, Lease> leases = new HashMap<>();

    private record Lease(long ttlMs, long untilMs) {}

    /** Returns whether this is a client session that is open and has not expired. */
    public boolean isLeased(long session) {
        return leases.containsKey(session);
    }

    /**
     * Processes the next entry.
     *
     * @return whether the entry caused a session to expire
     */
    public boolean next(LogEntry entry) {
        if (entry.kind() == EntryKind.SESSION && entry.payloadLength() == Long.BYTES) {
            long ttlMs = ByteBuffer.wrap(entry.payload()).getLong();
            leases.put(entry.session(), new Lease(ttlMs, entry.timeMs() + ttlMs));
        } else if (entry.kind() == EntryKind.NOOP && entry.sequence() == 0 && entry.payloadLength() == 1) {
            leases.remove(entry.session()); // closed
        } else if (leases.containsKey(entry.session())) {
            leases.computeIfPresent(
                    entry.session(), (session, lease) -> new Lease(lease.ttlMs, entry.timeMs() + lease.ttlMs));
        }
        return leases.values().removeIf(lease -> lease.untilMs <= entry.timeMs());
    }
}
