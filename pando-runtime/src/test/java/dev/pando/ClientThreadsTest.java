package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How command results reach a client over real threads and sockets. */
@Tag("real-clock")
final class ClientThreadsTest {
    @TempDir
    Path dir;

    private Member start() {
        return TestOptions.realClock()
                .dataDir(dir)
                .segmentBytes(8 << 10)
                .machine(WordCount.TYPE, WordCount::new)
                .start("127.0.0.1:0");
    }

    @Test
    void aBlockedResultCodecDoesNotStallTheConnection() {
        CompletableFuture<Boolean> decoding = new CompletableFuture<>();
        CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
        Codec<Long> blocked = new Codec<>() {
            @Override
            public byte[] encode(Long value) {
                return Codec.longs().encode(value);
            }

            @Override
            public Long decode(byte[] bytes) {
                decoding.complete(true);
                mayContinue.join();
                return Codec.longs().decode(bytes);
            }
        };
        MachineType<String, Long> slow = new MachineType<>(WordCount.TYPE.name(), Codec.strings(), blocked);
        try (Member member = start();
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            CompletableFuture<Long> first = client.machine(slow).submitAsync("tree");
            try {
                assertThat(decoding).succeedsWithin(RealClock.TIMEOUT);
                assertThat(client.machine(WordCount.TYPE).submit("tree")).isEqualTo(2);
            } finally {
                mayContinue.complete(true);
            }
            assertThat(first).succeedsWithin(RealClock.TIMEOUT).isEqualTo(1L);
        }
    }

    @Test
    void aClientThatReconnectsToTheSameMemberGetsResultsAgain() {
        RecordingTransport transport = new RecordingTransport();
        try (Member member = start();
                PandoClient client = PandoClient.connect(
                        () -> transport, List.of(member.self().address()), RealClock.TIMEOUT)) {
            Machine<String, Long> words = client.machine(WordCount.TYPE);
            assertThat(words.submit("tree")).isEqualTo(1);

            transport.connections.forEach(Connection::close);

            assertThat(words.submit("tree")).isEqualTo(2);
        }
    }

    private static final class RecordingTransport implements Transport {
        private final Transport tcp = new TcpTransport(TcpOptions.builder().build());
        private final List<Connection> connections = new CopyOnWriteArrayList<>();

        @Override
        public Listening listen(String address, Acceptor acceptor) throws IOException {
            return tcp.listen(address, acceptor);
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            Connection connection = tcp.connect(address, hello, handler);
            connections.add(connection);
            return connection;
        }

        @Override
        public void close() {
            tcp.close();
        }
    }
}
