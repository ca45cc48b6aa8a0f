package dev.pando.transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Settings for mutual TLS 1.3, from three PEM files: a certificate, its private key, and the trusted CA certificates.
 * The files are reloaded whenever a connection is opened and every {@link #checkInterval}, so new certificates take
 * effect without a restart. If the new files are unusable (half-written, or a key without its certificate), the
 * previous ones stay in use and the reason is logged.
 *
 * <p>Members and clients of a cluster have certificates from the same certificate authorities (CAs). Only a certificate
 * that contains the {@link #memberMark} may accept connections or connect as a member.
 *
 * @param certificate a file with this process's certificate, followed by any intermediate CA certificates
 * @param key a file with the unencrypted private key: {@code PRIVATE KEY}, {@code RSA PRIVATE KEY} or
 *     {@code EC PRIVATE KEY}
 * @param authorities a file with the certificates of one or more trusted CAs
 * @param expectedName the name that members' certificates must be valid for; null for the host being connected to
 * @param memberMark a subject alternative name that only members' certificates have, in {@code openssl} notation:
 *     {@code URI:…} or {@code DNS:…}
 * @param checkInterval how often the files are checked for changes, in addition to each new connection
 */
public record TlsOptions(
        Path certificate,
        Path key,
        Path authorities,
        @Nullable String expectedName,
        String memberMark,
        Duration checkInterval) {

    /** The default {@link #memberMark}. */
    public static final String MEMBER = "URI:pando:member";

    /** @throws IllegalArgumentException if a value is invalid */
    public TlsOptions {
        Objects.requireNonNull(certificate, "certificate");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(authorities, "authorities");
        if (!memberMark.startsWith("URI:") && !memberMark.startsWith("DNS:")) {
            throw new IllegalArgumentException(
                    "The name that marks member certificates (memberMark) must be a subject alternative name of the form URI:… or DNS:…, not '"
                            + memberMark + "'.");
        }
        if (expectedName != null) {
            expectedName = new Address(expectedName, 0).host();
        }
        if (checkInterval.compareTo(Duration.ofMillis(1)) < 0 || checkInterval.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("checkInterval must be 1 ms to 1 day, not " + checkInterval + ".");
        }
    }

    /**
     * Returns options with the defaults: a member's certificate must be valid for the host being connected to and
     * contain {@link #MEMBER}.
     */
    public static TlsOptions of(Path certificate, Path key, Path authorities) {
        return new TlsOptions(certificate, key, authorities, null, MEMBER, Duration.ofSeconds(10));
    }

    /**
     * Returns a copy that verifies members' certificates against this name instead of their host. Use it if members
     * share a certificate or their certificates contain no host names.
     */
    public TlsOptions expectedName(String name) {
        Objects.requireNonNull(name, "name");
        return new TlsOptions(certificate, key, authorities, name, memberMark, checkInterval);
    }

    /**
     * Returns a copy with another member mark, for CAs that cannot issue {@link #MEMBER}. All members and clients must
     * use the same mark.
     */
    public TlsOptions memberMark(String mark) {
        return new TlsOptions(certificate, key, authorities, expectedName, mark, checkInterval);
    }

    /** Returns a copy with another check interval: 1 ms to 1 day, 10 s by default. */
    public TlsOptions checkInterval(Duration interval) {
        return new TlsOptions(certificate, key, authorities, expectedName, memberMark, interval);
    }
}
