package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.Client;
import dev.pando.http.DurableServer;
import dev.pando.http.ServedCluster;
import dev.pando.http.request.Exchange;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An {@code Idempotency-Key} that is used for a different request never reports success. */
@Tag("real-clock")
@Tag("extended")
class ReusedKeyTest {
    private static final String KEY = "Idempotency-Key";

    @TempDir
    private Path dir;

    private static String open(Client client) {
        return client.send("POST", "/sessions", "").json().get("session").asText();
    }

    private static Client.Response append(Client client, String key, String... payloads) {
        String lines = String.join(
                "\n",
                List.of(payloads).stream()
                        .map("{\"payload\": \"%s\"}"::formatted)
                        .toList());
        return client.post("/log", Exchange.LINES, lines, KEY, key);
    }

    private static void assertReused(Client.Response... responses) {
        assertThat(responses)
                .extracting(response ->
                        response.status() + " " + response.json().path("type").asText() + " "
                                + response.json().path("mayHaveTakenEffect"))
                .containsOnly("422 /problems/key-reused false");
    }

    private static void assertUnknown(Client.Response response) {
        assertThat(response.status()).isEqualTo(504);
        assertThat(response.text()).contains("Cannot tell", "compacted");
    }

    @Test
    void appendsAreComparedOnAnyMember() {
        try (ServedCluster cluster = new ServedCluster(2, false)) {
            Client other = cluster.client(1);
            String session = open(cluster.client(0));
            JsonNode first = append(cluster.client(0), session + "/1", "a", "b").json();

            assertReused(
                    append(other, session + "/1", "a", "x", "unused number"),
                    append(other, session + "/2", "x", "unused number"),
                    append(other, session + "/2", "a"),
                    other.post("/log", Exchange.BYTES, "x", KEY, '"' + session + "/1\""));
            assertThat(append(other, session + "/1", "a", "b").json()).isEqualTo(first);
            assertThat(append(other, session + "/3", "c").status()).isEqualTo(200);
            assertThat(other.get("/log").lines().stream().flatMap(entry -> entry.findValuesAsText("payload").stream()))
                    .containsExactly("a", "b", "c");
            assertThat(other.post("/log", Exchange.BYTES, "d", KEY, session + "/4", KEY, session + "/5")
                            .status())
                    .isEqualTo(400);
        }
    }

    @Test
    void appendsAreComparedAfterARestartUntilTheyAreCompacted() {
        String key;
        JsonNode first;
        try (DurableServer server = new DurableServer(dir.resolve("a"), false)) {
            key = open(server.client) + "/1";
            first = append(server.client, key, "a").json();
        }
        try (DurableServer server = new DurableServer(dir.resolve("a"), false)) {
            assertReused(append(server.client, key, "x"));
            assertThat(append(server.client, key, "a").json()).isEqualTo(first);
            server.compact();
            assertUnknown(append(server.client, key, "x"));
        }
    }

    private static void assertOnlyTheFirstWriteMatches(Client client, String key, JsonNode first) {
        assertReused(
                client.send("PUT", "/map/other", "1", KEY, key),
                client.send("PUT", "/map/k", "2", KEY, key),
                client.send("PUT", "/map/k?ttlMs=60000", "1", KEY, key),
                client.send("PUT", "/map/k", "1", KEY, key, "If-None-Match", "*"),
                client.send("DELETE", "/map/k", "", KEY, key));
        assertThat(client.send("PUT", "/map/k", "1", KEY, key).json()).isEqualTo(first);
        assertThat(client.get("/map/k").header("ETag"))
                .isEqualTo('"' + first.get("version").asText() + '"');
        assertThat(client.get("/map/other").status()).isEqualTo(404);
    }

    @Test
    void mapWritesAreComparedOnAnyMember() {
        try (ServedCluster cluster = new ServedCluster(2, true)) {
            Client one = cluster.client(0);
            String session = open(one);
            JsonNode first = one.send("PUT", "/map/k", "1", KEY, session + "/1").json();
            assertOnlyTheFirstWriteMatches(cluster.client(1), session + "/1", first);

            // A retry gets the first response, although the condition no longer holds.
            String[] headers = {KEY, session + "/2", "If-Match", "*"};
            assertThat(one.send("DELETE", "/map/k", "", headers).status()).isEqualTo(204);
            assertThat(cluster.client(1).send("DELETE", "/map/k", "", headers).status())
                    .isEqualTo(204);
        }
    }

    @Test
    void mapWritesAreComparedAfterCompactionAndARestart() {
        String key;
        JsonNode first;
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            key = open(server.client) + "/1";
            first = server.client.send("PUT", "/map/k", "1", KEY, key).json();
            server.compact();
        }
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            assertOnlyTheFirstWriteMatches(server.client, key, first);
        }
    }
}
