package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.message.Message;
import org.junit.jupiter.api.Test;

/**
 * A restarted member may have an old copy of its disk, so the term after its own may already have had a leader. Its
 * first election therefore skips a random number of terms, unless it has followed a leader since the restart.
 */
class PastTermsTest {
    /** The term in which the member would campaign if it skipped none. */
    private static final long NEXT_TERM = 2;

    private static final long GAP = 100;
    private static final long LARGEST_GAP = (1 << 20) - 1;

    /** @param random the number of terms to skip, modulo {@code LARGEST_GAP + 1} */
    private static Member restartedInTermOne(long random) {
        Member member = Member.withLog(A, voters(A, B, C), 1);
        member.core.avoidPastTerms(random);
        return member;
    }

    /** Lets the member win a pre-vote, and returns the term of the election that it then starts. */
    private static long campaign(Member member) {
        member.tickUntilTimeout();
        member.receive(new Message.VoteResponse(B, A, member.core.term() + 1, /* granted= */ true, /* pre= */ true));
        member.drain();
        member.persisted();
        member.drain();
        return member.core.term();
    }

    @Test
    void twoStartsFromOneDiskCampaignInDifferentTerms() {
        assertThat(campaign(restartedInTermOne(GAP))).isEqualTo(NEXT_TERM + GAP);
        assertThat(campaign(restartedInTermOne(-1))).isEqualTo(NEXT_TERM + LARGEST_GAP);
    }

    @Test
    void onlyTheFirstElectionSkipsTerms() {
        Member member = restartedInTermOne(GAP);
        campaign(member);

        assertThat(campaign(member)).isEqualTo(NEXT_TERM + GAP + 1);
    }

    @Test
    void memberThatHasFollowedALeaderSkipsNoTerm() {
        Member member = restartedInTermOne(GAP);
        member.receive(append(B, A, /* term= */ 1, /* previous= */ 1, /* previousTerm= */ 1, /* commit= */ 0));
        member.drain();

        assertThat(campaign(member)).isEqualTo(NEXT_TERM);
    }
}
