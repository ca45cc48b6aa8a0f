package dev.pando.transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Settings for mutual TLS 1.3, the same for members, clients and the HTTP server. This process's certificate and key,
 * and the certificate authorities (CAs) that it trusts, come from PEM files, key stores or an {@link SSLContext}; see
 * the {@code of} methods. The components of the other sources are null.
 *
 * <p>Files are reloaded whenever a connection is opened and every {@link #checkInterval}, so new certificates take
 * effect without a restart. If the new files are unusable (half-written, or a key without its certificate), the
 * previous ones stay in use and the reason is logged.
 *
 * <p>Members and clients of a cluster have certificates from the same CAs. Only a certificate that contains the
 * {@link #memberMark}, or one of the {@link #spiffeMembers}, may accept connections or connect as a member.
 *
 * @param certificate a PEM file with this process's certificate, followed by any intermediate CA certificates
 * @param key a PEM file with the unencrypted private key: RSA, RSA-PSS, EC or EdDSA
 * @param authorities a PEM file with the certificates of one or more trusted CAs
 * @param expectedName the name that members' certificates must be valid for; null for the host being connected to
 * @param memberMark a subject alternative name that only members' certificates have, in {@code openssl} notation:
 *     {@code URI:…} or {@code DNS:…}
 * @param checkInterval how often the files are checked for changes, in addition to each new connection
 * @param keyStore replaces {@code certificate} and {@code key}
 * @param trustStore replaces {@code authorities}
 * @param context replaces all files
 * @param spiffeMembers the SPIFFE ids of members; see {@link #spiffeMembers(List)}
 * @param spiffeClients the SPIFFE ids of clients; see {@link #spiffeClients(List)}
 * @apiNote Application API.
 */
public record TlsOptions(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path authorities,
        @Nullable String expectedName,
        String memberMark,
        Duration checkInterval,
        @Nullable KeyStoreFile keyStore,
        @Nullable KeyStoreFile trustStore,
        @Nullable SSLContext context,
        List<String> spiffeMembers,
        List<String> spiffeClients) {

    /** The default {@link #memberMark}. */
    public static final String MEMBER = "URI:pando:member";

    /** The default {@link #checkInterval}. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private static final Pattern SPIFFE_IDS = Pattern.compile("spiffe://[a-z0-9._-]+(/[\\w.-]+)*/([\\w.-]+|\\*)");

    /** @throws IllegalArgumentException if a value is invalid, or the key or the CAs do not have exactly one source */
    public TlsOptions {
        if ((certificate == null) != (key == null) || count(key, keyStore, context) != 1) {
            throw new IllegalArgumentException(
                    "TLS needs exactly one of these: a certificate with its key, a key store, or an SSLContext.");
        }
        if (count(authorities, trustStore, context) != 1) {
            throw new IllegalArgumentException(
                    "TLS needs exactly one of these: a file of authorities, a trust store, or an SSLContext.");
        }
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
        spiffeMembers = spiffeIds(spiffeMembers);
        spiffeClients = spiffeIds(spiffeClients);
        if (!spiffeMembers.isEmpty() && !memberMark.equals(MEMBER)) {
            throw new IllegalArgumentException("memberMark (--tls-member) and spiffeMembers (--tls-spiffe-member) both"
                    + " define which certificates belong to members. Use only one of them.");
        }
    }

    private static long count(@Nullable Object pem, @Nullable Object store, @Nullable Object context) {
        return Stream.of(pem, store, context).filter(Objects::nonNull).count();
    }

    private static List<String> spiffeIds(List<String> ids) {
        List<String> copy = List.copyOf(ids);
        for (String id : copy) {
            if (!SPIFFE_IDS.matcher(id).matches()) {
                throw new IllegalArgumentException("'" + id + "' is not a SPIFFE id. Write spiffe://DOMAIN/PATH with"
                        + " the domain in lower case, or end it with /* to match all ids below a path.");
            }
        }
        return copy;
    }

    /**
     * Returns options for PEM files, with the defaults: a member's certificate must be valid for the host being
     * connected to and contain {@link #MEMBER}.
     */
    public static TlsOptions of(Path certificate, Path key, Path authorities) {
        return new TlsOptions(
                Objects.requireNonNull(certificate, "certificate"),
                Objects.requireNonNull(key, "key"),
                Objects.requireNonNull(authorities, "authorities"),
                null,
                MEMBER,
                CHECK_INTERVAL,
                null,
                null,
                null,
                List.of(),
                List.of());
    }

    /**
     * Returns options for PKCS #12 or JKS files, with the defaults.
     *
     * @param keyStore holds this process's private key and certificate chain
     * @param trustStore holds the CAs as trusted certificate entries; may be the same file
     */
    public static TlsOptions of(KeyStoreFile keyStore, KeyStoreFile trustStore) {
        return withoutPemKey(
                null,
                Objects.requireNonNull(keyStore, "keyStore"),
                Objects.requireNonNull(trustStore, "trustStore"),
                null);
    }

    /** Returns options for a key store and a PEM file of trusted CAs, with the defaults. */
    public static TlsOptions of(KeyStoreFile keyStore, Path authorities) {
        return withoutPemKey(
                Objects.requireNonNull(authorities, "authorities"),
                Objects.requireNonNull(keyStore, "keyStore"),
                null,
                null);
    }

    /**
     * Returns options for an initialised context, with the defaults. Its key manager supplies the certificate, and its
     * trust manager decides which CAs to trust. Pando still requires TLS 1.3 and a certificate from every peer, and
     * checks the host name and the member mark. A context that has no key or trusts any certificate is rejected at
     * start-up. Renewal is up to the context's managers, and Pando does not warn before an expiry. An open connection
     * or resumed session lasts until its peer's certificate expires, even if the context stops trusting its CA.
     */
    public static TlsOptions of(SSLContext context) {
        return withoutPemKey(null, null, null, Objects.requireNonNull(context, "context"));
    }

    private static TlsOptions withoutPemKey(
            @Nullable Path authorities,
            @Nullable KeyStoreFile keyStore,
            @Nullable KeyStoreFile trustStore,
            @Nullable SSLContext context) {
        List<String> none = List.of();
        return new TlsOptions(
                null, null, authorities, null, MEMBER, CHECK_INTERVAL, keyStore, trustStore, context, none, none);
    }

    /**
     * Returns a copy that verifies members' certificates against this name instead of their host. Use it if members
     * share a certificate or their certificates contain no host names.
     */
    public TlsOptions expectedName(String name) {
        return with(Objects.requireNonNull(name, "name"), memberMark, checkInterval, spiffeMembers, spiffeClients);
    }

    /**
     * Returns a copy with another member mark, for CAs that cannot issue {@link #MEMBER}. All members and clients must
     * use the same mark.
     */
    public TlsOptions memberMark(String mark) {
        return with(expectedName, mark, checkInterval, spiffeMembers, spiffeClients);
    }

    /** Returns a copy with another check interval: 1 ms to 1 day, 10 s by default. */
    public TlsOptions checkInterval(Duration interval) {
        return with(expectedName, memberMark, interval, spiffeMembers, spiffeClients);
    }

    /**
     * Returns a copy that recognises members by these SPIFFE ids, instead of by host name and member mark. An id that
     * ends in {@code /*} matches all ids below that path. For a member or HTTP server that has a SPIFFE certificate and
     * the default mark, the default is its own id. A client has no default.
     */
    public TlsOptions spiffeMembers(List<String> ids) {
        return with(expectedName, memberMark, checkInterval, ids, spiffeClients);
    }

    /**
     * Returns a copy with which a member or HTTP server admits only members and the clients that have these SPIFFE
     * ids, written as for {@link #spiffeMembers(List)}. Where members are recognised by SPIFFE id, the default is no
     * clients, because the CA signs every workload of the trust domain.
     */
    public TlsOptions spiffeClients(List<String> ids) {
        return with(expectedName, memberMark, checkInterval, spiffeMembers, ids);
    }

    private TlsOptions with(
            @Nullable String name, String mark, Duration interval, List<String> members, List<String> clients) {
        return new TlsOptions(
                certificate, key, authorities, name, mark, interval, keyStore, trustStore, context, members, clients);
    }
}
