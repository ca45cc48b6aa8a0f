package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.http.HttpServer;
import dev.pando.service.Handlers;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("slow")
@Tag("real-clock")
final class HttpServerBeanTest {
    private static final String LISTEN = "pando.http.listen=:0";
    private static final String SERVER = "pandoHttpServer";
    private static final String FULL_TOKEN = "the-token-with-all-rights";
    private static final String READ_TOKEN = "the-token-that-only-reads";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path dir;

    private ApplicationContextRunner application(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PandoAutoConfiguration.class))
                .withPropertyValues("pando.found=true", "pando.listen=:0", "pando.data-dir=" + dir.resolve("data"))
                .withPropertyValues(properties);
    }

    private static HttpRequest.Builder request(ApplicationContext context, String path) {
        return HttpRequest.newBuilder(context.getBean(HttpServer.class).uri().resolve(path));
    }

    private static HttpRequest.Builder addOne(ApplicationContext context, String service) {
        return request(context, "/services/" + service + "/commands/add")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"amount\": 1}"));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private int statusWith(String token, HttpRequest.Builder request) throws IOException, InterruptedException {
        return send(request.header("Authorization", "Bearer " + token)).statusCode();
    }

    @Test
    void applicationWithoutThePropertyServesNoHttp() {
        application()
                .withUserConfiguration(Sums.class)
                .run(context -> assertThat(context).hasSingleBean(Member.class).doesNotHaveBean(HttpServer.class));
    }

    @Test
    void everyServiceIsServed() {
        application(LISTEN).withUserConfiguration(Sums.class).run(context -> {
            assertThat(send(addOne(context, "from-0")).body()).isEqualTo("1");
            assertThat(send(addOne(context, "from-100")).body()).isEqualTo("101");
        });
    }

    @Test
    void applicationWithoutServicesServesItsProbesButNoMetrics() {
        application(LISTEN).run(context -> {
            assertThat(send(request(context, "/health/live")).statusCode()).isEqualTo(200);
            assertThat(send(request(context, "/metrics")).statusCode()).isEqualTo(409);
        });
    }

    @Test
    void witnessServesItsProbes() {
        Handlers<?, ?> sums = Sums.startingAt(0);
        application().withBean(Handlers.class, () -> sums).run(first -> {
            String join = "pando.join=" + first.getBean(Member.class).self().address();
            application(LISTEN, join, "pando.found=false", "pando.witness=true", "pando.data-dir=" + dir.resolve("w"))
                    .withBean(Handlers.class, () -> sums)
                    .run(witness -> assertThat(
                                    send(request(witness, "/health/live")).statusCode())
                            .isEqualTo(200));
        });
    }

    @Test
    void tokenFilesGrantWritingAndReading() throws IOException {
        Path full = Files.writeString(dir.resolve("full"), FULL_TOKEN);
        Path read = Files.writeString(dir.resolve("read"), READ_TOKEN);

        application(LISTEN, "pando.http.token-file=" + full, "pando.http.read-token-file=" + read)
                .withUserConfiguration(Sums.class)
                .run(context -> {
                    assertThat(send(request(context, "/status")).statusCode()).isEqualTo(401);
                    assertThat(statusWith(READ_TOKEN, request(context, "/status")))
                            .isEqualTo(200);
                    assertThat(statusWith(READ_TOKEN, addOne(context, "from-0")))
                            .isEqualTo(403);
                    assertThat(statusWith(FULL_TOKEN, addOne(context, "from-0")))
                            .isEqualTo(200);
                });
    }

    @Test
    void proxyAndOtherSitesAreDeclaredInProperties() {
        application(
                        LISTEN,
                        "pando.http.public-url=https://admin.example.com/pando/",
                        "pando.http.allowed-origins=https://a.example.com,https://b.example.com")
                .withUserConfiguration(Sums.class)
                .run(context -> assertThat(List.of("admin", "b", "c"))
                        .extracting(site -> send(addOne(context, "from-0")
                                        .header("Origin", "https://" + site + ".example.com"))
                                .statusCode())
                        .containsExactly(200, 200, 403));
    }

    @Test
    void serverStartsAfterAllOtherBeansAndClosesBeforeTheMember() {
        application(LISTEN).withUserConfiguration(StartOrder.class).run(context -> {
            ConfigurableListableBeanFactory beans = context.getBeanFactory();

            assertThat(beans.containsSingleton(SERVER)).isTrue();
            assertThat(beans.getDependentBeans("pandoMember")).contains(SERVER);
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class StartOrder {
        @Bean
        SmartInitializingSingleton serverHasNotStarted(ConfigurableListableBeanFactory beans) {
            return () -> assertThat(beans.containsSingleton(SERVER)).isFalse();
        }
    }

    @Test
    void missingModuleIsNamedBeforeTheMemberStarts() {
        application(LISTEN)
                .withClassLoader(new FilteredClassLoader("dev.pando.http"))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("dev.pando:pando-http"));

        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    void missingTokenFileIsReportedWithItsProperty() {
        application(LISTEN, "pando.http.token-file=" + dir.resolve("missing"))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("pando.http.token-file"));
    }

    /** The server rejects the address before it binds it. */
    @Test
    void unprotectedAddressIsRejectedWithThePropertiesToSet() {
        application("pando.http.listen=0.0.0.0:0")
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("Set pando.tls, or listen on loopback"));
    }
}
