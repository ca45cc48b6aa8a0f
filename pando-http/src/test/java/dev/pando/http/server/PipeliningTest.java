package dev.pando.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedCluster;
import dev.pando.http.connection.BatchingExecutor;
import dev.pando.http.request.Exchange;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients that send several requests on a connection without waiting for the responses. The next request has then
 * always arrived, so the batch of the {@link BatchingExecutor} that sends a response also reads that request.
 */
@Tag("slow")
@Tag("real-clock")
class PipeliningTest {
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 ([0-9]{3} )");

    @Test
    void batchedUnbatchedAndRejectedRequestsKeepTheirOrder() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try (ServedCluster cluster = new ServedCluster(/* size= */ 1, /* hasMap= */ true)) {
            int port = cluster.server(0).uri().getPort();
            for (int i = 0; i <= BatchingExecutor.MAX_BATCH; i++) {
                sockets.add(send(port, requests("/map/k" + i)));
            }
            for (Socket socket : sockets) {
                assertThat(statuses(socket)).isEqualTo("200 412 400 200 204 404 ");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /**
     * An endless pipeline would keep its thread forever, so the router moves a connection to the pool after a number of
     * requests (a turn). The authorizer blocks the last request of a turn, as an endless pipeline would block its
     * thread. Another connection must still be served.
     */
    @Test
    void longPipelineDoesNotStallOtherConnections() throws Exception {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Authorizer holdingFirstWrite = (principal, role, group, machine) -> {
            if (role != AccessRole.WRITE || held.isDone()) {
                return true;
            }
            held.complete(true);
            return released.join();
        };
        String probes = request("GET /health/live", "Accept: */*", "").repeat(Router.REQUESTS_PER_TURN - 1);
        String write = request("POST /log", "Connection: close\r\nContent-Type: " + Exchange.BYTES, "a");
        try (Member member =
                        Raft.options().ephemeral().authorizer(holdingFirstWrite).start(":0");
                HttpServer server = HttpServer.start(member, ":0");
                Socket pipeline = send(server.uri().getPort(), probes + write)) {
            held.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            try (Socket other = send(server.uri().getPort(), write)) {
                assertThat(statuses(other)).isEqualTo("200 ");
            } finally {
                released.complete(true);
            }
            assertThat(statuses(pipeline)).isEqualTo("200 ".repeat(Router.REQUESTS_PER_TURN));
        }
    }

    private static Socket send(int port, String requests) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        socket.getOutputStream().write(requests.getBytes(UTF_8));
        return socket;
    }

    /** Only the last request is a read, because a slow read's disconnect probe would consume those after it. */
    private static String requests(String path) {
        return request("PUT " + path, "If-None-Match: *", "a") // 200: creates the key
                + request("PUT " + path, "If-None-Match: *", "b") // 412: the key exists
                + request("PUT " + path, "If-Match: malformed", "c") // 400
                + request("PUT " + path, "If-Match: *", "d".repeat(Exchange.MAX_BATCHED_BODY_BYTES + 1)) // 200
                + request("DELETE " + path, "If-Match: *", "") // 204
                + request("GET " + path, "Connection: close", ""); // 404
    }

    private static String request(String start, String header, String body) {
        return start + " HTTP/1.1\r\nHost: localhost\r\n" + header + "\r\nContent-Length: " + body.length() + "\r\n\r\n"
                + body;
    }

    /** Reads until the server closes the connection. Returns the status codes, each followed by a space. */
    private static String statuses(Socket socket) throws IOException {
        String responses = new String(socket.getInputStream().readAllBytes(), UTF_8);
        return STATUS.matcher(responses).results().map(match -> match.group(1)).collect(Collectors.joining());
    }
}
