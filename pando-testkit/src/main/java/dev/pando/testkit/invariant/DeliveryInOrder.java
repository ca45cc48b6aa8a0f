package dev.pando.testkit.invariant;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;

/** Checks that a running member applies every entry exactly once and in order (§3.5). */
final class DeliveryInOrder extends Invariant {
    @Override
    public void beforeSnapshotInstall(MemberHistory member, SnapshotPoint point) {
        check(point.index() > member.applied(), "%s goes back to the snapshot %s", member, point);
    }

    @Override
    public void beforeApply(MemberHistory member, List<LogEntry> entries) {
        long next = member.applied() + 1;
        for (LogEntry entry : entries) {
            check(entry.index() == next, "%s applies %s, but the next index is %s", member, entry, next);
            next++;
        }
    }
}
