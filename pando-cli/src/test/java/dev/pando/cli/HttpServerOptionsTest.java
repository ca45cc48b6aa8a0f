package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.certs.Authority;
import dev.pando.cli.certs.Validity;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.ExitCode;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CertificateHost;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP flags of the commands that run a member. */
@Tag("real-clock")
@Tag("extended")
final class HttpServerOptionsTest {
    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void mapIsServedOnlyWithTheCorrectToken() throws Exception {
        Path token = Files.writeString(folder.resolve("token"), TOKEN + "\n");
        try (MemberInProcess seed = MemberInProcess.run(
                "start", folder.resolve("1"), "--map", "m", "--http", ":0", "--http-token-file", token.toString())) {
            assertThat(send(seed, "PUT", "map/a", "1", TOKEN).statusCode()).isEqualTo(200);
            assertThat(send(seed, "GET", "map/a", "", TOKEN).body()).isEqualTo("1");
            assertThat(send(seed, "GET", "map/a", "", "another").statusCode()).isEqualTo(401);
        }
    }

    @Test
    void severalMapsAndLockTablesAreServed() throws Exception {
        Path config =
                Files.writeString(folder.resolve("config"), "locks = [one, name]\nlock-tables = x, y\nmaps = d, e\n");
        try (MemberInProcess seed = MemberInProcess.run(
                "start", folder.resolve("1"), "--map=a", "--map=b,c", "--http", ":0", "--config=" + config)) {
            assertThat(send(seed, "PUT", "map/k", "0", TOKEN).statusCode()).isEqualTo(400);
            send(seed, "PUT", "map/k?map=a", "1", TOKEN);

            assertThat(send(seed, "GET", "map/k?map=a", "", TOKEN).body()).isEqualTo("1");
            assertThat(send(seed, "PUT", "map/k?map=b,c", "2", TOKEN).statusCode())
                    .isEqualTo(200);
            assertThat(send(seed, "PUT", "map/k?map=e", "3", TOKEN).statusCode())
                    .isEqualTo(200);
            assertThat(send(seed, "GET", "status", "", TOKEN).body())
                    .contains("\"lockTables\":[\"[one, name]\",\"x\",\"y\"]");
        }
    }

    @Test
    void theReadTokenAloneAllowsReadsAndNoWrites() throws Exception {
        Path file = Files.writeString(folder.resolve("read"), "\uFEFF" + TOKEN + " \r\n");
        try (MemberInProcess seed = MemberInProcess.run(
                "start",
                folder.resolve("1"),
                "--map",
                "m",
                "--http",
                ":0",
                "--http-read-token-file",
                file.toString())) {
            assertThat(send(seed, "GET", "metrics", "", TOKEN).statusCode()).isEqualTo(200);
            assertThat(send(seed, "PUT", "map/a", "1", TOKEN).statusCode()).isEqualTo(403);
            assertThat(send(seed, "PUT", "map/a", "1", "").statusCode()).isEqualTo(401);
        }
    }

    @Test
    void theReadTokenNeedsHttpAndMustDifferFromTheFullToken() throws Exception {
        String full = Files.writeString(folder.resolve("full"), TOKEN + "\n").toString();
        String read = Files.writeString(folder.resolve("read"), TOKEN + "\r\n").toString();
        FakeCluster cluster = new FakeCluster();
        Cli cli = new Cli(cluster);

        assertThat(cli.run("start", "--listen", ":1", "--data", "/d", "--http-read-token-file", read))
                .isEqualTo(ExitCode.USAGE.code());
        assertThat(cli.err()).contains("--http-read-token-file requires --http");
        assertThat(cli.run(
                        "start",
                        "--listen=:1",
                        "--data=/d",
                        "--http=:0",
                        "--http-token-file=" + full,
                        "--http-read-token-file=" + read))
                .isEqualTo(ExitCode.USAGE.code());
        assertThat(cli.err()).contains(full, read, "hold the same token").doesNotContain(TOKEN);
        assertThat(cluster.calls).isEmpty();
    }

    /** The HTTP server uses the member's TLS files. */
    @Test
    void memberWithTlsServesHttps() throws Exception {
        Validity validity =
                new Validity(Instant.now().minusSeconds(3600), Instant.now().plusSeconds(365 * 86_400L));
        Authority authority = Authority.create(validity);
        Authority.Issued member = authority.member(List.of(CertificateHost.LOCALHOST), validity);
        TlsOptions files = TlsOptions.of(
                Files.writeString(folder.resolve("member.crt"), member.certificate()),
                Files.writeString(folder.resolve("member.key"), member.key()),
                Files.writeString(folder.resolve("ca.crt"), authority.certificate()));
        List<String> arguments = new ArrayList<>(List.of("--http", ":0"));
        arguments.addAll(TlsFileOptions.asArguments(files));
        try (MemberInProcess seed =
                MemberInProcess.run("start", folder.resolve("1"), arguments.toArray(String[]::new))) {
            assertThat(seed.http()).startsWith("https://");
            assertThatThrownBy(() -> send(seed, "GET", "status", "", ""))
                    .as("a client that does not trust the CA")
                    .isInstanceOf(SSLException.class);
        }
    }

    @Test
    void metricsAreServedInPrometheusFormat() throws Exception {
        try (MemberInProcess seed = MemberInProcess.run("start", folder.resolve("1"), "--http", ":0")) {
            assertThat(send(seed, "GET", "metrics", "", "").body().lines())
                    .anyMatch(line -> line.startsWith("pando_leading{") && line.endsWith(" 1.0"));
        }
    }

    /** The member responds to the request before it stops. */
    @Test
    void aMemberLeavesWhenItIsRemovedThroughItself() throws Exception {
        try (MemberInProcess seed = MemberInProcess.run("start", folder.resolve("1"));
                MemberInProcess second =
                        MemberInProcess.run("join", folder.resolve("2"), "--via", seed.address(), "--http", ":0")) {
            JsonNode status = Json.parse(send(second, "GET", "status", "", "").body());
            HttpResponse<String> left =
                    send(second, "DELETE", "members/" + status.path("self").asText(), "", "");

            assertThat(left.statusCode()).as(left.body()).isEqualTo(204);
            assertThat(second.exitCode()).isZero();
        }
    }

    @Test
    void invalidTokenFlagsFailBeforeTheMemberStarts() {
        FakeCluster cluster = new FakeCluster();
        Cli cli = new Cli(cluster);

        assertThat(cli.run("start", "--listen", ":1", "--data", "/d", "--http-token-file", "/t"))
                .isEqualTo(ExitCode.USAGE.code());
        assertThat(cli.err()).contains("--http-token-file requires --http");
        assertThat(cli.run(
                        "start", "--listen", ":1", "--data", "/d", "--http", ":0", "--http-public-url", "example.com"))
                .isEqualTo(ExitCode.USAGE.code());
        assertThat(cli.err()).contains("The public URL must look like https://");
        assertThat(cli.run("start", "--listen", ":1", "--data", "/d", "--http", ":0", "--http-token-file", "/none"))
                .isEqualTo(ExitCode.USAGE.code());
        assertThat(cli.err()).contains("cannot read the token from /none");
        assertThat(cluster.calls).isEmpty();
    }

    private static HttpResponse<String> send(
            MemberInProcess member, String method, String path, String body, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(member.http()).resolve("/" + path))
                .method(method, BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }
}
