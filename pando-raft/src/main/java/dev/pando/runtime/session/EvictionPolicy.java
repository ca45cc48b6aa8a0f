package dev.pando.runtime.session;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the client session that a leader closes to make space for a new one, from protocol level 2 on. The choice is
 * written to the log, so members need not agree on the policy. In order of preference:
 *
 * <ol>
 *   <li>a session that has been idle for half its time to live, which a live client would have renewed;
 *   <li>a session that was never used;
 *   <li>a session that has not been renewed since its last append.
 * </ol>
 *
 * <p>Within each group the youngest session goes first, so a flood of short-lived clients evicts its own sessions. The
 * last two groups exclude the most recently used sessions, which may have requests in flight.
 */
public final class EvictionPolicy {
    private static final int PROTECTED_RECENT = SessionTable.MAX_CLIENT_SESSIONS / 4;

    private enum Liveness {
        OVERDUE,
        UNUSED,
        QUIET,
        LIVE
    }

    private EvictionPolicy() {}

    /** Returns the session to close in a full table, or null if all are live. */
    public static @Nullable Session victim(SessionTable table, long timeMs) {
        List<Session> clients = table.clients();
        long[] lastIndexes =
                clients.stream().mapToLong(Session::lastIndex).sorted().toArray();
        long recentIndex = lastIndexes[lastIndexes.length - PROTECTED_RECENT];
        return clients.stream()
                .min(Comparator.comparing((Session session) -> liveness(session, recentIndex, timeMs))
                        .thenComparingLong(session -> -session.openedIndex()))
                .filter(session -> liveness(session, recentIndex, timeMs) != Liveness.LIVE)
                .orElse(null);
    }

    private static Liveness liveness(Session session, long recentIndex, long timeMs) {
        if (timeMs - session.lastTimeMs() >= session.ttlMs() / 2) {
            return Liveness.OVERDUE;
        } else if (session.lastIndex() >= recentIndex || session.isRenewed()) {
            return Liveness.LIVE;
        }
        return session.lastSequence() == 0 ? Liveness.UNUSED : Liveness.QUIET;
    }
}
