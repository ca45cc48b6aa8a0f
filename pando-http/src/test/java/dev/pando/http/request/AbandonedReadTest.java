package dev.pando.http.request;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A query whose HTTP client has disconnected must not keep running. The map is replaced by a state machine of the same
 * type whose queries block until they are interrupted.
 */
@Tag("real-clock")
@Tag("slow")
class AbandonedReadTest {
    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch interrupted = new CountDownLatch(1);

    @Test
    void readIsInterruptedWhenItsClientDisconnects() throws Exception {
        ServedMap map = new ServedMap("settings");
        MachineType<?, ?> type = map.register(Raft.options()).machines().get(0).type();
        HttpOptions http = HttpServer.options().map(map).timeout(Duration.ofMinutes(5));
        try (Member member = withBlockingQueries(type).start("127.0.0.1:0");
                HttpServer server = http.start(member, "127.0.0.1:0")) {
            try (Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(),
                    URI.create("http://" + server.address()).getPort())) {
                socket.getOutputStream().write("GET /map/k HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
                assertThat(started.await(15, SECONDS)).as("started").isTrue();
            }

            assertThat(interrupted.await(15, SECONDS)).as("interrupted").isTrue();
        }
    }

    private <C, R> RaftOptions withBlockingQueries(MachineType<C, R> type) {
        return Raft.options().ephemeral().machine(type, () -> new Blocking<C, R>());
    }

    private final class Blocking<C, R> implements StateMachine<C, R> {
        @Override
        public R apply(CommandContext context, C command) {
            throw new IllegalStateException("no command is expected");
        }

        @Override
        public R query(C query) {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
            throw new IllegalStateException("interrupted");
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
