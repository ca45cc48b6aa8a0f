package dev.pando.http.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessRole;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.http.request.Exchange;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A caller loses the role {@code write} while it sends a request's body. */
@Tag("slow")
@Tag("real-clock")
class WithdrawnUploadTest {
    private static final String LINE = "{\"payload\": \"a\"}\n";

    private final AtomicBoolean mayWrite = new AtomicBoolean(true);
    private final Member member = Raft.options()
            .ephemeral()
            .authorizer((principal, role, group, machine) -> role != AccessRole.WRITE || mayWrite.get())
            .start("127.0.0.1:0");
    private final HttpServer server = HttpServer.start(member, "127.0.0.1:0");
    private final Client client = new Client(server);
    private Socket socket;

    @BeforeEach
    void connect() throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), server.uri().getPort());
        socket.setSoTimeout(Math.toIntExact(RealClock.TIMEOUT_MS));
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        server.close();
        member.close();
    }

    private void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    /** Returns once the server has admitted the request. */
    private void begin(String type, int lines) throws IOException {
        send("POST /log HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nExpect: 100-continue\r\nContent-Type: "
                + type + "\r\nContent-Length: " + lines * LINE.length() + "\r\n\r\n");
        String continueStatus = "HTTP/1.1 100";
        byte[] received = socket.getInputStream().readNBytes(continueStatus.length());
        assertThat(received).asString(US_ASCII).isEqualTo(continueStatus);
    }

    private String finishWithoutTheRole() throws IOException {
        mayWrite.set(false);
        send(LINE);
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }

    @Test
    void aBufferedBodyHasNoEffect() throws IOException {
        begin(Exchange.JSON, /* lines= */ 1);

        assertThat(finishWithoutTheRole()).contains("HTTP/1.1 403", "\"mayHaveTakenEffect\":false");
        assertThat(client.get("/log").text()).doesNotContain("\"a\"");
    }

    @Test
    void aStreamReportsTheLinesThatWereCommitted() throws IOException {
        begin("application/x-ndjson", /* lines= */ 2);
        // Sends the first line while the caller has the role, and waits for its commit.
        try (Client.Stream log = client.follow("/log?from=1")) {
            send(LINE);
            String payload = "";
            while (!payload.equals("a")) {
                payload = log.next().data().path("payload").asText();
            }
        }

        assertThat(finishWithoutTheRole()).contains("HTTP/1.1 403", "\"mayHaveTakenEffect\":true", "\"committed\":1");
        assertThat(client.get("/log").text()).containsOnlyOnce("\"a\"");
    }
}
