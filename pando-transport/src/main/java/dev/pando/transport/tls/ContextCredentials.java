package dev.pando.transport.tls;

import dev.pando.transport.TlsOptions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Credentials from the application's {@link SSLContext}. Its trust manager can be neither wrapped nor relied on to
 * check host names, so names and roles are checked after the handshake.
 */
final class ContextCredentials extends Credentials {
    private final SSLContext context;

    private ContextCredentials(TlsOptions options, SSLContext context) {
        super(options);
        this.context = context;
    }

    /** @param isServer whether this side accepts connections */
    static Credentials of(TlsOptions options, SSLContext context, boolean isServer) throws UnusableFileException {
        X509Certificate own = ContextProbe.check(context, isServer);
        return new ContextCredentials(isServer ? PeerRoles.withOwnId(options, own) : options, context);
    }

    @Override
    SSLContext context() {
        return context;
    }

    /** Returns true: the trust manager accepted the peer, and cannot be consulted outside a handshake. */
    @Override
    public boolean trusts(TlsPeer peer) {
        return true;
    }

    @Override
    public void checkDialled(TlsPeer peer, String host) throws SSLException {
        String expected = roles().expectedName(host);
        if (expected != null && !peer.names().isFor(expected)) {
            throw new SSLException(roles().nameMismatch(peer.certificate(), expected));
        }
        checkMember(peer);
    }

    /** Returns false, because the key manager may have renewed the certificate since start-up. */
    @Override
    boolean expiresWithin(Duration time) {
        return false;
    }

    @Override
    String diagnoseOwn(boolean isServer) {
        return "";
    }

    @Override
    public String toString() {
        return "the SSLContext";
    }
}
