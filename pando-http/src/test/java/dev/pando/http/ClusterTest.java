package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends requests through each of three members, also during leadership transfers. */
@Tag("real-clock")
@Tag("extended")
class ClusterTest {
    private static ServedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new ServedCluster(3, false);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void anAppendThroughAFollowerReachesAllMembers() {
        int follower = (cluster.leader() + 1) % 3;
        JsonNode appended = cluster.client(follower)
                .postJson("/log", "{\"payload\": \"to all\"}")
                .json();

        for (int i = 0; i < 3; i++) {
            try (Client.Stream stream = cluster.client(i)
                    .follow("/log?limit=1&from=" + appended.get("index").asLong())) {
                assertThat(stream.next().data().get("payload").asText()).isEqualTo("to all");
            }
        }
    }

    @Test
    void aRetryThroughAnotherMemberAfterAChangeOfLeaderTakesEffectOnce() {
        int leader = cluster.leader();
        String session = cluster.client(leader)
                .send("POST", "/sessions", "")
                .json()
                .get("session")
                .asText();
        Client.Response first = number(cluster.client(leader), session, 1, "once");

        Client.Response transferred = cluster.client(leader).postJson("/leadership", "{}");
        assertThat(transferred.status()).as(transferred.text()).isEqualTo(200);
        assertThat(transferred.json().get("leader").asText())
                .isNotEqualTo(cluster.member(leader).self().id().toString());

        for (int i = 0; i < 3; i++) {
            assertThat(number(cluster.client(i), session, 1, "once").json()).isEqualTo(first.json());
        }
        assertThat(number(cluster.client(leader), session, 2, "twice").status()).isEqualTo(200);
        assertThat(payloads(cluster.client(leader), first.json().get("index").asLong()))
                .containsExactly("once", "twice");
    }

    private static Client.Response number(Client client, String session, int number, String payload) {
        return client.postJson("/log", "{\"payload\": \"" + payload + "\"}", "Idempotency-Key", session + "/" + number);
    }

    private static List<String> payloads(Client client, long from) {
        return client.get("/log?from=" + from).lines().stream()
                .filter(entry -> entry.has("payload"))
                .map(entry -> entry.get("payload").asText())
                .toList();
    }

    @Test
    void sequenceNumbersAreCommittedInOrderAcrossMembers() {
        String session = cluster.client(0)
                .send("POST", "/sessions", "")
                .json()
                .get("session")
                .asText();
        CompletableFuture<Client.Response> second =
                CompletableFuture.supplyAsync(() -> number(cluster.client(1), session, 2, "b"));
        Client.Response first = number(cluster.client(2), session, 1, "a");

        long index = first.json().get("index").asLong();
        assertThat(second.join().json().get("index").asLong()).isGreaterThan(index);
    }

    @Test
    void streamedLinesAreAppendedOnceAndInOrderAcrossALeadershipTransfer() {
        int leader = cluster.leader();
        int follower = (leader + 1) % 3;
        List<String> payloads =
                IntStream.range(0, 20_000).mapToObj(i -> "line " + i).toList();
        String body = payloads.stream()
                .map(payload -> "{\"payload\": \"" + payload + "\"}")
                .collect(Collectors.joining("\n"));
        CompletableFuture<Client.Response> response = CompletableFuture.supplyAsync(
                () -> cluster.client(follower).post("/log", "application/x-ndjson", body));
        List<String> seen = new ArrayList<>();
        try (Client.Stream stream = cluster.client((leader + 2) % 3).follow("/log?from=1")) {
            while (!seen.contains("line 0")) {
                add(seen, stream.next());
            }
            Client.Response transferred = cluster.client(follower).postJson("/leadership", "{}");
            assertThat(transferred.status()).as(transferred.text()).isEqualTo(200);
            while (!seen.get(seen.size() - 1).equals("line 19999")) {
                add(seen, stream.next());
            }
        }

        assertThat(response.join().json().get("count").asInt()).isEqualTo(20_000);
        assertThat(seen.stream().filter(payload -> payload.startsWith("line ")).toList())
                .isEqualTo(payloads);
    }

    private static void add(List<String> seen, Client.Event event) {
        assertThat(event.type()).as(event.data().toString()).isEqualTo("message");
        if (event.data().has("payload")) {
            seen.add(event.data().get("payload").asText());
        }
    }
}
