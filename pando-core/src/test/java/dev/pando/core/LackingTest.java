package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.config;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower that rejects an index it has acknowledged has lost data, unless the rejection was delayed. */
class LackingTest {
    private final Member leader = Member.leading(voters(A, B, C));

    private static Message rejection(long index, long round) {
        return new Message.AppendResponse(B, A, 2, false, index, 1, 1, round);
    }

    private List<Message> sentLacking() {
        return leader.drain().messagesAfterPersist().stream()
                .filter(Message.Lacking.class::isInstance)
                .toList();
    }

    private void acknowledge() {
        leader.receive(appended(B, A, 2, 2));
        leader.drain();
        leader.persisted();
        leader.drain();
    }

    @Test
    void rejectionOlderThanTheAcknowledgementIsIgnored() {
        acknowledge();
        for (int i = 0; i < 5; i++) {
            leader.receive(rejection(2, 0));
            assertThat(sentLacking()).isEmpty();
        }
        assertThat(leader.core.commitIndex()).isEqualTo(2);
    }

    @Test
    void followerThatLostAcknowledgedEntriesIsNotifiedAndNoLongerCounted() {
        acknowledge();
        leader.receive(rejection(2, 0)); // the leader starts a new round and probes B immediately
        List<Message> probes = leader.drain().messages();
        long round = probes.stream()
                .filter(message -> message.to().equals(B))
                .map(message -> ((Message.AppendRequest) message).round())
                .reduce(0L, Math::max);
        assertThat(round).isPositive();
        leader.receive(rejection(2, round));
        assertThat(leader.drain().messages()).contains(new Message.Lacking(A, B, 2, 2));

        leader.propose("x");
        leader.drain();
        leader.receive(appended(B, A, 2, 3)); // the leader ignores B's acknowledgement
        leader.persisted();
        leader.drain();
        assertThat(leader.core.commitIndex()).isEqualTo(2);
        leader.receive(appended(C, A, 2, 3));
        assertThat(leader.core.commitIndex()).isEqualTo(3);
    }

    /** An outdated copy of B's directory ran for a moment, and the real B then responds again. */
    @Test
    void followerCountsAgainOnceItShowsTheLostEntries() {
        acknowledge();
        leader.receive(rejection(2, 0));
        leader.drain();
        leader.receive(rejection(2, 1));
        assertThat(leader.drain().messages()).contains(new Message.Lacking(A, B, 2, 2));
        leader.propose("x");
        leader.drain();
        leader.persisted();
        leader.receive(appended(B, A, 2, 3)); // sent before the loss

        leader.receive(new Message.AppendResponse(B, A, 2, true, 1, 0, 0, 1)); // the copy has only entry 1
        assertThat(leader.core.commitIndex()).isEqualTo(2);

        leader.receive(new Message.AppendResponse(B, A, 2, true, 3, 0, 0, 1));
        assertThat(leader.core.commitIndex()).isEqualTo(3);
    }

    /** The follower sent the rejection during the probing round, before it received the entry. */
    @Test
    void delayedRejectionOfAnEntryAcknowledgedSinceIsIgnored() {
        acknowledge();
        leader.propose("x", "y");
        leader.drain();
        leader.receive(rejection(2, 0)); // a new round begins
        leader.drain();
        leader.receive(appended(B, A, 2, 4));
        leader.persisted();
        leader.drain();
        leader.receive(rejection(3, 1)); // sent before B had entry 3, but after it saw the round
        assertThat(leader.drain().messages()).noneMatch(Message.Lacking.class::isInstance);
        leader.propose("z");
        leader.drain();
        leader.persisted();
        leader.receive(appended(B, A, 2, 5));
        assertThat(leader.core.commitIndex()).isEqualTo(5);
    }

    @Test
    void followerAcceptsLackingOnlyInItsTermAndForAnIndexItLacks() {
        Member follower = Member.of(B, new HardState(2, null), 1, config(1, 1, voters(A, B, C)));
        follower.receive(new Message.Lacking(A, B, 1, 9)); // an earlier term
        follower.receive(new Message.Lacking(A, B, 3, 9)); // a term that the follower has not seen
        follower.receive(new Message.Lacking(A, B, 2, 1)); // the follower has entry 1
        assertThat(follower.core.lackingIndex()).isZero();
        follower.receive(new Message.Lacking(A, B, 2, 9));
        assertThat(follower.core.lackingIndex()).isEqualTo(9);
    }
}
