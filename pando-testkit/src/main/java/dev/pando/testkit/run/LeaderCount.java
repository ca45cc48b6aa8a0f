package dev.pando.testkit.run;

import dev.pando.core.Ready;
import dev.pando.core.message.Message;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import org.jspecify.annotations.Nullable;

/** Counts leader changes. */
public final class LeaderCount implements Observer {
    private static final int TERMS_AT_LEAST = 15;

    private long highestTerm;

    /** How often the highest term has risen. A restarted member skips terms, so the term itself is no count. */
    private int elections;

    private long lastTerm;
    private @Nullable MemberHistory last;
    private int leaders;

    /** The pre-vote requests sent, each of which follows an election timeout. */
    private int preVotes;

    int preVotes() {
        return preVotes;
    }

    int changes() {
        return Math.max(0, leaders - 1);
    }

    /**
     * Checks that only faults cause elections. With pre-vote and leader stickiness, there are fewer elections than
     * faults.
     */
    void check(int faults) {
        int most = TERMS_AT_LEAST + faults * 3 / 2;
        if (elections > most) {
            throw new Violation(
                    "StableLeadership",
                    "too many elections: after " + faults + " faults there were " + elections + ", above the limit of "
                            + most);
        }
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        for (Message message : ready.messages()) {
            preVotes += message instanceof Message.VoteRequest request && request.pre() ? 1 : 0;
        }
        if (member.core().term() > highestTerm) {
            highestTerm = member.core().term();
            elections++;
        }
        if (member.leads() && member.core().term() > lastTerm) {
            lastTerm = member.core().term();
            leaders += member == last ? 0 : 1;
            last = member;
        }
    }
}
