package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.Shop.Email;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.testkit.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls three instances over HTTP. The JSON in this class has single quotes in place of double ones. */
@Tag("real-clock")
class ShopOverHttpTest {
    private static final String TWO_TEAS = "{'item':'tea','count':2,'customer':'ann'}";

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<HttpServer> servers = new ArrayList<>();
    private final CompletableFuture<Email> firstEmail = new CompletableFuture<>();
    private TestCluster cluster;

    private record Reply(int status, String body) {}

    @BeforeEach
    void startWithThreeTeas() throws Exception {
        RaftOptions options = Raft.options().electionTimeout(Duration.ofSeconds(5));
        cluster = TestCluster.start(TableShop.HANDLERS
                .onOutbox(Shop.EMAILS, (id, email) -> firstEmail.complete(email))
                .register(options));
        for (Member member : cluster.members()) {
            servers.add(HttpServer.start(member, ":0", Shop.SERVICE));
        }
        assertEquals(teas(3), post(0, "commands/restock", "first", "{'item':'tea','count':3}"));
    }

    @AfterEach
    void stop() {
        servers.forEach(HttpServer::close);
        cluster.close();
    }

    @Test
    void anOrderThatIsRepeatedAtAnotherInstanceIsPlacedOnceAndConfirmed() throws Exception {
        Reply order = new Reply(200, "{'id':1,'item':'tea','count':2,'customer':'ann'}");
        assertEquals(order, post(0, "commands/place", "a", TWO_TEAS));
        assertEquals(order, post(1, "commands/place", "a", TWO_TEAS));
        assertEquals(order, post(2, "queries/find-order", "b", "{'id':1}"));
        assertEquals(
                new Reply(200, "{'items':[" + order.body() + "],'next':null}"),
                post(1, "queries/list-orders", "c", "{'customer':'ann'}"));
        assertEquals(teas(1), post(2, "queries/find-stock", "c", "{'item':'tea'}"));
        assertEquals(new Email("ann", "You ordered 2 x tea."), firstEmail.get());
    }

    @Test
    void aRejectedOrderStatesItsCauseAndChangesNothing() throws Exception {
        Reply tooMany = post(0, "commands/place", "a", TWO_TEAS.replace("2", "4"));
        assertEquals(409, tooMany.status());
        assertTrue(tooMany.body().contains("'error':'out-of-stock','fields':{'available':3}"), tooMany.body());

        Reply negative = post(1, "commands/place", "b", TWO_TEAS.replace("2", "-1"));
        assertEquals(400, negative.status());
        assertTrue(negative.body().contains("The count must be from 1 to 1,000,000."), negative.body());

        assertEquals(teas(3), post(2, "queries/find-stock", "c", "{'item':'tea'}"));
    }

    private static Reply teas(int available) {
        return new Reply(200, "{'item':'tea','available':" + available + "}");
    }

    /** A query ignores the key. */
    private Reply post(int instance, String path, String key, String body) throws Exception {
        URI uri = servers.get(instance).uri().resolve("/services/shop/" + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .POST(BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.body().strip().replace('"', '\''));
    }
}
