package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.OPTIONS;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.message.Message.AppendRequest;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A leader confirms reads with a round of append requests. A lease read also takes a lease from the responses (§6.4.1),
 * while a quorum read does not. A request must announce a lease, by not being {@code leaseFree}, exactly if its
 * response could confirm a lease read.
 */
final class MixedReadsTest {
    // The state in which Member.leading leaves A.
    private static final long TERM = 2;
    private static final long COMMIT_INDEX = 2;

    private final Member leader = Member.leading(voters(A, B, C).atLevel(FeatureLevel.LEASE_FREE_REQUESTS));

    /** Every sequence of three reads: L takes a lease, and Q needs only a quorum. */
    static List<String> reads() {
        return List.of("QQQ", "QQL", "QLQ", "QLL", "LQQ", "LQL", "LLQ", "LLL");
    }

    @ParameterizedTest
    @MethodSource("reads")
    void sharedRoundAnnouncesALeaseIfAnyReadTakesOne(String reads) {
        for (int id = 1; id <= reads.length(); id++) {
            leader.core.step(new Event.Read(id, reads.charAt(id - 1) == 'L'));
        }
        assertAnnouncementCovers(reads);

        leader.receive(appended(B, A, TERM, COMMIT_INDEX, /* round= */ 1));
        assertThat(leader.drain().outcomes())
                .containsExactly(
                        new Outcome.ReadIndex(1, COMMIT_INDEX),
                        new Outcome.ReadIndex(2, COMMIT_INDEX),
                        new Outcome.ReadIndex(3, COMMIT_INDEX));
    }

    @ParameterizedTest
    @MethodSource("reads")
    void overlappingRoundsAnnounceALeaseUntilTheLastLeaseReadIsConfirmed(String reads) {
        for (int round = 1; round <= reads.length(); round++) {
            leader.core.step(new Event.Read(round, reads.charAt(round - 1) == 'L'));
            assertAnnouncementCovers(reads.substring(0, round));
        }
        for (int round = 1; round <= reads.length(); round++) {
            leader.receive(appended(B, A, TERM, COMMIT_INDEX, round));
            assertThat(leader.drain().outcomes()).containsExactly(new Outcome.ReadIndex(round, COMMIT_INDEX));
            leader.tick(OPTIONS.heartbeatTicks());
            assertAnnouncementCovers(reads.substring(round));
        }
    }

    /** Checks that the leader's new requests announce a lease exactly if one of these reads is a lease read. */
    private void assertAnnouncementCovers(String unconfirmed) {
        assertThat(leader.drain().messages())
                .extracting(message -> ((AppendRequest) message).leaseFree())
                .as("leaseFree with the unconfirmed reads '%s'", unconfirmed)
                .containsOnly(!unconfirmed.contains("L"));
    }
}
