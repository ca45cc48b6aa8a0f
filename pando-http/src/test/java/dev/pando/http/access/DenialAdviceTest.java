package dev.pando.http.access;

import static dev.pando.http.TeamServer.anonymous;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.http.HttpServer;
import dev.pando.http.TeamServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advice in a denial. */
@Tag("slow")
@Tag("real-clock")
class DenialAdviceTest {
    @Test
    void aDenialAdvisesANamedToken(@TempDir Path dir) throws Exception {
        try (TeamServer teams = new TeamServer(dir, "grant spiffe://test/b write */b-*");
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            assertThat(anonymous(server).get("/status").text())
                    .contains("pando access token")
                    .doesNotContain("--http-token-file");
        }
    }
}
