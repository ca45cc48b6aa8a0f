package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Host;
import dev.pando.Raft;
import dev.pando.recipes.QueueStatus;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks, elections, queues and counters over HTTP. JSON is written with single quotes. */
@Tag("real-clock")
class RecipeRoutesTest {
    private static final String ANN = "{'owner': 'ann', 'leaseMs': 600000}";
    private static final String TAKE = "{'leaseMs': 600000}";
    private static final String WAITING_TAKE = "{'leaseMs': 600000, 'waitMs': 600000}";
    private static final int MAX_WAITING = 3;

    private final RecipeServer served = new RecipeServer(RecipeServer.OPTIONS.maxFollowers(MAX_WAITING));

    @AfterEach
    void stop() {
        served.close();
    }

    private Client.Response post(String path, String json, String... headers) {
        return served.client.postJson(path, json.replace('\'', '"'), headers);
    }

    private String outcome(String path, String json, String... headers) {
        Client.Response answer = post(path, json, headers);
        return answer.status()
                + (answer.status() < 400
                        ? ""
                        : answer.json().get("type").asText().replace("/problems/", " "));
    }

    private JsonNode get(String path) {
        return served.client.get(path).json();
    }

    private static JsonNode json(String text) {
        return Client.json(text.replace('\'', '"'));
    }

    private static String token(JsonNode lease, String more) {
        return "{'token': " + lease.get("token") + more + "}";
    }

    private Socket begin(String path, String json) throws IOException {
        Socket socket = new Socket("localhost", served.server.uri().getPort());
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        RecipeServer.send(socket, path, json.replace('\'', '"'));
        return socket;
    }

    private Socket joinLine(String owner, int position) throws IOException {
        Socket socket = begin("/locks/l/acquire", "{'owner': '" + owner + "', 'leaseMs': 600000, 'waitMs': 600000}");
        served.awaitWaiters(position);
        return socket;
    }

    private static JsonNode response(Socket socket) throws IOException {
        String text = new String(socket.getInputStream().readAllBytes(), UTF_8);
        return Client.json(text.substring(text.indexOf("\r\n\r\n")));
    }

    @Test
    void onlyTheHoldersTokenRenewsAndReleases() {
        JsonNode held = post("/elections/l/campaign", ANN).json();
        assertThat(get("/elections/l").get("holder")).isEqualTo(held);
        assertThat(outcome("/locks/l/acquire", ANN)).isEqualTo("409 lock-held");
        assertThat(outcome("/locks/l/acquire", "{'owner': 'b', 'leaseMs': 100, 'waitMs': 20}"))
                .isEqualTo("409 lock-held");
        assertThat(outcome("/locks/l/release", "{'token': 1}")).isEqualTo("409 lease-lost");
        assertThat(outcome("/locks/l/renew", token(held, ", 'leaseMs': 90000"))).isEqualTo("204");
        assertThat(outcome("/elections/l/resign", token(held, ""))).isEqualTo("204");
        assertThat(outcome("/locks/l/renew", token(held, ", 'leaseMs': 90000"))).isEqualTo("409 lease-lost");
        post("/locks/longer/acquire", ANN);
        assertThat(get("/locks/l")).isEqualTo(json("{'name': 'l', 'holder': null, 'waiting': 0, 'waiters': []}"));
    }

    @Test
    void namesAreTextAndAreListedInPages() {
        List<String> names = List.of("..", "<b>%\n", "a/../b", "a/acquire", "ü?#😀");
        for (String name : names) {
            String path = "/locks/" + URLEncoder.encode(name, UTF_8).replace(".", "%2E");
            JsonNode held = post(path + "/acquire", ANN).json();
            assertThat(get(path).get("holder")).as(name).isEqualTo(held);
        }
        assertThat(get("/locks").findValuesAsText("name")).isEqualTo(names);
        assertThat(get("/locks?prefix=a&limit=1").get("more").asBoolean()).isTrue();
        assertThat(get("/locks?prefix=a&limit=1&after=a/../b"))
                .isEqualTo(json("{'locks': [" + get("/locks/a%2Facquire") + "], 'more': false}"));
    }

    @Test
    void waitersAreBoundedAndKeepTheirPlacesWhenAHoldersLeaseExpires() throws IOException {
        JsonNode held = post("/locks/l/acquire", ANN).json();
        try (Socket first = joinLine("b", 1);
                Socket second = joinLine("c", 2);
                Socket third = joinLine("d", 3)) {
            long lastPlace = served.member.status().lastIndex();
            assertThat(get("/locks/l").get("waiters")).isEqualTo(json("['b', 'c', 'd']"));
            assertThat(outcome("/queues/jobs/take", WAITING_TAKE)).isEqualTo("503 overloaded");
            for (Socket next : List.of(first, second, third)) {
                post("/locks/l/renew", token(held, ", 'leaseMs': 1"));
                long previous = held.get("token").asLong();
                held = response(next);
                assertThat(held.get("token").asLong()).isBetween(previous + 1, lastPlace);
                assertThat(held.get("expiresAtMs").asLong()).isGreaterThan(600_000);
            }
        }
        assertThat(served.server.followers()).isZero();
    }

    @Test
    void theServerDoesNotRenewALock() {
        String request = "{'owner': 'ann', 'leaseMs': 100, 'waitMs': 600000}";
        assertThat(outcome("/locks/l/acquire", request)).isEqualTo("200");
        assertThat(outcome("/locks/l/acquire", request)).isEqualTo("200");
    }

    @Test
    void aLockGrantedToADisconnectedWaiterPassesToTheNext() throws IOException {
        JsonNode held = post("/locks/l/acquire", ANN).json();
        Socket gone = joinLine("gone", 1);
        try (Socket next = joinLine("next", 2)) {
            gone.close();
            post("/locks/l/release", token(held, ""));
            assertThat(response(next).get("owner").asText()).isEqualTo("next");
        }
    }

    @Test
    void anItemTakenForADisconnectedWaiterReturnsUncounted() throws IOException {
        served.jobs.limitDeliveries(1);
        try (Socket gone = begin("/queues/jobs/take", WAITING_TAKE)) {
            gone.shutdownOutput();
            served.jobs.offer(new byte[0]);
            assertThat(response(gone).path("type").asText()).isEqualTo("/problems/not-done");
        }
        assertThat(post("/queues/jobs/take", WAITING_TAKE).json().get("takes").asInt())
                .isEqualTo(1);
    }

    @Test
    void closingTheServerEndsItsWaits() throws IOException {
        post("/locks/l/acquire", ANN);
        try (Socket waiter = joinLine("b", 1)) {
            served.server.close();
            assertThat(response(waiter).get("type").asText()).isEqualTo("/problems/closed");
            served.awaitWaiters(0);
        }
    }

    @Test
    void itemsPassThroughEveryState() {
        assertThat(outcome("/queues/jobs/take", "{'leaseMs': 1, 'waitMs': 20}")).isEqualTo("204");
        IntStream.range(0, 4).forEach(i -> served.client.post("/queues/jobs/offer", Exchange.BYTES, "item " + i));
        post("/queues/jobs/give-back", token(post("/queues/jobs/take", TAKE).json(), ", 'delayMs': 600000"));
        JsonNode taken = post("/queues/jobs/take", TAKE).json();
        post("/queues/jobs/limit-deliveries", "{'deliveryLimit': 1}");
        JsonNode dead = post("/queues/jobs/take", TAKE).json();
        post("/queues/jobs/give-back", token(dead, ""));
        assertThat(get("/queues/jobs"))
                .isEqualTo(
                        json(
                                "{'name': 'jobs', 'ready': 1, 'taken': 1, 'delayed': 1, 'deadLetters': 1, 'deliveryLimit': 1}"));
        assertThat(get("/queues/jobs/dead-letters").findValuesAsText("payload")).containsExactly("item 2");

        assertThat(outcome("/queues/jobs/renew", token(taken, ", 'leaseMs': 90000")))
                .isEqualTo("204");
        assertThat(outcome("/queues/jobs/done", token(taken, ""))).isEqualTo("204");
        assertThat(outcome("/queues/jobs/done", token(taken, ""))).isEqualTo("409 lease-lost");
        assertThat(outcome("/queues/jobs/requeue", "{'id': " + dead.get("id") + "}"))
                .isEqualTo("204");
        assertThat(outcome("/queues/jobs/discard", "{'id': " + dead.get("id") + "}"))
                .isEqualTo("404 not-found");
        assertThat(served.jobs.status()).isEqualTo(new QueueStatus(2, 0, 1, 0, 1));
    }

    @Test
    void countersKeepAll64Bits() {
        assertThat(post("/counters/visits/add", "{'delta': '9223372036854775807'}")
                        .json())
                .isEqualTo(
                        json("{'name': 'visits', 'value': 9223372036854775807, 'valueText': '9223372036854775807'}"));
        assertThat(outcome("/counters/visits/add", "{'delta': 1}")).isEqualTo("409 rejected");
        String swap = "{'expected': 9223372036854775807, 'value': -5}";
        assertThat(outcome("/counters/visits/compare-and-set", swap)).isEqualTo("204");
        assertThat(outcome("/counters/visits/compare-and-set", swap)).isEqualTo("412 value-mismatch");
        assertThat(get("/counters").at("/counters/0/value").asLong()).isEqualTo(-5);
    }

    @Test
    void aRetryTakesEffectOnceAndAnyOtherUseOfItsKeyIsRejected() {
        String session = post("/sessions", "").json().get("session").asText();
        String[][] writes = {
            {"/counters/visits/add", "{'delta': 1}"},
            {"/counters/visits/add", "{'delta': 2}"},
            {"/queues/jobs/offer", "{'payload': 'a'}"},
            {"/queues/jobs/take", TAKE},
            {"/locks/l/acquire", ANN},
            {"/transaction", "{'delete': ['k']}"}
        };
        for (int i = 0; i < writes.length; i++) {
            String[] key = {SessionEndpoints.HEADER, session + "/" + (i + 1)};
            JsonNode first = post(writes[i][0], writes[i][1], key).json();
            for (int j = 0; j < writes.length; j++) {
                assertThat(outcome(writes[j][0], writes[j][1], key))
                        .as("%d after %d", j, i)
                        .isEqualTo(i == j ? "200" : "422 key-reused");
            }
            assertThat(served.client.send("PUT", "/map/k", "v", key).status()).isEqualTo(422);
            assertThat(post(writes[i][0], writes[i][1], key).json()).isEqualTo(first);
        }
        assertThat(get("/counters/visits").get("value").asLong()).isEqualTo(3);
    }

    @Test
    void invalidRequestsWriteNothing() {
        for (String delta : List.of("1.5", "1e30", "9223372036854775808", "null", "[1]", "'x'", "1, 'other': 1")) {
            assertThat(outcome("/counters/visits/add", "{'delta': " + delta + "}"))
                    .as(delta)
                    .isEqualTo("400 invalid-request");
        }
        for (String body : List.of(
                "",
                TAKE,
                "{'owner': 1, 'leaseMs': 1}",
                "{'owner': '', 'leaseMs': 0}",
                "{'owner': '', 'leaseMs': 99, 'waitMs': 1}")) {
            assertThat(outcome("/locks/l/acquire", body)).as(body).isEqualTo("400 invalid-request");
        }
        assertThat(outcome("/queues/jobs/offer", "")).isEqualTo("400 invalid-request");
        assertThat(outcome("/queues/jobs/offer", "{'payload': '" + "x".repeat(1 << 20) + "'}"))
                .isEqualTo("413 too-large");
        assertThat(outcome("/queues/visits/take", TAKE)).isEqualTo("409 not-served");
        assertThat(get("/counters/visits").get("value").asLong()).isZero();
        assertThat(get("/locks").get("locks")).isEmpty();
        assertThat(served.jobs.size()).isZero();
    }

    @Test
    void quotasAndRetirementAreReported() {
        served.locks.quota().set(1);
        served.jobs.quota().set(1);
        assertThat(outcome("/locks/l/acquire", "{'owner': '', 'leaseMs': 600000, 'waitMs': 600000}"))
                .isEqualTo("507 quota-exceeded");
        assertThat(outcome("/queues/jobs/offer", "{'payload': ''}")).isEqualTo("507 quota-exceeded");
        post("/retirement", "{'machine': 'jobs'}");
        assertThat(outcome("/queues/jobs/take", WAITING_TAKE)).isEqualTo("409 not-done");
        assertThat(get("/queues").at("/unavailable/0/trouble").asText()).contains("retired");
    }

    @Test
    void aRecipeThatIsNotRegisteredFailsTheStart() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpServer.options().queues(List.of("visits")).start(served.member, ":0"))
                .withMessageContaining("visits");
    }

    @Test
    void aHostServesTheRecipesThatEachGroupHas() {
        try (Host host = Raft.options()
                        .ephemeral()
                        .host(
                                ":0",
                                group -> group.equals("raw") ? Raft.options() : RecipeServer.register(Raft.options()));
                HttpServer server = RecipeServer.OPTIONS.start(host, ":0")) {
            List.of("a", "b", "raw").forEach(host::start);
            Client client = new Client(server);
            assertThat(Stream.of("/groups/a", "/groups/b", "/groups/a", "/groups/raw", "")
                            .map(group -> client.postJson(group + "/locks/l/acquire", ANN.replace('\'', '"'))
                                    .json()
                                    .path("type")
                                    .asText()))
                    .containsExactly("", "", "/problems/lock-held", "/problems/not-served", "/problems/not-found");
        }
    }
}
