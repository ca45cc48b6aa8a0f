package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A start binds its port once, however many phases it has. */
@Tag("real-clock")
@Tag("extended")
final class StartupPortTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    private final List<String> calls = new CopyOnWriteArrayList<>();

    @TempDir
    Path folder;

    @Test
    void discoveryRepairAndTheMemberShareOneListener() throws IOException {
        RaftOptions base = TestOptions.shortElections().segmentBytes(64 << 10);
        RaftOptions options = base.dataDir(folder);
        try (Member other = base.ephemeral().start("127.0.0.1:0")) {
            Peer self;
            try (Member joined = options.join(ports.address(), other.self().address())) {
                self = joined.self();
            }
            // Without its vote file, the member has to be repaired before it starts.
            try (Stream<Path> files = Files.walk(folder)) {
                Files.delete(
                        files.filter(file -> file.endsWith("vote")).findFirst().orElseThrow());
            }

            try (Member repaired = options.transport(RecordingTransport::new)
                    .peers(self.address(), other.self().address())
                    .advertise(self.address())
                    .run(self.address())) {
                repaired.log().append(new byte[1]);
                assertThat(calls).containsExactly("listen");
            }
            assertThat(calls).containsExactly("listen", "close");
        }
    }

    private final class RecordingTransport implements Transport {
        private final Transport tcp = new TcpTransport(TcpOptions.defaults());

        @Override
        public Listening listen(String address, Acceptor acceptor) throws IOException {
            calls.add("listen");
            return tcp.listen(address, acceptor);
        }

        @Override
        public Connection connect(String address, Hello hello, ConnectionHandler handler) {
            return tcp.connect(address, hello, handler);
        }

        @Override
        public void close() {
            calls.add("close");
            tcp.close();
        }
    }
}
