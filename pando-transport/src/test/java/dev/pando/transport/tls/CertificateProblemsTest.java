package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.testing.TestAuthority.Issued;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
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
import org.junit.jupiter.params.provider.ValueSource;

/** How the faults and the coming expiry of a certificate chain are named. */
@Tag("slow")
final class CertificateProblemsTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final TestAuthority ISSUER = new TestAuthority("issuer");
    private static final TestAuthority OTHER = new TestAuthority("other");
    private static final char[] PASSWORD = "secret".toCharArray();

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
        String expiredAndForeign = CA.sign(ISSUER, inHours(-48)) + OTHER.sign(ISSUER, inHours(0));
        return List.of(
                arguments("'CN=issuer', which expired on", ISSUER.member().followedBy(expiredAndForeign)),
                arguments("'CN=intermediate', which expired on", CA.memberOfIntermediate(inHours(-48))),
                arguments("'CN=intermediate', which is not valid until", CA.memberOfIntermediate(inHours(48))),
                arguments("'CN=other' is unknown; if that is an intermediate", OTHER.client()),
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
                .isInstanceOfSatisfying(
                        SSLException.class,
                        e -> assertThat(server.explain(e, true)).contains(fault));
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

    static List<Arguments> rotations() {
        TestAuthority expired = new TestAuthority("expired", inHours(-48));
        String root = CA.certificate();
        String bothRoots = expired.certificate() + root;
        String needed = CA.sign(ISSUER, inHours(-20));
        return List.of(
                arguments("unused expired root", needed, bothRoots),
                arguments("expired cross-signature", needed + expired.sign(CA, inHours(-48)), bothRoots),
                arguments(
                        "issuer also signed by an expired root", needed + expired.sign(ISSUER, inHours(1)), bothRoots),
                arguments("root also signed by an expired root", needed, bothRoots + expired.sign(CA, inHours(1))),
                arguments("issuer also signed by an unknown root", needed + OTHER.sign(ISSUER, inHours(1)), root),
                arguments("issuer also self-signed", needed + ISSUER.certificate(), root),
                arguments(
                        "next issuer has the same name",
                        needed + CA.sign(new TestAuthority("issuer"), inHours(1)),
                        root),
                arguments("roots sign each other", needed, OTHER.sign(CA, inHours(1)) + CA.sign(OTHER, inHours(1))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rotations")
    void expiryIsThatOfTheTrustedPathThatLastsLongest(String situation, String issuers, String bundle)
            throws UnusableFileException {
        TlsOptions options = ISSUER.member().followedBy(issuers).in(directory, "holder");
        TestAuthority.write(directory.resolve("holder.ca"), bundle);

        Credentials credentials = new CredentialFiles(options, "localhost").current();

        assertThat(credentials.ownExpiry().subject()).as(situation).isEqualTo("CN=issuer");
        assertThat(Instant.ofEpochMilli(credentials.ownExpiry().epochMs())).isBetween(inHours(3), inHours(4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void expiryCoversTheKeyStoresChainAndItsRootInTheTrustStore(String type) throws Exception {
        TestAuthority ending = new TestAuthority("ending", inHours(-23));
        KeyStoreFile trust = trustStore(type, new TestAuthority("unused", inHours(-48)), ending, CA);
        KeyStoreFile own = keyStore(type, ending.memberOfIntermediate(inHours(-20)));
        CredentialFiles files = new CredentialFiles(TlsOptions.of(own, trust), "localhost");
        assertThat(files.current().ownExpiry().subject()).isEqualTo("CN=ending");

        keyStore(type, CA.memberOfIntermediate(inHours(-20)));
        assertThat(files.refresh()).isTrue();

        assertThat(files.current().ownExpiry().subject()).isEqualTo("CN=intermediate");
        assertThat(files.current().expiresWithin(Duration.ofHours(3))).isFalse();
        assertThat(files.current().expiresWithin(Duration.ofHours(5))).isTrue();
    }

    private KeyStoreFile keyStore(String type, Issued issued) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("own", issued.keys().getPrivate(), PASSWORD, parse(issued.certificate()));
        return save(store, "own");
    }

    private KeyStoreFile trustStore(String type, TestAuthority... trusted)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        for (int i = 0; i < trusted.length; i++) {
            store.setCertificateEntry("ca-" + i, parse(trusted[i].certificate())[0]);
        }
        return save(store, "trust");
    }

    private KeyStoreFile save(KeyStore store, String name) throws IOException, GeneralSecurityException {
        Path file = directory.resolve(name);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD);
        }
        return KeyStoreFile.of(file, PASSWORD);
    }

    private static Certificate[] parse(String pem) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))
                .toArray(Certificate[]::new);
    }
}
