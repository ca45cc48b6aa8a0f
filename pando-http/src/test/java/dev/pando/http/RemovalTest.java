package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator removes a member through that member's own HTTP server. */
@Tag("real-clock")
@Tag("extended")
final class RemovalTest {
    @Test
    void removedMemberDoesNotJoinAgainWhenItsSupervisorRestartsIt(@TempDir Path dir) throws Exception {
        RaftOptions options = Raft.options().segmentBytes(256 << 10).dataDir(dir);
        try (Member seed = Raft.options().ephemeral().start(":0");
                HttpClient http = HttpClient.newHttpClient()) {
            List<String> via = List.of(seed.self().address());
            try (Member removed = options.join(":0", via);
                    HttpServer server = HttpServer.start(removed, ":0")) {
                HttpRequest removal = HttpRequest.newBuilder(
                                server.uri().resolve("members/" + removed.self().id()))
                        .DELETE()
                        .build();
                assertThat(http.send(removal, HttpResponse.BodyHandlers.ofString())
                                .statusCode())
                        .isEqualTo(204);
            }

            assertThatThrownBy(() -> options.join(":0", via).close())
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageEndingWith("Join as a new member with an empty data directory.");
        }
    }
}
