package dev.pando.http.access;

import static dev.pando.http.TeamServer.anonymous;
import static dev.pando.http.TeamServer.client;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.http.Client;
import dev.pando.http.HttpServer;
import dev.pando.http.TeamServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The advice in a denial. Team b may use only its own state machines, but a request that selects none goes to those of
 * team a.
 */
@Tag("slow")
@Tag("real-clock")
class DenialAdviceTest {
    @Test
    void denialsAdviseANamedTokenOrAnotherStateMachine(@TempDir Path dir) throws Exception {
        try (TeamServer teams = new TeamServer(dir, "grant spiffe://test/b write */b-*");
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            Client b = client(server, "b");

            assertThat(anonymous(server).get("/status").text())
                    .contains("pando access token")
                    .doesNotContain("--http-token-file");
            assertThat(b.get("/map/k").text()).contains("?map=NAME");
            assertThat(b.get("/locks").text()).contains("?locks=NAME");
            assertThat(b.get("/map/k?map=a-map").text()).doesNotContain("?map=NAME");
        }
    }
}
