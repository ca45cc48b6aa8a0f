package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the timeout for an unresponsive peer at both ends of a loopback connection. By default, it is twice the
 * election timeout that the server announces, but at least 10 seconds. A value that the application sets is used as it
 * is.
 */
@Tag("real-clock")
@Tag("extended")
final class PeerTimeoutTest {
    @ParameterizedTest
    @CsvSource({
        // election timeout (ms), peer timeout if set (s), expected peer timeout (s)
        "0, , 10",
        "1000, , 10",
        "30000, , 60",
        "30000, 10, 10"
    })
    void onlyTheDefaultFollowsTheElectionTimeout(int electionTimeoutMs, Integer setSeconds, int expectedSeconds)
            throws Exception {
        TcpOptions.Builder options = TcpOptions.builder();
        if (setSeconds != null) {
            options.peerTimeout(Duration.ofSeconds(setSeconds));
        }
        RecordingAcceptor acceptor = new RecordingAcceptor(new Verdict.Welcome(
                Hello.LEVEL,
                new ClusterId(7, 8),
                new MemberId(1, 2),
                /* maxEntryBytes= */ 1,
                /* incarnation= */ 3,
                /* priority= */ 0,
                electionTimeoutMs,
                Descent.NONE,
                1,
                Optional.empty()));
        RecordingHandler handler = new RecordingHandler();
        try (TcpTransport transport = new TcpTransport(options.build())) {
            int port = transport.listen("127.0.0.1:0", acceptor).port();
            Connection outgoing = transport.connect("127.0.0.1:" + port, Hello.client(ClusterId.UNKNOWN), handler);
            Await.next(handler, RecordingHandler.Event.Opened.class);

            Connection incoming = Await.next(acceptor.accepted()).connection();

            assertThat(List.of(outgoing, incoming))
                    .extracting(connection -> ((TcpConnection) connection).peerTimeout())
                    .containsOnly(Duration.ofSeconds(expectedSeconds));
        }
    }
}
