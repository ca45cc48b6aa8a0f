package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.message.Message;
import org.junit.jupiter.api.Test;

/** A restarted member may have an old copy of its disk, so the term after its own may already have had a leader. */
class PastTermsTest {
    private static Member restartedInTermOne(long random) {
        Member member = Member.withLog(A, voters(A, B, C), 1);
        member.core.avoidPastTerms(random);
        return member;
    }

    private static long campaign(Member member) {
        member.tickUntilTimeout();
        member.receive(new Message.VoteResponse(B, A, member.core.term() + 1, true, true));
        member.drain();
        member.persisted();
        member.drain();
        return member.core.term();
    }

    @Test
    void twoStartsFromOneDiskCampaignInDifferentTerms() {
        assertThat(campaign(restartedInTermOne(100))).isEqualTo(102);
        assertThat(campaign(restartedInTermOne(-1))).isEqualTo(1_048_577);
    }

    @Test
    void onlyTheFirstElectionSkipsTerms() {
        Member member = restartedInTermOne(100);
        campaign(member);

        assertThat(campaign(member)).isEqualTo(103);
    }

    @Test
    void memberThatHasFollowedALeaderSkipsNoTerm() {
        Member member = restartedInTermOne(100);
        member.receive(append(B, A, 1, 1, 1, 0));
        member.drain();

        assertThat(campaign(member)).isEqualTo(2);
    }
}
