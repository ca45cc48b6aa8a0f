package dev.pando.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lost-vote recovery counts the voters of both halves of a joint configuration. */
final class JointSafeTermTest {
    private static final Server SELF = new Server(new MemberId(1, 0), "host:1");
    private static final Server B = new Server(new MemberId(2, 0), "host:2");
    private static final Server C = new Server(new MemberId(3, 0), "host:3");

    /** The shortcut for clusters of two voters must not apply, even if the peers know of only two. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHalfOfTwoVotersIsNotATwoVoterCluster(boolean isShrinking) {
        List<Server> two = List.of(SELF, B);
        List<Server> three = List.of(SELF, B, C);
        Configuration joint =
                new Configuration(isShrinking ? two : three, isShrinking ? three : two, List.of(), List.of());
        SafeTermFinder poll = new SafeTermFinder(SELF.id(), List.of(new ConfigurationAt(3, joint)));

        for (Server peer : List.of(B, C)) {
            poll.replied(peer.id(), new Packet.TermReply(1, 5, false, 20, 20, 2, 2, three));
        }

        assertThat(poll.awaited()).isEmpty();
        assertThat(poll.isComplete()).isFalse();
    }
}
