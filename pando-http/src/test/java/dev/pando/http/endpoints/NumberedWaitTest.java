package dev.pando.http.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.http.RecipeServer;
import dev.pando.recipes.LockHolder;
import dev.pando.recipes.NumberedRequest;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Requests that wait for a lock or a queue's item, and have an {@code Idempotency-Key}. The key consists of a session
 * and a sequence number, which is the last argument of {@link #post}. A request that repeats a number is a retry, and
 * must get the first outcome.
 */
@Tag("slow")
@Tag("real-clock")
final class NumberedWaitTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String LOCK = "/locks/l/acquire";
    private static final String QUEUE = "/queues/jobs/take";
    private static final String ACQUIRE = "{\"owner\": \"ann\", \"leaseMs\": 3600000, \"waitMs\": 999999}";
    private static final String TAKE = "{\"leaseMs\": 3600000, \"waitMs\": 999999}";

    // HTTP status codes.
    private static final int NO_ITEM = 204;
    private static final int LOCK_HELD = 409;
    private static final int KEY_REUSED = 422;
    private static final int OUTCOME_UNKNOWN = 504;
    private static final int QUOTA_EXCEEDED = 507;

    private final RecipeServer served = new RecipeServer(RecipeServer.OPTIONS);
    private final String session = served.member.openClientSession(HOUR).join().id();

    @AfterEach
    void close() {
        served.close();
    }

    private Client.Response post(String path, String body, int number) {
        return served.client.postJson(path, body, SessionEndpoints.HEADER, session + "/" + number);
    }

    /** Sends a request with sequence number 1 from another thread. */
    private CompletableFuture<JsonNode> begin(String path, String body) {
        return CompletableFuture.supplyAsync(() -> post(path, body, 1).json(), task -> new Thread(task).start());
    }

    private static String withWaitMs(String body, int waitMs) {
        return body.replace("\"waitMs\": 999999", "\"waitMs\": " + waitMs);
    }

    private static String withOtherLease(String body) {
        return body.replace("\"leaseMs\": 3600000", "\"leaseMs\": 500");
    }

    private long lockAsBob() {
        return served.locks.tryLock("l", "bob", HOUR).holder().token();
    }

    @Test
    void concurrentAndLaterRetriesGetTheSameLock() {
        long bobsToken = lockAsBob();
        CompletableFuture<JsonNode> first = begin(LOCK, ACQUIRE);
        CompletableFuture<JsonNode> second = begin(LOCK, ACQUIRE);
        served.awaitWaiters(2);

        served.locks.unlock("l", bobsToken);

        assertThat(second.join()).isEqualTo(first.join());
        served.awaitWaiters(0);
        LockHolder holder = served.locks.holder("l").orElseThrow();
        assertThat(first.join().path("token").asLong()).isEqualTo(holder.token());
        assertThat(holder.expiresAtMs()).isGreaterThanOrEqualTo(HOUR.toMillis());
        served.locks.unlock("l", holder.token());
        assertThat(post(LOCK, ACQUIRE, 1).json()).isEqualTo(first.join());
        assertThat(served.locks.holder("l")).isEmpty();
    }

    @Test
    void concurrentAndLaterRetriesTakeOneItem() {
        CompletableFuture<JsonNode> first = begin(QUEUE, TAKE);
        CompletableFuture<JsonNode> second = begin(QUEUE, TAKE);

        served.jobs.offer(new byte[] {'a'});
        served.jobs.offer(new byte[] {'b'});

        assertThat(second.join()).isEqualTo(first.join());
        assertThat(post(QUEUE, TAKE, 1).json()).isEqualTo(first.join());
        JsonNode next = post(QUEUE, TAKE, 2).json();
        assertThat(List.of(first.join(), next))
                .map(item -> item.path("payload").asText() + ", takes: " + item.path("takes"))
                .containsExactlyInAnyOrder("a, takes: 1", "b, takes: 1");
        assertThat(served.jobs.done(first.join().path("token").asLong())).isTrue();
    }

    @Test
    void retryOfAWaitThatTimedOutObtainsNothing() {
        long bobsToken = lockAsBob();
        assertThat(post(LOCK, withWaitMs(ACQUIRE, 1), 1).status()).isEqualTo(LOCK_HELD);
        assertThat(post(QUEUE, withWaitMs(TAKE, 1), 2).status()).isEqualTo(NO_ITEM);

        served.locks.unlock("l", bobsToken);
        served.jobs.offer(new byte[1]);

        assertThat(post(LOCK, ACQUIRE, 1).status()).isEqualTo(LOCK_HELD);
        assertThat(post(QUEUE, TAKE, 2).status()).isEqualTo(NO_ITEM);
    }

    @Test
    void retryOfAWaitWhoseGrantEndedBeforeItsConfirmationGetsTheSameResponse() {
        // Plays a first attempt that obtained the lock, but lost it before recording that under number 1.
        long ended = served.locks.tryLock("l", "ann", HOUR).holder().token();
        served.locks.unlock("l", ended);
        NumberedRequest first =
                new NumberedRequest(served.member.clientSession(session), 1, IllegalStateException::new);
        assertThat(first.confirmLockAsync("locks", "l", "ann", HOUR, OptionalLong.of(ended))
                        .join())
                .isEmpty();

        assertThat(post(LOCK, ACQUIRE, 1).status()).isEqualTo(LOCK_HELD);
        assertThat(post(LOCK, ACQUIRE.replace("ann", "bob"), 1).status()).isEqualTo(KEY_REUSED);
    }

    @Test
    void failedAcquisitionAndItsRetryAdviseTheNextNumber() {
        long bobsToken = lockAsBob();
        JsonNode timedOut = post(LOCK, withWaitMs(ACQUIRE, 1), 1).json();
        JsonNode withoutWait = post(LOCK, withWaitMs(ACQUIRE, 0), 2).json();
        served.locks.unlock("l", bobsToken);

        assertThat(post(LOCK, ACQUIRE, 1).json()).isEqualTo(timedOut);
        assertThat(timedOut.path("whatToDo").asText()).contains("Number 1 is used up", "next unused number");
        assertThat(withoutWait.path("whatToDo").asText()).contains("Number 2 is used up");
        assertThat(post(LOCK, ACQUIRE, 3).status()).isEqualTo(200);
    }

    @Test
    void waitThatSkipsANumberAdvisesSendingThatNumberFirst() {
        try (HttpServer server =
                RecipeServer.OPTIONS.timeout(Duration.ofMillis(200)).start(served.member, ":0")) {
            Client.Response response =
                    new Client(server).postJson(LOCK, ACQUIRE, SessionEndpoints.HEADER, session + "/2");

            assertThat(response.status()).isEqualTo(OUTCOME_UNKNOWN);
            assertThat(response.json().path("whatToDo").asText()).contains("skipped numbers, send those first");
        }
    }

    @Test
    void uuidAsKeyIsRejectedWithTheWayToOpenASession() {
        String uuid = "8e03978e-40d5-43e8-bc93-6894a57f9324";
        for (String key : List.of(uuid, uuid + "/1")) {
            Client.Response response = served.client.postJson(LOCK, ACQUIRE, SessionEndpoints.HEADER, key);

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.json().path("detail").asText()).contains("POST /sessions");
        }
    }

    @Test
    void differentRequestWithAUsedKeyIsRejected() {
        served.jobs.offer(new byte[1]);
        post(LOCK, ACQUIRE, 1);
        post(QUEUE, TAKE, 2);

        assertThat(List.of(
                        post(LOCK, ACQUIRE.replace("ann", "bob"), 1),
                        post(LOCK, withOtherLease(ACQUIRE), 1),
                        post("/locks/other/acquire", ACQUIRE, 1),
                        post(QUEUE, TAKE, 1),
                        post(QUEUE, withOtherLease(TAKE), 2),
                        post(LOCK, ACQUIRE, 2)))
                .map(Client.Response::status)
                .containsOnly(KEY_REUSED);
    }

    @Test
    void waitThatExceedsTheQuotaUsesItsNumber() {
        lockAsBob();
        served.locks.quota().setAsync(1).join();

        assertThat(post(LOCK, ACQUIRE, 1).status()).isEqualTo(QUOTA_EXCEEDED);
        assertThat(post("/counters/visits/add", "{\"delta\": 1}", 2).status()).isEqualTo(200);
    }

    @Test
    void disconnectWithdrawsTheWaitAndLeavesTheNumberUnused() throws IOException {
        long bobsToken = lockAsBob();
        try (Socket socket = new Socket("localhost", served.server.uri().getPort())) {
            String head = "POST " + LOCK + " HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: " + session + "/1\r\n"
                    + "Content-Type: application/json\r\nContent-Length: " + ACQUIRE.length() + "\r\n\r\n";
            socket.getOutputStream().write((head + ACQUIRE).getBytes(UTF_8));
            served.awaitWaiters(1);
        }
        served.awaitWaiters(0);
        served.locks.unlock("l", bobsToken);

        assertThat(post(LOCK, ACQUIRE, 1).status()).isEqualTo(200);
    }
}
