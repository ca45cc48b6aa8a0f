package dev.pando.testkit.situation;

import dev.pando.core.Event;
import dev.pando.core.Ready;
import dev.pando.core.message.Message;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Detects rare situations that involve terms, votes and leaders. */
final class ElectionSituations implements Observer {
    private final ClusterHistory history;
    private final SituationCounter reached;
    private final BooleanSupplier isPartitioned;

    /** Members that were leader when their process ended. */
    private final Set<MemberHistory> ledAtEnd = new HashSet<>();

    private long lastLedTerm;

    /** The latest TimeoutNow that a leader sent (§3.10), which gives the term and the target of the transfer. */
    private Message.@Nullable TimeoutNow ordered;

    ElectionSituations(ClusterHistory history, SituationCounter reached, BooleanSupplier isPartitioned) {
        this.history = history;
        this.reached = reached;
        this.isPartitioned = isPartitioned;
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        long term = member.core().term();
        boolean ledBefore = member.ledAtLastReady() != 0;
        if (ledBefore && !member.leads()) {
            boolean isSameTerm = term == member.ledAtLastReady();
            reached.reachedIf(isSameTerm, Situation.LEADER_LOST_ITS_QUORUM);
            reached.reachedIf(!isSameTerm, Situation.LEADER_DEPOSED);
        }
        if (member.leads() && member.ledAtLastReady() != term) {
            elected(member, term);
        }
    }

    private void elected(MemberHistory leader, long term) {
        reached.reachedIf(lastLedTerm != 0 && term > lastLedTerm + 1, Situation.TERM_WITHOUT_LEADER);
        lastLedTerm = Math.max(lastLedTerm, term);
        reached.reachedIf(leader.core().configuration().configuration().isJoint(), Situation.ELECTED_IN_JOINT);
        reached.reachedIf(ledAtEnd.remove(leader), Situation.LED_AGAIN_AFTER_RESTART);
        Message.TimeoutNow order = ordered;
        reached.reachedIf(
                order != null && order.term() + 1 == term && order.to().equals(leader.id()),
                Situation.LEADERSHIP_TRANSFERRED);
        for (MemberHistory other : history.members()) {
            if (other != leader && other.leads()) {
                reached.reached(Situation.TWO_LEADERS_AT_ONCE);
                reached.reachedIf(isPartitioned.getAsBoolean(), Situation.BOTH_HALVES_LEAD);
            }
            // The new leader's log already includes its no-op entry.
            reached.reachedIf(
                    other.isUp()
                            && other.core().configuration().configuration().isVoter(other.id())
                            && other.log().size() > leader.log().size(),
                    Situation.SHORTER_LOG_WON);
        }
    }

    @Override
    public void beforeSend(MemberHistory member, Message message) {
        if (message instanceof Message.VoteResponse response && response.pre() && !response.granted()) {
            reached.reachedIf(member.core().leader() != null, Situation.PRE_VOTE_REFUSED);
        } else if (message instanceof Message.TimeoutNow order) {
            ordered = order;
        }
    }

    @Override
    public void beforeLeaseRead(MemberHistory member) {
        reached.reached(Situation.READ_BY_LEASE);
    }

    @Override
    public void beforeStep(MemberHistory member, Event event) {
        if (event instanceof Event.SuspectedDown suspected) {
            reached.reachedIf(
                    history.members().stream()
                            .anyMatch(other -> other.id().equals(suspected.member()) && other.leads()),
                    Situation.LEADER_FALSELY_SUSPECTED);
        }
        if (event instanceof Event.Received received
                && received.message() instanceof Message.VoteRequest request
                && member.leads()) {
            boolean isRemoved = member.core().hasCommittedInTerm()
                    && !member.core().committedConfiguration().configuration().contains(request.from())
                    && !member.core().configuration().configuration().contains(request.from());
            reached.reachedIf(isRemoved, Situation.REMOVED_SERVER_CAMPAIGNED);
        }
    }

    @Override
    public void beforeProcessEnd(MemberHistory member) {
        if (member.leads()) {
            ledAtEnd.add(member);
        }
        reached.reachedIf(member.core().term() > member.durableHardState().term(), Situation.VOTE_LOST_IN_CRASH);
    }
}
