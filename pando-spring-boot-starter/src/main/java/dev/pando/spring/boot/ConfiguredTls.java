package dev.pando.spring.boot;

import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Builds {@link TlsOptions} from the properties under {@code pando.tls}. */
final class ConfiguredTls {
    private ConfiguredTls() {}

    /**
     * @param bundles null if the application has no SSL bundles
     * @throws IllegalArgumentException if the properties are incomplete or contradict each other
     */
    static TlsOptions options(PandoProperties.Tls tls, @Nullable SslBundles bundles) {
        int keys = count(tls.certificate() == null ? tls.key() : tls.certificate(), tls.keyStore(), tls.bundle());
        if (keys != 1
                || (tls.certificate() == null) != (tls.key() == null)
                || count(tls.authorities(), tls.trustStore(), tls.bundle()) != 1) {
            throw new IllegalArgumentException("TLS needs a key and trusted CAs. Set certificate and key, or key-store;"
                    + " and authorities or trust-store. Or set bundle instead of all of them.");
        }
        return new TlsOptions(
                tls.certificate(),
                tls.key(),
                tls.authorities(),
                tls.expectedName(),
                Objects.requireNonNullElse(tls.memberMark(), TlsOptions.MEMBER),
                TlsOptions.CHECK_INTERVAL,
                store("key-store", tls.keyStore()),
                store("trust-store", tls.trustStore()),
                tls.bundle() == null ? null : BundleContext.of(tls.bundle(), bundles),
                tls.spiffeMembers(),
                tls.spiffeClients());
    }

    private static int count(@Nullable Object pem, @Nullable Object store, @Nullable Object bundle) {
        return (pem == null ? 0 : 1) + (store == null ? 0 : 1) + (bundle == null ? 0 : 1);
    }

    private static @Nullable KeyStoreFile store(String name, PandoProperties.@Nullable Store store) {
        if (store == null) {
            return null;
        }
        if (store.path() == null) {
            throw new IllegalArgumentException("The " + name + " has no file. Set " + name + ".path.");
        }
        String password = Objects.requireNonNullElse(store.password(), "");
        String keyPassword = store.keyPassword();
        return new KeyStoreFile(
                store.path(),
                password::toCharArray,
                store.alias(),
                keyPassword == null ? null : keyPassword::toCharArray);
    }
}
