package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.jdbc.PandoDriver;
import dev.pando.recipes.FencedLocks;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.testsupport.ReservedPorts;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

/** Starts whole applications that have a member's properties, but a client's URL. */
@Tag("slow")
@Tag("real-clock")
final class DriverClientTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path memberDir;

    /** Stays empty, so the files that the properties name do not exist. */
    @TempDir
    Path clientDir;

    private String memberUrl = "";
    private String address = "";

    record Visit() implements Command<Integer> {}

    static class Visits {
        @Bean
        static Handlers<?, ?> visits() {
            return Service.named("visits")
                    .command("visit", Visit.class)
                    .transactional(Tables.onHeap(Table.of("visits", String.class, String.class)))
                    .onCommand(Visit.class, (tx, visit) -> 1);
        }
    }

    static class NeedsMember {
        @Bean
        String ownAddress(Member member) {
            return member.self().address();
        }
    }

    @BeforeEach
    void startMember() {
        memberUrl = "jdbc:pando:" + memberDir + "?found=true&listen=" + ports.address();
        address = PandoDriver.start(memberUrl, Raft.options()).self().address();
    }

    @AfterEach
    void stopMember() {
        PandoDriver.stop(memberUrl);
    }

    private ConfigurableApplicationContext runClient(Class<?>... sources) {
        return new SpringApplicationBuilder(SharedDriverTest.Notes.class)
                .sources(sources)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.datasource.url=jdbc:pando://" + address,
                        "spring.main.banner-mode=off",
                        "pando.found=true",
                        "pando.listen=" + address,
                        "pando.http.listen=" + address,
                        "pando.data-dir=" + clientDir.resolve("data"),
                        "pando.access-file=" + clientDir.resolve("access.policy"),
                        "pando.tls.certificate=" + clientDir.resolve("member.crt"),
                        "pando.tls.key=" + clientDir.resolve("member.key"),
                        "pando.tls.authorities=" + clientDir.resolve("ca.crt"),
                        "pando.maps=settings",
                        "pando.counters=hits",
                        "pando.locks=locks",
                        "pando.queues=jobs",
                        "management.endpoint.health.probes.enabled=true",
                        "management.endpoint.health.group.readiness.include=pando")
                .run();
    }

    private static Object health(ApplicationContext context, String... path) {
        return ReflectionTestUtils.invokeMethod(context.getBean("healthEndpoint"), "healthForPath", (Object) path);
    }

    @Test
    void clientUsesTheDatabaseAndHasNoDataOrMetersOfAMember() {
        runClient().close();

        try (ConfigurableApplicationContext second = runClient()) {
            assertThat(second.getBean(JdbcTemplate.class).queryForList("SELECT text FROM notes", String.class))
                    .containsExactly("hi", "hi");
            assertThat(second.getBean(MeterRegistry.class).getMeters())
                    .map(meter -> meter.getId().getName())
                    .contains("jvm.memory.used", "hikaricp.connections")
                    .noneMatch(name -> name.startsWith("pando"));
        }
        assertThat(clientDir).isEmptyDirectory();
    }

    @Test
    void clientIsReadyOnlyWhileItReachesAMember() {
        try (ConfigurableApplicationContext client = runClient()) {
            assertThat(health(client, "pando"))
                    .hasFieldOrPropertyWithValue("status.code", "UP")
                    .hasFieldOrPropertyWithValue("details", Map.of("client", true));

            PandoDriver.stop(memberUrl);
            assertThat(health(client, "readiness")).hasFieldOrPropertyWithValue("status.code", "OUT_OF_SERVICE");
            assertThat(health(client, "liveness")).hasFieldOrPropertyWithValue("status.code", "UP");

            PandoDriver.start(memberUrl, Raft.options());
            assertThat(health(client, "readiness")).hasFieldOrPropertyWithValue("status.code", "UP");
        }
    }

    @Test
    void callsThatNeedAMemberFailWithTheReason() {
        try (ConfigurableApplicationContext client = runClient(Visits.class)) {
            assertRejected(client.getBean(Member.class)::status);
            assertRejected(client.getBean(ReplicatedCounter.class)::incrementAndGet);
            assertRejected(client.getBean(FencedLocks.class).get("job")::lock);
            assertRejected(() -> client.getBean(ServiceClient.class).submit(new Visit()));
            assertThatThrownBy(() -> client.getBean(HttpServer.class)).hasRootCauseMessage(AbsentMember.REASON);
        }
    }

    private static void assertRejected(ThrowingCallable call) {
        assertThatIllegalStateException().isThrownBy(call).withMessage(AbsentMember.REASON);
    }

    @Test
    void beanThatUsesTheMemberWhileItIsCreatedFailsTheStartWithTheReason() {
        assertThatThrownBy(() -> runClient(NeedsMember.class)).hasRootCauseMessage(AbsentMember.REASON);
    }
}
