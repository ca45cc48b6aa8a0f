package dev.pando.http.host;

import static dev.pando.http.Client.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.http.Client;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedHosts;
import dev.pando.http.ServedMap;
import dev.pando.http.request.Exchange;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys of a sharded map, through a host that has only some of the shards. */
@Tag("slow")
@Tag("real-clock")
class ShardedKeysTest {
    private static final String HERE = "data-0-of-2";
    private static final String THERE = "data-1-of-2";

    @TempDir
    private Path dir;

    private static String keyIn(String group) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "user/" + number)
                .filter(key -> ShardedMap.groupOf("data", 2, key).equals(group))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aKeyIsServedWhereverItsShardIs() {
        try (ServedHosts hosts = new ServedHosts(dir, 2, 2)) {
            hosts.create(HERE, 0, 1);
            hosts.create(THERE, 1);
            Client client = hosts.client(0);
            try (PandoClient connected = PandoClient.connect(hosts.host(1).address());
                    ShardedMap map = ShardedMap.of(connected, "data", 2)) {
                for (String group : List.of(HERE, THERE)) {
                    String path = "/map/" + keyIn(group);
                    assertThat(problem(client.send("PUT", path, "v".repeat((1 << 20) + 1))))
                            .isEqualTo("413 too-large");
                    assertThat(problem(client.get(path))).isEqualTo("404 no-value");

                    Client.Response put = client.send("PUT", path + "?ttlMs=600000", "one", "If-None-Match", "*");
                    assertThat(put.header("Pando-Group")).isEqualTo(group);
                    assertThat(map.get(keyIn(group)).orElseThrow().bytes())
                            .asString(UTF_8)
                            .isEqualTo("one");
                    assertThat(map.get(keyIn(group)).orElseThrow().expiryMs()).isPresent();

                    String tags = "\"999\", " + put.header("ETag");
                    assertThat(client.send("PUT", path, "two", "If-Match", tags).status())
                            .isEqualTo(200);
                    assertThat(problem(client.send("DELETE", path, "", "If-Match", tags)))
                            .isEqualTo("412 version-mismatch");
                    assertThat(client.get(path).text()).isEqualTo("two");
                    assertThat(client.send("DELETE", path, "").status()).isEqualTo(204);
                    assertThat(map.get(keyIn(group))).isEmpty();
                }
            }
            String path = "/map/" + keyIn(HERE);
            assertThat(problem(client.send("PUT", path, "v", "Idempotency-Key", "a/1")))
                    .isEqualTo("409 not-served");
            assertThat(problem(client.get(path, "Accept", Exchange.EVENTS))).isEqualTo("409 not-served");
        }
    }

    @Test
    void aMissingShardIsNotAMissingKeyAndIsFoundOnceItExists() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 2)) {
            Client client = hosts.client(0);
            String path = "/map/" + keyIn(HERE);
            assertThat(problem(client.get(path))).isEqualTo("503 shard-not-found");

            hosts.create(HERE, 0);
            assertThat(client.send("PUT", path, "v").status()).isEqualTo(200);

            hosts.host(0).delete(HERE);
            assertThat(problem(client.get(path))).isEqualTo("503 shard-not-found");
            hosts.create(HERE, 0);
            assertThat(problem(client.get(path))).isEqualTo("404 no-value");
        }
    }

    @Test
    void theFirstRequestReachesAShardThatWasCreatedAgain() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 2)) {
            Client client = hosts.client(0);
            String path = "/map/" + keyIn(HERE);
            hosts.create(HERE, 0);
            assertThat(client.send("PUT", path, "old").status()).isEqualTo(200);

            hosts.host(0).delete(HERE);
            hosts.create(HERE, 0);
            assertThat(client.send("PUT", path, "new", "If-None-Match", "*").status())
                    .isEqualTo(200);

            hosts.host(0).delete(HERE);
            hosts.create(HERE, 0);
            assertThat(IntStream.range(0, 8)
                            .mapToObj(request -> CompletableFuture.supplyAsync(
                                    () -> problem(client.get(path)), task -> new Thread(task).start()))
                            .toList())
                    .map(CompletableFuture::join)
                    .containsOnly("404 no-value");
        }
    }

    @Test
    void aRetiredHostDoesNotHideThatAShardWasCreatedAgain() {
        try (ServedHosts hosts = new ServedHosts(dir, 2, 2)) {
            Client client = hosts.client(0);
            String path = "/map/" + keyIn(HERE);
            hosts.create(HERE, 0, 1);
            assertThat(client.send("PUT", path, "old").status()).isEqualTo(200);
            hosts.host(1).member(HERE).orElseThrow().leave();
            hosts.host(1).close();
            assertThat(client.get(path).text()).isEqualTo("old");

            hosts.host(0).delete(HERE);
            hosts.create(HERE, 0);

            assertThat(problem(client.get(path))).isEqualTo("404 no-value");
        }
    }

    @Test
    void aReadThatTimesOutHasChangedNothing() {
        try (ServedHosts hosts = new ServedHosts(dir, 2, 2, options -> options.timeout(Duration.ofSeconds(1)))) {
            hosts.create(HERE, 0, 1);
            hosts.host(1).close();

            Client.Response response = hosts.client(0).get("/groups/" + HERE + "/map/" + keyIn(HERE));

            assertThat(problem(response)).isEqualTo("504 outcome-unknown");
            assertThat(List.of("detail", "whatToDo", "mayHaveTakenEffect"))
                    .map(field -> response.json().path(field).asText())
                    .containsExactly(
                            "The request timed out after 1 s. It has changed nothing.",
                            "Retry. If the error persists, check that a majority of the voters is running.",
                            "false");
        }
    }

    @Test
    void aShardRejectsTheKeysOfAnotherButDeletesThem() {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 2)) {
            ReplicatedMap stored = ReplicatedMap.of(hosts.create(HERE, 0), "data");
            Client client = hosts.client(0);
            String keys = "/groups/" + HERE + "/map/";
            String transaction = "{\"put\": [{\"key\": \"%s\", \"value\": \"v\"}, {\"key\": \"%s\", \"value\": \"v\"}]}"
                    .formatted(keyIn(HERE), keyIn(THERE));

            for (Client.Response response : List.of(
                    client.send("PUT", keys + keyIn(THERE), "v"),
                    client.post("/groups/" + HERE + "/transaction", Exchange.JSON, transaction))) {
                assertThat(problem(response)).isEqualTo("400 invalid-request");
                assertThat(response.json().path("detail").asText())
                        .startsWith("The key '" + keyIn(THERE) + "' belongs to shard '" + THERE + "', not to '" + HERE);
            }
            assertThat(stored.size()).isZero();

            stored.put(keyIn(THERE), new byte[1]);
            assertThat(client.send("DELETE", keys + keyIn(THERE), "").status()).isEqualTo(204);
            assertThat(client.send("PUT", keys + keyIn(HERE), "v").status()).isEqualTo(200);
        }
    }

    @Test
    void aStoppedShardTimesOutWithoutEffectWhileTheOthersServe() {
        Duration timeout = Duration.ofSeconds(5); // the running shard must respond within it, even after a stall
        try (ServedHosts hosts = new ServedHosts(dir, 1, 2, options -> options.timeout(timeout))) {
            hosts.create(HERE, 0);
            hosts.create(THERE, 0).close();
            Client client = hosts.client(0);

            Client.Response response = client.send("PUT", "/map/" + keyIn(THERE), "v");

            assertThat(problem(response)).isEqualTo("503 no-leader");
            assertThat(response.json().path("mayHaveTakenEffect").asBoolean(true))
                    .isFalse();
            assertThat(client.send("PUT", "/map/" + keyIn(HERE), "v").status()).isEqualTo(200);
        }
    }

    @Test
    void connectingIsRetriedAndTheClientIsClosedWithTheServer() {
        AtomicBoolean fails = new AtomicBoolean(true);
        List<PandoClient> opened = new CopyOnWriteArrayList<>();
        try (ServedHosts hosts = new ServedHosts(dir, 1, 2)) {
            hosts.create(HERE, 0);
            HttpOptions options = HttpServer.options()
                    .map(new ServedMap("data"))
                    .shards(2, () -> {
                        if (fails.getAndSet(false)) {
                            throw new NoLeaderException("not yet");
                        }
                        opened.add(PandoClient.connect(hosts.host(0).address()));
                        return opened.get(0);
                    });
            try (HttpServer server = options.start(hosts.host(0), ":0")) {
                assertThat(List.of(1, 2, 3))
                        .map(attempt -> problem(new Client(server).get("/map/" + keyIn(HERE))))
                        .containsExactly("503 no-leader", "404 no-value", "404 no-value");
            }
            assertThat(opened).singleElement().asString().endsWith(", closed]");
        }
    }
}
