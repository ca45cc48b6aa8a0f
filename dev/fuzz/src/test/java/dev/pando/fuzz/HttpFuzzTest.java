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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;

/** A member's HTTP server, to which strangers send nonsense: it answers or hangs up, blames whoever asks, and goes on. */
final class HttpFuzzTest {
    /** What is appended stays in memory: another member takes its place before that is much. */
    private static final int MAX_REQUESTS = 20_000;

    /** A server that says nothing for so long hangs. */
    private static final int TIMEOUT_MS = 20_000;

    /** Where something may be sent to, with a body. */
    private static final List<String> ORDERS =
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

    /** @param isWhole whether nothing more is to come by what it says itself */
    private static String answerTo(URI address, byte[] request, boolean isWhole) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.getPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            String answer = "";
            try {
                socket.getOutputStream().write(request);
                if (!isWhole) {
                    socket.shutdownOutput();
                }
                answer = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            } catch (SocketException expected) {
                // it has hung up, as it may
            }
            socket.setSoLinger(true, 0); // so many connections would leave no port to the next
            return answer;
        }
    }

    private static void isFine(String answer) {
        assertThat(answer).matches("(?s)|HTTP/1.1 (?!500).*");
    }

    /** Anything at all, sent to the port. */
    @FuzzTest
    void aRequest(byte[] said) throws IOException {
        URI address = address();
        isFine(answerTo(address, said, false));
        assertThat(answerTo(
                        address,
                        "GET /health/live HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                                .formatted(address.getAuthority())
                                .getBytes(ISO_8859_1),
                        true))
                .startsWith("HTTP/1.1 200");
    }

    /** A body that is no JSON, or not what was asked for; the first byte says where it goes. */
    @FuzzTest
    void aBody(byte[] said) throws IOException {
        URI address = address();
        int first = said.length == 0 ? 0 : said[0] & 0xff;
        int length = Math.max(0, said.length - 1);
        byte[] head = """
                %s HTTP/1.1\r
                Host: %s\r
                Content-Type: application/json\r
                Content-Length: %d\r
                Connection: close\r
                \r
                """.formatted(ORDERS.get(first % ORDERS.size()), address.getAuthority(), length)
                .getBytes(ISO_8859_1);
        byte[] request = new byte[head.length + length];
        System.arraycopy(head, 0, request, 0, head.length);
        System.arraycopy(said, said.length - length, request, head.length, length);
        isFine(answerTo(address, request, true));
    }
}
