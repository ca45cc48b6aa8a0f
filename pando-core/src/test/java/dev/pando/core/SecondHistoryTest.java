package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.config;
import static dev.pando.core.Fixture.data;
import static dev.pando.core.Fixture.point;
import static dev.pando.core.Fixture.rejected;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.message.Message;
import org.junit.jupiter.api.Test;

/** Contradicting committed entries prove a second history. A contradiction that is not committed proves nothing. */
class SecondHistoryTest {
    /** Has committed up to entry 9 of term 3, and has compacted all entries. */
    private final Member compacted = Member.of(A, new HardState(3, null), point(9, 3, voters(A, B, C)));

    private static Member committedUpTo3() {
        Member member = Member.following(A, B, C);
        member.receive(append(B, A, 2, 1, 1, 3, data(2, 2), data(3, 2)));
        member.drain();
        return member;
    }

    private static void assertConflict(Member member, long index, long term, boolean isProven) {
        assertThat(member.core.conflict()).isEqualTo(new HistoryConflict(index, term, isProven));
        assertThat(member.core.hasReady()).isFalse();
    }

    @Test
    void s15_committedEntryThatDiffersIsProof() {
        Member member = committedUpTo3();
        member.receive(append(C, A, 7, 2, 2, 3, data(3, 7)));
        assertConflict(member, 3, 7, true);
    }

    @Test
    void heartbeatIsProof() {
        Member member = committedUpTo3();
        member.receive(append(C, A, 7, 2, 7, 2));
        assertConflict(member, 2, 7, true);
    }

    @Test
    void laterTermAtACompactedIndexIsProof() {
        compacted.receive(append(B, A, 7, 4, 3, 5, data(5, 7)));
        assertConflict(compacted, 5, 7, true);
    }

    @Test
    void earlierTermBeyondTheCommitIndexIsProofEvenFromAnEarlierTerm() {
        compacted.receive(append(B, A, 2, 12, 2, 12));
        assertConflict(compacted, 9, 2, true);
    }

    @Test
    void snapshotThatDiffersIsProof() {
        compacted.fetched(point(8, 7, voters(A, B, C)));
        assertConflict(compacted, 8, 7, true);
    }

    @Test
    void memberWithProofHandlesNoFurtherEvent() {
        compacted.receive(append(B, A, 7, 5, 7, 5));
        compacted.receive(append(B, A, 7, 9, 3, 9, data(10, 7)), new Message.TimeoutNow(B, A, 8));
        assertConflict(compacted, 5, 7, true);
    }

    /** Entry 9 of term 3 was committed in term 6, of which the snapshot says nothing. */
    @Test
    void s15_deposedLeadersOfAnyTermAreIgnored() {
        compacted.receive(append(B, A, 4, 8, 3, 8, data(9, 4)));
        assertConflict(compacted, 9, 4, false);
        compacted.receive(append(C, A, 5, 9, 5, 8));
        assertConflict(compacted, 9, 5, false);
        assertThat(compacted.core.leader()).isNull();

        compacted.receive(append(B, A, 6, 9, 3, 10, data(10, 6)));
        assertThat(compacted.core.commitIndex()).isEqualTo(10);
    }

    @Test
    void delayedRequestOfAnEarlierTermIsRejectedAsUsual() {
        compacted.receive(append(B, A, 2, 9, 2, 5));
        assertThat(compacted.drain().messages()).containsExactly(rejected(A, B, 3, 9, 9, 3));
        assertThat(compacted.core.conflict()).isNull();
    }

    @Test
    void memberThatHasALeaderDeposesAnEarlierLeaderOfAnotherHistory() {
        compacted.receive(append(C, A, 3, 9, 3, 9));
        compacted.receive(append(B, A, 2, 9, 2, 9));
        assertThat(compacted.drain().messages()).contains(rejected(A, B, 3, 9, 9, 3));
        assertThat(compacted.core.conflict()).isNull();
    }

    @Test
    void formerMemberStopsNoCurrentOne() {
        Member member = Member.following(A, B, C);
        member.receive(append(B, A, 2, 1, 1, 2, config(2, 2, voters(A, B))));
        member.receive(append(C, A, 7, 2, 7, 2));
        assertThat(member.core.conflict()).isNull();
        assertThat(member.core.leader()).isEqualTo(B);
    }

    @Test
    void candidateThatLacksACommittedEntryGetsNoVoteDespiteItsLaterTerm() {
        compacted.receive(new Message.VoteRequest(B, A, 8, 5, 7, false, true));
        assertThat(compacted.drain().messagesAfterPersist())
                .containsExactly(new Message.VoteResponse(A, B, 8, false, false));
    }
}
