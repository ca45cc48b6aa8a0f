package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Bugs of other Raft implementations that only a test with complete members can detect. */
@Tag("real-clock")
final class PitfallsTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private RaftOptions at(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    @Test
    void s5_aMemberThatLostItsDiskIsANewMember() {
        Member first = at("1").start(ports.address());
        first.close();
        try (Member second = at("2").start(first.self().address())) {
            assertThat(second.self().address()).isEqualTo(first.self().address());
            assertThat(second.self().id()).isNotEqualTo(first.self().id());
        }
    }

    @Test
    void s10_aMemberOfAnotherClusterIsRejected() throws Exception {
        try (Member member = at("1").start(":0")) {
            Status status = member.status();
            assertThat(handshake(member, status.cluster())).isEqualTo("welcome");
            assertThat(handshake(member, new ClusterId(1, 2))).isEqualTo("OTHER_CLUSTER");
        }
    }

    /** Returns the handshake result for an unknown peer that claims to belong to the given cluster. */
    private static String handshake(Member member, ClusterId cluster) throws Exception {
        CompletableFuture<String> result = new CompletableFuture<>();
        RaftOptions options = TestOptions.realClock();
        Hello hello = new Hello(
                Hello.LEVEL,
                Hello.LEVEL,
                cluster,
                new MemberId(7, 7),
                member.self().id(),
                options.maxEntryBytes(),
                options.electionTimeoutMs(),
                1,
                "",
                Descent.NONE);
        try (TcpTransport transport = new TcpTransport(TcpOptions.defaults())) {
            transport.connect(member.self().address(), hello, new ConnectionHandler() {
                @Override
                public void opened(Connection connection, Verdict.Welcome welcome) {
                    result.complete("welcome");
                }

                @Override
                public void received(Connection connection, long group, Packet packet) {
                    // Only the handshake matters.
                }

                @Override
                public void closed(Connection connection, CloseReason reason) {
                    result.complete(String.valueOf(reason.refusal()));
                }
            });
            return result.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
    }
}
