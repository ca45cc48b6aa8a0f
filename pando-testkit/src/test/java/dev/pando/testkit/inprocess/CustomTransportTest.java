package dev.pando.testkit.inprocess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members and clients with a custom transport. */
@Tag("real-clock")
@Tag("extended")
final class CustomTransportTest {
    private final InProcessNetwork network = new InProcessNetwork();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private volatile boolean failsToClose;

    @TempDir
    Path dir;

    private RaftOptions on(String host) {
        return Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(host))
                .transport(recorded(host));
    }

    private Supplier<Transport> recorded(String host) {
        return () -> {
            Transport transport = network.transport(host);
            events.add("create " + host);
            return new Transport() {
                @Override
                public Listening listen(String address, Acceptor acceptor) throws IOException {
                    return transport.listen(address, acceptor);
                }

                @Override
                public Connection connect(String address, Hello hello, ConnectionHandler handler) {
                    return transport.connect(address, hello, handler);
                }

                @Override
                public void close() {
                    transport.close();
                    events.add("close " + host);
                    if (failsToClose) {
                        throw new IllegalStateException("Broken.");
                    }
                }
            };
        };
    }

    @Test
    void membersAndClientsUseUnresolvedNamesAndCloseTheirTransports() {
        try (Member first = on("a").start("a:0");
                Member second =
                        on("b").advertise("b:7").join(":7", List.of(first.self().address()));
                PandoClient client = PandoClient.connect(recorded("c"), List.of("b:7"), RealClock.TIMEOUT)) {
            long index = client.append(new byte[] {42}).index();

            assertThat(second.sync().barrier()).isGreaterThanOrEqualTo(index);
            assertThat(first.roster().voters()).extracting(Peer::address).containsExactlyInAnyOrder("a:40000", "b:7");
            assertThat(events).containsExactly("create a", "create b", "create c");
        }
        assertThat(events).containsExactly("create a", "create b", "create c", "close c", "close b", "close a");
    }

    @Test
    void aFailedStartOrConnectClosesTheTransport() {
        assertThatThrownBy(() -> on("a").start("b:1"))
                .isInstanceOf(StartException.class)
                .hasMessage("Can't listen on b:1: this transport belongs to the host 'a'. Listen on a:1.");
        assertThatThrownBy(() -> on("b").resume("b:1")).isInstanceOf(InvalidDataException.class);
        assertThatThrownBy(() -> PandoClient.connect(recorded("c"), List.of("a:1"), Duration.ofMillis(50)))
                .isInstanceOf(NoLeaderException.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PandoClient.connect(recorded("d"), List.of("no-port"), RealClock.TIMEOUT));

        assertThat(events).containsExactly("create a", "close a", "create b", "close b", "create c", "close c");
    }

    @Test
    void aTransportThatFailsToCloseDoesNotKeepTheDataDirectoryLocked() {
        failsToClose = true;
        on("a").start("a:0").close();
        failsToClose = false;
        try (Member resumed = on("a").resume("a:1")) {
            assertThat(resumed.self().address()).isEqualTo("a:1");
        }
    }

    @Test
    void theListenAddressMustNameAHost() {
        for (String listen : List.of(":1", "0.0.0.0:1", "[::]:1")) {
            assertThatThrownBy(() -> on("a").start(listen))
                    .isInstanceOf(StartException.class)
                    .hasMessage("The listen address '" + listen + "' does not name the host at which other members"
                            + " reach this one over the custom transport. Listen on HOST:PORT, or set advertise().");
        }
        assertThat(events).isEmpty();
    }

    @Test
    void optionsOfTheTcpTransportConflictInEitherOrder() {
        Map<String, UnaryOperator<RaftOptions>> tcpOptions = Map.of(
                "tls", options -> options.tls(dir, dir, dir),
                "insecure", RaftOptions::insecure,
                "maxConnections", options -> options.maxConnections(16_384));
        tcpOptions.forEach((name, option) -> {
            String message = name + "() configures the built-in TCP transport, which transport() replaces. Remove "
                    + name + "() and configure the custom transport instead.";
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> option.apply(on("a")))
                    .withMessage(message);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> option.apply(Raft.options()).transport(recorded("a")))
                    .withMessage(message);
        });
    }

    @Test
    void aFactoryThatReturnsNullFailsTheCall() {
        assertThatNullPointerException()
                .isThrownBy(() -> on("a").transport(() -> null).start("a:1"))
                .withMessage("The transport factory returned null.");
        assertThatNullPointerException()
                .isThrownBy(() -> PandoClient.connect(() -> null, List.of("a:1"), RealClock.TIMEOUT))
                .withMessage("The transport factory returned null.");
    }
}
