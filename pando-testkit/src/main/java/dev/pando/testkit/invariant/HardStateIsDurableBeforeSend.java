package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.testkit.history.MemberHistory;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the term and vote are durable before any message of that term is sent (§3.8). Pre-votes are exempt,
 * because they promise nothing (§9.6).
 */
final class HardStateIsDurableBeforeSend extends Invariant {
    HardStateIsDurableBeforeSend() {
        super("SaidIsDurable");
    }

    @Override
    public void beforeSend(MemberHistory member, Message message) {
        if (!isPreVote(message)) {
            check(
                    isDurable(member.durableHardState(), message),
                    "%s sends %s, but only %s is durable",
                    member,
                    message,
                    member.durableHardState());
        }
    }

    /** Once a later term is durable, the vote of an earlier term need not be, because it cannot be cast again. */
    private static boolean isDurable(HardState durable, Message message) {
        MemberId vote = vote(message);
        return durable.term() > message.term()
                || (durable.term() == message.term() && (vote == null || vote.equals(durable.vote())));
    }

    /** Returns the member that the message gives the sender's vote to, or null. */
    private static @Nullable MemberId vote(Message message) {
        if (message instanceof Message.VoteRequest) {
            return message.from();
        }
        return message instanceof Message.VoteResponse response && response.granted() ? response.to() : null;
    }

    static boolean isPreVote(Message message) {
        return (message instanceof Message.VoteRequest request && request.pre())
                || (message instanceof Message.VoteResponse response && response.pre());
    }
}
