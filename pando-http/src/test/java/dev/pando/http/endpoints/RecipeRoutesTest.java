package dev.pando.http.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Host;
import dev.pando.Raft;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.http.RecipeServer;
import dev.pando.http.request.Exchange;
import dev.pando.recipes.QueueStatus;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks, elections, queues and counters over HTTP. JSON is written with single quotes. */
@Tag("real-clock")
@Tag("extended")
class RecipeRoutesTest {
    private static final String ACQUIRE_AS_ANN = "{'owner': 'ann', 'leaseMs': 600000}";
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

    /** Posts a request. Returns its status and, for an error, the problem's name, as in "409 lock-held". */
    private String outcome(String path, String json, String... headers) {
        Client.Response response = post(path, json, headers);
        if (response.status() < 400) {
            return String.valueOf(response.status());
        }
        String problem = response.json().get("type").asText().replace("/problems/", "");
        return response.status() + " " + problem;
    }

    private JsonNode get(String path) {
        return served.client.get(path).json();
    }

    private static JsonNode json(String text) {
        return Client.json(text.replace('\'', '"'));
    }

    /** Returns a request body with the token of an acquired lock or a taken item. */
    private static String tokenBody(JsonNode lease) {
        return "{'token': " + lease.get("token") + "}";
    }

    private static String tokenBody(JsonNode lease, String field, long value) {
        return "{'token': " + lease.get("token") + ", '" + field + "': " + value + "}";
    }

    /** Sends a request on a new connection, from which {@link #response} reads the result. */
    private Socket begin(String path, String json) throws IOException {
        Socket socket = new Socket("localhost", served.server.uri().getPort());
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        RecipeServer.send(socket, path, json.replace('\'', '"'));
        return socket;
    }

    /** Starts to wait for the lock "l", and returns once the lock has {@code position} waiters. */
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
        JsonNode held = post("/elections/l/campaign", ACQUIRE_AS_ANN).json();
        assertThat(get("/elections/l").get("holder")).isEqualTo(held);
        assertThat(outcome("/locks/l/acquire", ACQUIRE_AS_ANN)).isEqualTo("409 lock-held");
        assertThat(outcome("/locks/l/acquire", "{'owner': 'b', 'leaseMs': 100, 'waitMs': 20}"))
                .isEqualTo("409 lock-held");
        assertThat(outcome("/locks/l/release", "{'token': 1}")).isEqualTo("409 lease-lost");
        assertThat(outcome("/locks/l/renew", tokenBody(held, "leaseMs", 90000))).isEqualTo("204");
        assertThat(outcome("/elections/l/resign", tokenBody(held))).isEqualTo("204");
        assertThat(outcome("/locks/l/renew", tokenBody(held, "leaseMs", 90000))).isEqualTo("409 lease-lost");

        // A held lock whose name starts with "l" must not be mistaken for "l".
        post("/locks/longer/acquire", ACQUIRE_AS_ANN);
        assertThat(get("/locks/l")).isEqualTo(json("{'name': 'l', 'holder': null, 'waiting': 0, 'waiters': []}"));
    }

    @Test
    void namesAreTextAndAreListedInPages() {
        List<String> names = List.of("..", "<b>%\n", "a/../b", "a/acquire", "ü?#😀");
        for (String name : names) {
            String path = "/locks/" + URLEncoder.encode(name, UTF_8).replace(".", "%2E");
            JsonNode held = post(path + "/acquire", ACQUIRE_AS_ANN).json();
            assertThat(get(path).get("holder")).as(name).isEqualTo(held);
        }
        assertThat(get("/locks").findValuesAsText("name")).isEqualTo(names);
        assertThat(get("/locks?prefix=a&limit=1").get("more").asBoolean()).isTrue();
        assertThat(get("/locks?prefix=a&limit=1&after=a/../b"))
                .isEqualTo(json("{'locks': [" + get("/locks/a%2Facquire") + "], 'more': false}"));
    }

    @Test
    void waitersAreBoundedAndKeepTheirPlacesWhenAHoldersLeaseExpires() throws IOException {
        JsonNode held = post("/locks/l/acquire", ACQUIRE_AS_ANN).json();
        try (Socket first = joinLine("b", 1);
                Socket second = joinLine("c", 2);
                Socket third = joinLine("d", 3)) {
            // A token is the log index at which its owner began to wait. A waiter that rejoined would get a later one.
            long lastPlace = served.member.status().lastIndex();
            assertThat(get("/locks/l").get("waiters")).isEqualTo(json("['b', 'c', 'd']"));
            assertThat(outcome("/queues/jobs/take", WAITING_TAKE)).isEqualTo("503 overloaded");
            for (Socket next : List.of(first, second, third)) {
                post("/locks/l/renew", tokenBody(held, "leaseMs", 1)); // lets the lease expire
                long previous = held.get("token").asLong();
                held = response(next);
                assertThat(held.get("token").asLong()).isBetween(previous + 1, lastPlace);
                assertThat(held.get("expiresAtMs").asLong()).isGreaterThan(600_000);
            }
        }
        assertThat(served.server.followers()).isZero();
    }

    /** The second request can succeed only when the first one's lease has expired. */
    @Test
    void theServerDoesNotRenewALock() {
        String request = "{'owner': 'ann', 'leaseMs': 100, 'waitMs': 600000}";
        assertThat(outcome("/locks/l/acquire", request)).isEqualTo("200");
        assertThat(outcome("/locks/l/acquire", request)).isEqualTo("200");
    }

    @Test
    void aLockGrantedToADisconnectedWaiterPassesToTheNext() throws IOException {
        JsonNode held = post("/locks/l/acquire", ACQUIRE_AS_ANN).json();
        Socket gone = joinLine("gone", 1);
        try (Socket next = joinLine("next", 2)) {
            gone.close();
            post("/locks/l/release", tokenBody(held));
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
    void pipelinedBytesDoNotHideAWaitersDisconnect() throws IOException {
        try (Socket gone = begin("/queues/jobs/take", WAITING_TAKE)) {
            String largerThanTheInputBuffer = " ".repeat(6_000);
            RecipeServer.send(gone, "/queues/jobs/take", largerThanTheInputBuffer);
            gone.shutdownOutput();
            served.jobs.offer(new byte[0]);
            assertThat(response(gone).path("type").asText()).isEqualTo("/problems/not-done");
        }
    }

    @Test
    void closingTheServerEndsItsWaits() throws IOException {
        post("/locks/l/acquire", ACQUIRE_AS_ANN);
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
        JsonNode delayed = post("/queues/jobs/take", TAKE).json();
        post("/queues/jobs/give-back", tokenBody(delayed, "delayMs", 600000));
        JsonNode taken = post("/queues/jobs/take", TAKE).json();
        post("/queues/jobs/limit-deliveries", "{'deliveryLimit': 1}");
        JsonNode dead = post("/queues/jobs/take", TAKE).json();
        post("/queues/jobs/give-back", tokenBody(dead));
        assertThat(get("/queues/jobs"))
                .isEqualTo(
                        json(
                                "{'name': 'jobs', 'ready': 1, 'taken': 1, 'delayed': 1, 'deadLetters': 1, 'deliveryLimit': 1}"));
        assertThat(get("/queues/jobs/dead-letters").findValuesAsText("payload")).containsExactly("item 2");

        assertThat(outcome("/queues/jobs/renew", tokenBody(taken, "leaseMs", 90000)))
                .isEqualTo("204");
        assertThat(outcome("/queues/jobs/done", tokenBody(taken))).isEqualTo("204");
        assertThat(outcome("/queues/jobs/done", tokenBody(taken))).isEqualTo("409 lease-lost");
        assertThat(outcome("/queues/jobs/requeue", "{'id': " + dead.get("id") + "}"))
                .isEqualTo("204");
        assertThat(outcome("/queues/jobs/discard", "{'id': " + dead.get("id") + "}"))
                .isEqualTo("404 not-found");
        // Two items are ready, and one is still delayed.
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
        record Write(String path, String body) {}
        List<Write> writes = List.of(
                new Write("/counters/visits/add", "{'delta': 1}"),
                new Write("/counters/visits/add", "{'delta': 2}"),
                new Write("/queues/jobs/offer", "{'payload': 'a'}"),
                new Write("/queues/jobs/take", TAKE),
                new Write("/locks/l/acquire", ACQUIRE_AS_ANN),
                new Write("/transaction", "{'delete': ['k']}"));

        for (int number = 1; number <= writes.size(); number++) {
            Write original = writes.get(number - 1);
            String[] key = {SessionEndpoints.HEADER, session + "/" + number};
            JsonNode first = post(original.path(), original.body(), key).json();

            for (Write later : writes) {
                String expected = later.equals(original) ? "200" : "422 key-reused";
                assertThat(outcome(later.path(), later.body(), key))
                        .as("%s after %s", later, original)
                        .isEqualTo(expected);
            }
            assertThat(served.client.send("PUT", "/map/k", "v", key).status()).isEqualTo(422);
            assertThat(post(original.path(), original.body(), key).json()).isEqualTo(first);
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

            assertThat(acquireProblem(client, "/groups/a")).isEmpty();
            assertThat(acquireProblem(client, "/groups/b")).isEmpty();
            assertThat(acquireProblem(client, "/groups/a")).isEqualTo("/problems/lock-held");
            assertThat(acquireProblem(client, "/groups/raw")).isEqualTo("/problems/not-served");
            assertThat(acquireProblem(client, "")).isEqualTo("/problems/not-found");
        }
    }

    /** Tries to acquire the lock "l" below a path. Returns the problem's type, which is empty after a success. */
    private static String acquireProblem(Client client, String groupPath) {
        Client.Response response = client.postJson(groupPath + "/locks/l/acquire", ACQUIRE_AS_ANN.replace('\'', '"'));
        return response.json().path("type").asText();
    }
}
