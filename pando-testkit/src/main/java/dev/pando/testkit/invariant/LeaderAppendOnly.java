package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.testkit.history.MemberHistory;

/** Checks that a leader only appends to its log, and never overwrites or deletes entries (figure 3.2; §3.5). */
final class LeaderAppendOnly extends Invariant {
    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        boolean hasLedThroughout =
                member.leads() && member.ledAtLastReady() == member.core().term();
        check(
                persist == null || persist.restart() == null || !hasLedThroughout,
                "%s replaces its log with a snapshot while it is leader",
                member);
        check(
                persist == null || persist.truncateFrom() == 0 || !hasLedThroughout,
                "%s truncates its log from index %s while it is leader",
                member,
                persist == null ? 0 : persist.truncateFrom());
    }
}
