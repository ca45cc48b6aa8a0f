package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.http.HttpServer;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Starts members with key stores, SSL bundles and SPIFFE certificates, and connects to them. */
@Tag("slow")
@Tag("real-clock")
final class ConfiguredTlsTest {
    private static final Path CERTIFICATES = Path.of(System.getProperty("pando.root", ".."))
            .resolve("pando-transport/src/test/resources/dev/pando/transport/testing/certificates")
            .toAbsolutePath()
            .normalize();

    private static final TlsOptions CLIENT =
            TlsOptions.of(KeyStoreFile.of(file("client.p12"), "store-secret".toCharArray()), file("ca.crt"));

    @TempDir
    Path dir;

    private static Path file(String name) {
        return CERTIFICATES.resolve(name);
    }

    private ApplicationContextRunner application(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PandoAutoConfiguration.class, SslAutoConfiguration.class))
                .withPropertyValues("pando.listen=127.0.0.1:0", "pando.data-dir=" + dir, "pando.found=true")
                .withPropertyValues(properties);
    }

    private static void assertConnects(ApplicationContext context, TlsOptions tls) {
        List<String> via = List.of(context.getBean(Member.class).self().address());
        try (PandoClient client = PandoClient.connect(via, RealClock.TIMEOUT, tls)) {
            assertThat(client.members().roster().voters()).hasSize(1);
        }
    }

    @Test
    void keyStoresComeFromPropertiesThatNeverPrintPasswords() {
        application(
                        "pando.tls.key-store.path=" + file("both.jks"),
                        "pando.tls.key-store.password=store-secret",
                        "pando.tls.key-store.alias=member",
                        "pando.tls.key-store.key-password=key-secret",
                        "pando.tls.trust-store.path=" + file("trust.p12"),
                        "pando.tls.trust-store.password=trust-secret")
                .run(context -> {
                    assertConnects(context, CLIENT);
                    assertThat(context.getBean(PandoProperties.class))
                            .asString()
                            .doesNotContain("-secret");
                });
    }

    @Test
    void httpServerUsesTheMembersKeyStore() {
        application(
                        "pando.http.listen=:0",
                        "pando.tls.key-store.path=" + file("member.p12"),
                        "pando.tls.key-store.password=store-secret",
                        "pando.tls.authorities=" + file("ca.crt"))
                .run(context ->
                        assertThat(context.getBean(HttpServer.class).uri()).hasScheme("https"));
    }

    @Test
    void spiffeClientsComeFromProperties() {
        Path admin = file("svid-pando-admin.pem");
        application(
                        "pando.tls.certificate=" + file("svid-pando-1.pem"),
                        "pando.tls.key=" + file("svid-pando-1.pem"),
                        "pando.tls.authorities=" + file("ca.crt"),
                        "pando.tls.spiffe-members=spiffe://example.org/pando/*",
                        "pando.tls.spiffe-clients=spiffe://example.org/pando-admin")
                .run(context -> assertConnects(
                        context,
                        TlsOptions.of(admin, admin, file("ca.crt"))
                                .spiffeMembers(List.of("spiffe://example.org/pando/1"))));
    }

    @Test
    void aBundleIsUsedAndItsUpdatesAreFollowed() {
        application(
                        "pando.tls.bundle=raft",
                        "spring.ssl.bundle.jks.raft.keystore.location="
                                + file("member.p12").toUri(),
                        "spring.ssl.bundle.jks.raft.keystore.password=store-secret",
                        "spring.ssl.bundle.jks.raft.truststore.location="
                                + file("trust.p12").toUri(),
                        "spring.ssl.bundle.jks.raft.truststore.password=trust-secret",
                        "spring.ssl.bundle.jks.next.keystore.location="
                                + file("pss.p12").toUri(),
                        "spring.ssl.bundle.jks.next.keystore.password=store-secret",
                        "spring.ssl.bundle.jks.next.truststore.location="
                                + file("trust.p12").toUri(),
                        "spring.ssl.bundle.jks.next.truststore.password=trust-secret")
                .run(context -> {
                    TlsOptions next = TlsOptions.of(CLIENT.keyStore(), file("pss-ca.crt"));
                    assertConnects(context, CLIENT);
                    assertThatThrownBy(() -> assertConnects(context, next)).hasMessageContaining("is not signed by");

                    DefaultSslBundleRegistry bundles = context.getBean(DefaultSslBundleRegistry.class);
                    bundles.updateBundle("raft", bundles.getBundle("next"));
                    assertConnects(context, next);
                });
    }

    @Test
    void aBundleMustExistAndHaveATrustStore() {
        application("pando.tls.bundle=raft")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("There is no SSL bundle named 'raft'."));
        application(
                        "pando.tls.bundle=raft",
                        "spring.ssl.bundle.jks.raft.keystore.location="
                                + file("member.p12").toUri(),
                        "spring.ssl.bundle.jks.raft.keystore.password=store-secret")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("The SSL bundle 'raft' has no trust store"));
    }
}
