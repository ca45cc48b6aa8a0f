package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the accepted formats of the certificate, key and CA files, and the errors for unusable files. */
@Tag("slow")
final class CredentialFilesTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final String[] NAMES = {"DNS:localhost", "URI:pando:member"};

    @TempDir
    private Path directory;

    private TlsOptions member() {
        return CA.member().in(directory, "member", CA);
    }

    private static void assertRejected(TlsOptions options, String message) {
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new CredentialFiles(options, "localhost"))
                .withMessageContaining(message);
    }

    private static String pkcs8(KeyPair keys) {
        return "-----BEGIN PRIVATE KEY-----\r\n"
                + Base64.getMimeEncoder().encodeToString(keys.getPrivate().getEncoded())
                + "\r\n-----END PRIVATE KEY-----\r\n";
    }

    /** Tries each key as PKCS #8 and in the traditional format (RSA PRIVATE KEY, EC PRIVATE KEY). */
    @ParameterizedTest
    @CsvSource({"RSA,2048", "EC,256", "EC,384", "EC,521", "Ed25519,0"})
    void allUsualKeysCanBeUsed(String algorithm, int bits) throws UnusableFileException {
        KeyPair keys = TestAuthority.keys(algorithm, bits);
        TestAuthority.Issued issued = CA.issue(keys, Instant.now(), NAMES);
        TlsOptions options = issued.in(directory, "member", CA);
        assertThat(new CredentialFiles(options, "localhost").refresh()).isFalse();

        TestAuthority.write(options.key(), "Some text before.\n" + pkcs8(keys));
        assertThat(new CredentialFiles(options, "localhost").refresh()).isFalse();
    }

    @Test
    void filesMayBeSavedOnWindows() throws IOException, UnusableFileException {
        TlsOptions options = member();
        var certificates = PemFile.read(options.certificate()).certificates();
        for (Path file : List.of(options.certificate(), options.key(), options.authorities())) {
            String text = Files.readString(file).replaceAll("\\R", "\r\n");
            Files.writeString(file, "\ufeff" + text);
        }

        assertThat(new CredentialFiles(options, "localhost").refresh()).isFalse();
        assertThat(PemFile.read(options.certificate()).certificates()).isEqualTo(certificates);
    }

    @Test
    void aCertificateAppendedInUtf16IsNotSkipped() throws IOException {
        Path bundle = Files.writeString(directory.resolve("bundle.pem"), CA.certificate());
        Files.writeString(bundle, CA.certificate(), StandardCharsets.UTF_16LE, StandardOpenOption.APPEND);

        assertThatThrownBy(() -> PemFile.read(bundle).certificates())
                .hasMessageContainingAll(bundle.toString(), "Save it as UTF-8");
    }

    @Test
    void oneFileMayHoldKeyCertificateAndCa() throws UnusableFileException {
        TestAuthority.Issued issued = CA.member();
        Path all = TestAuthority.write(
                directory.resolve("all.pem"), issued.key() + issued.certificate() + CA.certificate());
        assertThat(new CredentialFiles(TlsOptions.of(all, all, all), "localhost").current())
                .hasToString(new CredentialFiles(TlsOptions.of(all, all, all), null)
                        .current()
                        .toString());
    }

    @Test
    void unusableFileIsNamedInTheError() throws IOException {
        TlsOptions good = member();
        Path none = directory.resolve("none.pem");
        assertRejected(TlsOptions.of(none, good.key(), good.authorities()), none + " does not exist");
        assertRejected(
                TlsOptions.of(good.key(), good.key(), good.authorities()), good.key() + " contains no certificate");
        assertRejected(
                TlsOptions.of(good.certificate(), good.certificate(), good.authorities()),
                good.certificate() + " contains no private key");
        assertRejected(
                TlsOptions.of(good.certificate(), good.key(), good.key()), good.key() + " contains no certificate");

        Path otherKey =
                TestAuthority.write(directory.resolve("other.key"), CA.client().key());
        assertRejected(
                TlsOptions.of(good.certificate(), otherKey, good.authorities()),
                "The key in " + otherKey + " does not match the certificate");

        Path encrypted = TestAuthority.write(
                directory.resolve("encrypted.key"),
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
        assertRejected(
                TlsOptions.of(good.certificate(), encrypted, good.authorities()),
                encrypted + " contains an encrypted key, which is not supported");

        String text = Files.readString(good.certificate());
        Path truncated = TestAuthority.write(directory.resolve("cut.crt"), text.substring(0, text.length() / 2));
        assertRejected(
                TlsOptions.of(truncated, good.key(), good.authorities()), truncated + " contains no certificate");
    }

    @Test
    void errorForACorruptKeyRevealsNoKeyMaterial() throws IOException {
        TlsOptions good = member();
        String secret = Files.readString(good.key()).lines().skip(1).findFirst().orElseThrow();
        String corrupt = Files.readString(good.key()).replace(secret, secret.substring(0, 30) + "*" + "\u00e9");
        TestAuthority.write(good.key(), corrupt);
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new CredentialFiles(good, null))
                .satisfies(e -> {
                    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                        assertThat(String.valueOf(cause)).doesNotContain(secret.substring(0, 8));
                    }
                });
    }

    @Test
    void ownCertificateThatPeersWouldRejectFailsToLoad() {
        TestAuthority other = new TestAuthority("other");
        assertRejected(
                CA.issue("DNS:elsewhere", "URI:pando:member").in(directory, "a", CA),
                "not for localhost but for 'CN=testpeer' (DNS:elsewhere, URI:pando:member)");
        assertRejected(CA.issue("DNS:localhost").in(directory, "b", CA), "the peer presented a client certificate");
        assertRejected(CA.member().in(directory, "c", other), "is not signed by a certificate authority in ");
        Instant past = Instant.now().minus(Duration.ofDays(9));
        assertRejected(CA.issue(TestAuthority.keys("EC", 256), past, NAMES).in(directory, "d", CA), "d.crt expired on");
    }

    @Test
    void renewedFilesAreLoadedOnceKeyAndCertificateMatch() throws UnusableFileException {
        TlsOptions options = member();
        CredentialFiles files = new CredentialFiles(options, "localhost");
        Credentials first = files.current();
        assertThat(files.refresh()).isFalse();

        TestAuthority.Issued next = CA.member();
        TestAuthority.write(options.certificate(), next.certificate());
        assertThat(files.refresh()).isFalse(); // the key is still the old one
        assertThat(files.refreshAndRetry()).isFalse();
        assertThat(files.current()).isSameAs(first);

        TestAuthority.write(options.key(), next.key());
        assertThat(files.refresh()).isTrue();
        assertThat(files.current()).isNotSameAs(first);
        assertThat(files.current().expiresWithin(Duration.ofDays(2))).isTrue();
        assertThat(files.current().expiresWithin(Duration.ofHours(1))).isFalse();
        assertThat(files.refresh()).isFalse();
    }
}
