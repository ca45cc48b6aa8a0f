package dev.pando.testkit.invariant;

import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;

/** Checks that replicated time never decreases along the log, across leader changes. */
final class ReplicatedTimeNeverFalls extends Invariant {
    private long lastMs;

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        check(entry.timeMs() >= lastMs, "%s commits %s, after one at %s ms", member, entry, lastMs);
        lastMs = entry.timeMs();
    }
}
