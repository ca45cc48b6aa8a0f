package dev.pando.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class EmptyPeersTest {
    private final EmptyPeers peers = new EmptyPeers(List.of("b", "c"));

    private boolean empty(String peer, long incarnation) {
        peers.respondedEmpty(peer, incarnation, peers.now());
        return peers.wereAllEmptyAtOnce();
    }

    @Test
    void everyPeerMustRespondAgainAfterAllHaveResponded() {
        assertThat(List.of(empty("b", 1), empty("b", 1), empty("c", 2), empty("c", 2), empty("b", 1)))
                .containsExactly(false, false, false, false, true);
    }

    @Test
    void aRestartedPeerMayHaveHadDataInBetween() {
        assertThat(List.of(empty("b", 1), empty("c", 2), empty("b", 3), empty("c", 2), empty("b", 3)))
                .containsExactly(false, false, false, false, true);
    }

    @Test
    void aDelayedResponseCountsFromWhenItsRequestWasSent() {
        empty("b", 1);
        long early = peers.now();
        empty("c", 2);
        empty("c", 2);

        peers.respondedEmpty("b", 1, early);

        assertThat(peers.wereAllEmptyAtOnce()).isFalse();
    }

    @Test
    void aPeerThatStopsRespondingNoLongerCounts() {
        empty("b", 1);
        empty("c", 2);
        empty("b", 1);

        peers.forget("b");

        assertThat(empty("c", 2)).isFalse();
    }
}
