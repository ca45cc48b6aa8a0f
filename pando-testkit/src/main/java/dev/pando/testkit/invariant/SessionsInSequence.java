package dev.pando.testkit.invariant;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.SessionDeadlines;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that each session's sequence numbers in the committed log run from 1 without gaps or duplicates, after the
 * session opens and, for a client session, before it expires (§6.3). A late request that opens the same id again does
 * not reset the sequence.
 */
final class SessionsInSequence extends Invariant {
    private final Map<Long, Long> last = new HashMap<>();
    private final Set<Long> ofClients = new HashSet<>();
    private final SessionDeadlines leases = new SessionDeadlines();

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        long session = entry.session();
        if (entry.kind() == EntryKind.SESSION) {
            last.putIfAbsent(session, 0L);
            check(!leases.isLeased(session), "%s commits %s for a session that is already open", member, entry);
        } else if (session != 0) {
            long before = last.getOrDefault(session, -1L);
            check(before != -1, "%s commits %s of a session that was not opened", member, entry);
            check(
                    leases.isLeased(session) || !ofClients.contains(session),
                    "%s commits %s of a session that has expired",
                    member,
                    entry);
            if (entry.kind() == EntryKind.DATA) {
                check(
                        entry.sequence() == before + 1,
                        "%s commits %s, but the session's last sequence number is %s",
                        member,
                        entry,
                        before);
                last.put(session, entry.sequence());
            }
        }
        leases.next(entry);
        if (entry.kind() == EntryKind.SESSION && leases.isLeased(session)) {
            ofClients.add(session);
        }
    }
}
