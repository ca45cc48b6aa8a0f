package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Service;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The headers that a browser sends through a reverse proxy, or from another site. */
@Tag("real-clock")
final class ReverseProxyTest {
    private static final Service BANK = Bank.named("bank");
    private static final String QUERY = "/services/bank/queries/balance";
    private static final String OF_ANN = "{\"account\": \"ann\"}";
    private static final String APP = "https://app.example.com";

    private final Member member =
            Bank.handlersOf(BANK).register(Raft.options()).ephemeral().start(":0");
    private final HttpServer server = HttpServer.options()
            .services(BANK)
            .publicUrl("HTTPS://Admin.example.com:443/pando/")
            .allowedOrigins(APP + "/")
            .start(member, ":0");
    private final Client client = new Client(server);

    @AfterEach
    void close() {
        server.close();
        member.close();
    }

    @Test
    void onlyTheDeclaredProxysPagesAreAccepted() {
        assertThat(client.postJson(QUERY, OF_ANN, "Origin", "https://admin.example.com")
                        .status())
                .isEqualTo(200);
        assertThat(OpenApi.of(client).document().at("/servers/0/url").asText())
                .isEqualTo("https://admin.example.com/pando");

        for (String origin :
                List.of("http://admin.example.com", "https://admin.example.com:8443", "https://other.example.com")) {
            Client.Response refused = client.postJson(QUERY, OF_ANN, "Origin", origin, "Sec-Fetch-Site", "same-origin");

            assertThat(refused.status()).isEqualTo(403);
            assertThat(refused.text()).contains("--http-public-url", "allowedOrigins");
        }
    }

    @Test
    void allowedOriginReachesOnlyTheServicesCalls() {
        Client.Response query = client.postJson(QUERY, "{}", "Origin", APP, "Sec-Fetch-Site", "cross-site");

        assertThat(query.status()).isEqualTo(400);
        assertThat(query.header("Access-Control-Allow-Origin")).isEqualTo(APP);
        assertThat(client.postJson("/services/bank/rows", "{\"table\": \"balances\"}", "Origin", APP)
                        .status())
                .isEqualTo(403);
        assertThat(client.get("/status", "Origin", APP).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"W/\"%s\"", "\"%s-gzip\""})
    void tagFromACompressingProxyStillWaits(String form) {
        String tag = client.postJson(QUERY, OF_ANN).header("ETag").replace("\"", "");

        Client.Response unchanged = client.postJson(
                QUERY + "?waitMs=1&changedFrom=" + URLEncoder.encode(form.replace("%s", tag), UTF_8), OF_ANN);

        assertThat(unchanged.text()).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "app.example.com", "https://app.example.com/shop", "ftp://example.com", ""})
    void originWithAMistakeIsRejected(String origin) {
        assertThatThrownBy(() -> HttpServer.options().allowedOrigins(origin))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
