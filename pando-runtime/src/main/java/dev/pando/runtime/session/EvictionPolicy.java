package dev.pando.runtime.session;

import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the client session that a leader closes to make space for a new one, from protocol level 2 on. The choice is
 * written to the log, so members need not agree on the policy.
 *
 * <p>A session is <em>overdue</em> once it has been idle for half its time to live, which a live client does not allow.
 * Until then it is protected if it is <em>kept alive</em> (its latest entry is a renewal), or is among the 1,024 most
 * recently active, which may have requests in flight. The victim is the least recently active unprotected session. If
 * that one is not overdue, the oldest unprotected session that was never used goes first. This guarantees:
 *
 * <ul>
 *   <li>A session that is kept alive and not overdue is never evicted.
 *   <li>A session that was used or renewed is evicted only if all less recently active sessions are protected. Unless
 *       it is overdue, it lasts at least as long as under plain LRU with one place less per older kept-alive session.
 *   <li>A flood of unused sessions evicts its own, once it has 1,024 places. A flood of used ones evicts in LRU order.
 *   <li>A new session is rejected only if all are protected, so at least 3,072 are kept alive or waiting.
 * </ul>
 *
 * <p>A session is <em>waiting</em>, and always protected, while the leader holds its commands for a transactional
 * service. Its eviction would discard their batch, so that the handlers of other sessions would run again.
 */
public final class EvictionPolicy {
    private static final int PROTECTED_RECENT = SessionTable.MAX_CLIENT_SESSIONS / 4;
    private static final Comparator<Session> BY_ACTIVITY = Comparator.comparingLong(Session::lastIndex);

    private EvictionPolicy() {}

    /**
     * Returns the session to close in a full table, or null if all are protected.
     *
     * @param isWaiting tests whether a session's commands wait for their evaluation on the leader
     */
    public static @Nullable Session victim(SessionTable table, long timeMs, LongPredicate isWaiting) {
        List<Session> clients = table.clients();
        long[] lastIndexes =
                clients.stream().mapToLong(Session::lastIndex).sorted().toArray();
        long recentIndex = lastIndexes[lastIndexes.length - PROTECTED_RECENT];
        List<Session> unprotected = clients.stream()
                .filter(session -> !isWaiting.test(session.id()))
                .filter(session ->
                        isOverdue(session, timeMs) || (session.lastIndex() < recentIndex && !session.isRenewed()))
                .toList();
        Session oldest = unprotected.stream().min(BY_ACTIVITY).orElse(null);
        if (oldest == null || isOverdue(oldest, timeMs)) {
            return oldest;
        }
        return unprotected.stream()
                .filter(session -> session.lastIndex() == session.openedIndex())
                .min(BY_ACTIVITY)
                .orElse(oldest);
    }

    private static boolean isOverdue(Session session, long timeMs) {
        return timeMs - session.lastTimeMs() >= session.ttlMs() / 2;
    }
}
