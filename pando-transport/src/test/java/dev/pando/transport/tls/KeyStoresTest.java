package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads and reloads files that keytool and OpenSSL made, and names the usual mistakes. */
@Tag("extended")
final class KeyStoresTest {
    private static final char[] NONE = {};

    @TempDir
    private Path directory;

    private TestCertificates files;

    @BeforeEach
    void prepare() {
        files = new TestCertificates(directory);
    }

    private void assertRejected(TlsOptions options, String message) {
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new CredentialFiles(options, null))
                .satisfies(e -> assertThat(e.getMessage()
                                .replace(directory + directory.getFileSystem().getSeparator(), ""))
                        .startsWith(message))
                .satisfies(e ->
                        assertThat(e).extracting(Throwable::toString).asString().doesNotContain("secret"));
    }

    private TlsOptions withKey(KeyStoreFile keyStore) {
        return TlsOptions.of(keyStore, files.file("ca.crt"));
    }

    private TlsOptions withTrust(KeyStoreFile trustStore) {
        return TlsOptions.of(files.keyStore("client.p12"), trustStore);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member.p12", "client.p12", "both.jks"})
    void aWrongOrMissingPasswordIsNamed(String name) {
        assertRejected(
                withKey(KeyStoreFile.of(files.file(name), "other-secret".toCharArray())),
                "The password for " + name + " is wrong, or the file is corrupt");
        assertRejected(
                withKey(KeyStoreFile.of(files.file(name), NONE)), name + " needs a password, but none was given");
    }

    @Test
    void aPasswordIsNeededOnlyWhereTheContentIsEncrypted() throws UnusableFileException {
        TlsOptions open = TlsOptions.of(
                KeyStoreFile.of(files.file("no-password.p12"), NONE), KeyStoreFile.of(files.file("trust.jks"), NONE));
        assertThat(new CredentialFiles(open, null).current())
                .hasToString("the certificate for 'CN=client' (no alternative names), valid until"
                        + " 2120-01-01T00:00:00Z, and 1 trusted certificate authority");
        assertRejected(withTrust(KeyStoreFile.of(files.file("trust.p12"), NONE)), "trust.p12 needs a password");
        assertRejected(withTrust(files.keyStore("trust.jks")), "The password for trust.jks is wrong");
    }

    @Test
    void oneOfSeveralKeysIsChosenByAliasAndMayHaveItsOwnPassword() throws UnusableFileException {
        KeyStoreFile both = files.keyStore("both.jks");
        assertRejected(
                withKey(both), "both.jks contains several private keys, [client, member]: choose one by its alias");
        assertRejected(
                withKey(both.alias("other")),
                "both.jks contains no private key with the alias 'other': choose one of [client, member].");
        assertRejected(
                withKey(both.alias("member")),
                "The key 'member' in both.jks has a password that differs from the store's");
        assertRejected(
                withKey(both.alias("member").keyPassword("other-secret".toCharArray())),
                "The key 'member' in both.jks can't be decrypted: check the key password");

        TlsOptions right = withKey(both.alias("Member").keyPassword(TestCertificates.KEY_PASSWORD.toCharArray()));
        assertThat(new CredentialFiles(right, "localhost").current()).asString().contains("'CN=member'");
        assertThat(right).asString().contains("both.jks (alias Member)").doesNotContain("secret");
    }

    @Test
    void aFileOfTheWrongKindIsNamed() throws IOException {
        assertRejected(withTrust(files.trustStore("nokeys.p12")), "nokeys.p12 contains no trusted certificate entry");
        assertRejected(withTrust(files.keyStore("member.p12")), "member.p12 contains no trusted certificate entry");
        assertRejected(withKey(files.trustStore("trust.p12")), "trust.p12 contains no private key with a certificate");
        assertRejected(withKey(files.keyStore("pss.pem")), "pss.pem is a PEM file, not a PKCS #12 or JKS store");
        assertRejected(withTrust(files.trustStore("ca.crt")), "ca.crt is a PEM file, not a PKCS #12 or JKS store");
        assertRejected(files.pem("member.p12", "ca.crt"), "member.p12 is a PKCS12 store, not a PEM file");
        assertRejected(files.pem("pss.pem", "trust.jks"), "trust.jks is a JKS store, not a PEM file");
        assertRejected(
                withKey(KeyStoreFile.of(directory.resolve("none.p12"), NONE)),
                "none.p12 does not exist: give the path of a key store.");
        assertRejected(withKey(KeyStoreFile.of(Files.createFile(directory.resolve("empty")), NONE)), "empty is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"member.p12", "both.jks"})
    void aTruncatedStoreIsNotMistakenForAWrongPassword(String name) throws IOException {
        Files.write(files.file(name), Arrays.copyOf(Files.readAllBytes(files.file(name)), 500));
        assertRejected(withKey(files.keyStore(name)), name + " can't be read as a ");
    }

    @Test
    void aStoreIsReloadedWithItsCurrentPasswordOnceItIsUsable() throws UnusableFileException {
        Path own = files.copy("client.p12", directory.resolve("own"));
        Path trust = files.copy("trust.p12", directory.resolve("trust"));
        AtomicReference<String> password = new AtomicReference<>(TestCertificates.STORE_PASSWORD);
        CredentialFiles loaded = new CredentialFiles(
                TlsOptions.of(
                        new KeyStoreFile(own, () -> password.get().toCharArray(), null, null),
                        KeyStoreFile.of(trust, TestCertificates.TRUST_PASSWORD.toCharArray())),
                null);
        assertThat(loaded.refresh()).isFalse();

        files.copy("member.p12", own);
        assertThat(loaded.refresh()).isTrue();
        files.copy("trust.jks", trust);
        assertThat(loaded.refresh()).isTrue();

        files.copy("no-password.p12", own);
        assertThat(loaded.refresh()).isFalse();
        assertThat(loaded.current()).asString().contains("'CN=member'");
        password.set("");
        assertThat(loaded.refreshAndRetry()).isTrue();
        assertThat(loaded.current()).asString().contains("'CN=client'");
    }

    @Test
    void anRsaPssKeyMayHaveTheTraditionalFormat() throws UnusableFileException {
        TlsOptions options =
                TlsOptions.of(files.file("pss.pem"), files.file("pss-traditional.key"), files.file("pss-ca.crt"));
        assertThat(new CredentialFiles(options, "localhost").current())
                .asString()
                .contains("'CN=pss'");
    }

    @Test
    void anRsaPssKeyMustMatchAndBeUsableInTls() {
        assertRejected(
                TlsOptions.of(files.file("pss.pem"), files.file("pss-sha384.pem"), files.file("pss-ca.crt")),
                "The key in pss-sha384.pem does not match the certificate");
        assertRejected(
                files.pem("pss-mgf1-sha1.pem", "pss-ca.crt"),
                "The RSA-PSS key in pss-mgf1-sha1.pem is restricted to SHA-256, MGF1 with SHA-1 and a salt of ");
    }
}
