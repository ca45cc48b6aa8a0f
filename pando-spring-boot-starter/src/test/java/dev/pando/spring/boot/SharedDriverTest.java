package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.http.HttpServer;
import dev.pando.jdbc.PandoDriver;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.ServiceClient;
import dev.pando.testsupport.ReservedPorts;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts whole applications whose data source has Pando's URL. */
@Tag("slow")
@Tag("real-clock")
final class SharedDriverTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    record Clear() implements Command<Integer> {}

    @EnableAutoConfiguration
    static class Notes {
        /** Connects while the beans are created, and does not depend on the member. */
        @Bean
        Integer firstNote(JdbcTemplate jdbc) {
            jdbc.execute("CREATE TABLE IF NOT EXISTS notes (text)");
            return jdbc.update("INSERT INTO notes VALUES ('hi')");
        }
    }

    static class Commands {
        @Bean
        static Handlers<?, ?> notes(@Value("${spring.datasource.url}") String url) {
            return PandoDriver.service()
                    .command("clear", Clear.class)
                    .transactional(PandoDriver.database(url))
                    .onCommand(Clear.class, (db, clear) -> db.createStatement().executeUpdate("DELETE FROM notes"));
        }
    }

    private SpringApplicationBuilder application(String... properties) {
        return new SpringApplicationBuilder(Notes.class)
                .web(WebApplicationType.NONE)
                .properties("spring.datasource.url=jdbc:pando:" + dir, "spring.main.banner-mode=off")
                .properties(properties);
    }

    @Test
    void recipesHandlersAndTheDataSourceShareOneMember() {
        application("pando.counters=hits").run().close();

        try (ConfigurableApplicationContext second =
                application("pando.counters=hits").sources(Commands.class).run()) {
            assertThat(second.getBean(ReplicatedCounter.class).incrementAndGet())
                    .isEqualTo(1);
            assertThat(second.getBean(ServiceClient.class).submit(new Clear())).isEqualTo(2);
            assertThat(second.getBean(JdbcTemplate.class).queryForList("SELECT * FROM notes"))
                    .isEmpty();
        }
    }

    @Test
    void throwawayDatabaseEndsWithItsContextAndIgnoresTheClustersProperties() {
        String url = "--spring.datasource.url=jdbc:pando:file:starter?mode=memory&cache=shared";
        for (int run = 0; run < 2; run++) {
            try (ConfigurableApplicationContext context = application(
                            "pando.found=true", "pando.listen=" + ports.address(), "pando.data-dir=" + dir)
                    .sources(Commands.class)
                    .run(url)) {
                assertThat(context.getBean(ServiceClient.class).submit(new Clear()))
                        .isEqualTo(1);
            }
        }
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void startersPropertiesConfigureTheDriversMemberAndItsConsole() throws Exception {
        String address = ports.address();
        try (ConfigurableApplicationContext context = application(
                                "pando.found=true", "pando.listen=" + address, "pando.http.listen=:0")
                        .run();
                InputStream services = context.getBean(HttpServer.class)
                        .uri()
                        .resolve("/services")
                        .toURL()
                        .openStream()) {
            assertThat(context.getBean(Member.class).self().address())
                    .endsWith(address.substring(address.indexOf(':')));
            assertThat(new String(services.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("\"writeLock\":{\"holder\":");
        }
    }
}
