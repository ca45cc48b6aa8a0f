package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the <i>replicated time</i>: the timestamp that a leader puts in each entry, and that state machines use as
 * their clock. Within a term, it must advance exactly as the leader's monotonic clock does, even if the leader was
 * paused or idle. While a witness (a voter without state machines) leads, the time must stand still.
 *
 * <p>Every entry is checked, because one outdated timestamp does harm: a lease that is granted with it ends early once
 * the time catches up.
 */
final class ReplicatedTimeFollowsLeadersClock extends Invariant {
    /** Entries carry whole milliseconds. */
    private static final int ROUNDING_MS = 1;

    private static final double NANOS_PER_MS = 1e6;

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
        long replicatedElapsedMs = entry.timeMs() - start.timeMs();
        double clockElapsedMs = (clockNanos - start.clockNanos()) / NANOS_PER_MS;
        double aheadMs = replicatedElapsedMs - clockElapsedMs;
        double behindMs = -aheadMs;
        check(aheadMs <= 0, "%s appends %s, which is %s ms ahead of its clock", leader, entry, aheadMs);
        check(behindMs < ROUNDING_MS, "%s appends %s, which is %s ms behind its clock", leader, entry, behindMs);
    }
}
