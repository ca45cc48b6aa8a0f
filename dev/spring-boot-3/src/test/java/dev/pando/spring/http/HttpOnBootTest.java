package dev.pando.spring.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.spring.boot.RaftOptionsCustomizer;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Runs {@code pando-http} on the Jetty that Spring Boot selects. The project for Spring Boot 4 runs this test too. */
@Tag("real-clock")
final class HttpOnBootTest {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The project for Spring Boot 4 has a connection pool on its class path, for which Spring Boot would demand a URL. */
    @EnableAutoConfiguration(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
    static class Application {
        private final ServedMap settings = new ServedMap("settings");

        @Bean
        RaftOptionsCustomizer servedMap() {
            return settings::register;
        }

        @Bean
        HttpServer pandoHttp(Member member) {
            return HttpServer.options().map(settings).locks("locks").start(member, "127.0.0.1:0");
        }
    }

    private static HttpRequest.Builder request(HttpServer server, String path) {
        return HttpRequest.newBuilder(server.uri().resolve(path));
    }

    private String send(HttpServer server, String method, String path, String body) throws Exception {
        HttpRequest request = request(server, path)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body))
                .build();
        var response = http.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(path).isEqualTo(200);
        return response.body();
    }

    @Test
    void applicationServesWritesWaitsAndStreams(@TempDir Path dir) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--spring.config.name=none",
                "--spring.main.web-application-type=none",
                "--pando.listen=127.0.0.1:0",
                "--pando.data-dir=" + dir,
                "--pando.found=true",
                "--pando.locks=locks")) {
            HttpServer server = context.getBean(HttpServer.class);
            String large = "0123456789".repeat(20_000);

            send(server, "PUT", "/map/large", large);
            send(server, "POST", "/locks/l/acquire", "{\"owner\": \"ann\", \"leaseMs\": 3e4, \"waitMs\": 60000}");

            assertThat(send(server, "GET", "/map/large", "")).isEqualTo(large);
            HttpRequest watch = request(server, "/map/k").header("Accept", "text/event-stream").build();
            try (Stream<String> events = http.send(watch, BodyHandlers.ofLines()).body()) {
                send(server, "PUT", "/map/k", "watched");
                assertThat(events.anyMatch(line -> line.contains("watched"))).isTrue();
            }
        }
    }

    @Test
    void hostDescribesItsRoutes() throws Exception {
        try (Host host = Raft.options().ephemeral().host("127.0.0.1:0", group -> Raft.options());
                HttpServer server = HttpServer.start(host, "127.0.0.1:0")) {
            assertThat(send(server, "GET", "/openapi.json", "")).contains("/groups/{group}/log");
        }
    }
}
