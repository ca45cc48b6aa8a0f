package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.MemberId;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.spi.LocationAwareLogger;

/** How members react to the rejections that only a host gives. */
@Tag("real-clock")
@Tag("extended")
final class MembersOverChannelsTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final int ELECTION_TIMEOUT_MS = (int) RealClock.ELECTION_TIMEOUT.toMillis();

    private record Endpoint(Transport network, Multiplexer mux, String address) {}

    private final List<Endpoint> endpoints = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void closeEndpoints() {
        endpoints.forEach(endpoint -> endpoint.mux.close());
        endpoints.forEach(endpoint -> endpoint.network.close());
    }

    private Endpoint endpoint() throws IOException {
        Transport network = new TcpTransport(TcpOptions.defaults());
        Multiplexer mux = Multiplexer.forHost(
                network,
                () -> new ThreadEventLoop("mux", Thread::new, Throwable::printStackTrace),
                () -> 1,
                new MemberId(0, endpoints.size()),
                ELECTION_TIMEOUT_MS,
                () -> false,
                group -> new Verdict.Refusal(Verdict.Code.UNKNOWN_GROUP, "No such group."));
        Endpoint endpoint = new Endpoint(network, mux, "127.0.0.1:" + mux.listen(ANY_PORT));
        mux.advertise(endpoint.address);
        endpoints.add(endpoint);
        return endpoint;
    }

    private RaftOptions options(String name) {
        return TestOptions.realClock().dataDir(directory.resolve(name)).segmentBytes(1 << 20);
    }

    private RaftOptions on(Endpoint endpoint, String name) {
        return options(name).transport(() -> endpoint.mux.channels("g"));
    }

    @Test
    void aJoinFailsAtOnceIfNoAddressHasTheGroup() throws IOException {
        Endpoint own = endpoint();
        String host = endpoint().address;
        try (Member single = options("single").start(ANY_PORT)) {
            String plain = single.self().address();
            assertThatThrownBy(() -> on(own, "joiner").join(ANY_PORT, host, own.address, plain))
                    .isInstanceOf(JoinException.class)
                    .hasMessageStartingWith("The cluster refused the join request. " + host + ": No such group.")
                    .hasMessageContaining(plain + " is a single-group member, not a host.");
        }
        assertThatThrownBy(() -> options("plain").join(ANY_PORT, host))
                .isInstanceOf(JoinException.class)
                .hasMessageStartingWith("The cluster refused")
                .hasMessageContaining("A single-group member cannot join a hosted group");
    }

    @Test
    void followersSuspectALeaderWhoseHostNoLongerHasTheGroup() throws Exception {
        Endpoint first = endpoint();
        Endpoint last = endpoint();
        Transport channels = first.mux.channels("g");
        try (CapturedLog log = new CapturedLog(LocationAwareLogger.INFO_INT);
                Member leader = options("leader").transport(() -> channels).start(ANY_PORT);
                Member second = on(endpoint(), "second").join(ANY_PORT, last.address, first.address);
                Member third = on(last, "third").join(ANY_PORT, first.address)) {
            second.log().append(new byte[300_000]);
            third.log().append("before".getBytes(UTF_8));

            channels.close();

            log.awaitAll("The leader " + leader.self().id().brief() + " seems to be down");
            // A graceful close would wait for a leadership transfer to a member that is gone.
            List.of(leader, second, third).forEach(member -> ((LocalMember) member).closeImmediately());
        }
    }
}
