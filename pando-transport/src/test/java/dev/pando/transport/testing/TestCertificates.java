package dev.pando.transport.testing;

import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Copies files that keytool and OpenSSL made into a directory. The script {@code certificates/generate} lists them. */
public record TestCertificates(Path directory) {
    public static final String STORE_PASSWORD = "store-secret";
    public static final String KEY_PASSWORD = "key-secret";
    public static final String TRUST_PASSWORD = "trust-secret";

    public Path file(String name) {
        Path file = directory.resolve(name);
        return Files.exists(file) ? file : copy(name, file);
    }

    /** Replaces the target atomically. */
    public Path copy(String name, Path target) {
        try (InputStream in = open(name)) {
            Path next = Files.write(directory.resolve("next"), in.readAllBytes());
            return Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InputStream open(String name) {
        return TestCertificates.class.getResourceAsStream("certificates/" + name);
    }

    public KeyStoreFile keyStore(String name) {
        return KeyStoreFile.of(file(name), STORE_PASSWORD.toCharArray());
    }

    public KeyStoreFile trustStore(String name) {
        return KeyStoreFile.of(file(name), TRUST_PASSWORD.toCharArray());
    }

    /** Returns options for this key store and {@code trust.p12}. */
    public TlsOptions stores(String name) {
        return TlsOptions.of(keyStore(name), trustStore("trust.p12"));
    }

    /** Returns options for a file that has both the certificate and the key. */
    public TlsOptions pem(String name, String authorities) {
        return TlsOptions.of(file(name), file(name), file(authorities));
    }

    public TlsOptions svid(String name) {
        return pem("svid-" + name + ".pem", "ca.crt");
    }

    /** Returns a context for this key store and {@code trust.p12}. */
    public static SSLContext context(String keyStore) {
        return context("TLS", keyManagers(keyStore), trustManagers());
    }

    public static SSLContext context(String protocol, KeyManager[] keys, TrustManager... trust) {
        try {
            SSLContext context = SSLContext.getInstance(protocol);
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    public static KeyManager[] keyManagers(String keyStore) {
        try {
            KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
            factory.init(load(keyStore, STORE_PASSWORD), STORE_PASSWORD.toCharArray());
            return factory.getKeyManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    public static TrustManager[] trustManagers() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(load("trust.p12", TRUST_PASSWORD));
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    private static KeyStore load(String name, String password) throws GeneralSecurityException, IOException {
        try (InputStream in = open(name)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password.toCharArray());
            return store;
        }
    }
}
