package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pando.Member;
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
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--pando.listen=:0",
                "--pando.election-timeout=5s", // a busy host must not cause an election
                "--pando.data-dir=" + dir.resolve(name),
                clusterOption);
    }

    private String send(ConfigurableApplicationContext instance, String path, HttpRequest.Builder request)
            throws Exception {
        String port = instance.getEnvironment().getRequiredProperty("local.server.port");
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        return client.send(request.uri(uri).build(), BodyHandlers.ofString()).body();
    }

    @Test
    void aNoteLeftAtOneInstanceIsReadAtAnother() throws Exception {
        try (ConfigurableApplicationContext first = run("1", "--pando.found=true")) {
            String join = "--pando.join=" + first.getBean(Member.class).self().address();
            try (ConfigurableApplicationContext second = run("2", join);
                    ConfigurableApplicationContext third = run("3", join)) {
                send(second, "/notes/milk", HttpRequest.newBuilder().PUT(BodyPublishers.ofString("two pints")));
                assertEquals("two pints", send(third, "/notes/milk", HttpRequest.newBuilder()));
                assertEquals("", send(third, "/notes/bread", HttpRequest.newBuilder()));
                assertEquals(
                        "{\"status\":\"UP\"}", send(third, "/actuator/health/readiness", HttpRequest.newBuilder()));
            }
        }
    }
}
