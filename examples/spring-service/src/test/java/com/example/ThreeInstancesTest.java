package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pando.Member;
import dev.pando.http.HttpServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("real-clock")
class ThreeInstancesTest {
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path dir;

    private ConfigurableApplicationContext run(String name, String clusterOption) {
        return SpringApplication.run(
                NotesApplication.class,
                "--logging.level.root=warn",
                "--spring.main.banner-mode=off",
                "--pando.http.listen=:0",
                "--pando.listen=:0",
                "--pando.election-timeout=5s", // a busy host must not cause an election
                "--pando.data-dir=" + dir.resolve(name),
                clusterOption);
    }

    private String send(ConfigurableApplicationContext instance, String path, HttpRequest.Builder request)
            throws Exception {
        URI uri = instance.getBean(HttpServer.class).uri().resolve(path);
        return client.send(request.uri(uri).build(), BodyHandlers.ofString()).body();
    }

    private String call(ConfigurableApplicationContext instance, String route, String json) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json));
        return send(instance, "/services/notes/" + route, request);
    }

    @Test
    void aNoteLeftAtOneInstanceIsReadAtAnother() throws Exception {
        try (ConfigurableApplicationContext first = run("1", "--pando.found=true")) {
            String join = "--pando.join=" + first.getBean(Member.class).self().address();
            try (ConfigurableApplicationContext second = run("2", join);
                    ConfigurableApplicationContext third = run("3", join)) {
                call(second, "commands/save", "{\"name\": \"milk\", \"text\": \"two pints\"}");

                assertEquals("{\"text\":\"two pints\"}", call(third, "queries/find", "{\"name\": \"milk\"}"));
                assertEquals("null", call(third, "queries/find", "{\"name\": \"bread\"}"));
                assertEquals("{\"status\":\"ready\"}", send(third, "/health/ready", HttpRequest.newBuilder()));
                assertTrue(send(third, "/metrics", HttpRequest.newBuilder()).contains("pando_ready"));
            }
        }
    }
}
