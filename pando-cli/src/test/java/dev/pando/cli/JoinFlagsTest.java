package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.cli.output.Json;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.transport.TlsOptions;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The flags that {@code GET /status} offers for the console's "Add a member" command must work in the CLI. */
@Tag("real-clock")
@Tag("extended")
final class JoinFlagsTest {
    @Test
    void aMemberJoinsAMapClusterWithTlsAndOtherOptionsByTheFlagsInItsStatus(@TempDir Path dir) throws Exception {
        Path certs = dir.resolve("tls");
        assertThat(new Cli(new FakeCluster()).run("certs", "127.0.0.1,localhost", "--out", certs.toString()))
                .isZero();
        TlsOptions tls = TlsOptions.of(
                certs.resolve("member-127.0.0.1.crt"), certs.resolve("member-127.0.0.1.key"), certs.resolve("ca.crt"));
        ServedMap map = new ServedMap("settings");
        RaftOptions options = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("1"))
                .tls(tls)
                .electionTimeout(Duration.ofMillis(5_500))
                .maxEntryBytes(96 << 10)
                .removeSilentAfter(Duration.ofHours(1));
        try (Member seed = map.register(options).start("127.0.0.1:0");
                HttpServer server = HttpServer.options().map(map).start(seed, ":0")) {
            HttpRequest request =
                    HttpRequest.newBuilder(server.uri().resolve("status")).build();
            JsonNode status = Json.parse(HttpClient.newHttpClient()
                    .send(request, BodyHandlers.ofString())
                    .body());
            List<String> flags = new ArrayList<>();
            status.path("joinFlags").forEach(flag -> flags.add(flag.asText()));

            assertThat(String.join(" ", flags))
                    .isEqualTo(
                            "--election-timeout 5500ms --max-entry 96KiB --remove-silent-after 1h --tls-dir " + certs);

            flags.addAll(List.of(
                    "--map", status.path("map").asText(), "--via", seed.self().address()));
            try (MemberInProcess joined = MemberInProcess.run("join", dir.resolve("2"), flags.toArray(String[]::new))) {
                assertThat(joined.cluster()).isEqualTo(status.path("clusterId").asText());
            }
        }
    }
}
