package dev.pando.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests in the forms that RFC 9110 and RFC 9112 allow and real clients send. */
@Tag("slow")
@Tag("real-clock")
class RequestFormsTest {
    private static final String TOKEN = "0123456789abcdef";

    private static ServedCluster log;
    private static ServedCluster map;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start() {
        log = new ServedCluster(1, false);
        map = new ServedCluster(1, true);
    }

    @AfterAll
    static void stop() {
        log.close();
        map.close();
    }

    @Test
    void probesAndScrapesMayUseAnIpAddressOverTlsButNoForeignName() throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        Files.writeString(dir.resolve("ca.crt"), authority.certificate());
        HttpOptions options = HttpServer.options()
                .token(TOKEN)
                .metrics(() -> "up 1\n")
                .tls(authority.issue("DNS:pando-0.test").in(dir, "member", authority));
        try (HttpServer server = options.start(log.member(0), ":0")) {
            int port = server.uri().getPort();
            String byIp = "curl -k https://127.0.0.1:" + port;
            String byName = String.format(
                    Locale.ROOT,
                    "curl --cacert ca.crt --resolve pando-0.test:%1$d:127.0.0.1 https://pando-0.test:%1$d",
                    port);
            String token = " -H 'Authorization: Bearer " + TOKEN + "'";
            Map<String, Integer> expected = Map.of(
                    byIp + "/health/live", 200,
                    byIp + "/health/live -H 'Host: [::1]:8080'", 200,
                    byIp + "/health/live --http1.0 --no-alpn -H 'Host:'", 200,
                    byIp + "/metrics" + token, 200,
                    byIp + "/metrics", 401,
                    byName + "/metrics" + token, 200,
                    byName + "/metrics -H 'Host: 127.0.0.1'" + token, 200,
                    byIp + "/metrics -H 'Host: rebound.test'" + token, 400,
                    byIp + "/metrics -H 'Origin: https://other.test'" + token, 403);
            Map<String, Integer> actual = new TreeMap<>();
            for (String command : expected.keySet()) {
                actual.put(command, Curl.run(dir, command).status());
            }
            assertThat(actual).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        /sessions    | -X POST                                                     | 200
        /sessions    | -X POST -H 'Content-Type: text/plain'                       | 200
        /sessions    | -d '' -H 'Content-Type:' -H 'Transfer-Encoding: chunked'    | 200
        /sessions    | -X POST -H 'Origin: http://other.test'                      | 403
        /sessions    | -d a=b                                                      | 415
        /log         | -d x -H 'Content-Type:' -H 'Transfer-Encoding: chunked'     | 415
        /log         | --json '{"payload": "x"}' -H 'Content-Encoding: gzip'       | 415
        /log         | --json '{"payload": "x"}' -H 'Content-Range: bytes 0-15/99' | 400
        /log         | --json '{"payload": "x"}' -H 'If-Match: "1"'                | 412
        /log         | --json '{"payload": "x"}' -H 'If-Match: *'                  | 200
        /leadership  | -X POST                                                     | 409
        /leadership  | --json '{} {}'                                              | 400
        /leadership  | -X POST -H 'If-None-Match: *'                               | 412
        /members     | -H 'If-None-Match: *'                                       | 304
        /members     | -H 'If-None-Match: "1"'                                     | 200
        /members     | -H 'If-Match: "1"'                                          | 412
        /health/live | --http1.0 -H 'Host:'                                        | 200
        """)
    void curlGetsTheStatus(String path, String options, int status) throws Exception {
        Curl curl = Curl.run(dir, "curl " + options + " " + log.server(0).address() + path);
        assertThat(curl.status()).as(curl.output()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Text/Event-Stream                               | text/event-stream
        */*;q=0.1, text/event-stream                    | text/event-stream
        application/x-ndjson;q=0.5, text/event-stream   | text/event-stream
        text/event-stream;q=0, */*                      | application/x-ndjson
        application/x-ndjson, text/event-stream         | application/x-ndjson
        """)
    void acceptIsAWeightedList(String accept, String type) {
        assertThat(log.client(0).get("/log?from=1&limit=1", "Accept", accept).header("Content-Type"))
                .isEqualTo(type);
    }

    @Test
    void headHasTheHeadersOfGetAndNoBodyOnEveryRoute() throws IOException {
        Client client = map.client(0);
        client.send("PUT", "/map/head", "value");
        Map<String, String> samples = Map.of(
                "{key}", "head",
                "{id}", map.member(0).self().id().toString(),
                "{name}", "not-found",
                "{file}", "api.js");
        for (Route route : map.server(0).routes()) {
            if (route.method().equals("GET")) {
                String parameter = route.path().substring(route.prefix().length());
                String path = route.prefix() + samples.getOrDefault(parameter, "");
                Client.Response get = client.get(path);
                assertThat(raw(map, "HEAD " + path, "", ""))
                        .as(path)
                        .startsWith("HTTP/1.1 " + get.status())
                        .contains("Content-Type: " + get.header("Content-Type"), get.header("ETag"))
                        .doesNotContain("Content-Length: 0")
                        .endsWith("\r\n\r\n");
            }
        }
        assertThat(raw(map, "HEAD /map/head", "", "")).contains("Content-Length: 5\r\n");
        assertThat(raw(map, "HEAD /map/none", "", ""))
                .startsWith("HTTP/1.1 404")
                .endsWith("\r\n\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/log", "/map", "/map/k", "/events", "/status"})
    void headOfAStreamEndsAndLeavesTheConnectionUsable(String path) throws IOException {
        String head = "HEAD " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n";
        assertThat(raw(map, head + "GET /health/live", "", "").split("\r\n\r\n", -1))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("HTTP/1.1 200").contains(Exchange.EVENTS),
                        second -> assertThat(second).startsWith("HTTP/1.1 200"),
                        body -> assertThat(body).contains("live"));
    }

    @Test
    void theSchemeIsCaseInsensitiveAndTheTokenIsNot() {
        try (HttpServer server = HttpServer.options().token(TOKEN).start(log.member(0), ":0")) {
            Client client = new Client(server);
            assertThat(List.of("bearer " + TOKEN, "BEARER  " + TOKEN, "Bearer 0123456789ABCDEF", "Bearer" + TOKEN))
                    .extracting(value ->
                            client.get("/status", "Authorization", value).status())
                    .containsExactly(200, 200, 401, 401);
            assertThat(client.send("HEAD", "/status", "").status()).isEqualTo(401);
        }
    }

    @Test
    void aPartialPutIsRefused() throws IOException {
        Client client = map.client(0);
        client.send("PUT", "/map/whole", "abcdef");
        assertThat(client.send("PUT", "/map/whole", "XY", "Content-Range", "bytes 2-3/6")
                        .status())
                .isEqualTo(400);
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), map.server(0).uri().getPort())) {
            socket.getOutputStream()
                    .write("PUT /map/whole HTTP/1.1\r\nHost: localhost\r\nContent-Length: 6\r\n\r\nXY".getBytes(UTF_8));
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .doesNotStartWith("HTTP/1.1 2");
        }
        assertThat(client.get("/map/whole").text()).isEqualTo("abcdef");
    }

    @Test
    void blankLinesAreSkippedButCounted() {
        Client client = log.client(0);
        String body = "\n{\"payload\": \"a\"}\r\n \t\r\n\n{\"payload\": \"b\"}\n\n";
        String key = client.send("POST", "/sessions", "").json().get("session").asText() + "/1";
        for (String[] headers : List.of(new String[0], new String[] {"Idempotency-Key", key})) {
            assertThat(client.post("/log", Exchange.LINES, body + " ", headers)
                            .json()
                            .path("count")
                            .asInt())
                    .isEqualTo(2);
            assertThat(client.post("/log", Exchange.LINES, body + "bad", headers)
                            .json()
                            .path("line")
                            .asInt())
                    .isEqualTo(7);
        }
    }

    /** Each character stands for one byte. */
    @ParameterizedTest
    @ValueSource(
            strings = {"\\ud800", "\\udc00\\ud800", "\377", "\300\257", "\355\240\200", "\364\220\200\200", "\303"})
    void invalidUnicodeInJsonIsRefused(String text) throws IOException {
        long head = log.member(0).log().head();
        String payload = "{\"payload\": \"a" + text + "\"}";
        assertThat(List.of(
                        raw(log, "POST /log", Exchange.JSON, payload),
                        raw(log, "POST /log", Exchange.LINES, payload),
                        raw(log, "POST /retirement", Exchange.JSON, payload.replace("payload", "machine"))))
                .allSatisfy(response ->
                        assertThat(response).startsWith("HTTP/1.1 400").containsPattern("not valid (UTF-8|Unicode)"));
        assertThat(log.member(0).log().head()).isEqualTo(head);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%ff", "%c0%af", "%ed%a0%80", "%c3", "%", "%4", "%-1", "%u00e9", "\377", "\303"})
    void invalidUnicodeInAPathOrQueryIsRefused(String text) throws IOException {
        assertThat(raw(map, "PUT /map/a" + text, Exchange.BYTES, "x")).startsWith("HTTP/1.1 400");
        assertThat(raw(map, "GET /map/a?consistency=" + text, "", ""))
                .startsWith("HTTP/1.1 400")
                .doesNotContain("'consistency' must be");
    }

    @Test
    void validUnicodeAndOtherBytesArriveUnchanged() throws IOException {
        String unencoded = new String("é€😀".getBytes(UTF_8), ISO_8859_1);
        assertThat(raw(map, "PUT /map/" + unencoded, Exchange.BYTES, "\355\240\200"))
                .startsWith("HTTP/1.1 200");
        try (Client.Stream watch = map.client(0).follow("/map/%C3%A9%E2%82%AC%F0%9F%98%80")) {
            JsonNode value = watch.next().data();
            assertThat(List.of(
                            value.path("key").asText(),
                            value.path("valueBase64").asText()))
                    .containsExactly("é€😀", "7aCA");
        }
        raw(log, "POST /log", Exchange.JSON, "\357\273\277{\"payload\": \"\\ud83d\\ude00\\u0000" + unencoded + "\"}");
        assertThat(log.client(0).get("/log?last=1").json().get("payload").asText())
                .isEqualTo("😀\0é€😀");
    }

    /** Sends a request in which each character stands for one byte, and returns the whole response in that form. */
    private static String raw(ServedCluster to, String start, String type, String body) throws IOException {
        String content =
                type.isEmpty() ? "" : "Content-Type: " + type + "\r\nContent-Length: " + body.length() + "\r\n";
        String request = start + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + content + "\r\n" + body;
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), to.server(0).uri().getPort())) {
            socket.setSoTimeout(RealClock.TIMEOUT_MS);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
