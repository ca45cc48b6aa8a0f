package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.DurableServer;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.OpenApi;
import dev.pando.http.ServedCluster;
import dev.pando.http.ServedMap;
import dev.pando.recipes.ReplicatedMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code GET /keys}. */
@Tag("real-clock")
@Tag("extended")
class KeyListingTest {
    private static ServedCluster cluster;
    private static ReplicatedMap map;
    private static Client client;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(2, true);
        map = ReplicatedMap.of(cluster.member(0), "settings");
        client = cluster.client(1);
        for (String key : List.of("o", "p/c", "p/a", "p/b ö", "p/b", "q")) {
            map.put(key, new byte[0]);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String page(Client client, String query) {
        Client.Response response = client.get("/keys?" + query);
        assertThat(response.status()).as(response::text).isEqualTo(200);
        return response.json().findValuesAsText("key") + " more="
                + response.json().get("more");
    }

    @Test
    void entriesLookLikeTheEventsOfAWatch() {
        map.put("e/bytes", new byte[] {-1, 0}, Duration.ofHours(1));
        map.put("e/text", new byte[] {'<', 'b', '>'});

        JsonNode page = client.get("/keys?prefix=e/").json();

        try (Client.Stream bytes = client.follow("/map/e/bytes");
                Client.Stream text = client.follow("/map/e/text")) {
            assertThat(page)
                    .isEqualTo(Client.json("{\"entries\": [%s, %s], \"more\": false}"
                            .formatted(bytes.next().data(), text.next().data())));
        }
        assertThat(OpenApi.of(client).violations("MapPage", page)).isEmpty();
    }

    @Test
    void pagesContinueAfterAnyKey() {
        assertThat(page(client, "prefix=p/&limit=2")).isEqualTo("[p/a, p/b] more=true");
        assertThat(page(client, "prefix=p/&limit=2&after=p/b")).isEqualTo("[p/b ö, p/c] more=false");
        assertThat(page(client, "prefix=p/&after=p/b+%C3%B6")).isEqualTo("[p/c] more=false");
        assertThat(page(client, "prefix=p/&after=p/absent")).isEqualTo("[p/b, p/b ö, p/c] more=false");
        assertThat(page(client, "prefix=p/&limit=1&after=a")).isEqualTo("[p/a] more=true");
        assertThat(page(client, "prefix=p/&limit=1&after=")).isEqualTo("[p/a] more=true");
        assertThat(page(client, "prefix=p/&after=pz")).isEqualTo("[] more=false");
        assertThat(page(client, "after=p/c")).isEqualTo("[q] more=false");
    }

    @Test
    void aPageOfLargeValuesEndsEarly() {
        for (String key : List.of("large/1", "large/2", "large/3")) {
            map.put(key, new byte[400_000]);
        }

        assertThat(page(client, "prefix=large/")).isEqualTo("[large/1, large/2] more=true");
        assertThat(page(client, "prefix=large/&after=large/2")).isEqualTo("[large/3] more=false");
    }

    @Test
    void invalidParametersAreRejected() {
        assertThat(List.of("limit=0", "limit=10001", "limit=x", "consistency=eventual", "start=a"))
                .extracting(query -> client.get("/keys?" + query).status())
                .containsOnly(400);
    }

    @Test
    void onlyALocalListingWorksWithoutAQuorum(@TempDir Path dir) {
        ServedMap served = new ServedMap("settings");
        try (Member left = served.register(
                        Raft.options().segmentBytes(256 << 10).dataDir(dir.resolve("left")))
                .start(":0")) {
            ReplicatedMap.of(left, "settings").put("k", new byte[0]);
            ReplicatedMap.register(Raft.options().segmentBytes(256 << 10).dataDir(dir.resolve("away")), "settings")
                    .join(":0", List.of(left.self().address()))
                    .close();
            HttpOptions options = HttpServer.options().map(served);
            try (HttpServer server = options.start(left, ":0");
                    HttpServer shortTimeout =
                            options.timeout(Duration.ofMillis(1)).start(left, ":0")) {
                assertThat(page(new Client(server), "consistency=local")).isEqualTo("[k] more=false");
                assertThat(new Client(shortTimeout).get("/keys").status()).isIn(409, 503, 504);
            }
        }
    }

    /** A map that was restored from a snapshot does not know its version until it applies a command. */
    @Test
    void listingAfterARestartFromASnapshotWritesNothing(@TempDir Path dir) {
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            server.client.send("PUT", "/map/k", "v");
            server.member.compactAsync().join();
        }
        try (DurableServer server = new DurableServer(dir.resolve("a"), true)) {
            assertThat(server.client.get("/map/k").text()).isEqualTo("v"); // waits for the new term's first entry

            assertThat(page(server.client, "")).isEqualTo("[k] more=false");
            assertThat(page(server.client, "consistency=local")).isEqualTo("[k] more=false");
            // The member may append entries of its own after a restart, so the log's head is no evidence.
            assertThat(ReplicatedMap.of(server.member, "settings")
                            .listAfterAsync("", 1, "", Consistency.LINEARIZABLE)
                            .join()
                            .version())
                    .as("the map's version, which is unknown until it applies a command")
                    .isZero();
        }
    }

    @Test
    void withoutAMapTheProblemIsThatOfReadingAKey() {
        try (ServedCluster ofLog = new ServedCluster(1, false)) {
            Client.Response response = ofLog.client(0).get("/keys");

            assertThat(response.status()).isEqualTo(409);
            assertThat(response.json()).isEqualTo(ofLog.client(0).get("/map/k").json());
        }
    }
}
