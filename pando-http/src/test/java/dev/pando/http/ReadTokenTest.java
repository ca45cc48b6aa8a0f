package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.access.InvalidTokenTracker;
import dev.pando.http.request.Route;
import dev.pando.recipes.ReplicatedMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The read-only token. {@link HttpsTest} combines it with certificates. */
@Tag("real-clock")
@Tag("extended")
class ReadTokenTest {
    private static final String FULL = "full-0123456789abcdef";
    private static final String READ = "read-0123456789abcdef";
    private static final String[] AS_FULL = {"Authorization", "Bearer " + FULL};
    private static final String[] AS_READER = {"Authorization", "Bearer " + READ};

    private static Member member;
    private static HttpServer server;
    private static Client client;

    @BeforeAll
    static void start() {
        ServedMap map = new ServedMap("settings");
        member = map.register(RecipeServer.register(Raft.options().ephemeral())).start(":0");
        HttpOptions options = RecipeServer.OPTIONS.readToken(READ).token(FULL);
        server = options.map(map).metrics(() -> "").start(member, ":0");
        client = new Client(server);
    }

    @AfterAll
    static void stop() {
        server.close();
        member.close();
    }

    private static String outcome(Client.Response response) {
        return response.status() + " " + response.header("Pando-Access");
    }

    @Test
    void everyRouteIsAllowedExactlyIfItChangesNothing() {
        String id = member.self().id().toString(); // also serves as a key and as the name of a lock
        ReplicatedMap.of(member, "settings").put(id, new byte[0]);
        long lastIndex = member.status().lastIndex();
        Map<String, String> expected = new TreeMap<>();
        Map<String, String> actual = new TreeMap<>();

        for (Route route : server.routes()) {
            if (route.isOpen()) {
                assertThat(route.method())
                        .as("%s needs no credential", route.path())
                        .isEqualTo("GET");
                continue;
            }
            if (route.path().startsWith("/services/")) {
                continue; // a query is a POST; see readTokenRunsQueriesButNoCommandAndNoScan
            }
            String parameter =
                    Map.of("/queues/", "jobs", "/counters/", "visits").getOrDefault(route.prefix(), id);
            String path = route.prefix() + (route.hasParameter() ? parameter : "") + route.suffix();
            for (String method : route.methods()) {
                String name = method + " " + route.path();
                expected.put(name, List.of("GET", "HEAD").contains(method) ? "200 read" : "403 read");
                actual.put(name, outcome(client.send(method, path, "", AS_READER)));
            }
        }

        assertThat(actual)
                .isEqualTo(expected)
                .containsKeys("GET /metrics", "POST /transaction", "DELETE /members/{id}");
        assertThat(member.status().lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void aDeniedWriteSaysWhy() {
        Client.Response denied = client.send("PUT", "/map/denied", "v", AS_READER);

        assertThat(denied.json()).isEqualTo(Client.json("""
                {"type": "/problems/read-only", "title": "The token is read-only", "status": 403,
                 "detail": "The read-only token allows only GET, HEAD and queries, not PUT /map/{key}.",
                 "whatToDo": "Send the full token or, with TLS, only a client certificate.",
                 "mayHaveTakenEffect": false, "role": "write", "resource": "*/settings"}"""));
        assertThat(denied.header("WWW-Authenticate")).isEqualTo("Bearer error=\"insufficient_scope\"");
        assertThat(outcome(client.get("/map/denied", AS_READER))).isEqualTo("404 read");
    }

    @Test
    void aReaderCanWatchWhatTheFullTokenWrites() {
        try (Client.Stream stream = client.follow("/map?prefix=watched", AS_READER)) {
            assertThat(outcome(client.send("PUT", "/map/watched", "v", AS_FULL)))
                    .isEqualTo("200 full");

            assertThat(stream.next().data().get("value").asText()).isEqualTo("v");
        }
    }

    @Test
    void theReadTokenAloneClosesWritesOnLoopback() {
        try (HttpServer open = HttpServer.start(member, ":0");
                HttpServer readOnly = HttpServer.options().readToken(READ).start(member, ":0")) {
            Client caller = new Client(readOnly);

            assertThat(outcome(new Client(open).get("/status"))).isEqualTo("200 full");
            assertThat(outcome(caller.get("/status"))).isEqualTo("401 ");
            assertThat(outcome(caller.send("POST", "/sessions", ""))).isEqualTo("401 ");
            assertThat(outcome(caller.send("POST", "/sessions", "", AS_FULL))).isEqualTo("401 ");
            assertThat(caller.send("POST", "/sessions", "", AS_READER).text())
                    .contains("/problems/read-only", "--http-token-file");
        }
    }

    @Test
    void theReadTokenIsNeitherCountedAsInvalidNorRateLimited() {
        try (HttpServer own = HttpServer.options().readToken(READ).start(member, ":0")) {
            Client caller = new Client(own);
            for (int i = 0; i < InvalidTokenTracker.MAX_WRONG; i++) {
                assertThat(outcome(caller.send("POST", "/sessions", "", AS_READER)))
                        .isEqualTo("403 read");
                assertThat(outcome(caller.get("/status", AS_FULL))).isEqualTo("401 ");
            }

            assertThat(outcome(caller.get("/status", AS_READER))).isEqualTo("200 read");
        }
    }

    @Test
    void theTokenMustBeWellFormedAndDifferFromTheFullToken() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpServer.options().token(FULL).readToken(FULL))
                .withMessageContaining("are the same");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpServer.options().readToken(READ).token(READ))
                .withMessageContaining("are the same");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpServer.options().readToken("short"))
                .withMessageContaining("16 to 1000");
    }
}
