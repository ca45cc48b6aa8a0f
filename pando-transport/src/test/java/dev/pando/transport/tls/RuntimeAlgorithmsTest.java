package dev.pando.transport.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ChildJvm;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads TLS credentials in a child JVM that has only the module {@code java.base}. Before Java 22, that JVM lacks
 * elliptic curves, and each error must name the module to add.
 */
@Tag("slow")
@Tag("real-clock")
@EnabledForJreRange(max = JRE.JAVA_21)
final class RuntimeAlgorithmsTest {
    private static final String PASSWORD = "secret";

    @Test
    void eachKindOfCredentialsNamesTheMissingModule(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        TlsOptions ec = authority.member().in(directory, "ec", authority);
        TlsOptions rsa = authority
                .issue(TestAuthority.keys("RSA", 2048), Instant.now(), "DNS:localhost", "URI:pando:member")
                .in(directory, "rsa", authority);
        Path store = directory.resolve("ec.p12");
        writeKeyStore(TlsFiles.read(ec).ownKey(), store);

        Process process = ChildJvm.builder(
                        List.of("--limit-modules=java.base"),
                        Loader.class,
                        ec.authorities().toString(),
                        ec.certificate().toString(),
                        ec.key().toString(),
                        rsa.certificate().toString(),
                        rsa.key().toString(),
                        store.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(output.lines()).hasSize(4).allMatch(line -> line.contains("jdk.crypto.ec"));
    }

    private static void writeKeyStore(SingleKeyManager key, Path file) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", key.getPrivateKey(""), PASSWORD.toCharArray(), key.getCertificateChain(""));
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
    }

    /** The child JVM's program. It prints one line for each of four kinds of credentials. */
    static final class Loader {
        private Loader() {}

        public static void main(String[] files) throws Exception {
            Path trusted = Path.of(files[0]);
            TlsOptions ecFiles = TlsOptions.of(Path.of(files[1]), Path.of(files[2]), trusted);
            TlsOptions rsaFiles = TlsOptions.of(Path.of(files[3]), Path.of(files[4]), trusted);
            TlsOptions keyStore = TlsOptions.of(KeyStoreFile.of(Path.of(files[5]), PASSWORD.toCharArray()), trusted);
            TlsOptions sslContext = TlsOptions.of(SSLContext.getDefault());
            for (TlsOptions options : List.of(ecFiles, rsaFiles, keyStore, sslContext)) {
                try {
                    System.out.println(new CredentialFiles(options, "localhost").current());
                } catch (UnusableFileException | IllegalStateException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }
}
