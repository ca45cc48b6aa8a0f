package dev.pando.testkit.invariant;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;
import java.util.TreeSet;

/** Checks that a snapshot's metadata matches the committed log at exactly the snapshot's index (§5.1). */
final class SnapshotMatchesLog extends Invariant {
    private final ClusterHistory history;

    SnapshotMatchesLog(ClusterHistory history) {
        super("SnapshotIsOfTheLog");
        this.history = history;
    }

    @Override
    public void beforeSnapshotInstall(MemberHistory member, SnapshotPoint point) {
        check(
                point.index() <= history.committedIndex(),
                "%s installs %s, which is beyond the commit index",
                member,
                point);
        SnapshotPoint right = at((int) point.index());
        check(point.equals(right), "%s installs %s, but the committed log gives %s", member, point, right);
    }

    private SnapshotPoint at(int index) {
        long timeMs = 0;
        ConfigurationAt latest = ConfigurationAt.NONE;
        TreeSet<MemberId> removed = new TreeSet<>();
        List<LogEntry> log = history.committed().subList(0, index);
        for (LogEntry entry : log) {
            timeMs = Math.max(timeMs, entry.timeMs());
            if (entry.kind() == EntryKind.CONFIG) {
                Configuration next = Configuration.decode(entry.payload());
                for (Server server : latest.configuration().servers()) {
                    if (!next.contains(server.id())) {
                        removed.add(server.id());
                    }
                }
                latest = new ConfigurationAt(entry.index(), next);
            }
        }
        return new SnapshotPoint(index, log.get(index - 1).term(), timeMs, latest, List.copyOf(removed));
    }
}
