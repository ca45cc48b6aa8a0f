package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Options that differ from those of a member of Pando 0.4, whose handshake a transport imitates. */
@Tag("real-clock")
@Tag("slow")
final class OlderMemberOptionsTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final int LOW = 1_000;

    /** More than a frame of the older member holds. */
    private static final int LARGE = 12 << 20;

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path folder;

    private RaftOptions options(String directory, int maxEntryBytes) {
        return TestOptions.realClock()
                .dataDir(folder.resolve(directory))
                .segmentBytes(64 << 10)
                .maxEntryBytes(maxEntryBytes);
    }

    private RaftOptions older() {
        return options("older", LOW).transport(OlderTransport::new);
    }

    @Test
    void higherLimitTakesEffectOnceTheOlderMemberIsUpgraded() {
        String address = ports.address();
        RaftOptions changed = options("newer", LARGE).electionTimeout(RealClock.ELECTION_TIMEOUT.plusSeconds(1));
        Member older = older().start(address);
        try (Member newer = changed.join(ANY_PORT, address);
                PandoClient client = PandoClient.connect(newer.self().address())) {
            try (older) {
                newer.log().append(new byte[LOW]);
                assertThat(newer.log().maxEntryBytes()).isEqualTo(LOW);
                assertThatThrownBy(() -> newer.log().append(new byte[LOW + 1]))
                        .isInstanceOf(EntryTooLargeException.class)
                        .hasMessageContaining("once the member at " + address + " runs Pando 0.5 or later");
                assertRejectsLargeAppends(client);
                newer.transferLeadership(newer.self().id());
                assertRejectsLargeAppends(client);
            }

            try (Member upgraded = options("older", LOW).resume(address)) {
                newer.transferLeadership(upgraded.self().id());
                newer.log().append(new byte[1]);
                long index = client.append(new byte[LARGE]).index();

                assertThat(upgraded.log().committed()).isGreaterThanOrEqualTo(index - 1);
                assertThat(newer.log().maxEntryBytes()).isEqualTo(LARGE);
            }
        }
    }

    private static void assertRejectsLargeAppends(PandoClient client) {
        assertThatThrownBy(() -> client.append(new byte[LOW + 1])).isInstanceOf(EntryTooLargeException.class);
        assertThatThrownBy(() -> client.append(new byte[LARGE])).isInstanceOf(EntryTooLargeException.class);
        assertThat(client.append(new byte[LOW]).index()).isPositive();
    }

    @Test
    void olderMemberReceivesALargeEntryThatWasAppendedWithoutIt() {
        String address = ports.address();
        try (Member newer = options("newer", LARGE).start(ANY_PORT);
                Member third =
                        options("third", LARGE).join(ANY_PORT, newer.self().address())) {
            // The entry needs a connection from the older member. Unlike 0.4, this code opens none while it joins.
            options("older", LOW).join(address, third.self().address()).close();
            long index = newer.log().append(new byte[LARGE]).index();

            try (Member older = older().resume(address);
                    Listener listener = older.log().listen(index)) {
                assertThat(listener.next().payload().length).isEqualTo(LARGE);
                assertThat(newer.log().append(new byte[LOW]).index()).isGreaterThan(index);
            }
        }
    }

    /** Rejects members with other options, and limits the frames of the connections that it accepts. */
    private static final class OlderTransport implements Transport {
        private final Transport tcp = new TcpTransport(TcpOptions.builder().build());

        @Override
        public Listening listen(String address, Acceptor acceptor) throws IOException {
            return tcp.listen(address, new Acceptor() {
                @Override
                public Verdict greet(Hello hello) {
                    Verdict verdict = acceptor.greet(hello);
                    return verdict instanceof Verdict.Welcome welcome ? compare(hello, welcome) : verdict;
                }

                @Override
                public ConnectionHandler accepted(Connection connection, Hello hello) {
                    return acceptor.accepted(connection, hello);
                }
            });
        }

        private static Verdict compare(Hello hello, Verdict.Welcome own) {
            boolean isEqual = hello.maxEntryBytes() == LOW && hello.electionTimeoutMs() == own.electionTimeoutMs();
            if (isEqual || !hello.isOfMember()) {
                return new Verdict.Welcome(
                        own.level(), own.cluster(), own.member(), LOW, own.incarnation(), 0, own.electionTimeoutMs());
            }
            return new Verdict.Refusal(
                    Verdict.Code.OPTIONS,
                    String.format(
                            Locale.ROOT,
                            "All members must use the same options."
                                    + " The maximum entry size (maxEntryBytes) is %d bytes on the"
                                    + " accepting member and %d on the connecting member; the election timeout is %d"
                                    + " ms and %d ms respectively.",
                            LOW,
                            hello.maxEntryBytes(),
                            own.electionTimeoutMs(),
                            hello.electionTimeoutMs()));
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            return tcp.connect(address, hello, handler);
        }

        @Override
        public void close() {
            tcp.close();
        }
    }
}
