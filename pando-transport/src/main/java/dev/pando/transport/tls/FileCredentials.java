package dev.pando.transport.tls;

import dev.pando.transport.Principal;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.internal.Failures;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Credentials from PEM files or key stores. Each connection gets its own SSL context, so that TLS sessions are never
 * resumed: a resumed session could outlive the CA or certificate that it began with.
 */
final class FileCredentials extends Credentials {
    private final SingleKeyManager key;
    private final PeerTrust trust;
    private final int authorities;
    private final ChainExpiry ownExpiry;
    private final Principal ownPrincipal;

    private FileCredentials(TlsOptions options, SingleKeyManager key, String trustFile, List<X509Certificate> trusted)
            throws GeneralSecurityException {
        super(options);
        this.key = key;
        this.trust = new PeerTrust(trustFile, trusted, roles());
        this.authorities = trusted.size();
        this.ownPrincipal = roles().principalOf(key.certificate());
        this.ownExpiry = ChainExpiry.ofOwn(key.getCertificateChain(""), trusted);
    }

    /**
     * Creates credentials from the files' contents, if they are valid together.
     *
     * @param adoptsOwnId whether to apply {@link PeerRoles#withOwnId}
     */
    static Credentials of(TlsOptions options, TlsFiles files, boolean adoptsOwnId) throws UnusableFileException {
        SingleKeyManager key = files.ownKey();
        List<X509Certificate> trusted = files.trusted();
        X509Certificate own = key.certificate();
        Optional<String> fault = ChainFaults.ofDates(own);
        if (fault.isPresent()) {
            throw new UnusableFileException("The certificate in " + files.certificateFile() + " " + fault.get() + ".");
        }
        try {
            return new FileCredentials(
                    adoptsOwnId ? PeerRoles.withOwnId(options, own) : options, key, files.authoritiesFile(), trusted);
        } catch (GeneralSecurityException e) {
            throw new UnusableFileException(
                    "The certificate in " + files.certificateFile() + " can't be used: " + Failures.messageOf(e) + ".",
                    e);
        }
    }

    @Override
    SSLContext context() {
        return context(key, trust);
    }

    static SSLContext context(KeyManager key, TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(new KeyManager[] {key}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java runtime does not support TLS 1.3: " + Failures.messageOf(e), e);
        }
    }

    @Override
    public boolean trusts(TlsPeer peer) {
        return trust.trusts(peer.chain(), peer.wasDialled());
    }

    @Override
    public void checkDialled(TlsPeer peer, String host) {
        // PeerTrust checked the host name and the role during the handshake.
    }

    @Override
    public ChainExpiry ownExpiry() {
        return ownExpiry;
    }

    @Override
    boolean expiresWithin(Duration time) {
        return Instant.now().plus(time).isAfter(Instant.ofEpochMilli(ownExpiry.epochMs()));
    }

    @Override
    public Principal ownPrincipal() {
        return ownPrincipal;
    }

    @Override
    String diagnoseOwn(boolean isServer) {
        return " " + trust.diagnoseOwn(key.getCertificateChain(""), isServer);
    }

    /** Describes the credentials for log messages. */
    @Override
    public String toString() {
        return "the certificate for " + PeerNames.of(key.certificate()) + ", valid until "
                + key.certificate().getNotAfter().toInstant() + ", and " + authorities + " trusted "
                + (authorities == 1 ? "certificate authority" : "certificate authorities");
    }
}
