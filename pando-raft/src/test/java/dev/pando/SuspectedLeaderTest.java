package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.spi.LocationAwareLogger;

/** Real sockets give followers the evidence on which the simulator's tests of fast failover rely. */
final class SuspectedLeaderTest {
    @Test
    void followersNoticeClosedSocketsAndARefusedConnection() throws Exception {
        RaftOptions options = Raft.options().ephemeral().electionTimeout(Duration.ofSeconds(4));
        TcpTransport sockets = new TcpTransport(TcpOptions.defaults());
        try (CapturedLog log = new CapturedLog(LocationAwareLogger.INFO_INT);
                Member leader = options.transport(() -> sockets).start("127.0.0.1:0");
                Member second =
                        options.join("127.0.0.1:0", List.of(leader.self().address()));
                Member third = options.join("127.0.0.1:0", List.of(leader.self().address()))) {
            second.log().append("before".getBytes(UTF_8));
            Appended before = third.log().append("before".getBytes(UTF_8));

            sockets.close();

            log.awaitAll("The leader " + leader.self().id().brief() + " seems to be down");
            assertThat(third.log().append("after".getBytes(UTF_8)).term()).isGreaterThan(before.term());
        }
    }
}
