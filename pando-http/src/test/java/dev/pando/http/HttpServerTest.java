package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.streams.ReadBudget;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One member, over real sockets. */
@Tag("real-clock")
class HttpServerTest {
    private static Member member;
    private static HttpServer server;
    private static Client client;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
        server = HttpServer.start(member, ":0");
        client = new Client(server);
    }

    @AfterAll
    static void stop() {
        server.close();
        member.close();
    }

    @Test
    void anAppendedEntryIsReadAtTheReturnedIndex() {
        Client.Response appended = client.postJson("/log", "{\"payload\": \"hello\"}");

        assertThat(appended.status()).isEqualTo(200);
        long index = appended.json().get("index").asLong();
        Client.Response read = client.get("/log?limit=1&from=" + index);
        assertThat(read.header("Content-Type")).isEqualTo("application/x-ndjson");
        assertThat(read.lines()).hasSize(1);
        assertThat(read.json().get("payload").asText()).isEqualTo("hello");
        assertThat(read.json().get("index").asLong()).isEqualTo(index);
    }

    @Test
    void streamReceivesNewEntriesAndResumesFromLastEventId() {
        String first;
        try (Client.Stream stream = client.follow("/log")) {
            client.postJson("/log", "{\"payload\": \"one\"}");
            Client.Event event = stream.next();
            first = event.id();
            assertThat(event.data().get("payload").asText()).isEqualTo("one");
        }
        client.postJson("/log", "{\"payload\": \"two\"}");
        try (Client.Stream stream = client.follow("/log", "Last-Event-ID", first)) {
            assertThat(stream.next().data().get("payload").asText()).isEqualTo("two");
            client.postJson("/log", "{\"payload\": \"three\"}");
            assertThat(stream.next().data().get("payload").asText()).isEqualTo("three");
        }
    }

    @Test
    void statusAndMembersReportTheLeader() {
        String self = member.self().id().toString();

        assertThat(client.get("/status").json().get("leader").asText()).isEqualTo(self);
        assertThat(client.get("/members").json().get("members").get(0).get("id").asText())
                .isEqualTo(self);
        assertThat(client.get("/members/" + self).json().get("role").asText()).isEqualTo("leader");
        assertThat(client.get("/events").lines()).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void theConsoleIsAtTheRoot() {
        Client.Response page = client.get("/");

        assertThat(page.status()).isEqualTo(200);
        assertThat(page.header("Content-Type")).isEqualTo("text/html; charset=utf-8");
        assertThat(client.get("/a/..%2F..%2FJson.class").status()).isEqualTo(404);
    }

    @Test
    void rangeThatSpansSeveralChunksHasEachEntryOnce() {
        String body = "x".repeat(ReadBudget.CHUNK_BYTES / 2);
        List<Long> indexes = Stream.generate(() -> client.post("/log", "application/octet-stream", body))
                .limit(6)
                .map(response -> response.json().get("index").asLong())
                .toList();

        assertThat(client.get("/log?limit=5&from=" + indexes.get(0)).lines())
                .extracting(line -> line.get("index").asLong())
                .isEqualTo(indexes.subList(0, 5));
    }
}
