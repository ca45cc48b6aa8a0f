package dev.pando.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.SlowRelay;
import dev.pando.core.membership.ClusterId;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member behind a real, slow link is not taken for unresponsive while one frame takes several election timeouts. The
 * frame fits into the sockets' buffers, so its sender cannot see the progress by itself.
 */
@Tag("slow")
class SlowLinkTest {
    private static final int ELECTION_TIMEOUT_MS = 400;

    private final FakeCluster cluster = new FakeCluster(new ClusterId(7, 7));
    private final FakeMember member = new FakeMember(cluster, 1, "");
    private final TcpTransport transport = new TcpTransport(TcpOptions.defaults());
    private SlowRelay relay;

    @BeforeEach
    void startMemberBehindRelay() throws IOException {
        relay = new SlowRelay();
        relay.forwardTo(transport.listen("127.0.0.1:0", member).port());
        member.setAddress(relay.address());
        member.stateElectionTimeout(ELECTION_TIMEOUT_MS);
        cluster.admit(member);
    }

    @AfterEach
    void stop() throws IOException {
        relay.close();
        transport.close();
    }

    @Test
    void aSlowUploadStaysOnItsConnection() {
        try (PandoClient client = PandoClient.connect(List.of(member.address()))) {
            assertThat(client.append(new byte[FakeMember.MAX_ENTRY_BYTES]).index())
                    .isEqualTo(2);
            assertThat(member.handshakes()).isOne();
        }
    }

    @Test
    void aSlowDownloadStaysOnItsConnection() {
        cluster.addData(1, FakeMember.MAX_ENTRY_BYTES);
        try (PandoClient client = PandoClient.connect(List.of(member.address()));
                Listener tail = client.tail(1, false)) {
            assertThat(tail.next().index()).isOne();
            assertThat(member.handshakes()).isEqualTo(2);
        }
    }
}
