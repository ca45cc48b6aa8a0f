package dev.pando.recipes;

import dev.pando.recipes.quota.LimitedMachine;
import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait for each lock, in order of arrival. They are also indexed by client session, so that all
 * waiters of a lost process can be removed together. Part of the replicated state of {@link LockMachine}; not
 * thread-safe.
 */
final class LockWaiters {
    /** The session of a waiter that joined without one, as all do below protocol level 3. */
    static final long NO_SESSION = 0;

    /** The waiters by lock and token. No queue is empty. */
    private final Map<String, NavigableMap<Long, Waiter>> queues = new TreeMap<>();

    /** The waiters that have a session. No set is empty, and its order affects no result. */
    private final Map<Long, Set<Waiter>> bySession = new TreeMap<>();

    private long bytes;

    /**
     * @param token the log index at which the waiter joined, and its future fencing token
     * @param grantMs the lease with which the waiter receives the lock
     * @param givesUpAtMs when the waiter's timeout ends. This is not a state machine deadline, because a pending
     *     deadline makes the leader write to the log
     */
    record Waiter(String lock, String owner, long token, long grantMs, long givesUpAtMs, long session) {
        void write(DataOutput out, boolean withSession) throws IOException {
            Wire.writeText(out, lock);
            Wire.writeText(out, owner);
            Wire.writeNumber(out, token);
            Wire.writeNumber(out, grantMs);
            Wire.writeNumber(out, givesUpAtMs);
            if (withSession) {
                out.writeLong(session);
            }
        }

        static Waiter read(DataInput in, boolean withSession) throws IOException {
            String lock = Wire.readText(in);
            String owner = Wire.readText(in);
            long token = Wire.readNumber(in);
            long grantMs = Wire.readNumber(in);
            long givesUpAtMs = Wire.readNumber(in);
            long session = NO_SESSION;
            if (withSession) {
                session = in.readLong();
            }
            return new Waiter(lock, owner, token, grantMs, givesUpAtMs, session);
        }
    }

    /**
     * Returns the size that a waiter or a holder counts against the quota. Both count the same, so that granting a lock
     * to a waiter cannot exceed the quota.
     */
    static long sizeOf(String lock, String owner) {
        return 2L * (LimitedMachine.ENTRY_BYTES + lock.length() + owner.length());
    }

    long bytes() {
        return bytes;
    }

    void add(Waiter waiter) {
        queues.computeIfAbsent(waiter.lock, lock -> new TreeMap<>()).put(waiter.token, waiter);
        bytes += sizeOf(waiter.lock, waiter.owner);
        if (waiter.session != NO_SESSION) {
            bySession
                    .computeIfAbsent(waiter.session, session -> new LinkedHashSet<>())
                    .add(waiter);
        }
    }

    @Nullable Waiter find(String lock, long token) {
        NavigableMap<Long, Waiter> queue = queues.get(lock);
        return queue == null ? null : queue.get(token);
    }

    @Nullable Waiter first(String lock) {
        NavigableMap<Long, Waiter> queue = queues.get(lock);
        return queue == null ? null : queue.firstEntry().getValue();
    }

    /** Returns a view of a lock's queue. */
    Collection<Waiter> waitingFor(String lock) {
        NavigableMap<Long, Waiter> queue = queues.get(lock);
        return queue == null ? List.of() : queue.values();
    }

    /** Returns a copy of a session's waiters. */
    List<Waiter> of(long session) {
        return List.copyOf(bySession.getOrDefault(session, Set.of()));
    }

    /** Returns a view of the sessions that have waiters. */
    Set<Long> sessions() {
        return bySession.keySet();
    }

    boolean hasSessions() {
        return !bySession.isEmpty();
    }

    /** Removes a waiter that is queued. */
    void remove(Waiter waiter) {
        bytes -= sizeOf(waiter.lock, waiter.owner);
        NavigableMap<Long, Waiter> queue = queues.get(waiter.lock);
        if (queue != null) {
            queue.remove(waiter.token, waiter);
            if (queue.isEmpty()) {
                queues.remove(waiter.lock);
            }
        }
        Set<Waiter> sessionWaiters = bySession.get(waiter.session);
        if (sessionWaiters != null) {
            sessionWaiters.remove(waiter);
            if (sessionWaiters.isEmpty()) {
                bySession.remove(waiter.session);
            }
        }
    }

    /** Returns a copy of all waiters, ordered by lock and token. */
    List<Waiter> all() {
        return queues.values().stream()
                .flatMap(queue -> queue.values().stream())
                .toList();
    }

    void clear() {
        queues.clear();
        bySession.clear();
        bytes = 0;
    }
}
