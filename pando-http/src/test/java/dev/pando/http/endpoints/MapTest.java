package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.Client;
import dev.pando.http.ServedCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The map recipe over HTTP, through two members. */
@Tag("real-clock")
class MapTest {
    private static ServedCluster cluster;
    private static Client one;
    private static Client other;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(2, true);
        one = cluster.client(0);
        other = cluster.client(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void getReturnsTheValueWithItsVersionAsTheEtag() {
        Client.Response set = one.send("PUT", "/map/a/key%20of%2Fö?ttlMs=60000", "green");

        String version = "\"" + set.json().get("version").asText() + "\"";
        assertThat(set.json().get("key").asText()).isEqualTo("a/key of/ö");
        Client.Response read = other.get("/map/a/key%20of%2Fö");
        assertThat(read.text()).isEqualTo("green");
        assertThat(read.header("ETag")).isEqualTo(version);
        assertThat(other.get("/map/a/key%20of%2Fö", "If-None-Match", version).status())
                .isEqualTo(304);
        assertThat(one.get("/map").json().get("name").asText()).isEqualTo("settings");
    }

    @Test
    void conditionalWriteRequiresAMatchingVersion() {
        assertThat(one.send("PUT", "/map/seat", "ann", "If-None-Match", "*").status())
                .isEqualTo(200);
        Client.Response taken = other.send("PUT", "/map/seat", "bob", "If-None-Match", "*");
        assertThat(taken.status()).isEqualTo(412);
        String tag = "\"" + taken.json().get("version").asText() + "\"";

        assertThat(other.send("PUT", "/map/seat", "bob", "If-Match", tag).status())
                .isEqualTo(200);
        assertThat(one.send("DELETE", "/map/seat", "", "If-Match", tag).status())
                .isEqualTo(412);
        assertThat(one.send("DELETE", "/map/seat", "").status()).isEqualTo(204);
        assertThat(one.send("DELETE", "/map/seat", "").status()).isEqualTo(404);
        assertThat(other.get("/map/seat").status()).isEqualTo(404);
    }

    @Test
    void retryThroughAnotherMemberGetsTheSameResponse() {
        String session = one.send("POST", "/sessions", "").json().get("session").asText();
        Client.Response first =
                one.send("PUT", "/map/once", "1", "If-None-Match", "*", "Idempotency-Key", session + "/1");
        Client.Response again =
                other.send("PUT", "/map/once", "1", "If-None-Match", "*", "Idempotency-Key", session + "/1");

        assertThat(first.status()).isEqualTo(200);
        assertThat(again.json()).isEqualTo(first.json());
        assertThat(one.send("DELETE", "/map/once", "", "Idempotency-Key", session + "/2")
                        .status())
                .isEqualTo(204);
        assertThat(other.send("DELETE", "/map/once", "", "Idempotency-Key", session + "/2")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void keyWatchDeliversTheCurrentValueAndLaterChanges() {
        one.send("PUT", "/map/watched", "1");
        try (Client.Stream stream = other.follow("/map/watched")) {
            Client.Event first = stream.next();
            assertThat(first.data().get("value").asText()).isEqualTo("1");
            assertThat(first.id()).isEqualTo(first.data().get("version").asText());

            one.send("PUT", "/map/unwatched", "x");
            one.send("PUT", "/map/watched", "2");
            assertThat(stream.next().data().get("value").asText()).isEqualTo("2");
            one.send("DELETE", "/map/watched", "");
            JsonNode gone = stream.next().data();
            assertThat(gone.get("version").asLong()).isZero();
            assertThat(gone.has("value")).isFalse();
        }
    }

    @Test
    void prefixWatchDeliversOnlyMatchingKeys() {
        try (Client.Stream stream = one.follow("/map?prefix=p/")) {
            assertThat(stream.line()).isEqualTo(":");
            other.send("PUT", "/map/q/1", "no");
            other.send("PUT", "/map/p/1", "yes");
            assertThat(stream.next().data().get("key").asText()).isEqualTo("p/1");
        }
    }

    @Test
    void rawAppendToAMapClusterIsRejected() {
        Client.Response rejected = one.postJson("/log", "{\"payload\": \"x\"}");

        assertThat(rejected.status()).isEqualTo(409);
        assertThat(rejected.json().get("type").asText()).isEqualTo("/problems/not-served");
    }
}
