package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.history.MemberHistory;
import java.util.List;

/**
 * Checks that the stored term never decreases and that the vote never changes within a term, across restarts (figure
 * 3.1; §3.8).
 */
final class TermAndVoteNeverGoBack extends Invariant {
    @Override
    public void onStart(MemberHistory member, HardState found, List<LogEntry> entries) {
        if (!member.hasLostItsVote()) {
            forward(member, found);
        }
    }

    @Override
    public void onPersisted(MemberHistory member, Ready.Persist persist) {
        HardState next = persist.hardState();
        if (next != null) {
            forward(member, next);
        }
    }

    private void forward(MemberHistory member, HardState next) {
        HardState before = member.durableHardState();
        MemberId vote = before.vote();
        boolean isForward = next.term() > before.term()
                || (next.term() == before.term() && (vote == null || vote.equals(next.vote())));
        check(isForward || member.isDamaged(), "%s goes from %s back to %s", member, before, next);
    }
}
