package dev.pando.jdbc.internal.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.jdbc.PandoDriver;
import dev.pando.jdbc.internal.store.DeclaredExtensions;
import java.nio.file.Path;
import java.util.Comparator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts a Spring Boot application without its main method, as its tests do. */
@Tag("real-clock")
@Tag("slow")
final class MainClassInitializerTest {
    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {
        static {
            PandoDriver.collation("reverse", Comparator.<String>reverseOrder());
        }
    }

    @BeforeEach
    @AfterEach
    void forgetDeclarations() {
        DeclaredExtensions.OF_PROCESS.reset();
    }

    @Test
    void mainClassDeclaresBeforeSpringConnects(@TempDir Path dir) {
        String url = "jdbc:pando:" + dir;
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--spring.datasource.url=" + url,
                "--spring.liquibase.enabled=false",
                "--spring.main.banner-mode=off",
                "--logging.level.root=off")) {
            JdbcTemplate sql = context.getBean(JdbcTemplate.class);

            assertThat(sql.queryForObject("SELECT 'b' < 'a' COLLATE reverse", Boolean.class))
                    .isTrue();
        } finally {
            PandoDriver.stop(url);
        }
    }
}
