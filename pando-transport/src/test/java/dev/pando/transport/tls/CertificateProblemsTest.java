package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.testing.TestAuthority.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** How the faults and the coming expiry of a certificate chain are named. */
@Tag("slow")
final class CertificateProblemsTest {
    private static final TestAuthority CA = new TestAuthority("authority");

    @TempDir
    private Path directory;

    private static Instant inHours(int hours) {
        return Instant.now().plus(Duration.ofHours(hours));
    }

    private Credentials load(Issued issued, TestAuthority... trusted) throws UnusableFileException {
        return new CredentialFiles(issued.in(directory, "holder", trusted), null).current();
    }

    static List<Arguments> faults() throws IOException {
        Extension onlyServer = Extension.create(
                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
        Extension noSigning = Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyAgreement));
        return List.of(
                arguments("'CN=intermediate', which expired on", CA.memberOfIntermediate(inHours(-48))),
                arguments("'CN=intermediate', which is not valid until", CA.memberOfIntermediate(inHours(48))),
                arguments("'CN=other' is unknown; if that is an intermediate", new TestAuthority("other").client()),
                arguments("the issuer's name, but another key", new TestAuthority("authority").client()),
                arguments("lacks the extended key usage clientAuth", CA.clientWith(onlyServer)),
                arguments("lacks the key usage digitalSignature", CA.clientWith(noSigning)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void bothSidesNameTheFault(String fault, Issued issued) throws UnusableFileException {
        Credentials server = load(CA.member(), CA);
        Credentials client = load(issued, CA);
        SSLException alert = new SSLException("Received fatal alert: certificate_unknown");

        assertThatThrownBy(() -> SelfHandshake.run(client.dial("localhost"), server.accept()))
                .isInstanceOfSatisfying(SSLException.class, e -> assertThat(server.explain(e, true))
                        .contains(fault));
        assertThat(client.explain(alert, false)).contains(fault);
    }

    @Test
    void expiryIsThatOfTheEarliestCertificateUpToTheRoot() throws UnusableFileException {
        TestAuthority ending = new TestAuthority("ending", inHours(-23));
        Credentials ofIntermediate = load(CA.memberOfIntermediate(inHours(-20)), CA, ending);
        Credentials ofRoot = load(ending.memberOfIntermediate(inHours(-20)), CA, ending);

        assertThat(ofIntermediate.ownExpiry().subject()).isEqualTo("CN=intermediate");
        assertThat(ofIntermediate.expiresWithin(Duration.ofHours(5))).isTrue();
        assertThat(ofRoot.ownExpiry().subject()).isEqualTo("CN=ending");
    }

    @Test
    void replacedCaOfTheSameNameDoesNotCountAsExpiring() throws UnusableFileException {
        Credentials credentials = load(CA.member(), new TestAuthority("authority", inHours(-23)), CA);

        assertThat(credentials.expiresWithin(Duration.ofHours(5))).isFalse();
    }
}
