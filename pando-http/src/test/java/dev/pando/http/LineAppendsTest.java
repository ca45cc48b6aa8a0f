package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Log;
import dev.pando.Member;
import dev.pando.OverloadedException;
import dev.pando.Raft;
import dev.pando.http.endpoints.LineAppends;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** NDJSON appends that overlap with a timeout or with other requests. */
@Tag("slow")
@Tag("real-clock")
class LineAppendsTest {
    private static final String LINES = "application/x-ndjson";
    private static final String LINE = "{\"payload\": \"a\"}\n";

    /** A test waits for this timeout, and a retry must come first even if a thread stalls. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static Member member;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    /** The member is overloaded at first. It accepts the retry, but the request times out before that call returns. */
    @Test
    void lineAcceptedDuringTheTimeoutHasAnUnknownOutcome() {
        CompletableFuture<Client.Response> responded = new CompletableFuture<>();
        AtomicInteger offers = new AtomicInteger();
        Member slow = appendingBy(payload -> {
            if (offers.getAndIncrement() == 0) {
                return CompletableFuture.failedFuture(new OverloadedException("There is no room."));
            }
            responded.join();
            return new CompletableFuture<>();
        });
        try (HttpServer server = HttpServer.options().timeout(REQUEST_TIMEOUT).start(slow, ":0")) {
            responded.complete(new Client(server).post("/log", LINES, LINE));
        }

        Client.Response response = responded.join();
        assertThat(response.json().get("type").asText()).as(response.text()).isEqualTo("/problems/outcome-unknown");
        assertThat(response.json().get("mayHaveTakenEffect").asBoolean()).isTrue();
    }

    /**
     * Simulates a fast client that keeps a thread busy, by blocking the read of one line until a probe completes.
     *
     * @param held the line to block: the first arrives with the headers, and the second arrives later
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void readingLinesDoesNotBlockOtherRequests(int held) throws IOException {
        CompletableFuture<Client.Response> probed = new CompletableFuture<>();
        AtomicInteger received = new AtomicInteger();
        Semaphore isReceiving = new Semaphore(0);
        HttpOptions options = HttpServer.options().clock(() -> {
            if (isReceivingLines()) {
                isReceiving.release();
                if (received.incrementAndGet() == held) {
                    probed.join();
                }
            }
            return System.nanoTime();
        });
        try (HttpServer server = options.start(member, ":0");
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), server.uri().getPort());
                OutputStream out = socket.getOutputStream();
                InputStream in = socket.getInputStream()) {
            String head = "POST /log HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: " + LINES
                    + "\r\nContent-Length: " + held * LINE.length() + "\r\n\r\n";
            for (int i = 0; i < held; i++) {
                out.write(((i == 0 ? head : "") + LINE).getBytes(StandardCharsets.US_ASCII));
                isReceiving.acquireUninterruptibly();
            }

            probed.completeAsync(() -> new Client(server).get("/health/live"))
                    .orTimeout(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertThat(probed.join().status()).isEqualTo(200);
            assertThat(new String(in.readAllBytes(), StandardCharsets.US_ASCII)).startsWith("HTTP/1.1 200 ");
        }
    }

    private static boolean isReceivingLines() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(LineAppends.class.getName())
                        && frame.getMethodName().equals("receive")));
    }

    /** Returns a wrapper of the member whose log uses the given function for {@code appendAsync}. */
    private static Member appendingBy(Function<byte[], CompletableFuture<Appended>> append) {
        ClassLoader loader = LineAppendsTest.class.getClassLoader();
        Log log = (Log) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {Log.class},
                (proxy, method, arguments) -> method.getName().equals("appendAsync")
                        ? append.apply((byte[]) arguments[0])
                        : method.invoke(member.log(), arguments));
        return (Member) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {Member.class},
                (proxy, method, arguments) -> method.getName().equals("log") ? log : method.invoke(member, arguments));
    }
}
