package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;

/** Checks that every committed entry is in the logs of all later leaders (figure 3.2; §3.6). */
final class LeaderCompleteness extends Invariant {
    private final ClusterHistory history;

    /** The highest term of any leader seen. */
    private long lastTerm;

    LeaderCompleteness(ClusterHistory history) {
        this.history = history;
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        if (!member.leads() || member.core().term() <= lastTerm) {
            return;
        }
        lastTerm = member.core().term();
        List<LogEntry> log = member.log();
        for (LogEntry entry : history.committed()) {
            boolean isThere = entry.index() <= log.size()
                    && log.get((int) entry.index() - 1).equals(entry);
            check(isThere, "%s leads without the committed %s", member, entry);
        }
    }
}
