package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.PandoClient;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ShardedMap;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando host --http}, and the flags that a host shares with a member. */
@Tag("slow")
@Tag("real-clock")
final class HostHttpTest {
    private static final String TOKEN = "0123456789abcdef";

    private HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void aHostServesItsGroupsTheShardedMapAndMetrics() throws Exception {
        Path token = Files.writeString(folder.resolve("token"), TOKEN);
        try (MemberInProcess host =
                        host("--http :0 --map data --shards 2 --disk-threads 2 --http-token-file " + token);
                PandoClient client = PandoClient.connect(host.address())) {
            client.groups().create(ShardedMap.groups("data", 2), 1);
            String group = ShardedMap.groupOf("data", 2, "colour");

            assertThat(send(host, "PUT", "map/colour", "green", "wrong-" + TOKEN)
                            .statusCode())
                    .isEqualTo(401);
            assertThat(send(host, "PUT", "map/colour", "green", TOKEN).statusCode())
                    .isEqualTo(200);
            assertThat(send(host, "GET", "groups/" + group + "/map/colour", "", TOKEN)
                            .body())
                    .isEqualTo("green");
            assertThat(send(host, "GET", "metrics", "", TOKEN).body())
                    .contains("jvm_threads_live_threads", "pando_host_leaders")
                    .doesNotContain("group=");
        }
    }

    @Test
    void theChosenGroupsHaveMetricsOfTheirOwn() throws Exception {
        try (MemberInProcess host = host("--threads 2");
                PandoClient client = PandoClient.connect(host.address())) {
            client.groups().create(List.of("orders-1", "users", "users-old"), 1);
        }
        try (MemberInProcess host = host("--http :0 --group-metrics orders-*,users")) {
            assertThat(send(host, "GET", "metrics", "", TOKEN).body().lines())
                    .filteredOn(line -> line.startsWith("pando_term{"))
                    .map(line -> line.replaceAll(".*group=\"([^\"]*).*", "$1"))
                    .containsExactlyInAnyOrder("orders-1", "users");
        }
    }

    @Test
    void withTlsTheServerUsesHttpsAndReachesTheShardsWithTheHostsCertificate() throws Exception {
        Path tls = folder.resolve("tls");
        Path token = Files.writeString(folder.resolve("token"), TOKEN);
        Cli cli = new Cli(PandoFacade.PANDO);
        assertThat(cli.run("certs", "localhost", "--out", tls.toString())).isZero();
        http = HttpClient.newBuilder()
                .sslContext(trusting(tls.resolve("ca.crt")))
                .build();
        try (MemberInProcess host =
                host("--http :0 --map data --shards 1 --tls-dir " + tls + " --http-token-file " + token)) {
            String create = "groups create data --shards 1 --replicas 1 --tls-dir " + tls + " --via " + host.address();
            assertThat(cli.run(create.split(" ", -1))).isZero();

            assertThat(host.http()).startsWith("https://");
            assertThat(send(host, "PUT", "map/colour", "green", TOKEN).statusCode())
                    .isEqualTo(200);
        }
    }

    private static SSLContext trusting(Path authority) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    @Test
    void invalidValuesAreUsageErrorsBeforeAnythingIsWritten() {
        for (String flags : List.of(
                "--shards 2 --map data",
                "--shards 2 --http :0",
                "--shards 0 --map data --http :0",
                "--http-token-file token",
                "--group-metrics orders",
                "--group-metrics a|b --http :0",
                "--snapshot-rate 1KiB",
                "--catch-up-log 1KiB",
                "--max-protocol-level 0",
                "--disk-threads 0")) {
            assertThatThrownBy(() -> host(flags))
                    .as(flags)
                    .hasMessageContaining("it ended with 2")
                    .hasMessageNotContaining("nknown option");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aServerThatCannotStartFreesTheDataDirectory() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> host("--http :" + taken.getLocalPort()))
                    .hasMessageContaining("Cannot start the HTTP server");
        }

        host("--scrub-rate 0").close();
    }

    private MemberInProcess host(String flags) throws Exception {
        return MemberInProcess.run("host", folder.resolve("data"), flags.split(" ", -1));
    }

    private HttpResponse<String> send(MemberInProcess host, String method, String path, String body, String token)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(host.http() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
