package dev.pando.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a member has to hear that has lost its vote. */
final class SafeTermFinderTest {
    private static final Server SELF = server(1);
    private static final Server B = server(2);
    private static final Server C = server(3);
    private static final Server D = server(4);

    private static Server server(int number) {
        return new Server(new MemberId(number, 0), "host:" + number);
    }

    private static SafeTermFinder poll(ConfigurationAt... own) {
        return new SafeTermFinder(SELF.id(), List.of(own));
    }

    private static ConfigurationAt at(long index, Server... voters) {
        return new ConfigurationAt(index, Configuration.of(voters));
    }

    private static void replies(
            SafeTermFinder poll, Server from, long term, long configurationIndex, int voters, Server... servers) {
        poll.replied(
                from.id(), new Packet.TermReply(1, term, false, 20, 20, configurationIndex, voters, List.of(servers)));
    }

    private static void leaderReplies(SafeTermFinder poll, Server from, long term, long lastIndex, long commitIndex) {
        poll.replied(
                from.id(), new Packet.TermReply(1, term, true, lastIndex, commitIndex, 3, 4, List.of(SELF, B, C, D)));
    }

    /** What was there before it may have helped to commit. */
    @Test
    void aCommitOfWhatCameAfterTheQuestionIsEnough() {
        SafeTermFinder poll = poll(at(3, SELF, B, C, D));
        leaderReplies(poll, B, 5, 20, 18);
        leaderReplies(poll, B, 5, 22, 20);
        assertThat(poll.isComplete()).isFalse();
        leaderReplies(poll, C, 6, 23, 22); // of another leader's log nothing is known yet
        assertThat(poll.isComplete()).isFalse();
        replies(poll, B, 9, 3, 4, SELF, B, C, D);
        leaderReplies(poll, C, 6, 24, 24);
        assertThat(poll.isComplete()).isTrue();
        assertThat(poll.term()).isEqualTo(6);
    }

    /** A server that was removed, and does not know it, may count on the vote, and on that of whoever has not heard of it either. */
    @Test
    void ofMoreThanTwoVotersTermsAreNotEnough() {
        SafeTermFinder poll = poll(at(3, SELF, B, C));
        replies(poll, B, 5, 3, 3, SELF, B, C);
        replies(poll, C, 7, 3, 3, SELF, B, C);
        assertThat(poll.awaited()).isEmpty();
        assertThat(poll.isComplete()).isFalse();
    }

    @Test
    void ofTwoTheOtherOneSaysItsTerm() {
        SafeTermFinder poll = poll(at(3, SELF, B));
        assertThat(poll.awaited()).containsExactly(B);
        replies(poll, B, 7, 3, 2, SELF, B);
        assertThat(poll.isComplete()).isTrue();
        assertThat(poll.term()).isEqualTo(7);
    }

    @Test
    void whoIsAloneHasNobodyToAsk() {
        assertThat(poll(at(1, SELF)).isComplete()).isTrue();
    }

    /** It may have voted for whoever was there. */
    @Test
    void whoKnowsOfNoClusterHasToHearOfOne() {
        SafeTermFinder poll = poll(ConfigurationAt.NONE);
        assertThat(poll.isComplete()).isFalse();
        replies(poll, B, 4, 5, 1, SELF, B);
        assertThat(poll.isComplete()).isTrue();
    }

    /** It may be a voter already, and a candidate, by an entry of which this member's log knows nothing yet. */
    @Test
    void whoeverAnotherOneKnowsOfIsAskedToo() {
        SafeTermFinder poll = poll(at(3, SELF, B));
        replies(poll, B, 4, 3, 2, SELF, B, C);
        assertThat(poll.awaited()).containsExactly(C);
        replies(poll, C, 9, 6, 2, SELF, B, C, D);
        assertThat(poll.awaited()).containsExactly(D);
        replies(poll, D, 2, 6, 2, SELF, B, C, D);
        assertThat(poll.isComplete()).isTrue();
        assertThat(poll.term()).isEqualTo(9);
        replies(poll, C, 9, 6, 3, SELF, B, C, D);
        assertThat(poll.isComplete()).as("with a third voter").isFalse();
    }

    /** Two of them had to agree to that, and this member's log may not know that it is committed. */
    @Test
    void whoWasRemovedNeedNotReply() {
        SafeTermFinder poll = poll(at(3, SELF, B, C), at(8, SELF, B));
        replies(poll, B, 4, 3, 3, SELF, B, C);
        assertThat(poll.awaited()).containsExactly(C);
        replies(poll, B, 4, 8, 2, SELF, B);
        assertThat(poll.isComplete()).isTrue();
    }

    /** Where this member's own log has the latest word, the other one can't do without it. */
    @Test
    void whatOnlyThisMemberKnowsCounts() {
        SafeTermFinder poll = poll(at(9, SELF, B), at(12, SELF, B, C));
        replies(poll, B, 4, 9, 2, SELF, B);
        assertThat(poll.awaited()).containsExactly(C);
        assertThat(poll.isComplete()).isFalse();
    }

    /** It leads, and this member waits for what it commits. */
    @Test
    void whoHasMovedIsAskedWhereItIsNow() {
        SafeTermFinder poll = poll(at(3, SELF, B, C));
        replies(poll, B, 4, 3, 3, SELF, B, C);
        replies(poll, C, 4, 3, 3, SELF, B, C);
        assertThat(poll.addresses()).containsExactlyInAnyOrder("host:2", "host:3");
        replies(poll, C, 5, 8, 3, SELF, new Server(B.id(), "host:20"), C);
        assertThat(poll.addresses()).containsExactlyInAnyOrder("host:2", "host:3", "host:20");
    }
}
