package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pando.Member;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

@Tag("real-clock")
class MemberAndClientTest {
    @TempDir
    Path dir;

    private static ConfigurableApplicationContext run(String url) {
        return SpringApplication.run(
                GuestsApplication.class,
                "--logging.level.root=warn",
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.datasource.url=" + url);
    }

    private static RestClient http(ConfigurableApplicationContext instance) {
        return RestClient.create("http://127.0.0.1:" + instance.getEnvironment().getProperty("local.server.port"));
    }

    private static String get(ConfigurableApplicationContext instance, String path) {
        return http(instance).get().uri(path).retrieve().body(String.class);
    }

    @Test
    void aGuestWhoSignsAtAClientIsListedAtTheMember() {
        try (ConfigurableApplicationContext member = run("jdbc:pando:" + dir + "?found=true&listen=127.0.0.1:0");
                ConfigurableApplicationContext client = run(
                        "jdbc:pando://" + member.getBean(Member.class).self().address())) {
            http(client).put().uri("/guests/ann").retrieve().toBodilessEntity();

            assertEquals("[\"ann\"]", get(member, "/guests"));
            assertEquals("{\"status\":\"UP\"}", get(client, "/actuator/health/readiness"));
        }
    }
}
