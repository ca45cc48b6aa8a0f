package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.example.Shop.Email;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testkit.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls three instances over HTTP. The JSON in this class has single quotes in place of double ones. */
@Tag("real-clock")
class HttpFrontTest {
    private static final String TWO_TEAS = "{'item':'tea','count':2,'customer':'ann'}";

    private final HttpClient http = HttpClient.newHttpClient();
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final List<HttpFront> fronts = new ArrayList<>();
    private final CompletableFuture<Email> firstEmail = new CompletableFuture<>();
    private TestCluster cluster;

    private record Reply(int status, String body) {}

    @BeforeEach
    void startWithThreeTeas() throws IOException {
        RaftOptions options = Raft.options().electionTimeout(Duration.ofSeconds(5));
        cluster = TestCluster.start(TableShop.HANDLERS.register(options));
        for (Member member : cluster.members()) {
            fronts.add(new HttpFront(member, 0, executor));
            Outbox.deliver(member, firstEmail::complete);
        }
        assertEquals(teas(3), post(0, "/stock", "first", "{'item':'tea','count':3}"));
    }

    @AfterEach
    void stop() {
        fronts.forEach(HttpFront::close);
        cluster.close();
        executor.shutdownNow();
    }

    @Test
    void anOrderThatIsRepeatedAtAnotherInstanceIsPlacedOnceAndConfirmed() throws Exception {
        String order = "{'id':1,'item':'tea','count':2,'customer':'ann'}";
        assertEquals(new Reply(201, order), post(0, "/orders", "a", TWO_TEAS));
        assertEquals(new Reply(201, order), post(1, "/orders", "a", TWO_TEAS));
        assertEquals(new Reply(200, order), get(2, "/orders/1"));
        assertEquals(teas(1), get(2, "/stock/tea"));
        assertEquals(new Email(1, "ann", "You ordered 2 x tea."), firstEmail.get());
    }

    @Test
    void errorsHaveTheirOwnStatuses() {
        assertEquals(
                new Reply(409, "{'error':'Not enough tea is in stock.','available':3}"),
                post(1, "/orders", "a", TWO_TEAS.replace("2", "4")));
        assertEquals(422, post(2, "/orders", "a", TWO_TEAS).status());
        assertEquals(new Reply(404, "{'error':'There is no order 1.'}"), get(0, "/orders/1"));
        assertEquals(404, get(0, "/").status());

        cluster.stop(cluster.member(2));
        assertEquals(503, get(2, "/stock/tea").status());
    }

    @Test
    void badInputFailsOnlyItsOwnRequest() {
        for (String count : List.of("0", "-1", "1.5", "2147483647", "4294967297", "1e999", "null", "'two'")) {
            assertEquals(
                    400, post(0, "/orders", "a", TWO_TEAS.replace("2", count)).status(), count);
            assertEquals(
                    400,
                    post(0, "/stock", "a", "{'item':'tea','count':" + count + "}")
                            .status(),
                    count);
        }
        for (String name : List.of("", "a\\nb", "\\ud800", "a".repeat(201))) {
            assertEquals(
                    400, post(0, "/orders", "a", TWO_TEAS.replace("ann", name)).status(), name);
        }
        for (String body : List.of("", "null", "{", "{}", "[]", "{'item':'tea','count':1}", TWO_TEAS + TWO_TEAS)) {
            assertEquals(400, post(0, "/orders", "a", body).status(), body);
        }
        for (String path : List.of("/orders/x", "/orders/" + "9".repeat(19), "/stock/", "/stock/tea?atLeast=-1")) {
            assertEquals(400, get(0, path).status(), path);
        }
        assertEquals(400, post(0, "/orders", "k".repeat(257), TWO_TEAS).status());
        assertEquals(413, post(0, "/orders", "a", " ".repeat(10_000)).status());

        assertEquals(201, post(0, "/orders", "a", TWO_TEAS).status());
        assertEquals(teas(1), get(0, "/stock/tea"));
    }

    @Test
    void aLongPollWaitsForStockAndBlocksNoOtherRequest() {
        CompletableFuture<Reply> poll = send(request(1, "/stock/tea?atLeast=5"));
        assertEquals(teas(4), post(1, "/stock", "a", "{'item':'tea','count':1}"));
        assertFalse(poll.isDone());
        assertEquals(teas(5), post(1, "/stock", "b", "{'item':'tea','count':1}"));
        assertEquals(teas(5), poll.join());
    }

    @Test
    void aFollowerShowsTheUrlOfANewLeader() {
        cluster.awaitLeader().transferLeadership(cluster.member(2).self().id());
        assertEquals(new Reply(200, "{'url':'" + fronts.get(2).url() + "'}"), get(1, "/leader"));
    }

    private static Reply teas(int available) {
        return new Reply(200, "{'item':'tea','available':" + available + "}");
    }

    private Reply get(int instance, String path) {
        return send(request(instance, path)).join();
    }

    private Reply post(int instance, String path, String key, String body) {
        HttpRequest.Builder request = request(instance, path).header("Idempotency-Key", key);
        return send(request.POST(BodyPublishers.ofString(body.replace('\'', '"'))))
                .join();
    }

    private HttpRequest.Builder request(int instance, String path) {
        return HttpRequest.newBuilder(URI.create(fronts.get(instance).url() + path));
    }

    private CompletableFuture<Reply> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofString())
                .thenApply(response ->
                        new Reply(response.statusCode(), response.body().strip().replace('"', '\'')));
    }
}
