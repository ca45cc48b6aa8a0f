package dev.pando.transport.tls;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The peer of a connection, as identified by its certificate.
 *
 * @param chain the peer's certificate chain, with its own certificate first
 * @param wasDialled whether this side initiated the connection
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record TlsPeer(X509Certificate[] chain, boolean wasDialled) {
    /** Returns the peer of an engine whose handshake is complete. */
    public static TlsPeer of(SSLEngine engine) throws SSLPeerUnverifiedException {
        X509Certificate[] chain = Arrays.stream(engine.getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toArray(X509Certificate[]::new);
        return new TlsPeer(chain, engine.getUseClientMode());
    }

    public X509Certificate certificate() {
        return chain[0];
    }

    public PeerNames names() {
        return PeerNames.of(chain[0]);
    }
}
