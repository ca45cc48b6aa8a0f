package dev.pando.testkit.situation;

import dev.pando.core.Ready;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import java.util.List;

/**
 * Counts the rare situations in which the cluster depends on a witness: a member that votes and stores the log, but
 * unlike a full member runs no state machine. The counts show that the simulation reaches these situations; nothing is
 * checked here. The {@link ClusterHistory} calls this class on the simulation's thread.
 */
final class WitnessSituations implements Observer {
    private final ClusterHistory history;
    private final SituationCounter reached;

    WitnessSituations(ClusterHistory history, SituationCounter reached) {
        this.history = history;
        this.reached = reached;
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        boolean isElected = member.leads() && member.core().term() > member.lastLedTerm();
        if (isElected && member.machine().isWitness()) {
            reached.reached(Situation.WITNESS_ELECTED);
            reached.reachedIf(doFullMembersLackCommittedData(), Situation.ONLY_WITNESS_HAD_NEWEST_ENTRIES);
        }
    }

    /** Returns whether no running full member has stored the last committed application entry. */
    private boolean doFullMembersLackCommittedData() {
        List<LogEntry> committed = history.committed();
        for (int i = committed.size() - 1; i >= 0; i--) {
            LogEntry entry = committed.get(i);
            if (entry.kind() == EntryKind.DATA) {
                return history.members().stream()
                        .filter(member -> member.isUp() && !member.machine().isWitness())
                        .noneMatch(member -> member.holds(entry.index(), entry.term()));
            }
        }
        return false;
    }

    @Override
    public void onSnapshotFetched(MemberHistory member, MemberId from) {
        MemberHistory source = history.member(from);
        if (source != null && source.machine().isWitness() && !member.machine().isWitness()) {
            reached.reachedIf(source.leads(), Situation.SNAPSHOT_FROM_LEADING_WITNESS);
        }
    }
}
