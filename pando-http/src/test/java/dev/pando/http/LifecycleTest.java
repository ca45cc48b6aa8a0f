package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.pando.InterruptedOperationException;
import dev.pando.Member;
import dev.pando.Raft;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Null arguments, extreme timeouts and interrupted threads. */
@Tag("real-clock")
@Tag("extended")
final class LifecycleTest {
    private final Member member = Raft.options().ephemeral().start(":0");

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void aNullArgumentFailsAtOnce() {
        HttpOptions options = HttpServer.options();
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> options.token(null),
                () -> options.tls(null),
                () -> options.map(null),
                () -> options.metrics(null),
                () -> options.timeout(null),
                () -> HttpServer.start((Member) null, ":0"),
                () -> HttpServer.start(member, null),
                () -> new ServedMap(null),
                () -> new ServedMap("settings").register(null))) {
            assertThatNullPointerException().isThrownBy(call);
        }
    }

    @Test
    void aVeryLongTimeoutMeansNone() throws IOException, InterruptedException {
        HttpOptions options = HttpServer.options().timeout(ChronoUnit.FOREVER.getDuration());
        try (HttpServer server = options.start(member, ":0")) {
            HttpRequest append = HttpRequest.newBuilder(server.uri().resolve("log"))
                    .header("Content-Type", "application/octet-stream")
                    .POST(HttpRequest.BodyPublishers.ofString("a"))
                    .build();
            HttpResponse<String> response =
                    HttpClient.newHttpClient().send(append, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
        assertThatIllegalArgumentException().isThrownBy(() -> options.timeout(Duration.ofSeconds(Long.MIN_VALUE)));
    }

    @Test
    void anInterruptedThreadClosesAServerButStartsNone() {
        HttpServer server = HttpServer.start(member, ":0");
        String listen = ":" + server.uri().getPort();

        Thread.currentThread().interrupt();
        server.close();
        assertThatExceptionOfType(InterruptedOperationException.class)
                .isThrownBy(() -> HttpServer.start(member, listen));

        assertThat(Thread.interrupted()).isTrue();
        HttpServer.start(member, listen).close();
    }
}
