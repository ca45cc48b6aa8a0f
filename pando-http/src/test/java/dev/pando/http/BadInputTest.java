package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.request.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Invalid requests are rejected with a reason and change nothing. */
@Tag("real-clock")
@Tag("extended")
class BadInputTest {
    private static final String LINES = "application/x-ndjson";
    private static ServedCluster cluster;
    private static Client client;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(1, false);
        client = cluster.client(0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        GET    | /log?form=1              |                             | 400 | 'form'
        GET    | /log?from=0              |                             | 400 | 'from' must be an integer from 1
        GET    | /log?from=x              |                             | 400 | 'from' must be an integer from 1
        GET    | /log?from=1&last=1       |                             | 400 | 'from' or 'last'
        GET    | /log?follow=yes          |                             | 400 | 'follow' must be true or false
        GET    | /log?limit=-1            |                             | 400 | 'limit'
        POST   | /log                     | {}                          | 400 | Invalid payload
        POST   | /log                     | {"payload": 1}              | 400 | Invalid payload
        POST   | /log                     | {"payload": "a", "b": 1}    | 400 | Invalid payload
        POST   | /log                     | {"payload": "a"} x          | 400 | Invalid payload
        POST   | /log                     | {"payloadBase64": "*"}      | 400 | Invalid payload
        POST   | /log                     | nonsense                    | 400 | Invalid payload
        PUT    | /log                     | x                           | 405 | supports POST, GET, HEAD, not PUT
        PUT    | /sessions/nonsense       |                             | 400 | 'nonsense' is not a valid session id
        GET    | /map                     |                             | 409 | with --map NAME
        GET    | /map/a                   |                             | 409 | with --map NAME
        PUT    | /map/a                   | x                           | 409 | with --map NAME
        DELETE | /map/a                   |                             | 409 | with --map NAME
        GET    | /status?local=1          |                             | 400 | 'local' must be true or false
        GET    | /members/12              |                             | 400 | not a member id
        GET    | /members/00000000000000000000000000000001 |            | 404 | There is no member
        DELETE | /members/12              |                             | 400 | not a member id
        POST   | /reconfiguration         | {}                          | 400 | Nothing to change
        POST   | /reconfiguration         | []                          | 400 | must be a JSON object
        POST   | /reconfiguration         | {"remove": "x"}             | 400 | must be an array
        POST   | /reconfiguration         | {"remove": ["x"]}           | 400 | not a member id
        POST   | /reconfiguration         | {"delete": []}              | 400 | Unknown field 'delete'
        POST   | /leadership              | {"to": "x"}                 | 400 | not a member id
        POST   | /leadership              | {}                          | 409 | voter
        GET    | /metrics                 |                             | 409 | with HttpOptions.metrics
        GET    | /health/dead             |                             | 404 | Not found: /health/dead.
        GET    | /.hidden                 |                             | 404 | Not found: /.hidden.
        GET    | /problems/none           |                             | 404 | Not found: /problems/none.
        GET    | /%ff                     |                             | 400 | UTF-8
        """)
    void invalidRequestIsRejectedWithAReason(String method, String path, String body, int status, String reason) {
        long head = cluster.member(0).log().head();
        String sent = body == null ? "" : body;
        Client.Response response =
                method.equals("POST") ? client.postJson(path, sent) : client.send(method, path, sent);

        assertThat(response.text()).contains(reason);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.header("Content-Type")).isEqualTo("application/problem+json");
        JsonNode problem = response.json();
        assertThat(problem.get("status").asInt()).isEqualTo(status);
        assertThat(problem.get("mayHaveTakenEffect").asBoolean()).isFalse();
        assertThat(client.get(problem.get("type").asText()).text())
                .contains(problem.get("whatToDo").asText());
        assertThat(cluster.member(0).log().head()).isEqualTo(head);
    }

    @Test
    void invalidLineIsReportedWithItsNumberAndTheCommittedCount() {
        Client.Response response = client.post("/log", LINES, "{\"payload\": \"a\"}\n{\"payload\": \"b\"}\nc\n");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().get("line").asInt()).isEqualTo(3);
        assertThat(response.json().get("committed").asInt()).isEqualTo(2);
        assertThat(response.json().get("mayHaveTakenEffect").asBoolean()).isTrue();
    }

    @Test
    void anOversizedPayloadIsRejectedWithTheLimit() {
        Client.Response response = client.post("/log", "application/octet-stream", "x".repeat((1 << 20) + 1));

        assertThat(response.status()).isEqualTo(413);
        assertThat(response.text()).contains("exceeds the limit of 1048576 bytes");
    }

    @Test
    void anIdempotencyKeyFailsIfMalformedOrItsSessionIsUnknown() {
        Client.Response response =
                client.postJson("/log", "{\"payload\": \"x\"}", "Idempotency-Key", "00000000000000aa-1/1");

        assertThat(response.status()).isEqualTo(504);
        assertThat(response.text()).contains("is not open");
        assertThat(client.postJson("/log", "{\"payload\": \"x\"}", "Idempotency-Key", "x")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void oversizedHeadersAndMalformedRequestsAreRejected() throws IOException {
        assertThat(raw("GET /status HTTP/1.1\r\nHost: localhost\r\nX: " + "x".repeat(20_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431")
                .contains(Exchange.PROBLEM, "\"status\":431");
        assertThat(raw("nonsense\r\n\r\n")).startsWith("HTTP/1.1 400").contains(Exchange.PROBLEM, "Malformed request");
    }

    /** Sends a raw request, and returns all that the server sends before it closes the connection. */
    private static String raw(String request) throws IOException {
        try (Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(),
                        cluster.server(0).uri().getPort());
                OutputStream out = socket.getOutputStream();
                InputStream in = socket.getInputStream()) {
            out.write(request.getBytes(StandardCharsets.ISO_8859_1));
            out.flush();
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
