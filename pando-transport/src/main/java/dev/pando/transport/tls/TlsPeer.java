package dev.pando.transport.tls;

import java.security.cert.X509Certificate;

/**
 * The peer of a connection, as identified by its certificate.
 *
 * @param chain the peer's certificate chain, with its own certificate first
 * @param wasDialled whether this side initiated the connection
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record TlsPeer(X509Certificate[] chain, boolean wasDialled) {

    public X509Certificate certificate() {
        return chain[0];
    }

    public PeerNames names() {
        return PeerNames.of(chain[0]);
    }
}
