package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.Readiness;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Health and metrics in an application with every auto-configuration. Runs on Spring Boot 3 and 4, so it names none of
 * the Actuator types, whose packages differ.
 */
@Tag("slow")
@Tag("real-clock")
final class ActuatorTest {
    @TempDir
    Path dir;

    private ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withUserConfiguration(ThreeInstancesTest.Application.class)
                .withPropertyValues(
                        "pando.listen=:0",
                        "pando.data-dir=" + dir,
                        "pando.found=true",
                        "management.endpoint.health.probes.enabled=true",
                        "management.endpoint.health.group.readiness.include=pando");
    }

    /** Asks the health endpoint, which only knows the indicators that Spring Boot has picked up. */
    private static Object health(ApplicationContext context, String... path) {
        return ReflectionTestUtils.invokeMethod(context.getBean("healthEndpoint"), "healthForPath", (Object) path);
    }

    @Test
    void theBuildRunsTheIntendedSpringBoot() {
        assertThat(SpringBootVersion.getVersion()).startsWith(System.getProperty("pando.springBootLine", "3") + ".");
    }

    @Test
    void theMemberIsInTheHealthEndpointAndInTheReadinessGroup() {
        application().run(context -> {
            Member member = context.getBean(Member.class);
            member.sync().barrier();
            assertThat(health(context, "readiness", "pando")).hasFieldOrPropertyWithValue("status.code", "UP");
            assertThat(health(context, "pando"))
                    .hasFieldOrPropertyWithValue("status.code", "UP")
                    .extracting("details", InstanceOfAssertFactories.MAP)
                    .containsOnlyKeys(
                            "member", "cluster", "term", "leader", "commitIndex", "appliedIndex", "spareVoters")
                    .containsAllEntriesOf(Map.of("member", member.self().toString(), "spareVoters", 0));

            member.close();
            assertThat(health(context, "readiness")).hasFieldOrPropertyWithValue("status.code", "DOWN");
        });
    }

    @ParameterizedTest
    @CsvSource({"management.health.pando.enabled=false", "pando.enabled=false"})
    void theIndicatorCanBeDisabled(String property) {
        application()
                .withPropertyValues(property, "management.endpoint.health.group.readiness.include=ping")
                .run(context -> assertThat(health(context, "pando")).isNull());
    }

    @Test
    void theMemberIsMeasured() {
        application()
                .run(context -> assertThat(context.getBean(MeterRegistry.class)
                                .get("pando.term")
                                .gauge()
                                .value())
                        .isGreaterThanOrEqualTo(1));
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED, DOWN",
        "HALTED, DOWN",
        "DISK_UNWRITABLE, OUT_OF_SERVICE",
        "NO_QUORUM, OUT_OF_SERVICE",
        "RESTORING, OUT_OF_SERVICE",
        "CATCHING_UP, OUT_OF_SERVICE",
        "STUCK, OUT_OF_SERVICE"
    })
    void healthFollowsTheMembersReadiness(Readiness.State state, String expected) {
        try (Member member = Raft.options().ephemeral().start(":0")) {
            Member unready = (Member) Proxy.newProxyInstance(
                    Member.class.getClassLoader(),
                    new Class<?>[] {Member.class},
                    (proxy, method, arguments) -> method.getName().equals("readiness")
                            ? new Readiness(state, "The reason.")
                            : method.invoke(member, arguments));

            application()
                    .withBean(Member.class, () -> unready)
                    .run(context -> assertThat(health(context, "pando"))
                            .hasFieldOrPropertyWithValue("status.code", expected)
                            .extracting("details", InstanceOfAssertFactories.MAP)
                            .containsEntry("trouble", unready.readiness().summary())
                            .doesNotContainValue("The reason."));
        }
    }
}
