package dev.pando.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.core.membership.ClusterId;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A member behind a real, slow link is not taken for unresponsive while one frame takes several election timeouts. The
 * frame fits into the sockets' buffers, so its sender cannot see the progress by itself.
 */
@Timeout(30)
class SlowLinkTest {
    private static final int ELECTION_TIMEOUT_MS = 400;
    private static final int CHUNK_BYTES = 8 << 10;
    private static final long NANOS_PER_CHUNK = TimeUnit.MILLISECONDS.toNanos(12);

    private final FakeCluster cluster = new FakeCluster(new ClusterId(7, 7));
    private final FakeMember member = new FakeMember(cluster, 1, "");
    private final TcpTransport transport = new TcpTransport(TcpOptions.defaults());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private ServerSocket relay;

    @BeforeEach
    void startMemberBehindRelay() throws IOException {
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        int port = transport.listen("127.0.0.1:0", member).port();
        relay = new ServerSocket(0, 8, loopback);
        member.listensAt("127.0.0.1:" + relay.getLocalPort());
        member.stateElectionTimeout(ELECTION_TIMEOUT_MS);
        cluster.admit(member);
        Future<?> unused = threads.submit(() -> {
            while (true) {
                Socket near = relay.accept();
                Socket far = new Socket(loopback, port);
                throttle(near, far);
                throttle(far, near);
            }
        });
    }

    @AfterEach
    void stop() throws IOException {
        relay.close();
        transport.close();
        threads.shutdownNow();
    }

    private void throttle(Socket from, Socket to) {
        Future<?> unused = threads.submit(() -> {
            try (to) {
                byte[] chunk = new byte[CHUNK_BYTES];
                for (int count; (count = from.getInputStream().read(chunk)) > 0; ) {
                    to.getOutputStream().write(chunk, 0, count);
                    LockSupport.parkNanos(NANOS_PER_CHUNK * count / CHUNK_BYTES);
                }
            }
            return null;
        });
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
