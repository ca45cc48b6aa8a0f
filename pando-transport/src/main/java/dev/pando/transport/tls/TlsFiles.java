package dev.pando.transport.tls;

import static java.util.Objects.requireNonNull;

import dev.pando.transport.TlsOptions;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents, at one time, of the files that {@link TlsOptions} names; null where it names none. Equal instances mean
 * that no file changed.
 */
record TlsFiles(
        @Nullable PemFile certificate,
        @Nullable PemFile key,
        @Nullable PemFile authorities,
        @Nullable StoreContent keyStore,
        @Nullable StoreContent trustStore) {

    static TlsFiles read(TlsOptions options) throws UnusableFileException {
        return new TlsFiles(
                options.certificate() == null ? null : PemFile.read(options.certificate()),
                options.key() == null ? null : PemFile.read(options.key()),
                options.authorities() == null ? null : PemFile.read(options.authorities()),
                options.keyStore() == null ? null : StoreContent.read(options.keyStore()),
                options.trustStore() == null ? null : StoreContent.read(options.trustStore()));
    }

    /** Returns this side's certificate chain and private key, which match. */
    SingleKeyManager ownKey() throws UnusableFileException {
        if (keyStore != null) {
            return keyStore.ownKey();
        }
        List<X509Certificate> chain = requireNonNull(certificate).certificates();
        return new SingleKeyManager(
                chain, PrivateKeys.read(requireNonNull(key), chain.get(0).getPublicKey()));
    }

    /** Returns the trusted CA certificates; at least one. */
    List<X509Certificate> trusted() throws UnusableFileException {
        return trustStore != null
                ? trustStore.trusted()
                : requireNonNull(authorities).certificates();
    }

    String certificateFile() {
        return String.valueOf(
                keyStore != null ? keyStore.file() : requireNonNull(certificate).path());
    }

    String authoritiesFile() {
        return String.valueOf(
                trustStore != null
                        ? trustStore.file().path()
                        : requireNonNull(authorities).path());
    }

    /** Omits the contents, which include a private key. */
    @Override
    public String toString() {
        return "TLS files";
    }
}
