package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two members on real sockets, with an entry that takes three election timeouts to cross the link between them. */
@Tag("slow")
final class SlowPeersTest {
    private static final int ENTRY_BYTES = 2 << 20;

    @Test
    void aLargeEntryCommitsInTheSameTermAndIsSentOnce() throws IOException {
        try (SlowRelay first = new SlowRelay();
                SlowRelay second = new SlowRelay();
                Member leader = behind(first).start(listenAddress(first));
                Member follower = behind(second).join(listenAddress(second), List.of(first.address()))) {
            long term = leader.term().number();

            Appended appended = leader.log().append(new byte[ENTRY_BYTES]);
            follower.sync().barrier();

            assertThat(appended.term()).isEqualTo(term);
            assertThat(follower.term().number()).isEqualTo(term);
            assertThat(leader.status().vitals().network().sentBytes())
                    .isBetween((long) ENTRY_BYTES, ENTRY_BYTES * 3L / 2);
        }
    }

    private static RaftOptions behind(SlowRelay relay) {
        return Raft.options().ephemeral().maxEntryBytes(ENTRY_BYTES).advertise(relay.address());
    }

    /** The relay needs the port before the member has joined, so the system picks it in advance. */
    private static String listenAddress(SlowRelay relay) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            relay.forwardTo(free.getLocalPort());
            return "127.0.0.1:" + free.getLocalPort();
        }
    }
}
