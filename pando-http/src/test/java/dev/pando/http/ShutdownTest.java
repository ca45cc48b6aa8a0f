package dev.pando.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWatch;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@link HttpServer#close} waits for. */
@Tag("real-clock")
@Tag("extended")
final class ShutdownTest {
    /** Never reaches its stop timeout, so it closes only once all requests have ended. */
    private static final HttpOptions OPTIONS = HttpServer.options().stopTimeout(Duration.ofHours(1));

    /** Less than the idle timeout, which would end a stalled request anyway. */
    private static final long CLOSE_SECONDS = 20;

    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    /** Blocks the state machine thread at the first change, until released. */
    private static final class BlockingWatch implements MapWatch {
        final CompletableFuture<Boolean> entered = new CompletableFuture<>();
        final CompletableFuture<Boolean> released = new CompletableFuture<>();

        @Override
        public void changed(String key, Optional<MapValue> value) {
            entered.complete(true);
            released.join();
        }

        @Override
        public void replaced() {}
    }

    @Test
    void aRequestInFlightCompletesWhileStreamsEndAndNewRequestsAreRejected(@TempDir Path dir) throws Exception {
        BlockingWatch watch = new BlockingWatch();
        try (Member member = ReplicatedMap.register(Raft.options().dataDir(dir), "settings", watch, Runnable::run)
                        .start(":0");
                HttpServer server = OPTIONS.map(new ServedMap("settings")).start(member, ":0");
                Client.Stream stream = new Client(server).follow("/log?from=1000")) {
            CompletableFuture<Client.Response> put =
                    CompletableFuture.supplyAsync(() -> new Client(server).send("PUT", "/map/k", "v"), NEW_THREAD);
            CompletableFuture<Void> closed;
            try {
                watch.entered.get();
                closed = CompletableFuture.runAsync(server::close, NEW_THREAD);

                String shuttingDown = "The server is shutting down; try another member.";
                assertThat(stream.next().data().path("detail").asText()).isEqualTo(shuttingDown);
                Client.Response late = new Client(server).get("/status");
                assertThat(late.status()).isEqualTo(503);
                assertThat(late.json().path("detail").asText()).isEqualTo(shuttingDown);
            } finally {
                watch.released.complete(true);
            }

            assertThat(put.get().status()).isEqualTo(200);
            closed.get();
        }
    }

    @Test
    void clientsThatStopSendingOrReadingAreNotWaitedFor() throws Exception {
        try (Member member = Raft.options().ephemeral().start(":0");
                HttpServer server = OPTIONS.metrics(() -> "x".repeat(16 << 20)).start(member, ":0");
                Socket notReading = send(server, "GET /metrics HTTP/1.1\r\n");
                Socket notSending = send(server, """
                        POST /log HTTP/1.1\r
                        Content-Type: application/octet-stream\r
                        Content-Length: 9\r
                        Expect: 100-continue\r
                        """)) {
            assertThat(notReading.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            assertThat(notSending.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");

            awaitClose(server);
        }
    }

    private static void awaitClose(HttpServer server)
            throws ExecutionException, InterruptedException, TimeoutException {
        CompletableFuture.runAsync(server::close, NEW_THREAD).get(CLOSE_SECONDS, TimeUnit.SECONDS);
    }

    private static Socket send(HttpServer server, String head) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), server.uri().getPort()));
        socket.getOutputStream().write((head + "Host: localhost\r\n\r\n").getBytes(US_ASCII));
        return socket;
    }
}
