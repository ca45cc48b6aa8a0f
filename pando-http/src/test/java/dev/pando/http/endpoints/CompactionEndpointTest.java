package dev.pando.http.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.http.Client;
import dev.pando.http.DurableServer;
import dev.pando.http.OpenApi;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code POST /compaction}, and reading a log whose beginning is gone. */
@Tag("real-clock")
@Tag("extended")
class CompactionEndpointTest {
    @TempDir
    Path dir;

    @Test
    void aRawLogIsCompactedUpToAnIndexAndReadFromTheFirstAvailableEntry() {
        try (DurableServer server = new DurableServer(dir.resolve("data"), false)) {
            Client client = server.client;
            long upTo = server.member.log().append(new byte[1]).index();
            assertThat(client.postJson("/compaction", "{}").status()).isEqualTo(409);
            assertThat(client.postJson("/compaction", "{\"upTo\": 0}").status()).isEqualTo(400);
            assertThat(server.member.log().firstIndex()).isEqualTo(1);

            JsonNode result =
                    client.postJson("/compaction", "{\"upTo\": " + upTo + "}").json();
            assertThat(OpenApi.of(client).violations("Compaction", result)).isEmpty();
            assertThat(result.get("firstIndex").asLong()).isEqualTo(upTo + 1);
            server.member.log().append(new byte[1]);

            for (String path : List.of("/log", "/log?last=100")) {
                assertThat(client.get(path).lines())
                        .extracting(entry -> entry.get("index").asLong())
                        .containsExactly(upTo + 1);
            }
            JsonNode problem = client.get("/log?from=1").json();
            assertThat(OpenApi.of(client).violations("Problem", problem)).isEmpty();
            assertThat(problem.get("status").asInt()).isEqualTo(410);
            assertThat(problem.get("firstIndex").asLong()).isEqualTo(upTo + 1);
        }
    }

    @Test
    void aMapIsCompactedWithoutAnIndexAndKeepsItsKeys() {
        try (DurableServer server = new DurableServer(dir.resolve("data"), true)) {
            server.client.send("PUT", "/map/k", "v");
            long head = server.member.log().head();
            assertThat(server.client.postJson("/compaction", "{\"upTo\": 1}").status())
                    .isEqualTo(409);

            JsonNode result = server.client.send("POST", "/compaction", "").json();
            assertThat(result.get("snapshotIndex").asLong()).isGreaterThanOrEqualTo(head);
            assertThat(result.get("firstIndex").asLong()).isGreaterThan(head);
        }
        try (DurableServer server = new DurableServer(dir.resolve("data"), true)) {
            assertThat(server.client.get("/map/k").text()).isEqualTo("v");
        }
    }
}
