package dev.pando.http.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the bytes of one connection never become part of a request on another connection. */
@Tag("slow")
@Tag("real-clock")
final class ConnectionIsolationTest {
    private static final int CLIENTS = 8;

    /** A test cannot force the race in Jetty. With pooled buffers, about one round in a thousand fails. */
    private static final int ROUNDS = 10_000;

    private static final String MALFORMED_REQUEST = "GET /log HTTP/1.1\u001d\r\nHost: localhost\r\n\r\n";

    @Test
    void malformedRequestsDoNotCorruptTheRequestsOfOtherConnections() throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try (Member member = Raft.options().ephemeral().start(":0");
                HttpServer server = HttpServer.start(member, ":0")) {
            int port = server.uri().getPort();
            List<Future<String>> responses = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                String path = unknownPath(round);
                responses.add(clients.submit(() -> getAfterMalformedRequest(port, path)));
            }

            for (int round = 0; round < ROUNDS; round++) {
                assertThat(responses.get(round).get())
                        .startsWith("HTTP/1.1 404")
                        .contains(unknownPath(round));
            }
        } finally {
            clients.shutdownNow();
        }
    }

    /** The server's error repeats an unknown path, and so shows which request the server has read. */
    private static String unknownPath(int round) {
        return "/round-" + round + "-unknown";
    }

    private static String getAfterMalformedRequest(int port, String path) throws IOException {
        assertThat(send(port, MALFORMED_REQUEST)).startsWith("HTTP/1.1 400");
        return send(port, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    }

    /** Sends a request on a new connection, and returns the response. */
    private static String send(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(RealClock.TIMEOUT_MS);
            socket.setSoLinger(true, 0); // sockets in TIME_WAIT would exhaust the ports
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
