package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a running member's commit index never decreases, and that committed entries are never truncated (§3.5).
 */
final class CommitNeverFalls extends Invariant {
    private final ClusterHistory history;

    CommitNeverFalls(ClusterHistory history) {
        this.history = history;
    }

    @Override
    public void onStart(MemberHistory member, HardState hardState, List<LogEntry> found) {
        long commitIndex = member.core().commitIndex();
        check(
                commitIndex <= history.committed().size(),
                "%s starts with commit index %s, but only %s entries were ever committed",
                member,
                commitIndex,
                history.committed().size());
    }

    /** The term in which each entry was first committed. */
    private final List<Long> terms = new ArrayList<>();

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        terms.add(member.core().term());
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        long before = member.reportedCommit();
        check(ready.commitIndex() >= before, "%s lowers its commit index from %s", member, before);
        Ready.Persist persist = ready.persist();
        check(
                persist == null || persist.truncateFrom() == 0 || persist.truncateFrom() > before,
                "%s truncates committed entries from index %s",
                member,
                persist == null ? 0 : persist.truncateFrom());
        SnapshotPoint restart = persist == null ? null : persist.restart();
        check(
                restart == null || restart.index() > before,
                "%s had committed up to %s, and goes back to the snapshot %s",
                member,
                before,
                restart);
        if (persist != null && (persist.truncateFrom() != 0 || restart != null)) {
            member.lastTruncated().forEach(entry -> truncatesNothingCommitted(member, entry));
        }
    }

    /**
     * A leader of an earlier term may still overwrite an entry on one member that a later leader has committed
     * elsewhere (§3.6.2). If the member passed through several terms since its last Ready, the earliest may be
     * responsible.
     */
    private void truncatesNothingCommitted(MemberHistory member, LogEntry entry) {
        if (entry.index() <= history.committedIndex()) {
            int place = (int) entry.index() - 1;
            boolean isCommitted = entry.equals(history.committed().get(place));
            check(
                    !isCommitted || member.termAtLastReady() < terms.get(place),
                    "%s truncates %s, which is committed",
                    member,
                    entry);
        }
    }
}
