package dev.pando.transport.tls;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.internal.Failures;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS credentials as loaded at one time: this side's certificate and key, and the trusted CAs. Immutable and
 * thread-safe.
 *
 * <p>Each connection gets its own SSL context, so that TLS sessions are never resumed: a resumed session could outlive
 * the CA or certificate that it began with.
 */
public final class Credentials {
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private final TlsOptions options;
    private final X509Certificate certificate;
    private final int authorities;
    private final SingleKeyManager key;
    private final PeerTrust trust;

    private Credentials(
            TlsOptions options, List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities)
            throws GeneralSecurityException {
        this.options = options;
        this.certificate = chain.get(0);
        this.authorities = authorities.size();
        this.key = new SingleKeyManager(chain, key);
        this.trust = new PeerTrust(options.authorities(), authorities, options.memberMark());
    }

    /**
     * Creates credentials from the files' contents, if they are valid together.
     *
     * @param ownHost the host that peers connect to, which the certificate must be valid for; null for a client
     */
    static Credentials of(TlsOptions options, PemFiles files, @Nullable String ownHost) throws UnusableFileException {
        List<X509Certificate> chain = files.certificate().certificates();
        List<X509Certificate> authorities = files.authorities().certificates();
        PrivateKey key = PrivateKeys.read(files.key(), chain.get(0).getPublicKey());
        Credentials credentials;
        try {
            chain.get(0).checkValidity();
            credentials = new Credentials(options, chain, key, authorities);
        } catch (GeneralSecurityException e) {
            throw new UnusableFileException(
                    "The certificate in " + options.certificate() + " can't be used: " + Failures.messageOf(e)
                            + ". It is valid"
                            + " from " + chain.get(0).getNotBefore().toInstant() + " to "
                            + chain.get(0).getNotAfter().toInstant() + ".",
                    e);
        }
        if (ownHost != null) {
            credentials.verifyOwnCertificate(ownHost);
        }
        return credentials;
    }

    /**
     * Runs a handshake against itself, so that a member with an untrusted certificate fails at startup and not later on
     * its peers.
     */
    private void verifyOwnCertificate(String ownHost) throws UnusableFileException {
        try {
            SelfHandshake.run(dial(ownHost, 0), accept());
        } catch (SSLException e) {
            throw new UnusableFileException(
                    "Other members would not trust this member at " + ownHost + " with " + options.certificate() + ": "
                            + TlsErrors.describe(e) + ".",
                    e);
        }
    }

    /** Returns a client engine that accepts only a member certificate valid for that host. */
    public SSLEngine dial(String host, int port) {
        String expected = options.expectedName() == null ? withoutZone(host) : options.expectedName();
        SSLEngine engine = context().createSSLEngine(expected, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // enables host name verification
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Strips the zone from an IPv6 address, since certificates do not contain it. */
    private static String withoutZone(String host) {
        int zone = host.indexOf('%');
        return zone < 0 ? host : host.substring(0, zone);
    }

    /** Returns a server engine that requires a client certificate. */
    public SSLEngine accept() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setNeedClientAuth(true);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Like {@link #accept}, but also admits clients without a certificate, which must authenticate another way. */
    public SSLEngine acceptOptionalClientAuth() {
        SSLEngine engine = accept();
        engine.setWantClientAuth(true);
        return engine;
    }

    private SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
            context.init(new KeyManager[] {key}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java runtime does not support TLS 1.3: " + Failures.messageOf(e), e);
        }
    }

    /** Returns whether these credentials trust the peer of an existing connection. */
    public boolean trusts(TlsPeer peer) {
        return trust.trusts(peer.chain(), peer.wasDialled());
    }

    boolean expiresWithin(Duration time) {
        return Instant.now().plus(time).isAfter(certificate.getNotAfter().toInstant());
    }

    /** Describes the credentials for log messages. */
    @Override
    public String toString() {
        return "the certificate for " + PeerNames.of(certificate) + ", valid until "
                + certificate.getNotAfter().toInstant() + ", and " + authorities + " trusted "
                + (authorities == 1 ? "certificate authority" : "certificate authorities");
    }
}
