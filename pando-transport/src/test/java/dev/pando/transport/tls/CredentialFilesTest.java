package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.charset.Charset;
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

/** What can be in the three files, and what is said of what can't. */
@Tag("slow")
final class CredentialFilesTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final String[] NAMES = {"DNS:localhost", "URI:pando:member"};

    @TempDir
    private Path directory;

    private TlsOptions member() {
        return AUTHORITY.member().in(directory, "member", AUTHORITY);
    }

    private static void assertRefused(TlsOptions options, String message) {
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new CredentialFiles(options, "localhost"))
                .withMessageContaining(message);
    }

    private static String pkcs8(KeyPair keys) {
        return "-----BEGIN PRIVATE KEY-----\r\n"
                + Base64.getMimeEncoder().encodeToString(keys.getPrivate().getEncoded())
                + "\r\n-----END PRIVATE KEY-----\r\n";
    }

    /** Each as PKCS #8, and as its kind was written before: RSA PRIVATE KEY, EC PRIVATE KEY. */
    @ParameterizedTest
    @CsvSource({"RSA,2048", "EC,256", "EC,384", "EC,521", "Ed25519,0"})
    void allUsualKeysCanBeUsed(String algorithm, int bits) throws UnusableFileException {
        KeyPair keys = TestAuthority.keys(algorithm, bits);
        TestAuthority.Issued issued = AUTHORITY.issue(keys, Instant.now(), NAMES);
        TlsOptions options = issued.in(directory, "member", AUTHORITY);
        assertThat(new CredentialFiles(options, "localhost").refresh()).isFalse();

        TestAuthority.write(options.key(), "Some text before.\n" + pkcs8(keys));
        assertThat(new CredentialFiles(options, "localhost").refresh()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16BE,true", "UTF-16LE,false", "UTF-16BE,false"})
    void filesMayBeSavedOnWindows(Charset charset, boolean hasBom) throws IOException, UnusableFileException {
        TlsOptions options = member();
        var certificates = PemFile.read(options.certificate()).certificates();
        for (Path file : List.of(options.certificate(), options.key(), options.authorities())) {
            String text = Files.readString(file).replaceAll("\\R", "\r\n");
            Files.writeString(file, (hasBom ? "\ufeff" : "") + text, charset);
        }

        assertThat(new CredentialFiles(options, "localhost").refresh()).isFalse();
        assertThat(PemFile.read(options.certificate()).certificates()).isEqualTo(certificates);
    }

    @Test
    void aCertificateAppendedInUtf16IsNotSkipped() throws IOException, UnusableFileException {
        Path bundle = Files.writeString(directory.resolve("bundle.pem"), AUTHORITY.certificate());
        Files.writeString(bundle, AUTHORITY.certificate(), StandardCharsets.UTF_16LE, StandardOpenOption.APPEND);

        assertThat(PemFile.read(bundle).certificates()).hasSize(2);
    }

    @Test
    void oneFileMayHaveAllOfIt() throws UnusableFileException {
        TestAuthority.Issued issued = AUTHORITY.member();
        Path all = TestAuthority.write(
                directory.resolve("all.pem"), issued.key() + issued.certificate() + AUTHORITY.certificate());
        assertThat(new CredentialFiles(TlsOptions.of(all, all, all), "localhost").current())
                .hasToString(new CredentialFiles(TlsOptions.of(all, all, all), null)
                        .current()
                        .toString());
    }

    @Test
    void whatCanNotBeUsedIsSaidByName() throws IOException {
        TlsOptions good = member();
        Path none = directory.resolve("none.pem");
        assertRefused(TlsOptions.of(none, good.key(), good.authorities()), none + " does not exist");
        assertRefused(
                TlsOptions.of(good.key(), good.key(), good.authorities()), good.key() + " contains no certificate");
        assertRefused(
                TlsOptions.of(good.certificate(), good.certificate(), good.authorities()),
                good.certificate() + " contains no private key");
        assertRefused(
                TlsOptions.of(good.certificate(), good.key(), good.key()), good.key() + " contains no certificate");

        Path otherKey = TestAuthority.write(
                directory.resolve("other.key"), AUTHORITY.client().key());
        assertRefused(
                TlsOptions.of(good.certificate(), otherKey, good.authorities()),
                "The key in " + otherKey + " does not match the certificate");

        Path encrypted = TestAuthority.write(
                directory.resolve("encrypted.key"),
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
        assertRefused(
                TlsOptions.of(good.certificate(), encrypted, good.authorities()),
                encrypted + " contains an encrypted key, which is not supported");

        String text = Files.readString(good.certificate());
        Path cut = TestAuthority.write(directory.resolve("cut.crt"), text.substring(0, text.length() / 2));
        assertRefused(TlsOptions.of(cut, good.key(), good.authorities()), cut + " contains no certificate");
    }

    /** What a cut or damaged key is refused with, with all its causes. */
    @Test
    void noMessageHasAnythingOfAKey() throws IOException {
        TlsOptions good = member();
        String secret = Files.readString(good.key()).lines().skip(1).findFirst().orElseThrow();
        String damaged = Files.readString(good.key()).replace(secret, secret.substring(0, 30) + "*" + "\u00e9");
        TestAuthority.write(good.key(), damaged);
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new CredentialFiles(good, null))
                .satisfies(e -> {
                    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                        assertThat(String.valueOf(cause)).doesNotContain(secret.substring(0, 8));
                    }
                });
    }

    @Test
    void aMemberWhomOthersWouldNotTrustSaysSoItself() {
        TestAuthority other = new TestAuthority("other");
        assertRefused(
                AUTHORITY.issue("DNS:elsewhere", "URI:pando:member").in(directory, "a", AUTHORITY),
                "not for localhost but for 'CN=somebody' (DNS:elsewhere, URI:pando:member)");
        assertRefused(
                AUTHORITY.issue("DNS:localhost").in(directory, "b", AUTHORITY),
                "the peer presented a client certificate");
        assertRefused(AUTHORITY.member().in(directory, "c", other), "is not signed by a certificate authority in ");
        Instant past = Instant.now().minus(Duration.ofDays(9));
        assertRefused(
                AUTHORITY.issue(TestAuthority.keys("EC", 256), past, NAMES).in(directory, "d", AUTHORITY),
                "can't be used: NotAfter");
    }

    @Test
    void newFilesAreTakenOnceTheyFitTogether() throws UnusableFileException {
        TlsOptions options = member();
        CredentialFiles files = new CredentialFiles(options, "localhost");
        Credentials first = files.current();
        assertThat(files.refresh()).isFalse();

        TestAuthority.Issued next = AUTHORITY.member();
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
