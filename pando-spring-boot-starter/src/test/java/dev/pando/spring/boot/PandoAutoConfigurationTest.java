package dev.pando.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.AccessStatus;
import dev.pando.Authorizer;
import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.LeaderElection;
import dev.pando.recipes.ReplicatedCounter;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("real-clock")
final class PandoAutoConfigurationTest {
    @TempDir
    Path dir;

    /** Returns an application that uses the test's data directory, and neither bootstraps nor joins a cluster. */
    private ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        PandoAutoConfiguration.class,
                        PandoHealthAutoConfiguration.class,
                        PandoBoot4HealthAutoConfiguration.class,
                        PandoMetricsAutoConfiguration.class))
                .withPropertyValues("pando.listen=:0", "pando.data-dir=" + dir);
    }

    @Test
    void foundPropertyBootstrapsAClusterThatResumesWithoutIt() {
        application()
                .withPropertyValues("pando.found=true", "pando.maps=settings")
                .run(context -> {
                    context.getBean(ReplicatedMap.class).put("colour", "green".getBytes(UTF_8));
                    MemberHealth health = MemberHealth.of(context.getBean(Member.class));
                    assertThat(health.status()).as("%s", health).isEqualTo("UP");
                    assertThat(context).hasBean("pandoHealthIndicator");
                });
        application().withPropertyValues("pando.maps=settings").run(context -> {
            byte[] colour = context.getBean(ReplicatedMap.class)
                    .get("colour")
                    .orElseThrow()
                    .bytes();
            assertThat(colour).asString(UTF_8).isEqualTo("green");
        });
    }

    @Test
    @Tag("slow")
    void theSameApplicationStartsAsAWitnessWhoseRecipeCallsFail(@TempDir Path witnessDir) {
        ApplicationContextRunner same = application()
                .withPropertyValues(
                        "pando.maps=m", "pando.locks=l", "pando.queues=q", "pando.counters=c", "pando.elections=e")
                .withUserConfiguration(Sums.class)
                .withConfiguration(AutoConfigurations.of(PandoLockAutoConfiguration.class));
        same.withPropertyValues("pando.found=true").run(full -> {
            String via = full.getBean(Member.class).self().address();
            same.withPropertyValues("pando.witness=true", "pando.join=" + via, "pando.data-dir=" + witnessDir)
                    .run(witness -> {
                        MemberHealth health = MemberHealth.of(witness.getBean(Member.class));
                        assertThat(health.details()).containsEntry("witness", true);
                        ReplicatedMap map = witness.getBean(ReplicatedMap.class);
                        assertThatThrownBy(() -> map.get("key")).hasMessageContaining("witness");
                    });
        });
    }

    @Test
    void foundWithJoinCreatesNoSecondCluster() {
        application()
                .withPropertyValues("pando.found=true", "pando.join=127.0.0.1:0")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Remove one of the two"));

        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aWitnessCannotBootstrap() {
        application()
                .withPropertyValues("pando.witness=true", "pando.found=true")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Remove pando.found"));
    }

    @Test
    @Tag("extended")
    void accessFilePropertySetsThePolicyAndExcludesAnAuthorizerBean(@TempDir Path policies) throws IOException {
        Path file = Files.writeString(policies.resolve("access.policy"), "mode enforce");
        ApplicationContextRunner guarded =
                application().withPropertyValues("pando.found=true", "pando.access-file=" + file);

        guarded.run(context -> assertThat(
                        context.getBean(Member.class).status().access().mode())
                .isEqualTo(AccessStatus.Mode.ENFORCE));
        guarded.withBean(Authorizer.class, () -> (principal, role, group, machine) -> true)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("pando.access-file"));
    }

    @Test
    @Tag("extended")
    void droppingThePolicyNeedsAllowNoPolicy(@TempDir Path data) {
        ApplicationContextRunner open = application().withPropertyValues("pando.found=true", "pando.data-dir=" + data);
        open.withBean(Authorizer.class, () -> (principal, role, group, machine) -> false)
                .run(context -> assertThat(context).hasNotFailed());

        open.run(context -> assertThat(new PandoFailureAnalyzer()
                        .analyze(context.getStartupFailure())
                        .getAction())
                .contains("pando.access-file", "pando.allow-no-policy"));
        open.withPropertyValues("pando.allow-no-policy=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    @Tag("extended")
    void authorizerBeanAlsoAppliesToTheApplicationsOwnOptions() {
        application()
                .withPropertyValues("pando.found=true")
                .withBean(RaftOptions.class, () -> Raft.options().ephemeral())
                .withBean(Authorizer.class, () -> (principal, role, group, machine) -> false)
                .run(context -> assertThat(
                                context.getBean(Member.class).status().access().mode())
                        .isEqualTo(AccessStatus.Mode.CUSTOM));
    }

    @Test
    @Tag("extended")
    void lastVoterCanResumeDespiteLeaveOnStop() {
        application()
                .withPropertyValues("pando.found=true", "pando.leave-on-stop=true")
                .run(context -> assertThat(context).hasNotFailed());
        application().run(context -> assertThat(context).hasNotFailed().hasSingleBean(Member.class));
    }

    @Test
    @Tag("extended")
    void eachConfiguredRecipeIsABean() {
        application()
                .withPropertyValues(
                        "pando.found=true",
                        "pando.maps=settings,sessions",
                        "pando.counters=visits",
                        "pando.locks=printers",
                        "pando.elections=jobs",
                        "pando.queues=mails")
                .run(context -> {
                    assertThat(context.getBeanNamesForType(ReplicatedMap.class))
                            .containsExactly("settings", "sessions");
                    assertThat(context.getBean("visits", ReplicatedCounter.class)
                                    .incrementAndGet())
                            .isEqualTo(1);
                    assertThat(context.getBean("printers", ReplicatedLock.class)
                                    .tryLock("first floor", "me", 1_000)
                                    .acquired())
                            .isTrue();
                    assertThat(context).hasBean("jobs").hasSingleBean(LeaderElection.class);
                    assertThat(context).hasBean("mails").hasSingleBean(ReplicatedQueue.class);
                });
    }

    @Test
    @Tag("extended")
    void startWithoutDataFoundOrJoinFailsWithAdvice() {
        application().run(context -> {
            assertThat(context).hasFailed();
            assertThat(context.getStartupFailure()).hasCauseInstanceOf(InvalidDataException.class);
            FailureAnalysis analysis =
                    Objects.requireNonNull(new PandoFailureAnalyzer().analyze(context.getStartupFailure()));
            assertThat(analysis.getDescription()).contains("There is no member data in " + dir);
            assertThat(analysis.getAction()).contains("pando.found=true", "pando.join=HOST:PORT", "pando.data-dir");
        });
    }

    @Test
    @Tag("extended")
    void urlAsJoinAddressIsRejectedWithAdvice() {
        application()
                .withPropertyValues("pando.found=false", "pando.join[0]=http://127.0.0.1:0, http://127.0.0.1:0/")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessage("The address 'http://127.0.0.1:0/' is a URL: write HOST:PORT without a scheme or"
                                + " path, for example 127.0.0.1:0."));
    }

    @Test
    @Tag("extended")
    void invalidValueIsRejectedWithItsPropertyName() {
        application().withPropertyValues("pando.election-timeout=1ms").run(context -> {
            assertThat(context.getStartupFailure())
                    .rootCause()
                    .isInstanceOfSatisfying(InvalidConfigurationPropertyValueException.class, rejection -> {
                        assertThat(rejection.getName()).isEqualTo("pando.election-timeout");
                        assertThat(rejection.getValue()).isEqualTo(Duration.ofMillis(1));
                        assertThat(rejection.getReason())
                                .isEqualTo("The election timeout must be 50 ms to 1 min, but was 1 ms.");
                    });
        });
    }

    @Test
    @Tag("extended")
    void tlsWithInsecureIsRejected() {
        application()
                .withPropertyValues(
                        "pando.insecure=true",
                        "pando.tls.certificate=member.pem",
                        "pando.tls.key=member.key",
                        "pando.tls.authorities=ca.pem")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .isInstanceOfSatisfying(
                                InvalidConfigurationPropertyValueException.class,
                                rejection -> assertThat(rejection.getName()).isEqualTo("pando.tls")));
    }

    @Test
    @Tag("extended")
    void aMissingTlsFileIsRejectedByThePropertyName() {
        application()
                .withPropertyValues("pando.found=true", "pando.tls.certificate=member.pem")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .isInstanceOfSatisfying(
                                InvalidConfigurationPropertyValueException.class,
                                rejection -> assertThat(rejection.getName()).isEqualTo("pando.tls")));
    }

    @Test
    @Tag("extended")
    void theConnectionLimitIsAProperty() {
        application()
                .withPropertyValues("pando.found=true", "pando.max-connections=50")
                .run(context -> assertThat(context.getBean(RaftOptions.class).maxConnections())
                        .isEqualTo(50));
    }

    @Test
    @Tag("extended")
    void theFailoverRehearsalIsAProperty() {
        application()
                .withPropertyValues("pando.found=true", "pando.rehearse-failover=true")
                .run(context -> assertThat(context.getBean(RaftOptions.class).rehearsesFailover())
                        .isTrue());
    }

    @Test
    @Tag("extended")
    void retentionIsAProperty() {
        application()
                .withPropertyValues("pando.found=true", "pando.retain-size=2MB", "pando.retain-age=7d")
                .run(context -> {
                    RaftOptions options = context.getBean(RaftOptions.class);
                    assertThat(options.retainBytes()).isEqualTo(2 << 20);
                    assertThat(options.retainAge()).hasDays(7);
                });
    }

    @Test
    @Tag("extended")
    void archiveIsAPropertyAndItsCredentialsAreNotReported(@TempDir Path archive) {
        application()
                .withPropertyValues(
                        "pando.found=true",
                        "pando.archive=" + archive,
                        "pando.archive-interval=1m",
                        "pando.archive-retention=30d")
                .run(context -> {
                    RaftOptions options = context.getBean(RaftOptions.class);
                    assertThat(options.archiveInterval()).hasMinutes(1);
                    assertThat(options.archiveRetention()).hasDays(30);
                });
        assertThat(archive).isNotEmptyDirectory();

        application()
                .withPropertyValues(
                        "pando.found=true", "pando.restore-to=latest", "pando.archive=s3://KEY:SECRET@bucket")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("neither credentials nor parameters")
                        .hasMessageNotContaining("SECRET"));
    }

    @Test
    @Tag("extended")
    void attributesArePublished() {
        application()
                .withPropertyValues("pando.found=true", "pando.attributes.http.baseUrl=http://a:80")
                .run(context -> assertThat(context.getBean(Member.class).leaderAttributes())
                        .containsEntry("http.baseUrl", "http://a:80"));
    }

    @Test
    @Tag("extended")
    void customizersOverrideProperties() {
        application()
                .withPropertyValues("pando.found=true", "pando.priority=3")
                .withBean(RaftOptionsCustomizer.class, () -> options -> options.priority(options.priority() + 1))
                .run(context -> assertThat(context.getBean(RaftOptions.class).priority())
                        .isEqualTo(4));
    }

    @Test
    @Tag("extended")
    void anApplicationMayHaveNoMemberOrItsOwn() {
        application().withPropertyValues("pando.enabled=false").run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context).doesNotHaveBean(Member.class).doesNotHaveBean("pandoHealthIndicator");
        });
        try (Member own = Raft.options().ephemeral().start(":0")) {
            application().withBean("own", Member.class, () -> own).run(context -> {
                assertThat(context).hasNotFailed();
                assertThat(context).getBean(Member.class).isSameAs(own);
            });
        }
    }

    @Test
    @Tag("extended")
    void anApplicationNeedsNoActuator() {
        application()
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.boot.actuate", "org.springframework.boot.health", "io.micrometer.core"))
                .withPropertyValues("pando.found=true")
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(Member.class));
    }
}
