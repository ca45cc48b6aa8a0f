package dev.pando.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.BugDetectors;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** Fuzzes a member's HTTP server, which must respond or disconnect, never return status 500, and stay alive. */
@Tag("real-clock")
@Tag("extended")
final class HttpFuzzTest {
    /** The member is replaced after this many requests, because its log stays in memory. */
    private static final int MAX_REQUESTS = 20_000;

    /** A server that is unresponsive for this long counts as hung. */
    private static final int TIMEOUT_MS = 20_000;

    /** The routes that take a body. */
    private static final List<String> ROUTES =
            List.of("POST /log", "POST /reconfiguration", "POST /leadership", "PUT /map/key", "POST /members");

    private static @Nullable Member member;
    private static @Nullable HttpServer server;
    private static int requests;

    private static URI address() {
        HttpServer running = server;
        if (running == null || ++requests % MAX_REQUESTS == 0) {
            close();
            BugDetectors.allowNetworkConnections();
            Member started = Raft.options().ephemeral().start("127.0.0.1:0");
            running = HttpServer.start(started, "127.0.0.1:0");
            member = started;
            server = running;
        }
        return running.uri();
    }

    @AfterAll
    static void close() {
        if (server != null) {
            server.close();
            server = null;
        }
        if (member != null) {
            member.close();
            member = null;
        }
    }

    /** @param isWhole whether the request is known to be complete; otherwise the output is shut down after it */
    private static String responseTo(URI address, byte[] request, boolean isWhole) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.getPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            String response = "";
            try {
                socket.getOutputStream().write(request);
                if (!isWhole) {
                    socket.shutdownOutput();
                }
                response = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            } catch (SocketException expected) {
                // the server may close the connection
            }
            socket.setSoLinger(true, 0); // sockets in TIME_WAIT would exhaust the ports
            return response;
        }
    }

    private static void assertNoInternalError(String response) {
        assertThat(response).matches("(?s)|HTTP/1.1 (?!500).*");
    }

    /** Sends arbitrary bytes to the port. */
    @FuzzTest
    void sendRawRequest(byte[] input) throws IOException {
        URI address = address();
        assertNoInternalError(responseTo(address, input, false));
        assertThat(responseTo(
                        address,
                        "GET /health/live HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                                .formatted(address.getAuthority())
                                .getBytes(ISO_8859_1),
                        true))
                .startsWith("HTTP/1.1 200");
    }

    /** Sends a valid request with an arbitrary body. The first byte selects the route. */
    @FuzzTest
    void sendRequestBody(byte[] input) throws IOException {
        URI address = address();
        int first = input.length == 0 ? 0 : input[0] & 0xff;
        int length = Math.max(0, input.length - 1);
        byte[] head = String.format(Locale.ROOT, """
                %s HTTP/1.1\r
                Host: %s\r
                Content-Type: application/json\r
                Content-Length: %d\r
                Connection: close\r
                \r
                """, ROUTES.get(first % ROUTES.size()), address.getAuthority(), length)
                .getBytes(ISO_8859_1);
        byte[] request = new byte[head.length + length];
        System.arraycopy(head, 0, request, 0, head.length);
        System.arraycopy(input, input.length - length, request, head.length, length);
        assertNoInternalError(responseTo(address, request, true));
    }
}
