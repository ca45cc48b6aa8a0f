package dev.pando.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The responses that a member needs before it can recover a lost vote. */
final class SafeTermFinderTest {
    private static final Server SELF = server(1);
    private static final Server B = server(2);
    private static final Server C = server(3);
    private static final Server D = server(4);

    private static Server server(int number) {
        return new Server(new MemberId(number, 0), "host:" + number);
    }

    private static SafeTermFinder finder(ConfigurationAt... own) {
        return new SafeTermFinder(SELF.id(), List.of(own));
    }

    private static ConfigurationAt at(long index, Server... voters) {
        return new ConfigurationAt(index, Configuration.of(voters));
    }

    private static void replies(
            SafeTermFinder finder, Server from, long term, long configurationIndex, int voters, Server... servers) {
        finder.replied(
                from.id(), new Packet.TermReply(1, term, false, 20, 20, configurationIndex, voters, List.of(servers)));
    }

    private static void leaderReplies(SafeTermFinder finder, Server from, long term, long lastIndex, long commitIndex) {
        finder.replied(
                from.id(), new Packet.TermReply(1, term, true, lastIndex, commitIndex, 3, 4, List.of(SELF, B, C, D)));
    }

    /** The member itself may have helped to commit the entries from before its request. */
    @Test
    void commitOfAnEntryNewerThanTheRequestCompletesTheSearch() {
        SafeTermFinder finder = finder(at(3, SELF, B, C, D));
        leaderReplies(finder, B, 5, 20, 18);
        leaderReplies(finder, B, 5, 22, 20);
        assertThat(finder.isComplete()).isFalse();
        leaderReplies(finder, C, 6, 23, 22); // a new leader's first response only sets the baseline
        assertThat(finder.isComplete()).isFalse();
        replies(finder, B, 9, 3, 4, SELF, B, C, D);
        leaderReplies(finder, C, 6, 24, 24);
        assertThat(finder.isComplete()).isTrue();
        assertThat(finder.term()).isEqualTo(6);
    }

    /** A server that missed its own removal may count on the lost vote, and on voters that also missed the removal. */
    @Test
    void termsAloneDoNotSufficeWithMoreThanTwoVoters() {
        SafeTermFinder finder = finder(at(3, SELF, B, C));
        replies(finder, B, 5, 3, 3, SELF, B, C);
        replies(finder, C, 7, 3, 3, SELF, B, C);
        assertThat(finder.awaited()).isEmpty();
        assertThat(finder.isComplete()).isFalse();
    }

    @Test
    void peersTermSufficesWithTwoVoters() {
        SafeTermFinder finder = finder(at(3, SELF, B));
        assertThat(finder.awaited()).containsExactly(B);
        replies(finder, B, 7, 3, 2, SELF, B);
        assertThat(finder.isComplete()).isTrue();
        assertThat(finder.term()).isEqualTo(7);
    }

    @Test
    void soleVoterNeedsNoResponse() {
        assertThat(finder(at(1, SELF)).isComplete()).isTrue();
    }

    /** The member may have voted for any server of its forgotten cluster. */
    @Test
    void memberWithoutAConfigurationNeedsAResponse() {
        SafeTermFinder finder = finder(ConfigurationAt.NONE);
        assertThat(finder.isComplete()).isFalse();
        replies(finder, B, 4, 5, 1, SELF, B);
        assertThat(finder.isComplete()).isTrue();
    }

    /** An entry that this member lacks may already have made that server a voter, and thus a possible candidate. */
    @Test
    void serversNamedInResponsesAreAlsoAwaited() {
        SafeTermFinder finder = finder(at(3, SELF, B));
        replies(finder, B, 4, 3, 2, SELF, B, C);
        assertThat(finder.awaited()).containsExactly(C);
        replies(finder, C, 9, 6, 2, SELF, B, C, D);
        assertThat(finder.awaited()).containsExactly(D);
        replies(finder, D, 2, 6, 2, SELF, B, C, D);
        assertThat(finder.isComplete()).isTrue();
        assertThat(finder.term()).isEqualTo(9);
        replies(finder, C, 9, 6, 3, SELF, B, C, D);
        assertThat(finder.isComplete()).as("with a third voter").isFalse();
    }

    /**
     * The peer may restart, forget that the removal is committed, and elect the removed server together with the lost
     * vote. As a later sole voter, this member could then win the same term.
     */
    @Test
    void removedVoterIsAwaitedUnlessTheMembersOwnLogShowsTheRemovalAsCommitted() {
        SafeTermFinder finder = finder(at(3, SELF, B, C), at(8, SELF, B));
        replies(finder, B, 4, 8, 2, SELF, B);
        assertThat(finder.awaited()).containsExactly(C);
        assertThat(finder.isComplete()).isFalse();
        replies(finder, C, 5, 3, 3, SELF, B, C);
        assertThat(finder.isComplete()).isTrue();
        assertThat(finder.term()).isEqualTo(5);

        SafeTermFinder later = finder(at(8, SELF, B));
        replies(later, B, 4, 8, 2, SELF, B);
        assertThat(later.isComplete()).isTrue();
    }

    /** The lost vote alone could have elected the removed server, in a term that the learner has not seen. */
    @Test
    void soleVoterAwaitsARemovedServerThatItsOwnLogDoesNotShowAsRemoved() {
        ConfigurationAt pair = new ConfigurationAt(3, Configuration.of(SELF, B).withLearner(C));
        ConfigurationAt alone = new ConfigurationAt(8, Configuration.of(SELF).withLearner(C));
        SafeTermFinder finder = finder(pair, alone);
        replies(finder, C, 4, 8, 1, SELF, C);
        assertThat(finder.awaited()).containsExactly(B);
        assertThat(finder.isComplete()).isFalse();

        replies(finder, B, 6, 3, 2, SELF, B, C);
        assertThat(finder.isComplete()).isTrue();
        assertThat(finder.term()).isEqualTo(6);
    }

    @Test
    void soleVoterDoesNotAwaitARemovedLearner() {
        Configuration remaining = Configuration.of(SELF).withLearner(C);
        SafeTermFinder finder =
                finder(new ConfigurationAt(3, remaining.withLearner(B)), new ConfigurationAt(8, remaining));
        replies(finder, C, 4, 8, 1, SELF, C);
        assertThat(finder.awaited()).isEmpty();
        assertThat(finder.isComplete()).isTrue();
    }

    @Test
    void soleVoterNeedsOnlyTheTermsOfRemovedVotersThatStillCountThreeVoters() {
        ConfigurationAt three =
                new ConfigurationAt(3, Configuration.of(SELF, B, C).withLearner(D));
        ConfigurationAt alone = new ConfigurationAt(8, Configuration.of(SELF).withLearner(D));
        SafeTermFinder finder = finder(three, alone);
        replies(finder, D, 4, 8, 1, SELF, D);
        replies(finder, B, 6, 3, 3, SELF, B, C, D);
        assertThat(finder.awaited()).containsExactly(C);
        assertThat(finder.isComplete()).isFalse();

        replies(finder, C, 5, 3, 3, SELF, B, C, D);
        assertThat(finder.isComplete()).isTrue();
        assertThat(finder.term()).isEqualTo(6);
    }

    /** If this member's log has the latest configuration, its peer cannot make progress without it. */
    @Test
    void serverKnownOnlyFromTheLocalLogIsAwaited() {
        SafeTermFinder finder = finder(at(9, SELF, B), at(12, SELF, B, C));
        replies(finder, B, 4, 9, 2, SELF, B);
        assertThat(finder.awaited()).containsExactly(C);
        assertThat(finder.isComplete()).isFalse();
    }

    /** The server that moved may be the leader, whose commit this member waits for. */
    @Test
    void movedServerIsAlsoPolledAtItsNewAddress() {
        SafeTermFinder finder = finder(at(3, SELF, B, C));
        replies(finder, B, 4, 3, 3, SELF, B, C);
        replies(finder, C, 4, 3, 3, SELF, B, C);
        assertThat(finder.addresses()).containsExactlyInAnyOrder("host:2", "host:3");
        replies(finder, C, 5, 8, 3, SELF, new Server(B.id(), "host:20"), C);
        assertThat(finder.addresses()).containsExactlyInAnyOrder("host:2", "host:3", "host:20");
    }
}
