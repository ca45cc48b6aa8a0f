package dev.pando.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.SlowRelay;
import dev.pando.core.membership.ClusterId;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entries cross a real, slow link intact. {@link SlowClusterTest} checks that such a link causes no failover. */
@Tag("real-clock")
@Tag("extended")
class SlowLinkTest {
    private static final int ENTRY_BYTES = 256 << 10;

    private final FakeCluster cluster = new FakeCluster(new ClusterId(7, 7));
    private final FakeMember member = new FakeMember(cluster, 1, "");
    private final TcpTransport transport = new TcpTransport(TcpOptions.defaults());
    private SlowRelay relay;

    @BeforeEach
    void startMemberBehindRelay() throws IOException {
        relay = new SlowRelay();
        relay.forwardTo(transport.listen("127.0.0.1:0", member).port());
        member.setAddress(relay.address());
        member.stateElectionTimeout((int) RealClock.ELECTION_TIMEOUT.toMillis());
        cluster.admit(member);
    }

    @AfterEach
    void stop() throws IOException {
        relay.close();
        transport.close();
    }

    @Test
    void aLargeEntryIsUploadedAndDownloaded() {
        byte[] payload = new byte[ENTRY_BYTES];
        new SplittableRandom(1).nextBytes(payload);
        try (PandoClient client = PandoClient.connect(List.of(member.address()))) {
            long index = client.append(payload).index();

            try (Listener tail = client.tail(index, false)) {
                assertThat(tail.next().payload()).isEqualTo(payload);
            }
        }
    }
}
