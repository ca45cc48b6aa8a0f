package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.runtime.local.LocalMember;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.spi.LocationAwareLogger;

/** Real sockets give followers the evidence on which the simulator's tests of fast failover rely. */
@Tag("real-clock")
@Tag("slow")
final class SuspectedLeaderTest {
    @TempDir
    Path directory;

    /** Members are durable, because an ephemeral one that closes without a quorum waits two election timeouts. */
    private RaftOptions options(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(directory.resolve(name));
    }

    @Test
    void followersNoticeClosedSocketsAndARefusedConnection() throws Exception {
        TcpTransport sockets = new TcpTransport(TcpOptions.defaults());
        try (CapturedLog log = new CapturedLog(LocationAwareLogger.INFO_INT);
                Member leader = options("leader").transport(() -> sockets).start("127.0.0.1:0");
                Member second = options("second")
                        .join("127.0.0.1:0", List.of(leader.self().address()));
                Member third = options("third")
                        .join("127.0.0.1:0", List.of(leader.self().address()))) {
            second.log().append("before".getBytes(UTF_8));
            third.log().append("before".getBytes(UTF_8));

            sockets.close();

            log.awaitAll("The leader " + leader.self().id().brief() + " seems to be down");
            // A graceful close would wait for a leadership transfer to a member that is gone.
            List.of(leader, second, third).forEach(member -> ((LocalMember) member).closeImmediately());
        }
    }
}
