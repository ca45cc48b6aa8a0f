package dev.pando.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.access.Policy;
import dev.pando.service.Service;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks which requests the server accepts through a reverse proxy, or from the page of another site. No proxy runs:
 * the tests send the headers that a browser or a proxy would add.
 */
@Tag("real-clock")
final class ReverseProxyTest {
    private static final Service BANK = Bank.named("bank");
    private static final String QUERY = "/services/bank/queries/balance";
    private static final String OF_ANN = "{\"account\": \"ann\"}";
    private static final String APP = "https://app.example.com";
    private static final String TOKEN = "0123456789abcdef";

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

    @ParameterizedTest
    @ValueSource(
            strings = {"Forwarded", "X-Forwarded-For", "x-forwarded-proto", "X-Forwarded-Host", "X-Real-IP", "Via"})
    void forwardedRequestNeedsATokenOrADeclaredProxy(String header) {
        HttpOptions options = HttpServer.options().services(BANK);
        try (HttpServer local = options.start(member, ":0");
                HttpServer guarded = options.token(TOKEN).start(member, ":0")) {
            Client.Response rejected = new Client(local).postJson(QUERY, OF_ANN, header, "proxy");
            Client.Response withToken =
                    new Client(guarded).postJson(QUERY, OF_ANN, header, "proxy", "Authorization", "Bearer " + TOKEN);

            assertThat(rejected.status()).isEqualTo(403);
            assertThat(rejected.text()).contains("A proxy has forwarded", "--http-token-file", "--http-public-url");
            assertThat(new Client(local).get("/health/live", header, "proxy").status())
                    .isEqualTo(200);
            assertThat(withToken.status()).isEqualTo(200);
            assertThat(client.postJson(QUERY, OF_ANN, header, "proxy").status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode audit", "grant anonymous read *"})
    void policyThatAdmitsLocalCallersDoesNotAdmitAProxy(String rule, @TempDir Path dir) throws IOException {
        String policy = rule + "\ntoken app sha256:" + Policy.sha256(TOKEN) + "\ngrant token:app read *\n";
        Path accessFile = Files.writeString(dir.resolve("access"), policy);
        try (Member withPolicy =
                        Raft.options().ephemeral().accessFile(accessFile).start(":0");
                HttpServer local = HttpServer.start(withPolicy, ":0")) {
            Client caller = new Client(local);

            assertThat(caller.get("/status").status()).isEqualTo(200);
            assertThat(caller.get("/status", "Via", "1.1 proxy").status()).isEqualTo(403);
            assertThat(caller.get("/status", "Via", "1.1 proxy", "Authorization", "Bearer " + TOKEN)
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void allowedOriginReachesOnlyTheServicesCalls() {
        Client.Response query = client.postJson(QUERY, "{}", "Origin", APP, "Sec-Fetch-Site", "cross-site");

        assertThat(query.status()).isEqualTo(400); // the origin is accepted, but the body lacks the account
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
