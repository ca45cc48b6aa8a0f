package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that within a term, replicated time advances exactly as the leader's monotonic clock does, despite late ticks,
 * pauses and quiescence. Every entry is checked: a lease that is granted with an outdated time ends early once the time
 * catches up. Under a witness, the time stands still.
 */
final class ReplicatedTimeFollowsLeadersClock extends Invariant {
    /** Entries carry whole milliseconds. */
    private static final int ROUNDING_MS = 1;

    private final Map<MemberHistory, TermStart> termStarts = new HashMap<>();

    /** A leader's first entry, and the leader's clock when it appended that entry. */
    private record TermStart(long term, long timeMs, long clockNanos) {}

    @Override
    public void onStart(MemberHistory member, HardState foundHardState, List<LogEntry> found) {
        termStarts.remove(member);
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        if (persist == null || !member.leads()) {
            return;
        }
        for (LogEntry entry : persist.entries()) {
            if (entry.term() == member.core().term()) {
                checkAppended(member, entry);
            }
        }
    }

    private void checkAppended(MemberHistory leader, LogEntry entry) {
        long clockNanos = leader.machine().clockNanos();
        TermStart start = termStarts.get(leader);
        if (start == null || start.term() != entry.term()) {
            termStarts.put(leader, new TermStart(entry.term(), entry.timeMs(), clockNanos));
            return;
        }
        if (leader.machine().isWitness()) {
            check(entry.timeMs() == start.timeMs(), "the witness %s advances the time with %s", leader, entry);
            return;
        }
        double aheadMs = entry.timeMs() - start.timeMs() - (clockNanos - start.clockNanos()) / 1e6;
        check(aheadMs <= 0, "%s appends %s, which is %s ms ahead of its clock", leader, entry, aheadMs);
        check(-aheadMs < ROUNDING_MS, "%s appends %s, which is %s ms behind its clock", leader, entry, -aheadMs);
    }
}
