package dev.pando.testkit.invariant;

import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;

/** Checks that a follower acknowledges only entries that are durable and match the leader's log (§3.5, §3.8). */
final class AcknowledgedIsDurable extends Invariant {
    private final ClusterHistory history;

    AcknowledgedIsDurable(ClusterHistory history) {
        this.history = history;
    }

    @Override
    public void beforeSend(MemberHistory member, Message message) {
        if (!(message instanceof AppendResponse response) || !response.success()) {
            return;
        }
        if (response.term() < member.core().term()) {
            return; // it waited for a write that may have truncated those entries; equivalent to a late message
        }
        check(
                response.index() <= member.durable().size(),
                "%s acknowledges up to %s, but only %s is durable",
                member,
                response.index(),
                member.durable().size());
        // Checked when sent, because by the time it arrives another leader may have replaced those entries.
        MemberHistory leader = history.member(response.to());
        if (leader != null && leader.leads() && leader.core().term() == response.term()) {
            boolean isSame = response.index() <= leader.core().lastIndex()
                    && member.holds(response.index(), leader.termInCore(response.index()));
            check(isSame, "%s acknowledges up to %s to %s, whose log differs", member, response.index(), leader);
        }
    }
}
