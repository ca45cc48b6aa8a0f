package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;

/**
 * Checks that no two members commit different entries at the same index (figure 3.2; §3.6.3), so that the committed
 * prefix never changes.
 */
final class StateMachineSafety extends Invariant {
    private final ClusterHistory history;

    StateMachineSafety(ClusterHistory history) {
        this.history = history;
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        List<LogEntry> committed = history.committed();
        long known = Math.min(ready.commitIndex(), committed.size());
        check(
                ready.commitIndex() <= member.log().size(),
                "%s commits up to %s, but its log ends at %s",
                member,
                ready.commitIndex(),
                member.log().size());
        for (long index = member.reportedCommit() + 1; index <= known; index++) {
            same(member, member.log().get((int) index - 1));
        }
        ready.committed()
                .forEach(entry -> check(
                        entry.equals(member.log().get((int) entry.index() - 1)),
                        "%s delivers %s as committed, but its log has a different entry",
                        member,
                        entry));
    }

    @Override
    public void beforeApply(MemberHistory member, List<LogEntry> entries) {
        entries.forEach(entry -> {
            check(entry.index() <= history.committed().size(), "%s applies %s, which is not committed", member, entry);
            same(member, entry);
        });
    }

    private void same(MemberHistory member, LogEntry entry) {
        LogEntry committed = history.committed().get((int) entry.index() - 1);
        check(committed.equals(entry), "%s treats %s as committed, but others committed %s", member, entry, committed);
    }
}
